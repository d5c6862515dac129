# A Yunling cluster, from an unpacked release archive. Each machine runs one profile:
#     docker compose --profile edge up --detach       # 10.0.0.10
#     docker compose --profile node up --detach       # 10.0.0.11, 10.0.0.12 and 10.0.0.13
#     docker compose --profile database up --detach   # 10.0.0.20
#     docker compose --profile monitoring up --detach # any machine
# README.md lists what to set first. SIP and RTP need real addresses, so services use the host's
# network.

x-service: &service
  network_mode: host
  restart: unless-stopped

services:
  kamailio:
    <<: *service
    profiles: [edge]
    build: ./kamailio
    volumes:
      - ./kamailio:/etc/kamailio:ro
    tmpfs: ["/run/kamailio:mode=1777"]

  nginx:
    <<: *service
    profiles: [edge]
    image: nginx:stable
    # At least worker_rlimit_nofile, which cannot raise a container's limit.
    ulimits: { nofile: 65536 }
    volumes:
      - ../nginx-main.conf:/etc/nginx/nginx.conf:ro
      - ./nginx.conf:/etc/nginx/conf.d/default.conf:ro
      # yunling.pem and yunling.key. Files mounted individually keep their old content on renewal.
      - ./tls:/etc/ssl/certs:ro
      - ./tls:/etc/ssl/private:ro

  yunling:
    extends: { file: ../compose.yaml, service: yunling }
    profiles: [node]
    # calls.drain_s of yunling.yaml, plus time to flush.
    stop_grace_period: 3630s
    volumes:
      - .:/etc/yunling:ro
      - ./secret.key:/var/lib/yunling/secret.key:ro
    healthcheck:
      test: ["CMD", "bash", "-c", "exec 3<>/dev/tcp/10.0.0.11/8080 && printf 'GET /healthz HTTP/1.0\\r\\n\\r\\n' >&3 && head -n 1 <&3 | grep -q ' 200 '"]

  postgres:
    <<: *service
    profiles: [database]
    image: postgres:17
    command: ["postgres", "-c", "listen_addresses=10.0.0.20"]
    shm_size: 1gb
    environment:
      POSTGRES_USER: yunling
      # The server refuses to start without it.
      POSTGRES_PASSWORD:
    volumes:
      - postgres:/var/lib/postgresql/data

  prometheus:
    <<: *service
    profiles: [monitoring]
    image: prom/prometheus:v2.53.0
    command:
      - --config.file=/etc/prometheus/prometheus.yml
      - --storage.tsdb.path=/prometheus
      - --web.listen-address=127.0.0.1:9090
    volumes:
      - ./prometheus:/etc/prometheus:ro
      - prometheus:/prometheus

  grafana:
    <<: *service
    profiles: [monitoring]
    image: grafana/grafana:11.1.0
    environment:
      GF_SERVER_HTTP_ADDR: 127.0.0.1
    volumes:
      - ./grafana/datasources.yaml:/etc/grafana/provisioning/datasources/yunling.yaml:ro
      - ./grafana/dashboards.yaml:/etc/grafana/provisioning/dashboards/yunling.yaml:ro
      - ./grafana/yunling.json:/etc/grafana/dashboards/yunling.json:ro
      - grafana:/var/lib/grafana

volumes:
  data:
  postgres:
  prometheus:
  grafana:
