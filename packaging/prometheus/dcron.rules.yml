# Prometheus alerting rules, for rule_files (docs/operate/monitoring.md). They assume that all nodes of a cluster have the same job label.
groups:
  - name: dcron
    rules:
      - alert: DcronNotMeasured
        expr: absent(dcron_scheduler_silence_seconds)
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "No Dcron scheduler node reports metrics"
          description: "All scheduler nodes are down, or Prometheus cannot reach them. Jobs may not be running."

      - alert: DcronSchedulerSilent
        expr: min by (job) (dcron_scheduler_silence_seconds) > 30
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The active scheduler is not responding"
          description: "No new runs are scheduled. Check the store and run 'dcron doctor'."

      - alert: DcronPartitionsStalled
        expr: max by (job) (dcron_scheduler_silent_parts) > 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} scheduler partitions are not responding"
          description: "Their jobs are not scheduled. Check the store."

      - alert: DcronNodeStalled
        expr: max by (job, node, cause) (dcron_node_stalled) > 0
        labels: { severity: critical }
        annotations:
          summary: "Jobs are stalled on {{ $labels.node }} ({{ $labels.cause }})"
          description: "Due work does not start, or its results do not arrive. Run 'dcron doctor' for the jobs responsible and the next step."

      - alert: DcronSchedulerFlapping
        expr: max by (job) (changes(dcron_scheduler_term[30m])) > 5
        labels: { severity: warning }
        annotations:
          summary: "More than five scheduler failovers in 30 minutes"
          description: "Run 'dcron cluster status' to see which nodes were downed and why."

      - alert: DcronExecutionsLost
        expr: sum by (job) (increase(dcron_executions_ended_total{outcome="Lost"}[10m])) > 0
        labels: { severity: warning }
        annotations:
          summary: "Executions were lost with their node"
          description: "They may or may not have completed. The run report lists them."

      - alert: DcronExecutionsFailing
        expr: |
          sum by (job) (rate(dcron_executions_ended_total{outcome=~"Failed|TimedOut"}[15m]))
            / sum by (job) (rate(dcron_executions_ended_total[15m])) > 0.25
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value | humanizePercentage }} of all executions fail"
          description: "The run report groups them by cause."

      - alert: DcronDueTimesMissed
        expr: sum by (job) (increase(dcron_skips_unintended_total[10m])) > 0
        labels: { severity: warning }
        annotations:
          summary: "Scheduled runs were skipped because of an outage, a missing node or a failed dependency"
          description: "The run report lists the jobs and the reasons."

      - alert: DcronStartsLate
        expr: histogram_quantile(0.99, sum by (job, instance, le) (rate(dcron_attempt_lateness_seconds_bucket[10m]))) > 5
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "Jobs start more than 5 s late on {{ $labels.instance }}"
          description: "Check its load, its clock and dcron.executor.max-running."

      - alert: DcronJournalSlow
        expr: histogram_quantile(0.99, sum by (job, le) (rate(dcron_journal_write_duration_seconds_bucket[10m]))) > 1
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "Writes to the journal take more than a second"
          description: "Check the store's disks and the network to it."

      - alert: DcronLimitFull
        expr: max by (job, limit) (dcron_slots_waiting) > 0
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "Attempts have been queued at the concurrency limit {{ $labels.limit }} for 30 minutes"
          description: "The Queue page shows which jobs hold its slots."

      - alert: DcronAlertsUndelivered
        expr: max by (job) (dcron_alerts_undelivered) > 0 and on (job) sum by (job) (increase(dcron_alerts_tries_total{result="retry"}[1h])) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "Dcron cannot deliver its alert notifications"
          description: "The Alerts page shows the receiver's response."

      - alert: DcronNotificationsFailed
        expr: sum by (job, channel) (increase(dcron_alerts_tries_total{result="failed"}[1h])) > 0
        labels: { severity: warning }
        annotations:
          summary: "Dcron gave up on a notification for channel {{ $labels.channel }}"
          description: "The receiver rejected it, or its retries expired. Run 'dcron alert deliveries' for the receiver's response."

      - alert: DcronCertificateExpires
        expr: dcron_certificate_remaining_seconds < 14 * 86400
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "The certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
          description: "Other nodes will then reject it. Renew it, or check the node's log for the reason that renewal failed."
