{{- $server := .Values.server }}
{{- $scheme := include "ez.scheme" . }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: ez
  namespace: {{ quote .Release.Namespace }}
  annotations: {{ toJson $server.serviceAccount.annotations }}
automountServiceAccountToken: false
---
apiVersion: v1
kind: ConfigMap
metadata: {name: ez, namespace: {{ quote .Release.Namespace }}}
data:
  {{- range $name, $content := $server.config }}
  {{ $name }}.yaml: {{ kindIs "string" $content | ternary $content (toPrettyJson $content) | toJson }}
  {{- end }}
---
apiVersion: v1
kind: Service
metadata:
  name: ez
  namespace: {{ quote .Release.Namespace }}
  labels: {app.kubernetes.io/name: ez}
  annotations: {{ toJson $server.service.annotations }}
spec:
  type: {{ $server.service.type }}
  selector: {app.kubernetes.io/name: ez}
  ports: [{name: api, port: 7878, targetPort: api, appProtocol: {{ $scheme }}}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: ez, namespace: {{ quote .Release.Namespace }}}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {app.kubernetes.io/name: ez}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: ez
  namespace: {{ quote .Release.Namespace }}
  # For the next upgrade.
  annotations:
    ez-aigent.io/store: {{ include "ez.store" . }}
    ez-aigent.io/url: {{ include "ez.url" . }}
    ez-aigent.io/backup: {{ quote .Values.backup.enabled }}
spec:
  replicas: {{ include "ez.replicas" . }}
  serviceName: ez
  # With OrderedReady, a pod that cannot start would block the upgrade that fixes it.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app.kubernetes.io/name: ez}
  template:
    metadata:
      labels: {{ merge (dict "app.kubernetes.io/name" "ez") $server.podLabels | toJson }}
      annotations: {{ merge (dict "kubectl.kubernetes.io/default-container" "server" "ez-aigent.io/config" (toJson $server.config | sha256sum)) $server.podAnnotations | toJson }}
    spec:
      serviceAccountName: ez
      enableServiceLinks: false
      terminationGracePeriodSeconds: 60
      securityContext: {{ include "ez.podSecurity" . }}
      imagePullSecrets: {{ toJson .Values.imagePullSecrets }}
      {{- pick $server "nodeSelector" "tolerations" "affinity" "priorityClassName" | toYaml | nindent 6 }}
      topologySpreadConstraints:
        {{- range list "kubernetes.io/hostname" "topology.kubernetes.io/zone" }}
        - {topologyKey: {{ . }}, maxSkew: 1, whenUnsatisfiable: ScheduleAnyway, labelSelector: {matchLabels: {app.kubernetes.io/name: ez}}}
        {{- end }}
      # So that the pause container reaps what git leaves.
      shareProcessNamespace: true
      {{- if .Values.backup.restore }}
      initContainers:
        - name: restore
          {{- include "ez.serverContainer" . | nindent 10 }}
          command:
            - sh
            - -ec
            - |
              [ ! -e "$EZ_DATA" ] || exit 0
              rm -rf "$EZ_DATA.restoring"
              ez restore --data "$EZ_DATA.restoring" "$@"
              [ ! -e "$EZ_DATA.restoring" ] || mv "$EZ_DATA.restoring" "$EZ_DATA"
            - sh
          args:
            - {{ include "ez.backupLocation" . | quote }}
            - --key=/run/ez-keys/backup.key
            {{- with .Values.backup.restoreId }}
            - {{ print "--id=" . | quote }}
            {{- end }}
            {{- include "ez.storeOptions" . | indent 12 }}
      {{- end }}
      containers:
        - name: server
          {{- include "ez.serverContainer" . | nindent 10 }}
          command: [ez, up]
          args:
            - --listen=:7878
            - --agents=0
            {{- $host := include "ez.host" . }}
            {{- range list $host (print $host ".cluster.local") (trimSuffix ".svc" $host) "ez" "$(POD_IP)" .Values.ingress.host | compact }}
            - --host={{ . }}
            {{- end }}
            - {{ include "ez.publicUrl" . | print "--public-url=" | quote }}
            - --tls={{ ternary "auto" "off" $server.tls }}
            {{- range keys $server.config | sortAlpha }}
            - --{{ . }}=/etc/ez/{{ . }}.yaml
            {{- end }}
            {{- if .Values.postgres.url }}
            - --node=$(POD_NAME)
            - --advertise=$(POD_IP)
            {{- include "ez.storeOptions" . | indent 12 }}
            {{- end }}
            {{- if .Values.backup.enabled }}
            - {{ include "ez.backupLocation" . | print "--backup=" | quote }}
            - --backup-every={{ .Values.backup.every }}
            - --backup-keep={{ .Values.backup.keep }}
            - --backup-key=/run/ez-keys/backup.key
            {{- end }}
            {{- range $server.args }}
            - {{ quote . }}
            {{- end }}
          ports: [{name: api, containerPort: 7878}]
          # An hour for recovery, and for upgrading the data.
          startupProbe: {httpGet: {path: /healthz, port: api, scheme: {{ upper $scheme }}}, periodSeconds: 2, timeoutSeconds: 5, failureThreshold: 1800}
          livenessProbe: {httpGet: {path: /healthz, port: api, scheme: {{ upper $scheme }}}, periodSeconds: 20, timeoutSeconds: 10, failureThreshold: 6}
          readinessProbe: {httpGet: {path: /readyz, port: api, scheme: {{ upper $scheme }}}, periodSeconds: 5, timeoutSeconds: 5}
        - name: keys
          image: {{ quote .Values.image }}
          {{- include "ez.container" . | nindent 10 }}
          command: [ez, operator, keys]
          args:
            - --server={{ $scheme }}://127.0.0.1:7878
            - --data=/var/lib/ez/data
            {{- if $server.tls }}
            - --ca-file=/var/lib/ez/data/tls/ca.pem
            {{- end }}
            - {{ include "ez.keys" . | print "--keys=" | quote }}
          resources: {requests: {cpu: 5m, memory: 32Mi}, limits: {memory: 256Mi}}
          volumeMounts:
            - {name: data, mountPath: /var/lib/ez, readOnly: true}
            - {name: kubernetes, mountPath: /var/run/secrets/kubernetes.io/serviceaccount}
      volumes:
        - {name: tmp, emptyDir: {}}
        - {name: config, configMap: {name: ez}}
        - {name: keys, secret: {secretName: {{ .Values.keys.existingSecret | default "ez-keys" | quote }}}}
        - name: kubernetes
          projected:
            sources: [{serviceAccountToken: {path: token}}, {configMap: {name: kube-root-ca.crt}}]
        {{- with .Values.postgres.passwordSecret }}{{ if .name }}
        - {name: postgres, secret: {secretName: {{ quote .name }}, items: [{key: {{ quote .key }}, path: password}]}}
        {{- end }}{{ end }}
        {{- if and .Values.backup.enabled (not .Values.backup.location) }}
        - {name: backups, persistentVolumeClaim: {claimName: {{ .Values.backup.persistence.existingClaim | default "ez-backups" | quote }}}}
        {{- end }}
        {{- range concat (default list (include "ez.network" . | fromYaml).volumes) $server.volumes }}
        - {{ toJson . }}
        {{- end }}
  {{- if not $server.persistence.enabled }}
        - {name: data, emptyDir: {}}
  {{- else }}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: {{ $server.persistence.size }}}}
        {{- with $server.persistence.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
  {{- end }}
