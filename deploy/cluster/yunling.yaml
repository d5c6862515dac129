# The first node of a cluster. On each other node, change the node number and 10.0.0.11.
# deploy/yunling.yaml describes every key.

node: "10001"
# Holds secret.key, which must be the same on all nodes.
data_dir: /var/lib/yunling

database:
  url: "postgres://yunling:PASSWORD@10.0.0.20:5432/yunling"

http:
  # nginx, Prometheus and the other nodes connect here.
  listen: "10.0.0.11:8080"
  public_url: "https://voice.example.com"
  trusted_proxies: ["10.0.0.10/32"]

sip:
  listen: ["udp:10.0.0.11:5060"]

rtp:
  # Carriers and browsers send audio straight to the node. Behind NAT, also set public_address.
  address: "10.0.0.11"
  ports: "20000-29999"

calls:
  # A stopping node waits this long for its calls. Set it above your longest call, and keep
  # stop_grace_period in compose.yaml or TimeoutStopSec in the systemd unit above it.
  drain_s: 3600
