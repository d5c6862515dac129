apiVersion: 1
providers:
  - { name: Yunling, type: file, options: { path: /etc/grafana/dashboards } }
