# Run with: promtool test rules alerts_test.yml
# Series have one sample a minute. Every alert has a case in which it fires and one in which it does not.
rule_files:
  - alerts.yml

tests:
  - name: WaggleNodeDown fires - a node stays down
    interval: 1m
    input_series:
      - series: up{cluster="c", instance="n1", job="waggle"}
        values: 1 0x9
    alert_rule_test:
      - alertname: WaggleNodeDown
        eval_time: 4m
        exp_alerts:
          - exp_labels: {severity: critical, cluster: c, instance: n1, job: waggle}
            exp_annotations:
              summary: Node n1 cannot be scraped
              runbook: docs/operations/runbooks.md#a-node-is-down

  - name: WaggleNodeDown is silent - a short restart
    interval: 1m
    input_series:
      - series: up{cluster="c", instance="n1", job="waggle"}
        values: 1 1 1 0 0 1
    alert_rule_test:
      - alertname: WaggleNodeDown
        eval_time: 4m
        exp_alerts: []

  - name: WaggleNotScraped fires - only other jobs have targets
    interval: 1m
    input_series:
      - series: up{cluster="c", instance="n1", job="other"}
        values: 1x9
    alert_rule_test:
      - alertname: WaggleNotScraped
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: critical, job: waggle}
            exp_annotations:
              summary: Prometheus has no target in the job waggle
              runbook: docs/operations/runbooks.md#a-node-is-down

  - name: WaggleNotScraped is silent - the job has a target
    interval: 1m
    input_series:
      - series: up{cluster="c", instance="n1", job="waggle"}
        values: 1x9
    alert_rule_test:
      - alertname: WaggleNotScraped
        eval_time: 6m
        exp_alerts: []

  - name: WaggleNodeRestarting fires - three restarts
    interval: 1m
    input_series:
      - series: process_start_time_seconds{cluster="c", instance="n1", job="waggle"}
        values: 1 60 120 180x5
    alert_rule_test:
      - alertname: WaggleNodeRestarting
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, cluster: c, instance: n1, job: waggle}
            exp_annotations:
              summary: Node n1 started three times or more in 30 minutes
              runbook: docs/operations/runbooks.md#a-node-is-down

  - name: WaggleNodeRestarting is silent - one restart
    interval: 1m
    input_series:
      - series: process_start_time_seconds{cluster="c", instance="n1", job="waggle"}
        values: 1 60x9
    alert_rule_test:
      - alertname: WaggleNodeRestarting
        eval_time: 5m
        exp_alerts: []

  - name: WaggleNoLeader fires - no node leads
    interval: 1m
    input_series:
      - series: waggle_raft_leader{cluster="c", instance="n1"}
        values: 8 0x5
      - series: waggle_raft_leader{cluster="c", instance="n2"}
        values: 0x6
    alert_rule_test:
      - alertname: WaggleNoLeader
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: critical, cluster: c}
            exp_annotations:
              summary: No scraped node of c leads a replication group
              runbook: docs/operations/runbooks.md#a-group-has-no-leader

  - name: WaggleNoLeader is silent - another node takes over
    interval: 1m
    input_series:
      - series: waggle_raft_leader{cluster="c", instance="n1"}
        values: 8 0x5
      - series: waggle_raft_leader{cluster="c", instance="n2"}
        values: 0 8x5
    alert_rule_test:
      - alertname: WaggleNoLeader
        eval_time: 3m
        exp_alerts: []

  - name: WaggleNoQuorum fires - errors continue
    interval: 1m
    input_series:
      - series: vectorizer_api_errors_total{cluster="c", instance="n1", error_type="no_quorum"}
        values: 0+5x9
    alert_rule_test:
      - alertname: WaggleNoQuorum
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: critical, cluster: c}
            exp_annotations:
              summary: Requests to c keep failing with NO_QUORUM
              runbook: docs/operations/runbooks.md#a-group-has-no-leader

  - name: WaggleNoQuorum is silent - one election
    interval: 1m
    input_series:
      - series: vectorizer_api_errors_total{cluster="c", instance="n1", error_type="no_quorum"}
        values: 0 0 0 0 9x5
    alert_rule_test:
      - alertname: WaggleNoQuorum
        eval_time: 6m
        exp_alerts: []

  - name: WaggleHighErrorRate fires - a tenth fails
    interval: 1m
    input_series:
      - series: waggle_http_requests_total{cluster="c", instance="n1", status="200"}
        values: 0+90x20
      - series: waggle_http_requests_total{cluster="c", instance="n1", status="503"}
        values: 0+10x20
    alert_rule_test:
      - alertname: WaggleHighErrorRate
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: critical, cluster: c, instance: n1}
            exp_annotations:
              summary: More than 5% of the requests to n1 fail with 5xx
              runbook: docs/operations/runbooks.md#requests-fail

  - name: WaggleHighErrorRate is silent - client errors, probes and a few failures
    interval: 1m
    input_series:
      - series: waggle_http_requests_total{cluster="c", instance="n1", status="200"}
        values: 0+90x20
      - series: waggle_http_requests_total{cluster="c", instance="n1", status="500"}
        values: 0+1x20
      - series: waggle_http_requests_total{cluster="c", instance="n1", status="404"}
        values: 0+50x20
      - series: waggle_http_requests_total{cluster="c", instance="n1", status="501"}
        values: 0+50x20
      - series: waggle_http_requests_total{cluster="c", instance="n1", status="503", endpoint="/readyz"}
        values: 0+50x20
    alert_rule_test:
      - alertname: WaggleHighErrorRate
        eval_time: 15m
        exp_alerts: []

  - name: WaggleSlowSearches fires - 5% are slow
    interval: 1m
    input_series:
      - series: vectorizer_search_latency_seconds_bucket{cluster="c", instance="n1", le="1"}
        values: 0+570x30
      - series: vectorizer_search_latency_seconds_bucket{cluster="c", instance="n1", le="2.5"}
        values: 0+600x30
      - series: vectorizer_search_latency_seconds_bucket{cluster="c", instance="n1", le="+Inf"}
        values: 0+600x30
    alert_rule_test:
      - alertname: WaggleSlowSearches
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, cluster: c, instance: n1}
            exp_annotations:
              summary: The p99 search latency of n1 is above 1 s
              runbook: docs/operations/runbooks.md#requests-are-slow

  - name: WaggleSlowSearches is silent - 0.5% are slow
    interval: 1m
    input_series:
      - series: vectorizer_search_latency_seconds_bucket{cluster="c", instance="n1", le="1"}
        values: 0+597x30
      - series: vectorizer_search_latency_seconds_bucket{cluster="c", instance="n1", le="2.5"}
        values: 0+600x30
      - series: vectorizer_search_latency_seconds_bucket{cluster="c", instance="n1", le="+Inf"}
        values: 0+600x30
    alert_rule_test:
      - alertname: WaggleSlowSearches
        eval_time: 15m
        exp_alerts: []

  - name: WaggleSlowWrites fires - 5% are slow
    interval: 1m
    input_series:
      - series: vectorizer_insert_latency_seconds_bucket{cluster="c", instance="n1", le="2.5"}
        values: 0+570x30
      - series: vectorizer_insert_latency_seconds_bucket{cluster="c", instance="n1", le="5"}
        values: 0+600x30
      - series: vectorizer_insert_latency_seconds_bucket{cluster="c", instance="n1", le="+Inf"}
        values: 0+600x30
    alert_rule_test:
      - alertname: WaggleSlowWrites
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, cluster: c, instance: n1}
            exp_annotations:
              summary: The p99 insert latency of n1 is above 2.5 s
              runbook: docs/operations/runbooks.md#requests-are-slow

  - name: WaggleSlowWrites is silent - 0.5% are slow
    interval: 1m
    input_series:
      - series: vectorizer_insert_latency_seconds_bucket{cluster="c", instance="n1", le="2.5"}
        values: 0+597x30
      - series: vectorizer_insert_latency_seconds_bucket{cluster="c", instance="n1", le="5"}
        values: 0+600x30
      - series: vectorizer_insert_latency_seconds_bucket{cluster="c", instance="n1", le="+Inf"}
        values: 0+600x30
    alert_rule_test:
      - alertname: WaggleSlowWrites
        eval_time: 15m
        exp_alerts: []

  - name: WaggleTaskFailures fires - the first failure
    interval: 1m
    input_series:
      - series: waggle_task_failures_total{cluster="c", instance="n1", service="backup"}
        values: _x30 1x9
    alert_rule_test:
      - alertname: WaggleTaskFailures
        eval_time: 32m
        exp_alerts:
          - exp_labels: {severity: warning, cluster: c, instance: n1, service: backup}
            exp_annotations:
              summary: A background task of backup failed on n1
              runbook: docs/operations/runbooks.md#a-background-task-fails

  - name: WaggleTaskFailures fires - a further failure
    interval: 1m
    input_series:
      - series: waggle_task_failures_total{cluster="c", instance="n1", service="backup"}
        values: 1x30 2x9
    alert_rule_test:
      - alertname: WaggleTaskFailures
        eval_time: 32m
        exp_alerts:
          - exp_labels: {severity: warning, cluster: c, instance: n1, service: backup}
            exp_annotations:
              summary: A background task of backup failed on n1
              runbook: docs/operations/runbooks.md#a-background-task-fails

  - name: WaggleTaskFailures is silent - an old failure, and a gap in the scrapes
    interval: 1m
    input_series:
      - series: waggle_task_failures_total{cluster="c", instance="n1", service="backup"}
        values: 1x9 _x14 1x20
    alert_rule_test:
      - alertname: WaggleTaskFailures
        eval_time: 35m
        exp_alerts: []

  - name: WaggleTenantActorFailed fires - an actor fails
    interval: 1m
    input_series:
      - series: waggle_actor_restarts_total{cluster="c", instance="n1", kind="tenant"}
        values: 0 0 1x5
    alert_rule_test:
      - alertname: WaggleTenantActorFailed
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, cluster: c, instance: n1, kind: tenant}
            exp_annotations:
              summary: The actor that serves a tenant failed on n1
              runbook: docs/operations/runbooks.md#a-background-task-fails

  - name: WaggleTenantActorFailed is silent - an old failure
    interval: 1m
    input_series:
      - series: waggle_actor_restarts_total{cluster="c", instance="n1", kind="tenant"}
        values: 0 1x20
    alert_rule_test:
      - alertname: WaggleTenantActorFailed
        eval_time: 20m
        exp_alerts: []

  - name: WaggleUnderReplicated fires - a replica stays away
    interval: 1m
    input_series:
      - series: waggle_under_replicated_units{cluster="c", instance="n1"}
        values: 0 8x9
    alert_rule_test:
      - alertname: WaggleUnderReplicated
        eval_time: 7m
        exp_alerts:
          - exp_labels: {severity: warning, cluster: c}
            exp_annotations:
              summary: Replication groups of c lack a replica
              runbook: docs/operations/runbooks.md#a-node-is-down

  - name: WaggleUnderReplicated is silent - it returns in time
    interval: 1m
    input_series:
      - series: waggle_under_replicated_units{cluster="c", instance="n1"}
        values: 0 0 0 8 8 8 8 8 0
    alert_rule_test:
      - alertname: WaggleUnderReplicated
        eval_time: 7m
        exp_alerts: []

  - name: WaggleReplicaStale fires - the replica hears no leader
    interval: 1m
    input_series:
      - series: vectorizer_replication_lag_ms{cluster="c", instance="n1"}
        values: 0+60000x9
    alert_rule_test:
      - alertname: WaggleReplicaStale
        eval_time: 7m
        exp_alerts:
          - exp_labels: {severity: warning, cluster: c, instance: n1}
            exp_annotations:
              summary: A replica on n1 is more than 30 s out of date
              runbook: docs/operations/runbooks.md#a-replica-lags

  - name: WaggleReplicaStale is silent - it follows
    interval: 1m
    input_series:
      - series: vectorizer_replication_lag_ms{cluster="c", instance="n1"}
        values: 400x9
    alert_rule_test:
      - alertname: WaggleReplicaStale
        eval_time: 7m
        exp_alerts: []

  - name: WaggleReplicaLagging fires - lag adds up over the leaders
    interval: 1m
    input_series:
      - series: waggle_replica_lag_operations{cluster="c", instance="n1", peer="3"}
        values: 6000x15
      - series: waggle_replica_lag_operations{cluster="c", instance="n2", peer="3"}
        values: 6000x15
    alert_rule_test:
      - alertname: WaggleReplicaLagging
        eval_time: 11m
        exp_alerts:
          - exp_labels: {severity: warning, cluster: c, peer: "3"}
            exp_annotations:
              summary: Node number 3 of c lacks more than 10,000 log entries
              runbook: docs/operations/runbooks.md#a-replica-lags

  - name: WaggleReplicaLagging is silent - the peer catches up
    interval: 1m
    input_series:
      - series: waggle_replica_lag_operations{cluster="c", instance="n1", peer="3"}
        values: 30000-2500x12
    alert_rule_test:
      - alertname: WaggleReplicaLagging
        eval_time: 11m
        exp_alerts: []

  - name: WaggleReplicasDiffer fires - a mismatch
    interval: 1m
    input_series:
      - series: waggle_digest_mismatch_total{cluster="c", instance="n1"}
        values: 0 0 1x5
    alert_rule_test:
      - alertname: WaggleReplicasDiffer
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical, cluster: c, instance: n1}
            exp_annotations:
              summary: Node n1 found a replica that differs from the majority
              runbook: docs/operations/runbooks.md#replicas-differ

  - name: WaggleReplicasDiffer is silent - an old mismatch
    interval: 1m
    input_series:
      - series: waggle_digest_mismatch_total{cluster="c", instance="n1"}
        values: 0 1x70
    alert_rule_test:
      - alertname: WaggleReplicasDiffer
        eval_time: 65m
        exp_alerts: []

  - name: WaggleDiskFull fires - writes are refused
    interval: 1m
    input_series:
      - series: waggle_storage_full{cluster="c", instance="n1"}
        values: 0 1x5
    alert_rule_test:
      - alertname: WaggleDiskFull
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: critical, cluster: c, instance: n1}
            exp_annotations:
              summary: The disk of n1 is full, and it refuses writes that add data
              runbook: docs/operations/runbooks.md#the-disk-is-full

  - name: WaggleDiskFull is silent - space was freed
    interval: 1m
    input_series:
      - series: waggle_storage_full{cluster="c", instance="n1"}
        values: 1 1 1 0x5
    alert_rule_test:
      - alertname: WaggleDiskFull
        eval_time: 3m
        exp_alerts: []

  - name: WaggleDiskLow fires - 9 GB are free
    interval: 1m
    input_series:
      - series: waggle_disk_free_bytes{cluster="c", instance="n1"}
        values: 9000000000x15
    alert_rule_test:
      - alertname: WaggleDiskLow
        eval_time: 11m
        exp_alerts:
          - exp_labels: {severity: warning, cluster: c, instance: n1}
            exp_annotations:
              summary: Node n1 has less than 10 GiB of free disk space
              runbook: docs/operations/runbooks.md#the-disk-is-full

  - name: WaggleDiskLow is silent - 11 GB are free
    interval: 1m
    input_series:
      - series: waggle_disk_free_bytes{cluster="c", instance="n1"}
        values: 11000000000x15
    alert_rule_test:
      - alertname: WaggleDiskLow
        eval_time: 11m
        exp_alerts: []

  - name: WaggleDiskFilling fires - 14 hours are left
    interval: 1m
    input_series:
      - series: waggle_disk_free_bytes{cluster="c", instance="n1"}
        values: 120000000000-100000000x360
    alert_rule_test:
      - alertname: WaggleDiskFilling
        eval_time: 360m
        exp_alerts:
          - exp_labels: {severity: warning, cluster: c, instance: n1}
            exp_annotations:
              summary: At the rate of the last six hours, the disk of n1 is full within a day
              runbook: docs/operations/runbooks.md#the-disk-is-full

  - name: WaggleDiskFilling is silent - 44 hours are left
    interval: 1m
    input_series:
      - series: waggle_disk_free_bytes{cluster="c", instance="n1"}
        values: 300000000000-100000000x360
    alert_rule_test:
      - alertname: WaggleDiskFilling
        eval_time: 360m
        exp_alerts: []

  - name: WaggleCorruptSegment fires - a file is corrupt
    interval: 1m
    input_series:
      - series: waggle_checksum_failures_total{cluster="c", instance="n1"}
        values: 0 0 1x5
    alert_rule_test:
      - alertname: WaggleCorruptSegment
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, cluster: c, instance: n1}
            exp_annotations:
              summary: A segment file on n1 failed its checksum
              runbook: docs/operations/runbooks.md#log-messages

  - name: WaggleCorruptSegment is silent - none is
    interval: 1m
    input_series:
      - series: waggle_checksum_failures_total{cluster="c", instance="n1"}
        values: 0x9
    alert_rule_test:
      - alertname: WaggleCorruptSegment
        eval_time: 5m
        exp_alerts: []

  - name: WaggleDataDamaged fires - vectors stay lost
    interval: 1m
    input_series:
      - series: waggle_damage{cluster="c", instance="n1", kind="lost_vectors"}
        values: 0 1x9
    alert_rule_test:
      - alertname: WaggleDataDamaged
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical, cluster: c, instance: n1}
            exp_annotations:
              summary: Node n1 has damaged data that is not repaired
              runbook: docs/operations/runbooks.md#a-node-reports-damage

  - name: WaggleDataDamaged is silent - a replica repairs them
    interval: 1m
    input_series:
      - series: waggle_damage{cluster="c", instance="n1", kind="lost_vectors"}
        values: 0 1 0x8
    alert_rule_test:
      - alertname: WaggleDataDamaged
        eval_time: 5m
        exp_alerts: []

  - name: WaggleDamageFound fires - parity has repaired a block
    interval: 1m
    input_series:
      - series: waggle_damage_found_total{cluster="c", instance="n1"}
        values: 0 0 1x5
    alert_rule_test:
      - alertname: WaggleDamageFound
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, cluster: c, instance: n1}
            exp_annotations:
              summary: Node n1 found damage on its disk
              runbook: docs/operations/runbooks.md#a-node-reports-damage

  - name: WaggleDamageFound is silent - the disk is sound
    interval: 1m
    input_series:
      - series: waggle_damage_found_total{cluster="c", instance="n1"}
        values: 0x9
    alert_rule_test:
      - alertname: WaggleDamageFound
        eval_time: 5m
        exp_alerts: []

  - name: WaggleGroupStalled fires - applying keeps failing
    interval: 1m
    input_series:
      - series: waggle_groups_stalled{cluster="c", instance="n1"}
        values: 0 1x9
    alert_rule_test:
      - alertname: WaggleGroupStalled
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical, cluster: c, instance: n1}
            exp_annotations:
              summary: A replication group on n1 applies no writes
              runbook: docs/operations/runbooks.md#a-group-applies-nothing

  - name: WaggleGroupStalled is silent - it recovers
    interval: 1m
    input_series:
      - series: waggle_groups_stalled{cluster="c", instance="n1"}
        values: 0 1 0x8
    alert_rule_test:
      - alertname: WaggleGroupStalled
        eval_time: 5m
        exp_alerts: []

  - name: WaggleLogLinesDropped fires - the queue overflows
    interval: 1m
    input_series:
      - series: waggle_log_lines_dropped_total{cluster="c", instance="n1"}
        values: 0 0 50x5
    alert_rule_test:
      - alertname: WaggleLogLinesDropped
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, cluster: c, instance: n1}
            exp_annotations:
              summary: Node n1 drops log lines
              runbook: docs/operations/runbooks.md#log-lines-are-dropped

  - name: WaggleLogLinesDropped is silent - it did so long ago
    interval: 1m
    input_series:
      - series: waggle_log_lines_dropped_total{cluster="c", instance="n1"}
        values: 50x9
    alert_rule_test:
      - alertname: WaggleLogLinesDropped
        eval_time: 5m
        exp_alerts: []

  - name: WaggleMemoryHigh fires - 95% are used
    interval: 1m
    input_series:
      - series: waggle_memory_used_bytes{cluster="c", instance="n1", use="indexes"}
        values: 50x20
      - series: waggle_memory_used_bytes{cluster="c", instance="n1", use="unsealed"}
        values: 45x20
      - series: waggle_memory_budget_bytes{cluster="c", instance="n1"}
        values: 100x20
    alert_rule_test:
      - alertname: WaggleMemoryHigh
        eval_time: 16m
        exp_alerts:
          - exp_labels: {severity: warning, cluster: c, instance: n1}
            exp_annotations:
              summary: Node n1 uses more than 90% of its memory budget
              runbook: docs/operations/runbooks.md#memory-is-short

  - name: WaggleMemoryHigh is silent - 75% are used
    interval: 1m
    input_series:
      - series: waggle_memory_used_bytes{cluster="c", instance="n1", use="indexes"}
        values: 50x20
      - series: waggle_memory_used_bytes{cluster="c", instance="n1", use="unsealed"}
        values: 25x20
      - series: waggle_memory_budget_bytes{cluster="c", instance="n1"}
        values: 100x20
    alert_rule_test:
      - alertname: WaggleMemoryHigh
        eval_time: 16m
        exp_alerts: []

  - name: WaggleMemoryRefusals fires - refusals continue
    interval: 1m
    input_series:
      - series: waggle_memory_pressure_total{cluster="c", instance="n1", action="refuse"}
        values: 0+3x9
    alert_rule_test:
      - alertname: WaggleMemoryRefusals
        eval_time: 8m
        exp_alerts:
          - exp_labels: {severity: critical, cluster: c, instance: n1}
            exp_annotations:
              summary: Node n1 keeps refusing requests for lack of memory
              runbook: docs/operations/runbooks.md#memory-is-short

  - name: WaggleMemoryRefusals is silent - the node only seals early
    interval: 1m
    input_series:
      - series: waggle_memory_pressure_total{cluster="c", instance="n1", action="seal"}
        values: 0+3x9
      - series: waggle_memory_pressure_total{cluster="c", instance="n1", action="refuse"}
        values: 2x9
    alert_rule_test:
      - alertname: WaggleMemoryRefusals
        eval_time: 8m
        exp_alerts: []

  - name: WaggleFileDescriptorsLow fires - 90% are open
    interval: 1m
    input_series:
      - series: process_open_fds{cluster="c", instance="n1", job="waggle"}
        values: 900x9
      - series: process_max_fds{cluster="c", instance="n1", job="waggle"}
        values: 1000x9
    alert_rule_test:
      - alertname: WaggleFileDescriptorsLow
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, cluster: c, instance: n1, job: waggle}
            exp_annotations:
              summary: Node n1 uses more than 80% of its file descriptors
              runbook: docs/operations/runbooks.md#file-descriptors-run-out

  - name: WaggleFileDescriptorsLow is silent - 70% are open
    interval: 1m
    input_series:
      - series: process_open_fds{cluster="c", instance="n1", job="waggle"}
        values: 700x9
      - series: process_max_fds{cluster="c", instance="n1", job="waggle"}
        values: 1000x9
    alert_rule_test:
      - alertname: WaggleFileDescriptorsLow
        eval_time: 6m
        exp_alerts: []

  - name: WaggleHubUnreachable fires - a breaker keeps opening
    interval: 1m
    input_series:
      - series: waggle_hub_breaker_state{cluster="c", instance="n1", operation="get_quota"}
        values: 0 2 1 2 1 2 1 2
    alert_rule_test:
      - alertname: WaggleHubUnreachable
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: critical, cluster: c, instance: n1}
            exp_annotations:
              summary: The calls of n1 to HiveHub fail
              runbook: docs/operations/runbooks.md#hivehub-is-unreachable

  - name: WaggleHubUnreachable fires - most calls get no answer
    interval: 1m
    input_series:
      - series: waggle_hub_client_requests_total{cluster="c", instance="n1", outcome="no answer"}
        values: 0+3x9
      - series: waggle_hub_client_requests_total{cluster="c", instance="n1", outcome="200"}
        values: 0+1x9
    alert_rule_test:
      - alertname: WaggleHubUnreachable
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: critical, cluster: c, instance: n1}
            exp_annotations:
              summary: The calls of n1 to HiveHub fail
              runbook: docs/operations/runbooks.md#hivehub-is-unreachable

  - name: WaggleHubUnreachable is silent - unknown keys, a few errors and an idle half-open breaker
    interval: 1m
    input_series:
      - series: waggle_hub_client_requests_total{cluster="c", instance="n1", outcome="404"}
        values: 0+9x9
      - series: waggle_hub_client_requests_total{cluster="c", instance="n1", outcome="503"}
        values: 0+1x9
      - series: waggle_hub_breaker_state{cluster="c", instance="n1", operation="get_user"}
        values: 2 1x9
    alert_rule_test:
      - alertname: WaggleHubUnreachable
        eval_time: 6m
        exp_alerts: []

  - name: WaggleUsageReportsStuck fires - the age keeps rising
    interval: 1m
    input_series:
      - series: waggle_usage_unacked_age_seconds{cluster="c", instance="n1"}
        values: 0+60x45
    alert_rule_test:
      - alertname: WaggleUsageReportsStuck
        eval_time: 40m
        exp_alerts:
          - exp_labels: {severity: warning, cluster: c, instance: n1}
            exp_annotations:
              summary: HiveHub has not acknowledged usage from n1 for 30 minutes
              runbook: docs/operations/runbooks.md#usage-reports-are-stuck

  - name: WaggleUsageReportsStuck is silent - a report is accepted late
    interval: 1m
    input_series:
      - series: waggle_usage_unacked_age_seconds{cluster="c", instance="n1"}
        values: 0+60x25 0x20
    alert_rule_test:
      - alertname: WaggleUsageReportsStuck
        eval_time: 40m
        exp_alerts: []

  - name: WaggleEmbeddingStalled fires - the model stays down
    interval: 1m
    input_series:
      - series: waggle_embedding_stalled_seconds{cluster="c", instance="n1"}
        values: 0+60x20
    alert_rule_test:
      - alertname: WaggleEmbeddingStalled
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, cluster: c, instance: n1}
            exp_annotations:
              summary: Documents on n1 have not been embedded for 10 minutes
              runbook: docs/operations/runbooks.md#documents-are-not-embedded

  - name: WaggleEmbeddingStalled is silent - the model restarts
    interval: 1m
    input_series:
      - series: waggle_embedding_stalled_seconds{cluster="c", instance="n1"}
        values: 0+60x5 0x15
    alert_rule_test:
      - alertname: WaggleEmbeddingStalled
        eval_time: 15m
        exp_alerts: []

  - name: WaggleUsageRejected fires - one tenant's reports are refused
    interval: 1m
    input_series:
      - series: waggle_usage_failed_reports{cluster="c", instance="n1", tenant_id="t1", cause="rejected"}
        values: 1x20
    alert_rule_test:
      - alertname: WaggleUsageRejected
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, cluster: c, instance: n1, tenant_id: t1, cause: rejected}
            exp_annotations:
              summary: HiveHub rejects the usage of tenant t1
              runbook: docs/operations/runbooks.md#usage-reports-are-stuck

  - name: WaggleUsageRejected is silent - an outage
    interval: 1m
    input_series:
      - series: waggle_usage_failed_reports{cluster="c", instance="n1", tenant_id="t1", cause="unanswered"}
        values: 1x20
      - series: waggle_usage_failed_reports{cluster="c", instance="n1", tenant_id="_other", cause="rejected"}
        values: 0x20
    alert_rule_test:
      - alertname: WaggleUsageRejected
        eval_time: 15m
        exp_alerts: []

  - name: WaggleUsageDrift fires - a recount differs
    interval: 1m
    input_series:
      - series: waggle_usage_drift{cluster="c", instance="n1", counter="vector_count"}
        values: 3x20
    alert_rule_test:
      - alertname: WaggleUsageDrift
        eval_time: 16m
        exp_alerts:
          - exp_labels: {severity: warning, cluster: c, instance: n1}
            exp_annotations:
              summary: Usage counters on n1 differ from the stored data
              runbook: docs/operations/runbooks.md#usage-counters-drift

  - name: WaggleUsageDrift is silent - it agrees
    interval: 1m
    input_series:
      - series: waggle_usage_drift{cluster="c", instance="n1", counter="vector_count"}
        values: 0x20
    alert_rule_test:
      - alertname: WaggleUsageDrift
        eval_time: 16m
        exp_alerts: []

  - name: WaggleTenantQuarantined fires - a database is damaged
    interval: 1m
    input_series:
      - series: waggle_tenant_quarantined{cluster="c", instance="n1"}
        values: 0 1x5
    alert_rule_test:
      - alertname: WaggleTenantQuarantined
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: critical, cluster: c, instance: n1}
            exp_annotations:
              summary: A tenant's database on n1 is unusable
              runbook: docs/operations/runbooks.md#a-tenant-is-quarantined

  - name: WaggleTenantQuarantined is silent - none is
    interval: 1m
    input_series:
      - series: waggle_tenant_quarantined{cluster="c", instance="n1"}
        values: 0x5
    alert_rule_test:
      - alertname: WaggleTenantQuarantined
        eval_time: 3m
        exp_alerts: []

  - name: WaggleTenantAtQuota fires - rejections continue
    interval: 1m
    input_series:
      - series: vectorizer_tenant_quota_exceeded_total{cluster="c", instance="n1", tenant_id="t", quota_type="storage"}
        values: 1+1x20
    alert_rule_test:
      - alertname: WaggleTenantAtQuota
        eval_time: 18m
        exp_alerts:
          - exp_labels: {severity: info, cluster: c, tenant_id: t, quota_type: storage}
            exp_annotations:
              summary: Tenant t keeps hitting its storage quota
              runbook: docs/operations/runbooks.md#a-tenant-is-at-its-quota

  - name: WaggleTenantAtQuota is silent - they stop
    interval: 1m
    input_series:
      - series: vectorizer_tenant_quota_exceeded_total{cluster="c", instance="n1", tenant_id="t", quota_type="storage"}
        values: 1+1x5 6x15
    alert_rule_test:
      - alertname: WaggleTenantAtQuota
        eval_time: 18m
        exp_alerts: []

  - name: WaggleClusterBackupFailed fires - it failed
    interval: 1m
    input_series:
      - series: waggle_cluster_backup_failed{cluster="c", instance="n1"}
        values: 1x9
      - series: waggle_cluster_backup_tenants_missing{cluster="c", instance="n1"}
        values: 0x9
    alert_rule_test:
      - alertname: WaggleClusterBackupFailed
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, cluster: c}
            exp_annotations:
              summary: The last cluster backup of c failed or lacks tenants
              runbook: docs/operations/runbooks.md#backups-fail

  - name: WaggleClusterBackupFailed fires - it is incomplete
    interval: 1m
    input_series:
      - series: waggle_cluster_backup_failed{cluster="c", instance="n1"}
        values: 0x9
      - series: waggle_cluster_backup_tenants_missing{cluster="c", instance="n1"}
        values: 2x9
    alert_rule_test:
      - alertname: WaggleClusterBackupFailed
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, cluster: c}
            exp_annotations:
              summary: The last cluster backup of c failed or lacks tenants
              runbook: docs/operations/runbooks.md#backups-fail

  - name: WaggleClusterBackupFailed is silent - it is complete
    interval: 1m
    input_series:
      - series: waggle_cluster_backup_failed{cluster="c", instance="n1"}
        values: 0x9
      - series: waggle_cluster_backup_tenants_missing{cluster="c", instance="n1"}
        values: 0x9
    alert_rule_test:
      - alertname: WaggleClusterBackupFailed
        eval_time: 6m
        exp_alerts: []

  - name: WaggleClusterBackupOverdue fires - no backup comes
    interval: 1m
    input_series:
      - series: waggle_cluster_backup_overdue{cluster="c", instance="n1"}
        values: 1x20
    alert_rule_test:
      - alertname: WaggleClusterBackupOverdue
        eval_time: 16m
        exp_alerts:
          - exp_labels: {severity: warning, cluster: c}
            exp_annotations:
              summary: The scheduled cluster backup of c is overdue
              runbook: docs/operations/runbooks.md#backups-fail

  - name: WaggleClusterBackupOverdue is silent - one completes
    interval: 1m
    input_series:
      - series: waggle_cluster_backup_overdue{cluster="c", instance="n1"}
        values: 1x9 0x9
    alert_rule_test:
      - alertname: WaggleClusterBackupOverdue
        eval_time: 16m
        exp_alerts: []

  - name: WaggleTenantBackupFailed fires - a run fails
    interval: 1m
    input_series:
      - series: waggle_backup_schedule_runs_total{cluster="c", instance="n1", outcome="failed"}
        values: 0 0 1x5
    alert_rule_test:
      - alertname: WaggleTenantBackupFailed
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, cluster: c, instance: n1, outcome: failed}
            exp_annotations:
              summary: A scheduled tenant backup failed on n1
              runbook: docs/operations/runbooks.md#backups-fail

  - name: WaggleTenantBackupFailed is silent - runs succeed
    interval: 1m
    input_series:
      - series: waggle_backup_schedule_runs_total{cluster="c", instance="n1", outcome="made"}
        values: 0+1x9
      - series: waggle_backup_schedule_runs_total{cluster="c", instance="n1", outcome="failed"}
        values: 0x9
    alert_rule_test:
      - alertname: WaggleTenantBackupFailed
        eval_time: 5m
        exp_alerts: []

  - name: WaggleBackupUploadsFailing fires - the bucket keeps failing
    interval: 1m
    input_series:
      - series: waggle_backup_bucket_failing_tenants{cluster="c", instance="n1"}
        values: 1x40
    alert_rule_test:
      - alertname: WaggleBackupUploadsFailing
        eval_time: 31m
        exp_alerts:
          - exp_labels: {severity: warning, cluster: c, instance: n1}
            exp_annotations:
              summary: Node n1 cannot store or delete backups in S3
              runbook: docs/operations/runbooks.md#backups-fail

  - name: WaggleBackupUploadsFailing is silent - a retry succeeds
    interval: 1m
    input_series:
      - series: waggle_backup_bucket_failing_tenants{cluster="c", instance="n1"}
        values: 1x20 0x20
    alert_rule_test:
      - alertname: WaggleBackupUploadsFailing
        eval_time: 31m
        exp_alerts: []

  - name: WaggleOffloadedTenantsUnavailable fires - the first failed fetch
    interval: 1m
    input_series:
      - series: waggle_offload_operations_total{cluster="c", instance="n1", operation="fetch", outcome="error"}
        values: 0x10 1x5
    alert_rule_test:
      - alertname: WaggleOffloadedTenantsUnavailable
        eval_time: 12m
        exp_alerts:
          - exp_labels: {severity: critical, cluster: c, instance: n1}
            exp_annotations:
              summary: Node n1 cannot bring an offloaded tenant back
              runbook: docs/operations/runbooks.md#offloading-fails

  - name: WaggleOffloadedTenantsUnavailable is silent - the failure is old
    interval: 1m
    input_series:
      - series: waggle_offload_operations_total{cluster="c", instance="n1", operation="fetch", outcome="error"}
        values: 1x20
    alert_rule_test:
      - alertname: WaggleOffloadedTenantsUnavailable
        eval_time: 15m
        exp_alerts: []

  - name: WaggleArchiveBehind fires - nothing is uploaded
    interval: 1m
    input_series:
      - series: waggle_archive_age_seconds{cluster="c", instance="n1"}
        values: 0+60x20
    alert_rule_test:
      - alertname: WaggleArchiveBehind
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: critical, cluster: c, instance: n1}
            exp_annotations:
              summary: Node n1 has changes that are not in the archive
              runbook: docs/operations/runbooks.md#the-archive-is-behind

  - name: WaggleArchiveBehind is silent - uploads keep up
    interval: 1m
    input_series:
      - series: waggle_archive_age_seconds{cluster="c", instance="n1"}
        values: 5x20
    alert_rule_test:
      - alertname: WaggleArchiveBehind
        eval_time: 15m
        exp_alerts: []

  - name: WaggleTenantsNotRestored fires - one tenant stays pending
    interval: 1m
    input_series:
      - series: waggle_archive_pending_tenants{cluster="c", instance="n1"}
        values: 1x80
    alert_rule_test:
      - alertname: WaggleTenantsNotRestored
        eval_time: 70m
        exp_alerts:
          - exp_labels: {severity: warning, cluster: c}
            exp_annotations:
              summary: Tenants of c are not restored from the archive
              runbook: docs/operations/runbooks.md#the-archive-is-behind

  - name: WaggleTenantsNotRestored is silent - the restore ends
    interval: 1m
    input_series:
      - series: waggle_archive_pending_tenants{cluster="c", instance="n1"}
        values: 9x20 0x60
    alert_rule_test:
      - alertname: WaggleTenantsNotRestored
        eval_time: 70m
        exp_alerts: []

  - name: WaggleNoArchive fires - none is configured
    interval: 1m
    input_series:
      - series: waggle_archive_enabled{cluster="c", instance="n1"}
        values: 0x80
    alert_rule_test:
      - alertname: WaggleNoArchive
        eval_time: 70m
        exp_alerts:
          - exp_labels: {severity: info, cluster: c}
            exp_annotations:
              summary: A node of c has no archive
              runbook: docs/operations/runbooks.md#the-archive-is-behind

  - name: WaggleNoArchive is silent - one is configured
    interval: 1m
    input_series:
      - series: waggle_archive_enabled{cluster="c", instance="n1"}
        values: 1x80
    alert_rule_test:
      - alertname: WaggleNoArchive
        eval_time: 70m
        exp_alerts: []

  - name: WaggleOffloadingFails fires - uploads keep failing
    interval: 1m
    input_series:
      - series: waggle_offload_operations_total{cluster="c", instance="n1", operation="offload", outcome="error"}
        values: 0+1x40
    alert_rule_test:
      - alertname: WaggleOffloadingFails
        eval_time: 35m
        exp_alerts:
          - exp_labels: {severity: warning, cluster: c, instance: n1}
            exp_annotations:
              summary: Node n1 cannot store or delete offloaded tenants in S3
              runbook: docs/operations/runbooks.md#offloading-fails

  - name: WaggleOffloadingFails is silent - a retry succeeds
    interval: 1m
    input_series:
      - series: waggle_offload_operations_total{cluster="c", instance="n1", operation="offload", outcome="error"}
        values: 0 1x40
    alert_rule_test:
      - alertname: WaggleOffloadingFails
        eval_time: 35m
        exp_alerts: []

  - name: WaggleBackupCorrupt fires - a file is corrupt
    interval: 1m
    input_series:
      - series: waggle_backups_corrupt_total{cluster="c", instance="n1"}
        values: 0 0 1x5
    alert_rule_test:
      - alertname: WaggleBackupCorrupt
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical, cluster: c, instance: n1}
            exp_annotations:
              summary: Node n1 found a corrupt backup file
              runbook: docs/operations/runbooks.md#backups-fail

  - name: WaggleBackupCorrupt is silent - a restart resets the counter
    interval: 1m
    input_series:
      - series: waggle_backups_corrupt_total{cluster="c", instance="n1"}
        values: 1 1 0x5
    alert_rule_test:
      - alertname: WaggleBackupCorrupt
        eval_time: 5m
        exp_alerts: []

  - name: WaggleAuditWritesFailing fires - writes fail
    interval: 1m
    input_series:
      - series: waggle_audit_write_failures_total{cluster="c", instance="n1"}
        values: 0 0 60 120
    alert_rule_test:
      - alertname: WaggleAuditWritesFailing
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: critical, cluster: c, instance: n1}
            exp_annotations:
              summary: Node n1 failed to write its audit log
              runbook: docs/operations/runbooks.md#the-audit-log-fails

  - name: WaggleAuditWritesFailing is silent - they work again
    interval: 1m
    input_series:
      - series: waggle_audit_write_failures_total{cluster="c", instance="n1"}
        values: 0 60x9
    alert_rule_test:
      - alertname: WaggleAuditWritesFailing
        eval_time: 8m
        exp_alerts: []

  - name: WaggleAuditLogTruncated fires - a loss is found after a restart
    interval: 1m
    input_series:
      - series: waggle_audit_tail_losses_total{cluster="c", instance="n1"}
        values: 0 0 _ 1x5
    alert_rule_test:
      - alertname: WaggleAuditLogTruncated
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical, cluster: c, instance: n1}
            exp_annotations:
              summary: The audit log of n1 has lost its newest records
              runbook: docs/operations/runbooks.md#the-audit-log-fails

  - name: WaggleAuditLogTruncated fires - a loss is found after a long downtime
    interval: 1m
    input_series:
      - series: waggle_audit_tail_losses_total{cluster="c", instance="n1"}
        values: 0 0 _x90 1x5
    alert_rule_test:
      - alertname: WaggleAuditLogTruncated
        eval_time: 95m
        exp_alerts:
          - exp_labels: {severity: critical, cluster: c, instance: n1}
            exp_annotations:
              summary: The audit log of n1 has lost its newest records
              runbook: docs/operations/runbooks.md#the-audit-log-fails

  - name: WaggleAuditLogTruncated is silent - nothing is lost
    interval: 1m
    input_series:
      - series: waggle_audit_tail_losses_total{cluster="c", instance="n1"}
        values: 0x9
    alert_rule_test:
      - alertname: WaggleAuditLogTruncated
        eval_time: 5m
        exp_alerts: []
