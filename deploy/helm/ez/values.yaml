# docs/operate/kubernetes.md explains these values.
image: ez-aigent:0.1.0
imagePullSecrets: []

server:
  # 0 means one on the embedded log, and two on PostgreSQL.
  replicas: 0
  # TLS inside the cluster, with the server's built-in certificate authority.
  tls: false
  # The address that people use. The default comes from the ingress.
  publicUrl: ""
  # The contents of models.yaml and so on, under models, security, queues, forges, notices and telemetry.
  config: {}
  # More options of `ez up`.
  args: []
  env: []
  # For provider keys: [{secretRef: {name: providers}}]
  envFrom: []
  volumes: []
  volumeMounts: []
  # Only servers on PostgreSQL can do without.
  persistence: {enabled: true, size: 50Gi, storageClass: ""}
  resources:
    requests: {cpu: 250m, memory: 512Mi}
  serviceAccount: {annotations: {}}
  service: {type: ClusterIP, annotations: {}}
  podSecurityContext: {runAsUser: 65532, runAsGroup: 65532, fsGroup: 65532}
  podAnnotations: {}
  podLabels: {}
  nodeSelector: {}
  tolerations: []
  affinity: {}
  priorityClassName: ""

postgres:
  # postgres://USER@HOST/DATABASE?sslmode=verify-full, without the password. Empty means the embedded log.
  url: ""
  passwordSecret: {name: "", key: password}
  # s3://BUCKET/PREFIX for artifacts and git data. Empty means PostgreSQL's tables.
  blobs: ""

keys:
  # A Secret with cluster.key and backup.key. Empty means that the chart generates the Secret ez-keys.
  existingSecret: ""
  # Of the API keys of the operator, workers, monitor and backup job. They are renewed after a third of it.
  lifetime: 90d

operator:
  replicas: 2
  resources: {}
  nodeSelector: {}
  tolerations: []

workers:
  namespace: ez-workers
  createNamespace: true
  # Existing namespaces in which Agents, Workflows and Runs work too.
  extraNamespaces: []
  serviceAccount: {annotations: {}}
  # The specs of Agent resources, by name.
  agents:
    exec:
      type: exec
      autoscaling: {enabled: true, minReplicas: 1, maxReplicas: 10}
  # Fields that every Agent gets.
  defaults: {}
  # What an Agent may ask for itself, including those above.
  allow: {serviceAccounts: [], annotations: [], labels: [], volumes: [], nestedSandbox: true}

backup:
  enabled: false
  # s3://BUCKET/PREFIX. Empty means a volume.
  location: ""
  persistence: {existingClaim: "", size: 100Gi, storageClass: ""}
  every: 24h
  keep: 14
  beforeUpgrade: true
  # Restores a backup if the first server's volume is empty.
  restore: false
  # From `ez backup list`. Empty means the newest.
  restoreId: ""

ingress:
  enabled: false
  className: ""
  host: ""
  path: /
  tlsSecret: ""
  annotations: {}

networkPolicy:
  enabled: true
  # Peers that may reach the server besides the chart's pods. Empty means anybody once there is an ingress, a
  # monitor or an external Service, and otherwise nobody.
  clients: []
  # Whether workers may reach public addresses.
  workerInternet: true
  # More egress rules for workers, such as for an internal package registry.
  workerEgress: []

# A ServiceMonitor and a PrometheusRule for the Prometheus Operator.
monitoring: {enabled: false, interval: 30s, labels: {}}

# For the server and the workers: http://HOST:PORT, and the hosts that are reached directly.
proxy: {url: "", noProxy: []}
# A PEM bundle of all certificate authorities that the server and the workers trust.
authorities: ""
