# A Yunling node in a container, from an unpacked release archive:
#     docker compose -f deploy/compose.yaml run --rm yunling yunling init --email YOUR_EMAIL
#     docker compose -f deploy/compose.yaml up
# First set the SIP and RTP addresses in deploy/yunling.yaml.
# docs/operations/install.md describes YUNLING_IMAGE and YUNLING_CA_BUNDLE.

services:
  yunling:
    # The image needs bash, and a glibc at least as new as that of the build machine.
    image: ${YUNLING_IMAGE:-debian:bookworm-slim}
    command: ["/usr/local/bin/yunling", "serve", "--config", "/etc/yunling/yunling.yaml"]
    # Host networking: port mapping handles thousands of RTP ports poorly,
    # and SIP must see the carriers' real addresses.
    network_mode: host
    restart: unless-stopped
    # calls.drain_s of yunling.yaml, plus time to flush.
    stop_grace_period: 60s
    init: true
    read_only: true
    # For the temporary files of SQLite and `yunling doctor`.
    tmpfs: ["/tmp:mode=1777"]
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    ulimits: { nofile: 65536 }
    environment:
      YUNLING_CONFIG: /etc/yunling/yunling.yaml
      # Passed through if set; only the example tenant.yaml reads it.
      YUNLING_DEMO_TOKEN:
    volumes:
      - ../yunling:/usr/local/bin/yunling:ro
      # Keep certificates in this folder. Files mounted individually keep their old content on renewal.
      - .:/etc/yunling:ro
      # The host's root certificates, for HTTPS callbacks.
      - /etc/ssl/certs:/etc/ssl/certs:ro
      # For hosts such as RHEL, where that folder holds only links to files outside it.
      - ${YUNLING_CA_BUNDLE:-/dev/null}:/etc/ssl/cert.pem:ro
      - data:/var/lib/yunling
    healthcheck:
      # The image has no curl, so bash sends the HTTP request.
      test: ["CMD", "bash", "-c", "exec 3<>/dev/tcp/127.0.0.1/8080 && printf 'GET /healthz HTTP/1.0\\r\\n\\r\\n' >&3 && head -n 1 <&3 | grep -q ' 200 '"]
      interval: 10s
      timeout: 3s
      start_period: 30s

volumes:
  data:
