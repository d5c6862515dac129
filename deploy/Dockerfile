# Build in an unpacked release archive (`cargo xtask dist`):
#     docker build -f deploy/Dockerfile -t yunling .
# docs/operations/first-start.md shows how to run it.

# The base image needs a glibc at least as new as that of the build machine.
ARG BASE=debian:bookworm-slim
FROM ${BASE}

RUN apt-get update \
    && apt-get install --yes --no-install-recommends ca-certificates \
    && rm -rf /var/lib/apt/lists/* \
    && useradd --uid 10001 --user-group --home-dir /var/lib/yunling --shell /usr/sbin/nologin yunling \
    && install -d -o yunling -g yunling -m 700 /var/lib/yunling
COPY yunling /usr/local/bin/yunling

USER yunling
# `yunling init` writes yunling.yaml and data/ here.
WORKDIR /var/lib/yunling
VOLUME /var/lib/yunling
ENTRYPOINT ["yunling"]
CMD ["serve"]
