FROM debian:bookworm-slim
RUN apt-get update \
    && apt-get install --yes --no-install-recommends kamailio \
    && rm -rf /var/lib/apt/lists/*
CMD ["kamailio", "-DD", "-m", "512", "-u", "kamailio", "-g", "kamailio"]
