# A stack for one Linux machine on which `ez up` runs; docs/operate/telemetry.md says how it is started.
# Everything is on the machine's own network and listens on loopback only.
name: ez-observability

x-service: &service
  network_mode: host
  restart: unless-stopped

services:
  collector:
    <<: *service
    image: otel/opentelemetry-collector:0.115.1
    command: [--config=/etc/collector.yaml]
    volumes: ["./collector.yaml:/etc/collector.yaml:ro"]
  jaeger:  # has many ports, so it has a network of its own
    image: jaegertracing/all-in-one:1.62.0
    restart: unless-stopped
    command: [--memory.max-traces=50000, "--collector.otlp.http.host-port=0.0.0.0:4318"]
    ports: ["127.0.0.1:14318:4318", "127.0.0.1:16686:16686"]
  loki:  # likewise
    image: grafana/loki:3.3.2
    restart: unless-stopped
    ports: ["127.0.0.1:3100:3100"]
    volumes: ["loki:/loki"]
  prometheus:
    <<: *service
    image: prom/prometheus:v2.55.1
    command:
      - --config.file=/etc/prometheus/prometheus.yaml
      - --storage.tsdb.path=/prometheus
      - --web.listen-address=127.0.0.1:9090
      - --enable-feature=exemplar-storage
    volumes:
      - ./prometheus.yaml:/etc/prometheus/prometheus.yaml:ro
      - ./rules.yaml:/etc/prometheus/rules.yaml:ro
      - ./token:/etc/prometheus/token:ro
      - prometheus:/prometheus
  alertmanager:
    <<: *service
    image: prom/alertmanager:v0.27.0
    command:
      - --config.file=/etc/alertmanager/alertmanager.yaml
      - --storage.path=/alertmanager
      - --web.listen-address=127.0.0.1:9093
      - --cluster.listen-address=
    volumes: ["./alertmanager.yaml:/etc/alertmanager/alertmanager.yaml:ro", "alertmanager:/alertmanager"]
  grafana:
    <<: *service
    image: grafana/grafana:11.4.0
    environment: {GF_SERVER_HTTP_ADDR: 127.0.0.1}
    volumes:
      - ./grafana-datasources.yaml:/etc/grafana/provisioning/datasources/ez.yaml:ro
      - ./grafana-dashboards.yaml:/etc/grafana/provisioning/dashboards/ez.yaml:ro
      - ./dashboards:/etc/grafana/dashboards:ro
      - grafana:/var/lib/grafana

volumes: {loki: {}, prometheus: {}, alertmanager: {}, grafana: {}}
