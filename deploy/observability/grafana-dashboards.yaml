apiVersion: 1
providers:
  - {name: ez, folder: Ez Aigent, type: file, options: {path: /etc/grafana/dashboards}}
