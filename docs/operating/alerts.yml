# Alerts for Prometheus. The jobs are called holdfast-node, holdfast-order and holdfast-sync; what to do about each alert is in
# docs/operating/monitoring.md under Alerts, by its name. "page" wakes somebody, "ticket" is for the next working day.
groups:
  - name: holdfast
    rules:
      - alert: HoldfastNodeDown
        expr: up{job="holdfast-node"} == 0
        for: 1m
        labels:
          severity: page
        annotations:
          summary: "Node {{ $labels.instance }} does not answer."
          runbook: docs/operating/monitoring.md#alerts
      - alert: HoldfastNoLeader
        expr: sum(holdfast_leader) == 0
        for: 30s
        labels:
          severity: page
        annotations:
          summary: "No node leads: nothing can be changed, and up-to-date reads fail."
          runbook: docs/operating/monitoring.md#alerts
      - alert: HoldfastRestarted
        expr: resets(process_cpu_seconds_total{job="holdfast-node"}[10m]) > 0
        labels:
          severity: ticket
        annotations:
          summary: "Node {{ $labels.instance }} ended and was started again."
          runbook: docs/operating/monitoring.md#alerts
      - alert: HoldfastStorageLow
        expr: holdfast_storage_low == 1
        for: 1m
        labels:
          severity: page
        annotations:
          summary: "Node {{ $labels.instance }} has too little room: while it leads, nothing new is sold."
          runbook: docs/operating/monitoring.md#alerts
      - alert: HoldfastOutcomeUnknown
        expr: sum(increase(holdfast_proposals_total{outcome="unknown"}[10m])) > 0
        labels:
          severity: ticket
        annotations:
          summary: "The fate of some commands was not known: their callers repeat them."
          runbook: docs/operating/monitoring.md#alerts
      - alert: HoldfastLeaderChanges
        expr: max(increase(holdfast_leader_changes_total[15m])) > 4
        labels:
          severity: ticket
        annotations:
          summary: "Leadership moves again and again."
          runbook: docs/operating/monitoring.md#alerts
      - alert: HoldfastMemberBehind
        expr: holdfast_peer_lag_entries > 10000
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "Member {{ $labels.peer }} is {{ $value }} entries behind: one failure more may cost the majority."
          runbook: docs/operating/monitoring.md#alerts
      - alert: HoldfastFsyncSlow
        expr: histogram_quantile(0.99, sum by (instance, le) (rate(holdfast_fsync_seconds_bucket[5m]))) > 0.1
        for: 10m
        labels:
          severity: ticket
        annotations:
          summary: "The disk of {{ $labels.instance }} takes long to make the log durable."
          runbook: docs/operating/monitoring.md#alerts
      - alert: HoldfastPeerSlow
        expr: histogram_quantile(0.99, sum by (instance, peer, le) (rate(holdfast_peer_round_trip_seconds_bucket{channel="control"}[5m]))) > 0.1
        for: 10m
        labels:
          severity: ticket
        annotations:
          summary: "Heartbeats from {{ $labels.instance }} to member {{ $labels.peer }} take long: leadership may move."
          runbook: docs/operating/monitoring.md#alerts
      - alert: HoldfastQueueLong
        expr: holdfast_commands_queued > 5000
        for: 1m
        labels:
          severity: ticket
        annotations:
          summary: "{{ $value }} commands wait on {{ $labels.instance }}: soon new ones are refused."
          runbook: docs/operating/monitoring.md#alerts
      - alert: HoldfastOverloaded
        expr: sum by (instance) (increase(holdfast_problems_total{code="overloaded"}[5m])) > 0
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.instance }} turns requests away."
          runbook: docs/operating/monitoring.md#alerts
      - alert: HoldfastTableFull
        expr: max by (code) (increase(holdfast_refusals_total{code=~"key_table_full|event_table_full|dead_letters_full|subscriptions_full"}[10m])) > 0
        labels:
          severity: page
        annotations:
          summary: "A replicated table is full: {{ $labels.code }}."
          runbook: docs/operating/monitoring.md#alerts
      - alert: HoldfastExpiryBacklog
        expr: max(holdfast_holds_due) > 1000
        for: 2m
        labels:
          severity: ticket
        annotations:
          summary: "{{ $value }} holds are over and have not been ended yet."
          runbook: docs/operating/monitoring.md#alerts
      - alert: HoldfastLogNotCut
        expr: holdfast_log_size_bytes > 1073741824 + 4 * holdfast_snapshot_size_bytes
        for: 30m
        labels:
          severity: ticket
        annotations:
          summary: "The log of {{ $labels.instance }} has outgrown its snapshots and is not cut."
          runbook: docs/operating/monitoring.md#alerts
      - alert: HoldfastDescriptorsShort
        expr: process_open_fds{job=~"holdfast-.*"} / process_max_fds > 0.8
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.instance }} has nearly as many files and connections open as it may."
          runbook: docs/operating/monitoring.md#alerts
      - alert: HoldfastFeedBehind
        expr: holdfast_feed_lag_records > 100000
        for: 10m
        labels:
          severity: ticket
        annotations:
          summary: "A subscriber of {{ $labels.instance }} is {{ $value }} records behind."
          runbook: docs/operating/monitoring.md#alerts
      - alert: HoldfastSyncBehind
        expr: holdfast_sync_lag_seconds > 5
        for: 2m
        labels:
          severity: page
        annotations:
          summary: "The view of {{ $labels.instance }} is {{ $value }} s behind the cluster."
          runbook: docs/operating/monitoring.md#alerts
      - alert: HoldfastServiceNotReady
        expr: holdfast_sync_ready == 0 or holdfast_order_ready == 0
        for: 2m
        labels:
          severity: page
        annotations:
          summary: "{{ $labels.instance }} is not ready."
          runbook: docs/operating/monitoring.md#alerts
      - alert: HoldfastServiceDown
        expr: up{job=~"holdfast-(order|sync)"} == 0
        for: 1m
        labels:
          severity: page
        annotations:
          summary: "{{ $labels.instance }} does not answer."
          runbook: docs/operating/monitoring.md#alerts
      - alert: HoldfastWebhooksFailing
        expr: holdfast_sync_circuits_open > 0
        for: 10m
        labels:
          severity: ticket
        annotations:
          summary: "{{ $value }} receivers of webhooks do not take messages."
          runbook: docs/operating/monitoring.md#alerts
      - alert: HoldfastDeliveryBehind
        expr: holdfast_sync_delivery_lag_records > 100000
        for: 10m
        labels:
          severity: ticket
        annotations:
          summary: "A receiver of webhooks is {{ $value }} records behind."
          runbook: docs/operating/monitoring.md#alerts
      - alert: HoldfastSinkFailing
        expr: increase(holdfast_sync_sink_failures_total[10m]) > 3
        for: 10m
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.sink }} does not take the feed."
          runbook: docs/operating/monitoring.md#alerts
      - alert: HoldfastSinkBehind
        expr: holdfast_sync_sink_lag_records > 100000
        for: 10m
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.sink }} lacks {{ $value }} records."
          runbook: docs/operating/monitoring.md#alerts
      - alert: HoldfastDeadLetters
        expr: max(holdfast_dead_letters) > 0
        for: 10m
        labels:
          severity: ticket
        annotations:
          summary: "{{ $value }} dead letters wait for a person."
          runbook: docs/operating/monitoring.md#alerts
      - alert: HoldfastOrdersFailing
        expr: sum(rate(holdfast_order_requests_failed_total[5m])) / sum(rate(holdfast_order_request_seconds_count[5m])) > 0.05
        for: 5m
        labels:
          severity: page
        annotations:
          summary: "More than one order request in twenty fails."
          runbook: docs/operating/monitoring.md#alerts
      - alert: HoldfastRefundsFailing
        expr: holdfast_order_refunds_failing > 0
        for: 15m
        labels:
          severity: ticket
        annotations:
          summary: "{{ $value }} refunds are not taken by their receiver."
          runbook: docs/operating/monitoring.md#alerts
      - alert: HoldfastRefundsDue
        expr: max(holdfast_refunds_due) > 0
        for: 1h
        labels:
          severity: ticket
        annotations:
          summary: "Money is owed for {{ $value }} orders."
          runbook: docs/operating/monitoring.md#alerts
