route:
  receiver: team
  group_by: [alertname]
  group_wait: 30s
  group_interval: 5m
  repeat_interval: 4h
receivers:
  # Add your slack_configs, email_configs or webhook_configs.
  - name: team
