apiVersion: 1
datasources:
  - name: Prometheus
    uid: prometheus
    type: prometheus
    access: proxy
    url: http://127.0.0.1:9090
    isDefault: true
    jsonData:
      exemplarTraceIdDestinations: [{name: trace_id, datasourceUid: jaeger}]
  - {name: Jaeger, uid: jaeger, type: jaeger, access: proxy, url: "http://127.0.0.1:16686"}
  - name: Loki
    uid: loki
    type: loki
    access: proxy
    url: http://127.0.0.1:3100
    jsonData:
      derivedFields:
        - {name: trace, matcherType: label, matcherRegex: trace_id, datasourceUid: jaeger, url: "$${__value.raw}"}
  - name: Alertmanager
    uid: alertmanager
    type: alertmanager
    access: proxy
    url: http://127.0.0.1:9093
    jsonData: {implementation: prometheus}
