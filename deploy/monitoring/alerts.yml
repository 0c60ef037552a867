# Alert rules for Prometheus. They expect the job name and the `cluster` label of prometheus.yml.
# `runbook` is a path in the source tree, and below the documentation directory of an installation.
groups:
  - name: waggle-availability
    rules:
      - alert: WaggleNodeDown
        expr: up{job="waggle"} == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: Node {{ $labels.instance }} cannot be scraped
          runbook: docs/operations/runbooks.md#a-node-is-down

      - alert: WaggleNotScraped
        expr: absent(up{job="waggle"})
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: Prometheus has no target in the job waggle
          runbook: docs/operations/runbooks.md#a-node-is-down

      - alert: WaggleNodeRestarting
        expr: changes(process_start_time_seconds{job="waggle"}[30m]) > 2
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.instance }} started three times or more in 30 minutes
          runbook: docs/operations/runbooks.md#a-node-is-down

      # A single node that cannot write its log leads nothing, too.
      - alert: WaggleNoLeader
        expr: sum by (cluster) (waggle_raft_leader) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: No scraped node of {{ $labels.cluster }} leads a replication group
          runbook: docs/operations/runbooks.md#a-group-has-no-leader

      # No metric counts leaderless groups, so the loss of only some groups shows in the requests to them.
      - alert: WaggleNoQuorum
        expr: sum by (cluster) (rate(vectorizer_api_errors_total{error_type="no_quorum"}[2m])) > 0
        for: 3m
        labels: {severity: critical}
        annotations:
          summary: Requests to {{ $labels.cluster }} keep failing with NO_QUORUM
          runbook: docs/operations/runbooks.md#a-group-has-no-leader

      # 501 is the client's mistake, and 503 is a normal answer of /readyz.
      - alert: WaggleHighErrorRate
        expr: |
          sum by (cluster, instance) (rate(waggle_http_requests_total{status=~"5..", status!="501", endpoint!="/readyz"}[5m]))
            / sum by (cluster, instance) (rate(waggle_http_requests_total[5m])) > 0.05
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: More than 5% of the requests to {{ $labels.instance }} fail with 5xx
          runbook: docs/operations/runbooks.md#requests-fail

      - alert: WaggleSlowSearches
        expr: histogram_quantile(0.99, sum by (cluster, instance, le) (rate(vectorizer_search_latency_seconds_bucket[5m]))) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The p99 search latency of {{ $labels.instance }} is above 1 s
          runbook: docs/operations/runbooks.md#requests-are-slow

      - alert: WaggleSlowWrites
        expr: histogram_quantile(0.99, sum by (cluster, instance, le) (rate(vectorizer_insert_latency_seconds_bucket[5m]))) > 2.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The p99 insert latency of {{ $labels.instance }} is above 2.5 s
          runbook: docs/operations/runbooks.md#requests-are-slow

      # The series starts at 1, which increase() misses; the second line catches a new series.
      - alert: WaggleTaskFailures
        expr: |
          increase(waggle_task_failures_total[15m]) > 0
          or (waggle_task_failures_total > 0 unless last_over_time(waggle_task_failures_total[1d] offset 15m) > 0)
        labels: {severity: warning}
        annotations:
          summary: A background task of {{ $labels.service }} failed on {{ $labels.instance }}
          runbook: docs/operations/runbooks.md#a-background-task-fails

      - alert: WaggleTenantActorFailed
        expr: increase(waggle_actor_restarts_total[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: The actor that serves a tenant failed on {{ $labels.instance }}
          runbook: docs/operations/runbooks.md#a-background-task-fails

  - name: waggle-replication
    rules:
      - alert: WaggleUnderReplicated
        expr: sum by (cluster) (waggle_under_replicated_units) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Replication groups of {{ $labels.cluster }} lack a replica
          runbook: docs/operations/runbooks.md#a-node-is-down

      - alert: WaggleReplicaStale
        expr: vectorizer_replication_lag_ms > 30000
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A replica on {{ $labels.instance }} is more than 30 s out of date
          runbook: docs/operations/runbooks.md#a-replica-lags

      - alert: WaggleReplicaLagging
        expr: sum by (cluster, peer) (waggle_replica_lag_operations) > 10000
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Node number {{ $labels.peer }} of {{ $labels.cluster }} lacks more than 10,000 log entries
          runbook: docs/operations/runbooks.md#a-replica-lags

      - alert: WaggleReplicasDiffer
        expr: increase(waggle_digest_mismatch_total[1h]) > 0
        labels: {severity: critical}
        annotations:
          summary: Node {{ $labels.instance }} found a replica that differs from the majority
          runbook: docs/operations/runbooks.md#replicas-differ

  - name: waggle-resources
    rules:
      - alert: WaggleDiskFull
        expr: waggle_storage_full == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The disk of {{ $labels.instance }} is full, and it refuses writes that add data
          runbook: docs/operations/runbooks.md#the-disk-is-full

      # Writes stop at 95% use, and the node does not export the size of its disk. Set this to about 15% of yours.
      - alert: WaggleDiskLow
        expr: waggle_disk_free_bytes < 10 * 2^30
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.instance }} has less than 10 GiB of free disk space
          runbook: docs/operations/runbooks.md#the-disk-is-full

      - alert: WaggleDiskFilling
        expr: waggle_disk_free_bytes + 4 * delta(waggle_disk_free_bytes[6h]) < 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: At the rate of the last six hours, the disk of {{ $labels.instance }} is full within a day
          runbook: docs/operations/runbooks.md#the-disk-is-full

      # This is often counted before the first scrape after a downtime.
      - alert: WaggleCorruptSegment
        expr: |
          increase(waggle_checksum_failures_total[1h]) > 0
          or (waggle_checksum_failures_total > 0 unless last_over_time(waggle_checksum_failures_total[1d] offset 1h) > 0)
        labels: {severity: warning}
        annotations:
          summary: A segment file on {{ $labels.instance }} failed its checksum
          runbook: docs/operations/runbooks.md#log-messages

      - alert: WaggleDataDamaged
        expr: sum by (cluster, instance) (waggle_damage) > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: Node {{ $labels.instance }} has damaged data that is not repaired
          runbook: docs/operations/runbooks.md#a-node-reports-damage

      - alert: WaggleDamageFound
        expr: |
          increase(waggle_damage_found_total[1h]) > 0
          or (waggle_damage_found_total > 0 unless last_over_time(waggle_damage_found_total[1d] offset 1h) > 0)
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.instance }} found damage on its disk
          runbook: docs/operations/runbooks.md#a-node-reports-damage

      - alert: WaggleGroupStalled
        expr: waggle_groups_stalled > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: A replication group on {{ $labels.instance }} applies no writes
          runbook: docs/operations/runbooks.md#a-group-applies-nothing

      - alert: WaggleLogLinesDropped
        expr: increase(waggle_log_lines_dropped_total[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.instance }} drops log lines
          runbook: docs/operations/runbooks.md#log-lines-are-dropped

      - alert: WaggleMemoryHigh
        expr: sum by (cluster, instance) (waggle_memory_used_bytes) / sum by (cluster, instance) (waggle_memory_budget_bytes) > 0.9
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.instance }} uses more than 90% of its memory budget
          runbook: docs/operations/runbooks.md#memory-is-short

      - alert: WaggleMemoryRefusals
        expr: sum by (cluster, instance) (rate(waggle_memory_pressure_total{action="refuse"}[2m])) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: Node {{ $labels.instance }} keeps refusing requests for lack of memory
          runbook: docs/operations/runbooks.md#memory-is-short

      - alert: WaggleFileDescriptorsLow
        expr: process_open_fds{job="waggle"} / process_max_fds > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.instance }} uses more than 80% of its file descriptors
          runbook: docs/operations/runbooks.md#file-descriptors-run-out

  - name: waggle-tenants
    rules:
      # A breaker alternates between open and half-open, and with few calls it may not open at all.
      - alert: WaggleHubUnreachable
        expr: |
          max by (cluster, instance) (max_over_time(waggle_hub_breaker_state[2m])) == 2
          or sum by (cluster, instance) (rate(waggle_hub_client_requests_total{outcome=~"no answer|401|429|5.."}[2m]))
            / sum by (cluster, instance) (rate(waggle_hub_client_requests_total[2m])) > 0.5
        for: 3m
        labels: {severity: critical}
        annotations:
          summary: The calls of {{ $labels.instance }} to HiveHub fail
          runbook: docs/operations/runbooks.md#hivehub-is-unreachable

      - alert: WaggleUsageReportsStuck
        expr: waggle_usage_unacked_age_seconds > 1800
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: HiveHub has not acknowledged usage from {{ $labels.instance }} for 30 minutes
          runbook: docs/operations/runbooks.md#usage-reports-are-stuck

      - alert: WaggleUsageRejected
        expr: waggle_usage_failed_reports{cause="rejected"} > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: HiveHub rejects the usage of tenant {{ $labels.tenant_id }}
          runbook: docs/operations/runbooks.md#usage-reports-are-stuck

      - alert: WaggleEmbeddingStalled
        expr: waggle_embedding_stalled_seconds > 600
        labels: {severity: warning}
        annotations:
          summary: Documents on {{ $labels.instance }} have not been embedded for 10 minutes
          runbook: docs/operations/runbooks.md#documents-are-not-embedded

      - alert: WaggleUsageDrift
        expr: max by (cluster, instance) (waggle_usage_drift) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Usage counters on {{ $labels.instance }} differ from the stored data
          runbook: docs/operations/runbooks.md#usage-counters-drift

      - alert: WaggleTenantQuarantined
        expr: waggle_tenant_quarantined > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: A tenant's database on {{ $labels.instance }} is unusable
          runbook: docs/operations/runbooks.md#a-tenant-is-quarantined

      # Limits are not exported, so this cannot warn before a quota is reached.
      - alert: WaggleTenantAtQuota
        expr: sum by (cluster, tenant_id, quota_type) (rate(vectorizer_tenant_quota_exceeded_total[5m])) > 0
        for: 15m
        labels: {severity: info}
        annotations:
          summary: Tenant {{ $labels.tenant_id }} keeps hitting its {{ $labels.quota_type }} quota
          runbook: docs/operations/runbooks.md#a-tenant-is-at-its-quota

  - name: waggle-backups-and-audit
    rules:
      - alert: WaggleArchiveBehind
        expr: waggle_archive_age_seconds > 300
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: Node {{ $labels.instance }} has changes that are not in the archive
          runbook: docs/operations/runbooks.md#the-archive-is-behind

      - alert: WaggleTenantsNotRestored
        expr: max by (cluster) (waggle_archive_pending_tenants) > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: Tenants of {{ $labels.cluster }} are not restored from the archive
          runbook: docs/operations/runbooks.md#the-archive-is-behind

      - alert: WaggleNoArchive
        expr: min by (cluster) (waggle_archive_enabled) == 0
        for: 1h
        labels: {severity: info}
        annotations:
          summary: A node of {{ $labels.cluster }} has no archive
          runbook: docs/operations/runbooks.md#the-archive-is-behind

      - alert: WaggleClusterBackupFailed
        expr: max by (cluster) (waggle_cluster_backup_failed + waggle_cluster_backup_tenants_missing) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The last cluster backup of {{ $labels.cluster }} failed or lacks tenants
          runbook: docs/operations/runbooks.md#backups-fail

      - alert: WaggleClusterBackupOverdue
        expr: max by (cluster) (waggle_cluster_backup_overdue) == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The scheduled cluster backup of {{ $labels.cluster }} is overdue
          runbook: docs/operations/runbooks.md#backups-fail

      - alert: WaggleTenantBackupFailed
        expr: increase(waggle_backup_schedule_runs_total{outcome="failed"}[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: A scheduled tenant backup failed on {{ $labels.instance }}
          runbook: docs/operations/runbooks.md#backups-fail

      - alert: WaggleBackupUploadsFailing
        expr: waggle_backup_bucket_failing_tenants > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.instance }} cannot store or delete backups in S3
          runbook: docs/operations/runbooks.md#backups-fail

      - alert: WaggleBackupCorrupt
        expr: increase(waggle_backups_corrupt_total[1h]) > 0
        labels: {severity: critical}
        annotations:
          summary: Node {{ $labels.instance }} found a corrupt backup file
          runbook: docs/operations/runbooks.md#backups-fail

      - alert: WaggleOffloadedTenantsUnavailable
        expr: sum by (cluster, instance) (increase(waggle_offload_operations_total{operation=~"fetch|onload", outcome="error"}[5m])) > 0
        labels: {severity: critical}
        annotations:
          summary: Node {{ $labels.instance }} cannot bring an offloaded tenant back
          runbook: docs/operations/runbooks.md#offloading-fails

      - alert: WaggleOffloadingFails
        expr: sum by (cluster, instance) (increase(waggle_offload_operations_total{operation=~"offload|lease|delete", outcome="error"}[15m])) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.instance }} cannot store or delete offloaded tenants in S3
          runbook: docs/operations/runbooks.md#offloading-fails

      - alert: WaggleAuditWritesFailing
        expr: increase(waggle_audit_write_failures_total[5m]) > 0
        labels: {severity: critical}
        annotations:
          summary: Node {{ $labels.instance }} failed to write its audit log
          runbook: docs/operations/runbooks.md#the-audit-log-fails

      # This is often counted before the first scrape after a downtime.
      - alert: WaggleAuditLogTruncated
        expr: |
          increase(waggle_audit_tail_losses_total[1h]) > 0
          or (waggle_audit_tail_losses_total > 0 unless last_over_time(waggle_audit_tail_losses_total[1d] offset 1h) > 0)
        labels: {severity: critical}
        annotations:
          summary: The audit log of {{ $labels.instance }} has lost its newest records
          runbook: docs/operations/runbooks.md#the-audit-log-fails
