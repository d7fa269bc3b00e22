# Prometheus alerting rules. Each description explains how to respond. See docs/production/monitoring.md.
# The labels namespace, job and hub identify a cluster. alerts-test.yaml tests the rules.
# A hub that was deliberately stopped or drained reports NaN, so it counts as neither running nor lost. A sum that includes
# NaN is NaN, so compare such a gauge before you add it up.
groups:
  - name: processhub
    rules:
      - record: processhub:worker_members
        # One series for each worker, whose value is the number of workers that it sees.
        expr: processhub_members unless processhub_call_only == 1
      - record: processhub:unseen_workers
        # Positive if any worker sees fewer workers than Prometheus does, however many sides the partition has.
        expr: >
          count by (namespace, job, hub) (processhub:worker_members > 0)
          - min by (namespace, job, hub) (processhub:worker_members > 0)
      - record: processhub:children_down
        expr: >
          max by (namespace, job, hub) (processhub_registry_pending unless processhub_call_only == 1) > 0
          or sum by (namespace, job, hub) (processhub_children{state=~"starting|restarting|failed"}) > 0
          or sum by (namespace, job, hub) (processhub_children_stalled{step=~"owner|registry|grant"} > 0)
          or 0 * group by (namespace, job, hub) (processhub:worker_members)
      - alert: ProcessHubNoMembers
        # A worker has disappeared, and none is running. The metric "up" would miss pods that have been deleted.
        expr: >
          group by (namespace, job, hub) (present_over_time(processhub:worker_members[1d]) unless processhub:worker_members)
          unless group by (namespace, job, hub) (processhub:worker_members > 0)
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Hub {{ $labels.hub }} has no running worker that Prometheus can scrape."
          description: >-
            Start the application, or repair the scrape. This alert ends after a day, even if no worker has returned.
      - alert: ProcessHubNoQuorum
        # Offsets and ranges in these rules exclude the brief conditions of a deployment.
        expr: processhub_quorum == 0 and processhub_quorum offset 30s == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has no quorum in hub {{ $labels.hub }} and is running no children."
          description: >-
            Check the database, the network and the other members. A call-only instance has no quorum if it reaches no worker that
            has one. See docs/production/operations.md#no-quorum
      - alert: ProcessHubSplit
        expr: processhub:unseen_workers and min_over_time(processhub:unseen_workers[1m]) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Some members of hub {{ $labels.hub }} cannot reach each other."
          description: >-
            Check the network between the members.
      - alert: ProcessHubNextLossStopsAll
        # The hub has just enough members for a quorum. Hubs with a database arbiter are excluded: they can continue with fewer.
        expr: >
          max by (namespace, job, hub) (
            max_over_time(processhub:worker_members[4m]) <= processhub_members_required
            and processhub_members_required > 1
            and processhub_quorum == 1
            unless processhub_arbiter >= 0
          )
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Hub {{ $labels.hub }} has {{ $value }} members. Losing one more will stop all children."
          description: >-
            Bring back the lost members, or reset the cluster size. With two members and no arbiter database, this alert always
            fires. See docs/production/operations.md#recovering-from-a-permanent-loss-of-members
      - alert: ProcessHubArbiterAway
        expr: processhub_arbiter == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot write to the arbiter database of hub {{ $labels.hub }}."
          description: >-
            Bring the database back, and do not restart members. Children stop when a member is lost or the outage timeout
            elapses. See docs/production/database-failures.md#database-outages-and-copies
      - alert: ProcessHubChildrenDown
        expr: processhub:children_down and min_over_time(processhub:children_down[1m]) > 0
        for: 4m
        labels: {severity: warning}
        annotations:
          summary: "Some children of hub {{ $labels.hub }} have been down for 5 minutes."
          description: >-
            Children or replicas have no eligible member, or are stalled, parked or restarting. See
            docs/production/operations.md#a-stalled-child
      - alert: ProcessHubChildrenFailing
        # ProcessHubChildrenDown misses a child that runs for a while between its failures.
        expr: sum by (namespace, job, hub) (max_over_time(processhub_children_failing[1m]) > 0)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Children of hub {{ $labels.hub }} have kept failing for 5 minutes, or have a parked standby."
          description: >-
            The dashboard's overview and the health detail "failing" list them. See docs/guides/supervision.md#conditions-of-a-child
      - alert: ProcessHubSourceFailing
        expr: max by (namespace, job, hub, source) (processhub_source_failures > 0)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Every poll of source {{ $labels.source }} has failed for 5 minutes, so its children are not updated."
          description: >-
            The log has the error. See docs/guides/sources.md
      - alert: ProcessHubSourceRowsRejected
        expr: max by (namespace, job, hub, source) (processhub_source_rejected > 0)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} rows of source {{ $labels.source }} are rejected."
          description: >-
            The health detail "sources" names them. See docs/guides/sources.md
      - alert: ProcessHubSourceOmitsChildren
        # A few paused children are normal, because each removed one is kept for processhub.sources.keep-removed.
        expr: max by (namespace, job, hub, source) (processhub_source_kept > processhub_source_returned)
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Source {{ $labels.source }} omits most of its children. {{ $value }} are paused, and will be deleted."
          description: >-
            Restore the rows, or stop the children if they are meant to end. See docs/guides/sources.md#removing-children
      - alert: ProcessHubChildParked
        expr: sum by (namespace, job, hub, type) (processhub_children{state="failed"}) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} children of type {{ $labels.type }} are parked after repeated failures, or quarantined."
          description: >-
            Fix the cause, and restart the children. See docs/production/operations.md#a-parked-child
      - alert: ProcessHubChildStuck
        expr: sum by (namespace, job, hub, type) (processhub_children{state="stuck"}) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} children of type {{ $labels.type }} are not responding to a stop request."
          description: >-
            The log shows their stack traces. See docs/production/operations.md#a-stuck-child
      - alert: ProcessHubStateNotKept
        # Any failed handover fires the alert, because an oversized state is rejected every time its child migrates.
        # Checkpoints must fail in two consecutive windows, because a single failure is normal when a member is lost.
        expr: >
          sum by (namespace, job, hub) (increase(processhub_handover_total{outcome!="delivered"}[10m])) > 0
          or sum by (namespace, job, hub) (increase(processhub_checkpoints_total{outcome!="written"}[5m])) > 0
          and sum by (namespace, job, hub) (increase(processhub_checkpoints_total{outcome!="written"}[5m] offset 5m)) > 0
        labels: {severity: warning}
        annotations:
          summary: "State checkpoints or handovers are failing in hub {{ $labels.hub }}."
          description: >-
            A crash would lose more state than expected. The log names the children, whose state may be too large.
      - alert: ProcessHubWritesFailing
        expr: increase(processhub_store_writes_seconds_count{outcome="failed"}[2m]) > 0
        for: 3m
        labels: {severity: critical}
        annotations:
          summary: "Writes of hub {{ $labels.hub }} to its durable store are failing on {{ $labels.instance }}."
          description: >-
            The health detail 'writes' gives the cause, such as a locked row, a read-only database or an exhausted pool.
      - alert: ProcessHubWritesSlow
        expr: >
          rate(processhub_store_writes_seconds_sum{outcome="succeeded"}[2m])
          / rate(processhub_store_writes_seconds_count{outcome="succeeded"}[2m]) > 0.5
          or processhub_store_pending_seconds > 5
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: "Writes of hub {{ $labels.hub }} to its durable store are slow on {{ $labels.instance }}."
          description: >-
            Check the load on the database, and processhub.durability.connections.
      - alert: ProcessHubAlarmsOverdue
        expr: max by (namespace, job, hub) (processhub_alarms_overdue_seconds) > 60
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: "Alarms in hub {{ $labels.hub }} are more than a minute late."
          description: >-
            If the store is healthy, alarms fall due faster than they complete. Raise processhub.max-concurrent-alarms.
      - alert: ProcessHubAlarmsFailing
        expr: max by (namespace, job, hub) (processhub_alarms_failing) > 0
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: "Alarms in hub {{ $labels.hub }} keep failing."
          description: >-
            onAlarm keeps throwing, or the entities cannot be activated. The logs show the exception.
      - alert: ProcessHubMessagesOverdue
        # Every member reports the messages of the whole hub, so the values must not be added up.
        expr: max by (namespace, job, hub) (processhub_messages_overdue_seconds unless processhub_call_only == 1) > 60
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: "Messages in hub {{ $labels.hub }} are more than a minute late."
          description: >-
            A message could have started and has not. Look for the causes READY and RECEIVER in the endpoint's
            messages?state=pending, and for the health detail noProgress.
      - alert: ProcessHubMessagesAwaitRelease
        # Such a wait is normal while a deployment is in progress.
        expr: max by (namespace, job, hub) (processhub_messages_waiting{cause="release"} unless ignoring (cause) processhub_call_only == 1) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Messages in hub {{ $labels.hub }} wait for a release that can execute them."
          description: >-
            Complete or roll back the deployment, deploy a release that has their methods and fields, or discard them.
            See docs/production/waiting-messages.md#causes
      - alert: ProcessHubDeadLetters
        expr: max by (namespace, job, hub) (processhub_messages_dead unless processhub_call_only == 1) > 0
        labels: {severity: warning}
        annotations:
          summary: "Dead letters in hub {{ $labels.hub }}: {{ $value }}."
          description: >-
            Retry or discard them. See docs/production/operations.md#dead-letters
      - alert: ProcessHubStateLost
        expr: sum by (namespace, job, hub) (increase(processhub_state_lost_total[15m])) > 0
        labels: {severity: warning}
        annotations:
          summary: "Children of hub {{ $labels.hub }} have lost stored state."
          description: >-
            The members' logs report the loss. See docs/production/guarantees.md
      - alert: ProcessHubScheduleOverdue
        expr: max by (namespace, job, hub, schedule) (processhub_schedule_overdue_seconds) > 300
        labels: {severity: warning}
        annotations:
          summary: "The next run of schedule {{ $labels.schedule }} is more than 5 minutes late."
          description: >-
            The previous run has not ended, its state cannot be stored, or no member runs the schedule. Check the endpoint's
            schedules.
      - alert: ProcessHubScheduleFailed
        # increase() misses a run that a new member has recorded before its first scrape.
        expr: >
          sum by (namespace, job, hub, schedule) (
            increase(processhub_schedule_runs_seconds_count{outcome="failed"}[15m]) > 0
            or processhub_schedule_runs_seconds_count{outcome="failed"} > 0
            unless processhub_schedule_runs_seconds_count offset 15m
          )
        labels: {severity: warning}
        annotations:
          summary: "A run of schedule {{ $labels.schedule }} has failed."
          description: >-
            The run is not retried. The log shows the exception. If necessary, fix the cause and trigger another run.
      - alert: ProcessHubScheduleInterrupted
        expr: >
          sum by (namespace, job, hub, schedule) (
            increase(processhub_schedule_runs_seconds_count{outcome="interrupted"}[15m]) > 0
            or processhub_schedule_runs_seconds_count{outcome="interrupted"} > 0
            unless processhub_schedule_runs_seconds_count offset 15m
          )
        labels: {severity: warning}
        annotations:
          summary: "A run of schedule {{ $labels.schedule }} was interrupted."
          description: >-
            Its member crashed or stopped, so the work may be incomplete. Unless the schedule has repeatInterrupted, check its
            results and trigger another run.
      - alert: ProcessHubCertificateExpires
        expr: processhub_tls_certificate_expiry_seconds < 7 * 86400
        labels: {severity: warning}
        annotations:
          summary: "The TLS certificate of {{ $labels.instance }} expires in less than 7 days."
          description: >-
            Replace it, or lower this threshold if your certificates are valid for only days. See docs/production/security.md
      - alert: ProcessHubSlow
        expr: processhub_loop_lag_seconds > 0.3 and processhub_loop_lag_seconds offset 2m > 0.3
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: "The event loop of hub {{ $labels.hub }} on {{ $labels.instance }} is lagging."
          description: >-
            The member may renew its lease too late and stop its children. Check its CPU and garbage collection.
