# Alerts for Prometheus. The rules expect the job names holdfast-node, holdfast-order and holdfast-sync. Each links to its remedy in
# docs/operating/runbook.md. Severity "page" pages the on-call engineer; "ticket" can wait until the next working day;
# "info" needs no operator.
groups:
  - name: holdfast
    rules:
      - alert: HoldfastNodeDown
        expr: up{job="holdfast-node"} == 0
        for: 1m
        labels:
          severity: page
        annotations:
          summary: "Node {{ $labels.instance }} is down: Prometheus cannot scrape it."
          runbook: docs/operating/runbook.md#a-node-is-down
      # A leader without a quorum exports 0.
      - alert: HoldfastNoLeader
        expr: sum(holdfast_leader) == 0
        for: 30s
        labels:
          severity: page
        annotations:
          summary: "The cluster has no leader: writes and linearizable reads fail."
          runbook: docs/operating/runbook.md#there-is-no-leader-or-a-member-is-cut-off
      # These two leave out the checks that have an alert of their own.
      - alert: HoldfastHealthFailure
        expr: max by (code) (holdfast_health_findings{level="failure",code!~"disk_space_low|snapshot_failed|archive_lost"}) > 0
        for: 2m
        labels:
          severity: page
        annotations:
          summary: "The health check {{ $labels.code }} fails: run holdfast doctor."
          runbook: docs/operating/runbook.md
      - alert: HoldfastHealthWarning
        expr: >-
          max by (code) (holdfast_health_findings{level="warning",
          code!~"backup_overdue|certificate_expiring|disk_filling|memory_high|table_filling|repeated_elections|store_silent|store_warning|duplicate_agents|refunds_failing|refund_overdue|webhooks_failing"}) > 0
        for: 10m
        labels:
          severity: ticket
        annotations:
          summary: "The health check {{ $labels.code }} warns: run holdfast doctor."
          runbook: docs/operating/runbook.md
      - alert: HoldfastRestarted
        expr: resets(process_cpu_seconds_total{job="holdfast-node"}[10m]) > 0
        labels:
          severity: ticket
        annotations:
          summary: "Node {{ $labels.instance }} restarted."
          runbook: docs/operating/runbook.md#a-node-is-down
      - alert: HoldfastStorageLow
        expr: holdfast_storage_low == 1
        for: 1m
        labels:
          severity: page
        annotations:
          summary: "Node {{ $labels.instance }} is low on disk space: while it is the leader, reservations and orders are rejected."
          runbook: docs/operating/runbook.md#a-disk-fills
      - alert: HoldfastSnapshotCheckFailed
        expr: holdfast_snapshot_check_failed == 1
        labels:
          severity: page
        annotations:
          summary: "Node {{ $labels.instance }} wrote a snapshot that would not load: its log is not compacted."
          runbook: docs/operating/runbook.md#a-snapshot-fails
      - alert: HoldfastDiskFilling
        expr: >-
          holdfast_disk_headroom_bytes / holdfast_disk_capacity_bytes < 0.15
          or predict_linear(holdfast_disk_headroom_bytes[6h], 7 * 86400) < 0
        for: 1h
        labels:
          severity: ticket
        annotations:
          summary: "Node {{ $labels.instance }} has less than 15% of its disk space left, or will be low on space within a week."
          runbook: docs/operating/runbook.md#a-disk-fills
      - alert: HoldfastDiskFullSoon
        expr: >-
          holdfast_disk_headroom_bytes / holdfast_disk_capacity_bytes < 0.03
          or predict_linear(holdfast_disk_headroom_bytes[1h], 6 * 3600) < 0
        for: 15m
        labels:
          severity: page
        annotations:
          summary: "Node {{ $labels.instance }} has less than 3% of its disk space left, or will be low on space within 6 hours."
          runbook: docs/operating/runbook.md#a-disk-fills
      - alert: HoldfastMemoryGrowing
        expr: >-
          predict_linear(process_resident_memory_bytes[6h], 3 * 86400) > holdfast_memory_limit_bytes
          and process_resident_memory_bytes / holdfast_memory_limit_bytes > 0.5
        for: 1h
        labels:
          severity: ticket
        annotations:
          summary: "Node {{ $labels.instance }} will reach its memory limit within 3 days."
          runbook: docs/operating/runbook.md#memory-fills
      - alert: HoldfastMemoryHigh
        expr: process_resident_memory_bytes / holdfast_memory_limit_bytes > 0.8
        for: 5m
        labels:
          severity: page
        annotations:
          summary: "Node {{ $labels.instance }} is using more than 80% of its memory limit."
          runbook: docs/operating/runbook.md#memory-fills
      # Each connection has a file descriptor, so their number is an upper bound.
      - alert: HoldfastConnectionsHigh
        expr: process_open_fds / holdfast_max_connections > 0.8
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "Node {{ $labels.instance }} is close to its limit of client connections."
          runbook: docs/operating/runbook.md#a-node-is-overloaded
      # One store can use at most half of the dead-letter queue, so that threshold is lower.
      - alert: HoldfastTableFilling
        expr: >-
          max by (table) (holdfast_table_used{table!~"keys|events|dead_letter.*"} / holdfast_table_limit > 0.8
          or holdfast_table_used{table=~"dead_letter.*"} / holdfast_table_limit > 0.35)
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "The table of {{ $labels.table }} is close to its limit."
          runbook: docs/operating/runbook.md#a-table-fills
      # Writes wait for the index once it lags by 131,072 records on the leader.
      - alert: HoldfastArchiveIndexBehind
        expr: holdfast_archive_index_lag_records > 20000
        for: 1m
        labels:
          severity: ticket
        annotations:
          summary: "The archive index on {{ $labels.instance }} lags by more than 20,000 records."
          runbook: docs/operating/runbook.md#the-archive-is-incomplete
      - alert: HoldfastArchiveGap
        expr: holdfast_archive_missing_records > 0
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "Node {{ $labels.instance }} lacks archived records, so the cluster has one copy fewer."
          runbook: docs/operating/runbook.md#the-archive-is-incomplete
      - alert: HoldfastArchiveLost
        expr: max(holdfast_archive_lost_records) > 0
        for: 30s
        labels:
          severity: page
        annotations:
          summary: "No member has some archived records: requests that need the archive fail."
          runbook: docs/operating/runbook.md#the-archive-is-incomplete
      - alert: HoldfastOutcomeUnknown
        expr: sum(increase(holdfast_proposals_total{outcome="unknown"}[10m])) > 0
        labels:
          severity: ticket
        annotations:
          summary: "Some proposals ended with an unknown outcome: clients must retry them."
          runbook: docs/operating/runbook.md#leaders-change-or-members-lag
      - alert: HoldfastLeaderChanges
        expr: max(increase(holdfast_leader_changes_total[15m])) > 4
        labels:
          severity: ticket
        annotations:
          summary: "The leader changed more than 4 times in 15 minutes."
          runbook: docs/operating/runbook.md#leaders-change-or-members-lag
      - alert: HoldfastMemberBehind
        expr: holdfast_peer_lag_entries > 10000
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "Member {{ $labels.peer }} lags by {{ $value }} log entries: one more failure may cause quorum loss."
          runbook: docs/operating/runbook.md#leaders-change-or-members-lag
      - alert: HoldfastFsyncSlow
        expr: histogram_quantile(0.99, sum by (instance, le) (rate(holdfast_fsync_seconds_bucket[5m]))) > 0.1
        for: 10m
        labels:
          severity: ticket
        annotations:
          summary: "The p99 log fsync latency on {{ $labels.instance }} is above 100 ms."
          runbook: docs/operating/runbook.md#a-disk-is-slow
      - alert: HoldfastPeerSlow
        expr: histogram_quantile(0.99, sum by (instance, peer, le) (rate(holdfast_peer_round_trip_seconds_bucket{channel="control"}[5m]))) > 0.1
        for: 10m
        labels:
          severity: ticket
        annotations:
          summary: "The p99 heartbeat RTT from {{ $labels.instance }} to member {{ $labels.peer }} exceeds 100 ms: elections may follow."
          runbook: docs/operating/runbook.md#leaders-change-or-members-lag
      - alert: HoldfastQueueLong
        expr: holdfast_commands_queued > 5000 or holdfast_commands_queued > holdfast_max_commands_queued / 2
        for: 1m
        labels:
          severity: ticket
        annotations:
          summary: "{{ $value }} commands are queued on {{ $labels.instance }}: new commands are rejected when the queue is full."
          runbook: docs/operating/runbook.md#a-node-is-overloaded
      - alert: HoldfastOverloaded
        expr: sum by (instance) (increase(holdfast_problems_total{code="overloaded"}[5m])) > 0
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.instance }} is overloaded and is shedding requests."
          runbook: docs/operating/runbook.md#a-node-is-overloaded
      - alert: HoldfastTableFull
        expr: sum by (code) (increase(holdfast_refusals_total{code=~"dead_letters_full|subscriptions_full|api_keys_full|groups_full|monitoring_full"}[10m])) > 0
        labels:
          severity: page
        annotations:
          summary: "A replicated table is full: {{ $labels.code }}."
          runbook: docs/operating/runbook.md#a-table-fills
      - alert: HoldfastExpiryBacklog
        expr: max(holdfast_holds_due) > 1000
        for: 2m
        labels:
          severity: ticket
        annotations:
          summary: "{{ $value }} holds are past their deadline and have not been expired yet."
          runbook: docs/operating/runbook.md#a-node-is-overloaded
      - alert: HoldfastLogNotCut
        expr: holdfast_log_size_bytes > 1073741824 + 4 * holdfast_snapshot_size_bytes
        for: 30m
        labels:
          severity: ticket
        annotations:
          summary: "The Raft log on {{ $labels.instance }} is much larger than its snapshot and is not being compacted."
          runbook: docs/operating/runbook.md#a-snapshot-fails
      - alert: HoldfastDescriptorsShort
        expr: process_open_fds{job=~"holdfast-.*"} / process_max_fds > 0.8
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.instance }} is using more than 80% of its file descriptor limit."
          runbook: docs/operating/runbook.md#a-node-is-overloaded
      - alert: HoldfastFeedBehind
        expr: holdfast_feed_lag_records > 100000
        for: 10m
        labels:
          severity: ticket
        annotations:
          summary: "A change feed subscriber on {{ $labels.instance }} lags by {{ $value }} records."
          runbook: docs/operating/runbook.md#a-sink-or-a-feeds-subscriber-lags
      - alert: HoldfastSyncBehind
        expr: holdfast_sync_lag_seconds > 5
        for: 2m
        labels:
          severity: page
        annotations:
          summary: "The sync service's view on {{ $labels.instance }} lags the cluster by {{ $value }} s."
          runbook: docs/operating/runbook.md#a-service-is-down-or-behind
      - alert: HoldfastServiceNotReady
        expr: holdfast_sync_ready == 0 or holdfast_order_ready == 0
        for: 2m
        labels:
          severity: page
        annotations:
          summary: "{{ $labels.instance }} is not ready."
          runbook: docs/operating/runbook.md#a-service-is-down-or-behind
      - alert: HoldfastServiceDown
        expr: up{job=~"holdfast-(order|sync)"} == 0
        for: 1m
        labels:
          severity: page
        annotations:
          summary: "Service {{ $labels.instance }} is down: Prometheus cannot scrape it."
          runbook: docs/operating/runbook.md#a-service-is-down-or-behind
      - alert: HoldfastWebhooksFailing
        expr: holdfast_sync_circuits_open > 0
        for: 10m
        labels:
          severity: ticket
        annotations:
          summary: "Webhook delivery is failing for {{ $value }} subscriptions."
          runbook: docs/operating/runbook.md#webhooks-fail-or-lag
      - alert: HoldfastWebhooksDisabled
        expr: holdfast_sync_subscriptions_disabled > 0
        for: 10m
        labels:
          severity: ticket
        annotations:
          summary: "{{ $value }} webhook subscriptions are disabled after a 410 response."
          runbook: docs/operating/runbook.md#webhooks-fail-or-lag
      - alert: HoldfastDeliveryBehind
        expr: holdfast_sync_delivery_lag_records > 100000
        for: 10m
        labels:
          severity: ticket
        annotations:
          summary: "The slowest webhook receiver lags by {{ $value }} records."
          runbook: docs/operating/runbook.md#webhooks-fail-or-lag
      - alert: HoldfastSinkFailing
        expr: increase(holdfast_sync_sink_failures_total[10m]) > 3
        for: 10m
        labels:
          severity: ticket
        annotations:
          summary: "Publishing the change feed to sink {{ $labels.sink }} is failing."
          runbook: docs/operating/runbook.md#a-sink-or-a-feeds-subscriber-lags
      - alert: HoldfastSinkBehind
        expr: holdfast_sync_sink_lag_records > 100000
        for: 10m
        labels:
          severity: ticket
        annotations:
          summary: "Sink {{ $labels.sink }} lags by {{ $value }} records."
          runbook: docs/operating/runbook.md#a-sink-or-a-feeds-subscriber-lags
      - alert: HoldfastDeadLetters
        expr: max(holdfast_dead_letter_failures) > 0
        for: 10m
        labels:
          severity: ticket
        annotations:
          summary: "{{ $value }} dead letters need to be replayed or deleted by an operator."
          runbook: docs/operating/runbook.md#dead-letters-wait
      # Receipt notices are left over from release 0.6, and the stores' counts close them.
      - alert: HoldfastNotices
        expr: max(holdfast_notices - holdfast_receipt_notices) > 0
        for: 10m
        labels:
          severity: ticket
        annotations:
          summary: "{{ $value }} notices about money, orders or tills need a decision."
          runbook: docs/operating/runbook.md#dead-letters-wait
      # Every node exports the store series, but only the leader's are certain to be current. Without a leader, these three are quiet.
      - alert: HoldfastStoreSilent
        expr: >-
          time() - max by (store) (holdfast_store_silent_since_timestamp_seconds and on (instance) holdfast_leader == 1)
          unless on () (holdfast_stores_silent >= 3 and holdfast_stores_silent > holdfast_stores_monitored / 2
          and on (instance) holdfast_leader == 1)
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "Store {{ $labels.store }} has been silent for {{ $value | humanizeDuration }}: it may have less stock than the cluster shows."
          runbook: docs/operating/runbook.md#a-store-is-silent
      # This condition is also the exception in HoldfastStoreSilent. Change both together.
      - alert: HoldfastMostStoresSilent
        expr: >-
          max(holdfast_stores_silent >= 3 and holdfast_stores_silent > holdfast_stores_monitored / 2
          and on (instance) holdfast_leader == 1)
        for: 2m
        labels:
          severity: page
        annotations:
          summary: "{{ $value }} stores are silent, more than half of those monitored: check the path from the stores to the cluster."
          runbook: docs/operating/runbook.md#a-store-is-silent
      - alert: HoldfastStoreWarning
        expr: max by (store) (holdfast_store_warning == 1 and on (instance) holdfast_leader == 1)
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "The agent of store {{ $labels.store }} reports a problem: some of its events may be missing."
          runbook: docs/operating/runbook.md#a-stores-agent-or-till-has-a-problem
      - alert: HoldfastDuplicateAgents
        expr: max by (store) (holdfast_store_duplicate_agents == 1 and on (instance) holdfast_leader == 1)
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "Several agents send heartbeats for store {{ $labels.store }}."
          runbook: docs/operating/runbook.md#a-stores-agent-or-till-has-a-problem
      - alert: HoldfastOrdersFailing
        expr: sum(rate(holdfast_order_requests_failed_total[5m])) / sum(rate(holdfast_order_request_seconds_count[5m])) > 0.05
        for: 5m
        labels:
          severity: page
        annotations:
          summary: "More than 5% of order requests are failing."
          runbook: docs/operating/runbook.md#a-service-is-down-or-behind
      - alert: HoldfastRefundsFailing
        expr: holdfast_order_refunds_failing > 0
        for: 15m
        labels:
          severity: ticket
        annotations:
          summary: "Delivery to the refund receiver is failing for {{ $value }} refunds."
          runbook: docs/operating/runbook.md#refunds-are-not-paid
      - alert: HoldfastRefundsDue
        expr: max(holdfast_refunds_due) > 0
        for: 1h
        labels:
          severity: ticket
        annotations:
          summary: "Refunds are outstanding for {{ $value }} orders."
          runbook: docs/operating/runbook.md#refunds-are-not-paid
      - alert: HoldfastCertificateExpiring
        expr: holdfast_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        for: 10m
        labels:
          severity: ticket
        annotations:
          summary: "Certificate {{ $labels.subject }} in {{ $labels.file }} on {{ $labels.instance }} expires within 14 days."
          runbook: docs/operating/runbook.md#a-certificate-expires
      - alert: HoldfastCertificateExpiryImminent
        expr: holdfast_certificate_expiry_timestamp_seconds - time() < 2 * 86400
        for: 10m
        labels:
          severity: page
        annotations:
          summary: "Certificate {{ $labels.subject }} in {{ $labels.file }} on {{ $labels.instance }} expires within 2 days or has expired."
          runbook: docs/operating/runbook.md#a-certificate-expires
      # Only the node that served a backup reports it. max_over_time keeps its value while that node is down.
      - alert: HoldfastBackupStale
        expr: time() - (max(max_over_time(holdfast_backup_last_success_timestamp_seconds[2h])) > 0) > 2 * 3600
        for: 10m
        labels:
          severity: ticket
        annotations:
          summary: "The last completed backup is {{ $value | humanizeDuration }} old."
          runbook: docs/operating/runbook.md#backups-fail-or-are-missing
      - alert: HoldfastNoBackup
        expr: max(max_over_time(holdfast_backup_last_success_timestamp_seconds[2h])) == 0
        for: 2h
        labels:
          severity: ticket
        annotations:
          summary: "No node reports a completed backup."
          runbook: docs/operating/runbook.md#backups-fail-or-are-missing
      # Incremental backups can succeed while every full one fails.
      - alert: HoldfastFullBackupStale
        expr: time() - (max(max_over_time(holdfast_backup_last_full_success_timestamp_seconds[26h])) > 0) > 26 * 3600
        for: 10m
        labels:
          severity: ticket
        annotations:
          summary: "The last completed full backup is {{ $value | humanizeDuration }} old."
          runbook: docs/operating/runbook.md#backups-fail-or-are-missing
      - alert: HoldfastNoFullBackup
        expr: max(max_over_time(holdfast_backup_last_full_success_timestamp_seconds[26h])) == 0 and max(max_over_time(holdfast_backup_last_success_timestamp_seconds[26h])) > 0
        for: 26h
        labels:
          severity: ticket
        annotations:
          summary: "Incremental backups have completed, but no node reports a full one."
          runbook: docs/operating/runbook.md#backups-fail-or-are-missing
