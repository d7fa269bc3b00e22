# Prometheus alerting rules. See docs/production/operations.md for how to respond to each alert. Tested by alerts-test.yaml.
# A hub that was deliberately stopped or drained reports NaN, which matches none of the comparisons below.
groups:
  - name: processhub
    rules:
      - alert: ProcessHubNoQuorum
        expr: processhub_quorum == 0
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.instance }} has no quorum in hub {{ $labels.hub }} and is running no children."}
      - alert: ProcessHubSplit
        # Fires if any member sees fewer members than Prometheus does, however many sides the partition has.
        expr: count by (job, hub) (processhub_members > 0) > min by (job, hub) (processhub_members > 0)
        for: 2m
        labels: {severity: critical}
        annotations: {summary: "Some members of hub {{ $labels.hub }} cannot reach each other."}
      - alert: ProcessHubNextLossStopsAll
        # The hub has just enough members for a quorum. Hubs with a database arbiter are excluded: they can continue with fewer.
        expr: >
          max by (job, hub) (
            processhub_members <= processhub_members_required
            and processhub_members_required > 1
            and processhub_quorum == 1
            unless processhub_arbiter >= 0
          )
        for: 5m
        labels: {severity: critical}
        annotations: {summary: "Hub {{ $labels.hub }} has {{ $value }} members. Losing one more will stop all children."}
      - alert: ProcessHubArbiterAway
        expr: processhub_arbiter == 0
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.instance }} cannot reach the arbiter database of hub {{ $labels.hub }}."}
      - alert: ProcessHubChildrenDown
        expr: >
          max by (job, hub) (processhub_registry_pending) > 0
          or sum by (job, hub) (processhub_children{state=~"starting|restarting|failed"}) > 0
          or sum by (job, hub) (processhub_children_stalled{step=~"owner|registry|grant"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "Some children of hub {{ $labels.hub }} have been down for 5 minutes."}
      - alert: ProcessHubChildParked
        expr: sum by (job, hub, type) (processhub_children{state="failed"}) > 0
        labels: {severity: warning}
        annotations: {summary: "{{ $value }} children of type {{ $labels.type }} are parked after repeated failures."}
      - alert: ProcessHubChildStuck
        expr: sum by (job, hub, type) (processhub_children{state="stuck"}) > 0
        for: 1m
        labels: {severity: warning}
        annotations: {summary: "{{ $value }} children of type {{ $labels.type }} are not responding to a stop request."}
      - alert: ProcessHubStateNotKept
        # Any failed handover fires the alert, because an oversized state is rejected every time its child migrates.
        # Checkpoints must fail in two consecutive windows, because a single failure is normal when a member is lost.
        expr: >
          sum by (job, hub) (increase(processhub_handover_total{outcome!="delivered"}[10m])) > 0
          or sum by (job, hub) (increase(processhub_checkpoints_total{outcome!="written"}[5m])) > 0
          and sum by (job, hub) (increase(processhub_checkpoints_total{outcome!="written"}[5m] offset 5m)) > 0
        labels: {severity: warning}
        annotations: {summary: "State checkpoints or handovers are failing in hub {{ $labels.hub }}."}
      - alert: ProcessHubWritesFailing
        expr: increase(processhub_store_writes_seconds_count{outcome="failed"}[2m]) > 0
        for: 3m
        labels: {severity: critical}
        annotations: {summary: "Writes of hub {{ $labels.hub }} to its durable store are failing on {{ $labels.instance }}."}
      - alert: ProcessHubWritesSlow
        expr: >
          rate(processhub_store_writes_seconds_sum{outcome="succeeded"}[2m])
          / rate(processhub_store_writes_seconds_count{outcome="succeeded"}[2m]) > 0.5
          or processhub_store_pending_seconds > 5
        for: 3m
        labels: {severity: warning}
        annotations: {summary: "Writes of hub {{ $labels.hub }} to its durable store are slow on {{ $labels.instance }}."}
      - alert: ProcessHubAlarmsOverdue
        expr: max by (job, hub) (processhub_alarms_overdue_seconds) > 60
        for: 3m
        labels: {severity: warning}
        annotations: {summary: "Alarms in hub {{ $labels.hub }} are more than a minute late."}
      - alert: ProcessHubAlarmsFailing
        expr: max by (job, hub) (processhub_alarms_failing) > 0
        for: 3m
        labels: {severity: warning}
        annotations: {summary: "Alarms in hub {{ $labels.hub }} keep failing."}
      - alert: ProcessHubMessagesOverdue
        # Every member reports the messages of the whole hub, so the values must not be added up.
        expr: max by (job, hub) (processhub_messages_overdue_seconds) > 60
        for: 3m
        labels: {severity: warning}
        annotations: {summary: "Messages in hub {{ $labels.hub }} are more than a minute late."}
      - alert: ProcessHubDeadLetters
        expr: max by (job, hub) (processhub_messages_dead) > 0
        labels: {severity: warning}
        annotations: {summary: "Dead letters in hub {{ $labels.hub }}: {{ $value }}."}
      - alert: ProcessHubStateLost
        expr: sum by (job, hub) (increase(processhub_state_lost_total[15m])) > 0
        labels: {severity: warning}
        annotations: {summary: "Children of hub {{ $labels.hub }} have lost stored state."}
      - alert: ProcessHubScheduleOverdue
        expr: max by (job, hub, schedule) (processhub_schedule_overdue_seconds) > 300
        labels: {severity: warning}
        annotations: {summary: "The next run of schedule {{ $labels.schedule }} is more than 5 minutes late."}
      - alert: ProcessHubCertificateExpires
        expr: processhub_tls_certificate_expiry_seconds < 7 * 86400
        labels: {severity: warning}
        annotations: {summary: "The TLS certificate of {{ $labels.instance }} expires in less than 7 days."}
      - alert: ProcessHubSlow
        expr: processhub_loop_lag_seconds > 0.3
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "The event loop of hub {{ $labels.hub }} on {{ $labels.instance }} is lagging."}
