# Alerts for the operator and the gateways. The label realtime_starling_dev_cluster comes from the
# PodMonitor that the operator creates for each cluster.
#
# The operator's metrics have the cluster's namespace as a label. If Prometheus does not honor labels,
# it calls that label exported_namespace, which label_replace undoes.
groups:
  - name: starling-operator
    interval: 15s
    rules:
      - alert: StarlingOperatorDown
        expr: absent(starling_operator_active == 1)
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "No Starling operator is running, or Prometheus cannot read its metrics."
          description: >-
            Gateways keep serving, but nobody scales, updates or watches them, and the other alerts about clusters
            do not work.
      - alert: StarlingClusterDown
        expr: >-
          label_replace(starling_operator_ready_replicas == 0 and starling_operator_desired_replicas > 0,
          "namespace", "$1", "exported_namespace", "(.+)")
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.namespace }}/{{ $labels.cluster }} has no ready gateway."
          description: "The condition Degraded explains why."
      - alert: StarlingClusterFault
        expr: >-
          label_replace(starling_operator_fault{reason=~"ClientsRefused|ClusterFull|CrashLoop|GatewayLost|InvalidMeshKey|MembershipsFailing|MeshRefused|NameConflict|OOMKilled"},
          "namespace", "$1", "exported_namespace", "(.+)")
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.namespace }}/{{ $labels.cluster }} has a problem that affects clients: {{ $labels.reason }}."
          description: "The condition Degraded has the details."
      - alert: StarlingClusterNotReady
        expr: >-
          label_replace(starling_operator_condition{condition="Ready"} == 0
          and on (namespace, exported_namespace, cluster) starling_operator_desired_replicas > 0,
          "namespace", "$1", "exported_namespace", "(.+)")
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.namespace }}/{{ $labels.cluster }} has too few ready gateways."
          description: "The conditions Ready and Degraded explain why."
      - alert: StarlingClusterDegraded
        expr: label_replace(starling_operator_fault, "namespace", "$1", "exported_namespace", "(.+)")
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.namespace }}/{{ $labels.cluster }} cannot reach its desired state: {{ $labels.reason }}."
          description: "The condition Degraded explains why."
      - alert: StarlingMeshNotConverged
        expr: >-
          label_replace(starling_operator_condition{condition="MeshConverged"} == 0
          and on (namespace, exported_namespace, cluster) starling_operator_ready_replicas > 0,
          "namespace", "$1", "exported_namespace", "(.+)")
        for: 45s
        labels: {severity: critical}
        annotations:
          summary: "The gateways of {{ $labels.namespace }}/{{ $labels.cluster }} are not all connected to each other."
          description: "Members may miss each other's messages. The condition MeshConverged names the gateways."
      - alert: StarlingRolloutHeld
        expr: label_replace(starling_operator_rollout_held == 1, "namespace", "$1", "exported_namespace", "(.+)")
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A rollout of {{ $labels.namespace }}/{{ $labels.cluster }} is on hold."
          description: >-
            Gateways cannot reach each other, or new ones cannot use something that old ones can: see the condition
            Progressing. With spec.rollout.guard None, it continues anyway.
      - alert: StarlingScaleDownSlow
        expr: >-
          label_replace(starling_operator_replicas > starling_operator_desired_replicas,
          "namespace", "$1", "exported_namespace", "(.+)")
        for: 1h
        labels: {severity: info}
        annotations:
          summary: "{{ $labels.namespace }}/{{ $labels.cluster }} has had too many gateways for an hour."
          description: "Gateways are removed one at a time, and none during a rollout. See the condition Progressing."
      - alert: StarlingDrainForced
        expr: >-
          label_replace(increase(starling_operator_forced_drains_total[15m]) > 0,
          "namespace", "$1", "exported_namespace", "(.+)")
        labels: {severity: info}
        annotations:
          summary: "A gateway of {{ $labels.namespace }}/{{ $labels.cluster }} closed clients that had not moved when it stopped."
          description: "Clients ignore reconnect, or spec.drain.window is too short."
      # The operator retries a cluster that keeps failing every 17 minutes in the end. After a short outage of
      # the API server, there are no more errors.
      - alert: StarlingReconcileErrors
        expr: >-
          sum by (controller)
          (increase(controller_runtime_reconcile_errors_total{controller="realtimecluster"}[20m])) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "The operator keeps failing to reconcile clusters."
          description: "See the operator's log."
      - alert: StarlingGatewaysNotScraped
        expr: >-
          label_replace(starling_operator_ready_replicas > 0, "namespace", "$1", "exported_namespace", "(.+)")
          unless on (namespace, cluster)
          label_replace(starling_ready, "cluster", "$1", "realtime_starling_dev_cluster", "(.+)")
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Prometheus has no metrics of the gateways of {{ $labels.namespace }}/{{ $labels.cluster }}."
          description: >-
            The alerts about gateways do not work. Set the chart's monitoring.namespaces and monitoring.labels, or
            spec.networkPolicy.monitoringFrom.
  - name: starling-gateways
    interval: 15s
    rules:
      - alert: StarlingClientsRefused
        expr: starling_clients_refused > 0
        labels: {severity: critical}
        annotations:
          summary: "Gateway {{ $labels.pod }} refuses most clients: {{ $labels.error }}."
          description: >-
            Check that your backend signs tokens with a key that the gateways have, and that the tokens are current.
            If the error names an origin, check spec.auth.allowedOrigins.
      - alert: StarlingChecksFailing
        expr: >-
          sum by (namespace, realtime_starling_dev_cluster, kind) (rate(starling_checks_total{result="failed"}[2m]))
          / sum by (namespace, realtime_starling_dev_cluster, kind) (rate(starling_checks_total[2m])) > 0.2
        for: 15s
        labels: {severity: critical}
        annotations:
          summary: >-
            Over 20% of the {{ $labels.kind }} checks in {{ $labels.namespace }}/{{ $labels.realtime_starling_dev_cluster }}
            fail.
          description: >-
            Clients cannot join or publish where your backend must agree. The condition Degraded and GET /status on
            a gateway's admin port show the error.
      - alert: StarlingMeshRefused
        expr: starling_mesh_refused_gateways > 0
        for: 15s
        labels: {severity: critical}
        annotations:
          summary: "Gateway {{ $labels.pod }} and another one refuse each other ({{ $labels.reason }})."
          description: >-
            bad_key: they have different mesh keys. wrong_cluster: their cluster names differ. version: they are too
            many releases apart. plaintext: a --join address is wrong. GET /status on the admin port has the details.
      - alert: StarlingGatewayIsolated
        expr: >-
          starling_ready_fallback_total > 0 and ignoring (state) starling_mesh_peers{state="live"} == 0
          and on (namespace, realtime_starling_dev_cluster)
          count by (namespace, realtime_starling_dev_cluster) (starling_ready) > 1
        labels: {severity: critical}
        annotations:
          summary: "Gateway {{ $labels.pod }} serves clients although it could not reach any other gateway."
          description: >-
            If others are running, members miss each other's messages: open port 7946, TCP and UDP, and check --join.
      - alert: StarlingClusterFull
        expr: >-
          sum by (namespace, realtime_starling_dev_cluster) (starling_connections)
          >= 0.98 * sum by (namespace, realtime_starling_dev_cluster) (starling_limit{limit="capacity.connections"})
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.namespace }}/{{ $labels.realtime_starling_dev_cluster }} is full and refuses new clients."
          description: "Add gateways, or raise spec.capacity.connections and the memory limit."
      - alert: StarlingGatewayNotReady
        expr: starling_ready == 0 and starling_draining == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Gateway {{ $labels.pod }} is not ready, and is not draining."
          description: "GET /status on its admin port explains why."
      - alert: StarlingConnectionsNearLimit
        expr: starling_connections / ignoring (limit) starling_limit{limit="capacity.connections"} > 0.9
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Gateway {{ $labels.pod }} has reached 90% of its maximum number of connections."
          description: "Add gateways, or raise spec.capacity.connections and the memory limit."
      - alert: StarlingLimitHit
        expr: increase(starling_limit_hits_total[5m]) > 0
        for: 10m
        labels: {severity: info}
        annotations:
          summary: "Gateway {{ $labels.pod }} rejects requests because of {{ $labels.limit }}."
          description: "A client sends too much, or the limit is too low."
      - alert: StarlingMessagesLost
        expr: increase(starling_mesh_gaps_total[5m]) > 0
        labels: {severity: critical}
        annotations:
          summary: "Clients of gateway {{ $labels.pod }} may have missed messages."
          description: "See starling_mesh_publishes_dropped_total and starling_mesh_orphans_total."
      - alert: StarlingHistoryIncomplete
        expr: starling_history_complete == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Gateway {{ $labels.pod }} lacks stored messages, so clients that reconnect to it cannot recover."
          description: "Check that all gateways can reach each other: see starling_mesh_unseen_peers."
      - alert: StarlingArchiveBehind
        expr: max by (namespace, realtime_starling_dev_cluster, table) (starling_archive_behind_seconds) > 30
        labels: {severity: critical}
        annotations:
          summary: >-
            Messages of {{ $labels.namespace }}/{{ $labels.realtime_starling_dev_cluster }}
            have not been {{ if eq $labels.table "outbox" }}published from{{ else }}stored in{{ end }} PostgreSQL
            for over 30 seconds.
          description: >-
            Messages that are not stored are only in the gateways' memory, and lost if all gateways stop. The
            condition Degraded and GET /status on the admin ports name the cause.
      # A new gateway may count these before its first scrape, which increase alone would miss.
      - alert: StarlingArchiveReset
        expr: >-
          sum by (namespace, realtime_starling_dev_cluster)
          ((starling_archive_resets_total unless starling_archive_resets_total offset 15m)
          or increase(starling_archive_resets_total[15m])) > 0
        labels: {severity: critical}
        annotations:
          summary: >-
            The database of {{ $labels.namespace }}/{{ $labels.realtime_starling_dev_cluster }} has lost messages.
          description: "The gateways write those that are still in memory again. Older ones need a backup."
      - alert: StarlingArchiveGap
        expr: >-
          sum by (namespace, realtime_starling_dev_cluster)
          ((starling_archive_gaps_total unless starling_archive_gaps_total offset 15m)
          or increase(starling_archive_gaps_total[15m])) > 0
        labels: {severity: critical}
        annotations:
          summary: >-
            The database of {{ $labels.namespace }}/{{ $labels.realtime_starling_dev_cluster }} may lack messages.
          description: "Its table gaps says when they were sent."
      - alert: StarlingKeepShortened
        expr: >-
          max by (namespace, realtime_starling_dev_cluster)
          (starling_archive_shortening_messages and starling_archive_shortening_timestamp_seconds > 0)
        labels: {severity: critical}
        annotations:
          summary: >-
            A shorter keep will delete about {{ $value | humanize }} messages of
            {{ $labels.namespace }}/{{ $labels.realtime_starling_dev_cluster }} within a day.
          description: >-
            To cancel, restore history.rules. If the number is 0, channels may have lost their keep, and their new
            messages are not stored. The condition Degraded says what has changed, and when.
      - alert: StarlingFilesNearLimit
        expr: >-
          max by (namespace, realtime_starling_dev_cluster)
          (starling_files_postgres_bytes / starling_files_postgres_limit_bytes) > 0.8
        labels: {severity: warning}
        annotations:
          summary: >-
            The files of {{ $labels.namespace }}/{{ $labels.realtime_starling_dev_cluster }} take
            {{ $value | humanizePercentage }} of their space in PostgreSQL.
          description: "At 100 %, uploads are refused. Raise storage.files.postgresBytes, or set storage.files.s3."
      - alert: StarlingPeersUnseen
        expr: starling_mesh_unseen_peers > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Gateway {{ $labels.pod }} cannot reach a gateway to which others are connected."
          description: "Check NetworkPolicies and port 7946, TCP and UDP, between the two nodes."
      - alert: StarlingRebalanceStopped
        expr: starling_rebalance_stopped == 1
        for: 10m
        labels: {severity: info}
        annotations:
          summary: "Gateway {{ $labels.pod }} has too many clients, but stopped moving them because it had no effect."
          description: "Session affinity, or a load balancer that uses client addresses, may send clients back."
      - alert: StarlingSlowConsumers
        expr: rate(starling_fanout_slow_closes_total[5m]) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Gateway {{ $labels.pod }} closes over one slow connection per second ({{ $labels.reason }})."
          description: "slow, overflow: slow client networks. overrun: the gateway is overloaded; add gateways."
      - alert: StarlingWebhookDelayed
        expr: starling_webhook_delay_seconds > 60
        labels: {severity: warning}
        annotations:
          summary: "Webhooks to {{ $labels.webhook }} are over a minute late."
          description: >-
            The endpoint fails or is too slow. Events are dropped once 32 MiB of them wait. GET /status on the admin
            port of {{ $labels.pod }} shows the error.
      - alert: StarlingPublishSlow
        expr: >-
          histogram_quantile(0.99, sum by (namespace, realtime_starling_dev_cluster, le)
          (rate(starling_publish_seconds_bucket[5m]))) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: >-
            1% of publishes in {{ $labels.namespace }}/{{ $labels.realtime_starling_dev_cluster }}
            take over half a second.
          description: "Gateways or links are overloaded: see starling_fanout_lagging and starling_mesh_queue_bytes."
