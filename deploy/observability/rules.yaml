# For Prometheus. The server has this very file built in and evaluates it too, so it keeps to the part of
# PromQL that docs/operate/telemetry.md lists.
groups:
  - name: ez
    rules:
      - alert: EzDown
        expr: up{job="ez"} == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} does not answer."

      - alert: EzApiErrors
        expr: 100 * sum(rate(ez_http_requests_total{status="5xx"}[5m])) / sum(rate(ez_http_requests_total[5m])) > 5
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value | humanize }} % of the requests end with an error of the server."

      - alert: EzRunsFailing
        expr: >-
          sum by (namespace, workflow) (increase(ez_runs_total{state="failed"}[30m])) >= 3
          and sum by (namespace, workflow) (increase(ez_runs_total{state="failed"}[30m]))
          / sum by (namespace, workflow) (increase(ez_runs_total[30m])) > 0.25
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanize }} runs of {{ $labels.namespace }}/{{ $labels.workflow }} failed in 30 minutes."

      - alert: EzRunsStuck
        expr: ez_runs_stuck > 0
        labels: {severity: warning}
        annotations:
          summary: "Runs that do not move: {{ $value }}. `ez why RUN` says what one waits for."

      - alert: EzTasksWaiting
        expr: ez_task_oldest_ready_seconds > 900
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "A task has waited {{ $value | humanize }} s for an agent."

      - alert: EzAgentsLost
        expr: increase(ez_leases_expired_total[15m]) >= 3
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanize }} attempts lost their agent in 15 minutes."

      - alert: EzBudgetNearlySpent
        expr: ez_runs_near_budget > 0
        labels: {severity: warning}
        annotations:
          summary: "Runs that have spent most of their budget: {{ $value }}."

      - alert: EzCostHigh
        expr: 3600 * sum by (namespace) (rate(ez_cost_usd_total[15m])) > 100
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.namespace }} spends {{ $value | humanize }} USD an hour."

      - alert: EzModelCallsFailing
        expr: >-
          100 * sum by (provider) (rate(ez_model_calls_total{outcome!="ok",outcome!="replayed",outcome!="cancelled",outcome!="budget",outcome!="skipped"}[5m]))
          / sum by (provider) (rate(ez_model_calls_total[5m])) > 20
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanize }} % of the calls at {{ $labels.provider }} fail."

      - alert: EzBrokerDown
        expr: ez_queue_backend_up == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "The broker {{ $labels.backend }} does not answer."

      - alert: EzNeedsPerson
        expr: ez_health_problems{remedy="ask_person"} > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "A problem of kind {{ $labels.kind }} does not heal by itself; `ez health` says which."

      - alert: EzWorkerDown
        expr: ez_own_worker_down > 0
        labels: {severity: critical}
        annotations:
          summary: "The worker {{ $labels.worker }} of a server runs no tasks: {{ $labels.problem }}."

      - alert: EzDeadLetters
        expr: ez_queue_dead_letters > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Dead letters: {{ $value }}. `ez dlq list` shows them."

      - alert: EzTelemetryFailing
        expr: ez_telemetry_backend_up == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Telemetry does not reach {{ $labels.backend }}; `ez status` says why."

      - alert: EzAnomaly
        expr: ez_anomaly > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.series }} {{ $labels.subject }} is unusually high; `ez alerts` says against when."
