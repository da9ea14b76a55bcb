# For `ez up --telemetry`. Prometheus fetches the metrics itself.
exporters:
  collector: {type: otlp, url: "http://127.0.0.1:4318", signals: [traces, logs]}
traces: {ratio: 0.1, agents: true}
