# Tests which alerts fire in simulated incidents, with one sample per minute. Run: promtool test rules docs/deploy/alerts-test.yaml
rule_files: [alerts.yaml]
evaluation_interval: 1m
tests:
  - name: four members are partitioned two against two, and the partition heals
    interval: 1m
    input_series:
      - {series: 'processhub_members{job="feeds", hub="default", instance="a"}', values: '4+0x4 2+0x9 4+0x5'}
      - {series: 'processhub_members{job="feeds", hub="default", instance="b"}', values: '4+0x4 2+0x9 4+0x5'}
      - {series: 'processhub_members{job="feeds", hub="default", instance="c"}', values: '4+0x4 2+0x9 4+0x5'}
      - {series: 'processhub_members{job="feeds", hub="default", instance="d"}', values: '4+0x4 2+0x9 4+0x5'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 4m
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="ProcessHubSplit"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 18m
  - name: each of two members is isolated
    interval: 1m
    input_series:
      - {series: 'processhub_members{job="feeds", hub="default", instance="a"}', values: '2+0x4 1+0x9'}
      - {series: 'processhub_members{job="feeds", hub="default", instance="b"}', values: '2+0x4 1+0x9'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="ProcessHubSplit"}', value: 1}
  - name: one of three members is cut off, and has no quorum
    interval: 1m
    input_series:
      - {series: 'processhub_members{job="feeds", hub="default", instance="a"}', values: '3+0x4 2+0x9'}
      - {series: 'processhub_members{job="feeds", hub="default", instance="b"}', values: '3+0x4 2+0x9'}
      - {series: 'processhub_members{job="feeds", hub="default", instance="c"}', values: '3+0x4 1+0x9'}
      - {series: 'processhub_members_required{job="feeds", hub="default", instance="a"}', values: '2+0x14'}
      - {series: 'processhub_members_required{job="feeds", hub="default", instance="b"}', values: '2+0x14'}
      - {series: 'processhub_members_required{job="feeds", hub="default", instance="c"}', values: '2+0x14'}
      - {series: 'processhub_quorum{job="feeds", hub="default", instance="a"}', values: '1+0x14'}
      - {series: 'processhub_quorum{job="feeds", hub="default", instance="b"}', values: '1+0x14'}
      - {series: 'processhub_quorum{job="feeds", hub="default", instance="c"}', values: '1+0x4 0+0x9'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 7m
        exp_samples:
          - {labels: '{alertname="ProcessHubNoQuorum"}', value: 1}
          - {labels: '{alertname="ProcessHubSplit"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples:
          - {labels: '{alertname="ProcessHubNextLossStopsAll"}', value: 1}
          - {labels: '{alertname="ProcessHubNoQuorum"}', value: 1}
          - {labels: '{alertname="ProcessHubSplit"}', value: 1}
  - name: all hubs are drained deliberately, one after the other
    interval: 1m
    input_series:
      - {series: 'processhub_members{job="feeds", hub="default", instance="a"}', values: '3+0x4 2+0x1 1+0x1 NaN NaN NaN NaN NaN'}
      - {series: 'processhub_members{job="feeds", hub="default", instance="b"}', values: '3+0x4 2+0x1 NaN NaN NaN NaN NaN NaN NaN'}
      - {series: 'processhub_members{job="feeds", hub="default", instance="c"}', values: '3+0x4 NaN NaN NaN NaN NaN NaN NaN NaN NaN'}
      - {series: 'processhub_registry_size{job="feeds", hub="default", instance="a"}', values: '9+0x4 NaN NaN NaN NaN NaN NaN NaN NaN NaN'}
      - {series: 'processhub_registry_size{job="feeds", hub="default", instance="b"}', values: '9+0x4 NaN NaN NaN NaN NaN NaN NaN NaN NaN'}
      - {series: 'processhub_registry_size{job="feeds", hub="default", instance="c"}', values: '9+0x4 NaN NaN NaN NaN NaN NaN NaN NaN NaN'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 6m
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 13m
  - name: one of three members has crashed, and stays down for two days
    interval: 1m
    input_series:
      - {series: 'processhub_members{job="feeds", hub="default", instance="a"}', values: '3+0x4 2+0x2880 3+0x4'}
      - {series: 'processhub_members{job="feeds", hub="default", instance="b"}', values: '3+0x4 2+0x2880 3+0x4'}
      - {series: 'processhub_members{job="feeds", hub="default", instance="c"}', values: '3+0x4'}
      - {series: 'processhub_members_required{job="feeds", hub="default", instance="a"}', values: '2+0x2890'}
      - {series: 'processhub_members_required{job="feeds", hub="default", instance="b"}', values: '2+0x2890'}
      - {series: 'processhub_quorum{job="feeds", hub="default", instance="a"}', values: '1+0x2890'}
      - {series: 'processhub_quorum{job="feeds", hub="default", instance="b"}', values: '1+0x2890'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 6m
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="ProcessHubNextLossStopsAll"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2d
        exp_samples:
          - {labels: '{alertname="ProcessHubNextLossStopsAll"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2889m
  - name: the cluster is meant to have a single member
    interval: 1m
    input_series:
      - {series: 'processhub_members{job="feeds", hub="default", instance="a"}', values: '1+0x20'}
      - {series: 'processhub_members_required{job="feeds", hub="default", instance="a"}', values: '1+0x20'}
      - {series: 'processhub_quorum{job="feeds", hub="default", instance="a"}', values: '1+0x20'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 15m
  - name: one of five members has left gracefully
    interval: 1m
    input_series:
      - {series: 'processhub_members{job="feeds", hub="default", instance="a"}', values: '5+0x4 4+0x20'}
      - {series: 'processhub_members{job="feeds", hub="default", instance="b"}', values: '5+0x4 4+0x20'}
      - {series: 'processhub_members{job="feeds", hub="default", instance="c"}', values: '5+0x4 4+0x20'}
      - {series: 'processhub_members{job="feeds", hub="default", instance="d"}', values: '5+0x4 4+0x20'}
      - {series: 'processhub_members_required{job="feeds", hub="default", instance="a"}', values: '3+0x25'}
      - {series: 'processhub_members_required{job="feeds", hub="default", instance="b"}', values: '3+0x25'}
      - {series: 'processhub_members_required{job="feeds", hub="default", instance="c"}', values: '3+0x25'}
      - {series: 'processhub_members_required{job="feeds", hub="default", instance="d"}', values: '3+0x25'}
      - {series: 'processhub_quorum{job="feeds", hub="default", instance="a"}', values: '1+0x25'}
      - {series: 'processhub_quorum{job="feeds", hub="default", instance="b"}', values: '1+0x25'}
      - {series: 'processhub_quorum{job="feeds", hub="default", instance="c"}', values: '1+0x25'}
      - {series: 'processhub_quorum{job="feeds", hub="default", instance="d"}', values: '1+0x25'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 15m
  - name: a database is the arbiter, and one of two members has crashed
    interval: 1m
    input_series:
      - {series: 'processhub_members{job="feeds", hub="default", instance="a"}', values: '2+0x4 1+0x20'}
      - {series: 'processhub_members{job="feeds", hub="default", instance="b"}', values: '2+0x4'}
      - {series: 'processhub_members_required{job="feeds", hub="default", instance="a"}', values: '2+0x4 1+0x20'}
      - {series: 'processhub_members_required{job="feeds", hub="default", instance="b"}', values: '2+0x4'}
      - {series: 'processhub_quorum{job="feeds", hub="default", instance="a"}', values: '1+0x25'}
      - {series: 'processhub_quorum{job="feeds", hub="default", instance="b"}', values: '1+0x4'}
      - {series: 'processhub_arbiter{job="feeds", hub="default", instance="a"}', values: '1+0x25'}
      - {series: 'processhub_arbiter{job="feeds", hub="default", instance="b"}', values: '1+0x4'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 4m
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 15m
  - name: the arbiter database is unreachable for a few minutes
    interval: 1m
    input_series:
      - {series: 'processhub_members{job="feeds", hub="default", instance="a"}', values: '2+0x25'}
      - {series: 'processhub_members{job="feeds", hub="default", instance="b"}', values: '2+0x25'}
      - {series: 'processhub_members_required{job="feeds", hub="default", instance="a"}', values: '2+0x25'}
      - {series: 'processhub_members_required{job="feeds", hub="default", instance="b"}', values: '2+0x25'}
      - {series: 'processhub_quorum{job="feeds", hub="default", instance="a"}', values: '1+0x25'}
      - {series: 'processhub_quorum{job="feeds", hub="default", instance="b"}', values: '1+0x25'}
      - {series: 'processhub_arbiter{job="feeds", hub="default", instance="a"}', values: '1+0x4 0+0x9 1+0x9'}
      - {series: 'processhub_arbiter{job="feeds", hub="default", instance="b"}', values: '1+0x4 0+0x9 1+0x9'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 4m
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples:
          - {labels: '{alertname="ProcessHubArbiterAway"}', value: 2}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 16m
  - name: one of several active replicas is parked for a few minutes
    interval: 1m
    input_series:
      - {series: 'processhub_registry_size{job="feeds", hub="default", instance="a"}', values: '10+0x30'}
      - {series: 'processhub_registry_size{job="feeds", hub="default", instance="b"}', values: '10+0x30'}
      - {series: 'processhub_children{job="feeds", hub="default", instance="a", type="feed", state="running", role="active"}', values: '10+0x30'}
      - {series: 'processhub_children{job="feeds", hub="default", instance="b", type="feed", state="running", role="active"}', values: '10+0x4 9+0x9 10+0x15'}
      - {series: 'processhub_children{job="feeds", hub="default", instance="b", type="feed", state="failed", role="active"}', values: '0+0x4 1+0x9 0+0x15'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 4m
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="ProcessHubChildParked"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples:
          - {labels: '{alertname="ProcessHubChildParked"}', value: 1}
          - {labels: '{alertname="ProcessHubChildrenDown"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
  - name: a child is claimed, but the voters do not grant it
    interval: 1m
    input_series:
      - {series: 'processhub_children_stalled{job="feeds", hub="default", instance="a", step="grant"}', values: '0+0x2 1+0x9'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 4m
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="ProcessHubChildrenDown"}', value: 1}
  - name: no member may run one of the children
    interval: 1m
    input_series:
      - {series: 'processhub_registry_pending{job="feeds", hub="default", instance="a"}', values: '0+0x2 1+0x9'}
      - {series: 'processhub_registry_size{job="feeds", hub="default", instance="a"}', values: '10+0x12'}
      - {series: 'processhub_children{job="feeds", hub="default", instance="a", type="feed", state="running", role="active"}', values: '10+0x2 9+0x9'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 4m
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="ProcessHubChildrenDown"}', value: 1}
  - name: a child that was stopped does not exit, even when its member is drained
    interval: 1m
    input_series:
      - {series: 'processhub_registry_size{job="feeds", hub="default", instance="a"}', values: '10+0x2 9+0x12'}
      - {series: 'processhub_registry_size{job="feeds", hub="default", instance="b"}', values: '10+0x2 9+0x4 NaN NaN NaN NaN NaN NaN'}
      - {series: 'processhub_children{job="feeds", hub="default", instance="a", type="feed", state="running", role="active"}', values: '5+0x7 9+0x12'}
      - {series: 'processhub_children{job="feeds", hub="default", instance="b", type="feed", state="running", role="active"}', values: '5+0x2 4+0x4 0+0x9'}
      - {series: 'processhub_children{job="feeds", hub="default", instance="b", type="feed", state="stuck", role="active"}', values: '0+0x2 1+0x9'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="ProcessHubChildStuck"}', value: 1}
  - name: the state of a child is too large to move
    interval: 1m
    input_series:
      - {series: 'processhub_handover_total{job="feeds", hub="default", instance="a", outcome="refused"}', values: '0+0x4 6+6x9'}
      - {series: 'processhub_handover_total{job="feeds", hub="default", instance="a", outcome="delivered"}', values: '0+1x14'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 4m
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - {labels: '{alertname="ProcessHubStateNotKept"}', value: 1}
  - name: checkpoints fail while a member is lost
    interval: 1m
    input_series:
      - {series: 'processhub_checkpoints_total{job="feeds", hub="default", instance="a", outcome="failed"}', values: '0+0x4 3+0x20'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 6m
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 12m
  - name: checkpoints keep failing
    interval: 1m
    input_series:
      - {series: 'processhub_checkpoints_total{job="feeds", hub="default", instance="a", outcome="failed"}', values: '0+0x4 3+3x20'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 6m
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 18m
        exp_samples:
          - {labels: '{alertname="ProcessHubStateNotKept"}', value: 1}
  - name: a hub is slow for a few minutes
    interval: 1m
    input_series:
      - {series: 'processhub_loop_lag_seconds{job="feeds", hub="default", instance="a"}', values: '0.01+0x4 0.5+0x9'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 7m
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples:
          - {labels: '{alertname="ProcessHubSlow"}', value: 1}
  - name: a run of a schedule does not end
    interval: 1m
    input_series:
      - {series: 'processhub_schedule_overdue_seconds{job="feeds", hub="default", instance="a", schedule="report"}', values: '0+60x9'}
      - {series: 'processhub_schedule_overdue_seconds{job="feeds", hub="default", instance="b", schedule="report"}', values: '0+0x9'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 4m
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 7m
        exp_samples:
          - {labels: '{alertname="ProcessHubScheduleOverdue"}', value: 1}
  - name: a run of a schedule fails
    interval: 1m
    input_series:
      - {series: 'processhub_schedule_runs_seconds_count{job="feeds", hub="default", instance="a", schedule="report", outcome="failed"}', values: '0x20 1x30'}
      - {series: 'processhub_schedule_runs_seconds_count{job="feeds", hub="default", instance="a", schedule="report", outcome="succeeded"}', values: '0+1x50'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 19m
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 22m
        exp_samples:
          - {labels: '{alertname="ProcessHubScheduleFailed"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 40m
  - name: a new member finds an interrupted run before its first scrape
    interval: 1m
    input_series:
      - {series: 'processhub_schedule_runs_seconds_count{job="feeds", hub="default", instance="a", schedule="report", outcome="interrupted"}', values: '_x21 1x30'}
      - {series: 'processhub_schedule_runs_seconds_count{job="feeds", hub="default", instance="a", schedule="report", outcome="succeeded"}', values: '0+1x50'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 19m
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 22m
        exp_samples:
          - {labels: '{alertname="ProcessHubScheduleInterrupted"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 40m
  - name: a certificate is about to expire, and another member has no TLS
    interval: 1m
    input_series:
      - {series: 'processhub_tls_certificate_expiry_seconds{job="feeds", instance="a"}', values: '605100-60x9'}
      - {series: 'processhub_tls_certificate_expiry_seconds{job="other", instance="b"}', values: 'NaN NaN NaN NaN NaN NaN NaN NaN'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 4m
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 7m
        exp_samples:
          - {labels: '{alertname="ProcessHubCertificateExpires"}', value: 1}
  - name: writes keep failing
    interval: 1m
    input_series:
      - {series: 'processhub_store_writes_seconds_count{job="feeds", hub="default", instance="a", outcome="failed"}', values: '0+5x9'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 7m
        exp_samples:
          - {labels: '{alertname="ProcessHubWritesFailing"}', value: 1}
  - name: writes take a second each
    interval: 1m
    input_series:
      - {series: 'processhub_store_writes_seconds_count{job="feeds", hub="default", instance="a", outcome="succeeded"}', values: '0+50x9'}
      - {series: 'processhub_store_writes_seconds_sum{job="feeds", hub="default", instance="a", outcome="succeeded"}', values: '0+50x9'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 7m
        exp_samples:
          - {labels: '{alertname="ProcessHubWritesSlow"}', value: 1}
  - name: a write hangs
    interval: 1m
    input_series:
      - {series: 'processhub_store_pending_seconds{job="feeds", hub="default", instance="a"}', values: '0+60x9'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 7m
        exp_samples:
          - {labels: '{alertname="ProcessHubWritesSlow"}', value: 1}
  - name: alarms fall behind
    interval: 1m
    input_series:
      - {series: 'processhub_alarms_overdue_seconds{job="feeds", hub="default", instance="a"}', values: '0+40x9'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 7m
        exp_samples:
          - {labels: '{alertname="ProcessHubAlarmsOverdue"}', value: 1}
  - name: alarms keep failing
    interval: 1m
    input_series:
      - {series: 'processhub_alarms_failing{job="feeds", hub="default", instance="a"}', values: '3+0x9'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 7m
        exp_samples:
          - {labels: '{alertname="ProcessHubAlarmsFailing"}', value: 1}
  - name: state is lost
    interval: 1m
    input_series:
      - {series: 'processhub_state_lost_total{job="feeds", hub="default", instance="a", cause="no-copy"}', values: '0+0x4 3+0x9'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 7m
        exp_samples:
          - {labels: '{alertname="ProcessHubStateLost"}', value: 1}
  - name: messages are late briefly, and then for good
    interval: 1m
    input_series:
      - {series: 'processhub_messages_overdue_seconds{job="feeds", hub="default", instance="a"}', values: '30 90 150 0+60x9'}
      - {series: 'processhub_messages_overdue_seconds{job="feeds", hub="default", instance="b"}', values: '30 90 150 0+60x9'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 9m
        exp_samples:
          - {labels: '{alertname="ProcessHubMessagesOverdue"}', value: 1}
  - name: messages wait for a release during a deployment, and then for good
    interval: 1m
    input_series:
      - {series: 'processhub_messages_waiting{job="feeds", hub="default", instance="a", cause="release"}', values: '3+0x7 0 2+0x12'}
      - {series: 'processhub_messages_waiting{job="feeds", hub="default", instance="a", cause="pause"}', values: '9+0x21'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 15m
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="ProcessHubMessagesAwaitRelease"}', value: 1}
  - name: dead letters are counted once, until they are retried
    interval: 1m
    input_series:
      - {series: 'processhub_messages_dead{job="feeds", hub="default", instance="a"}', values: '0 2 2 0'}
      - {series: 'processhub_messages_dead{job="feeds", hub="default", instance="b"}', values: '0 2 2 0'}
      - {series: 'processhub_messages_dead{job="feeds", hub="default", instance="drained"}', values: 'NaN NaN NaN NaN'}
    alert_rule_test:
      - alertname: ProcessHubDeadLetters
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: warning, job: feeds, hub: default}
            exp_annotations:
              summary: "Dead letters in hub default: 2."
              description: "Retry or discard them. See docs/production/operations.md#dead-letters"
      - alertname: ProcessHubDeadLetters
        eval_time: 3m
  - name: call-only instances are healthy, in their own job and in the worker's
    interval: 1m
    input_series:
      - {series: 'processhub_members{namespace="live", job="feeds", hub="default", instance="a"}', values: '1+0x20'}
      - {series: 'processhub_members{namespace="live", job="web", hub="default", instance="x"}', values: '1+0x20'}
      - {series: 'processhub_call_only{namespace="live", job="web", hub="default", instance="x"}', values: '1+0x20'}
      - {series: 'processhub_members{namespace="live", job="web", hub="default", instance="y"}', values: '1+0x20'}
      - {series: 'processhub_call_only{namespace="live", job="web", hub="default", instance="y"}', values: '1+0x20'}
      - {series: 'processhub_members{namespace="live", job="feeds", hub="default", instance="z"}', values: '1+0x20'}
      - {series: 'processhub_call_only{namespace="live", job="feeds", hub="default", instance="z"}', values: '1+0x20'}
    promql_expr_test:
      - expr: count_over_time(ALERTS[1h])
        eval_time: 10m
  - name: two healthy environments have the same job name
    interval: 1m
    input_series:
      - {series: 'processhub_members{namespace="live", job="feeds", hub="default", instance="a"}', values: '1+0x20'}
      - {series: 'processhub_members{namespace="staging", job="feeds", hub="default", instance="b"}', values: '1+0x20'}
    promql_expr_test:
      - expr: count_over_time(ALERTS[1h])
        eval_time: 10m
  - name: only one hub of one environment is partitioned
    interval: 1m
    input_series:
      - {series: 'processhub_members{namespace="live", job="feeds", hub="default", instance="a"}', values: '2+0x20'}
      - {series: 'processhub_members{namespace="live", job="feeds", hub="default", instance="b"}', values: '2+0x20'}
      - {series: 'processhub_members{namespace="live", job="feeds", hub="games", instance="a"}', values: '2+0x4 1+0x15'}
      - {series: 'processhub_members{namespace="live", job="feeds", hub="games", instance="b"}', values: '2+0x4 1+0x15'}
      - {series: 'processhub_members{namespace="staging", job="feeds", hub="games", instance="c"}', values: '1+0x20'}
    promql_expr_test:
      - expr: count by (alertname, namespace, hub) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="ProcessHubSplit", namespace="live", hub="games"}', value: 1}
  - name: all workers of one environment die beside a call-only instance, and a new one starts
    interval: 1m
    input_series:
      - {series: 'processhub_members{namespace="live", job="feeds", hub="default", instance="a"}', values: '2+0x4 stale'}
      - {series: 'processhub_members{namespace="live", job="feeds", hub="default", instance="b"}', values: '2+0x4 stale'}
      - {series: 'processhub_members{namespace="live", job="feeds", hub="default", instance="c"}', values: '_x15 1+0x5'}
      - {series: 'processhub_members{namespace="staging", job="feeds", hub="default", instance="d"}', values: '1+0x20'}
      - {series: 'processhub_members{namespace="live", job="feeds", hub="default", instance="x"}', values: '2+0x4 0+0x9 1+0x5'}
      - {series: 'processhub_call_only{namespace="live", job="feeds", hub="default", instance="x"}', values: '1+0x20'}
    promql_expr_test:
      - expr: count by (alertname, namespace, hub) (ALERTS{alertstate="firing"})
        eval_time: 6m
      - expr: count by (alertname, namespace, hub) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - {labels: '{alertname="ProcessHubNoMembers", namespace="live", hub="default"}', value: 1}
      - expr: count by (alertname, namespace, hub) (ALERTS{alertstate="firing"})
        eval_time: 16m
  - name: the last running worker dies beside a drained one
    interval: 1m
    input_series:
      - {series: 'processhub_members{namespace="live", job="feeds", hub="default", instance="a"}', values: '1+0x4 stale'}
      - {series: 'processhub_members{namespace="live", job="feeds", hub="default", instance="b"}', values: 'NaN NaN NaN NaN NaN NaN NaN NaN NaN'}
    promql_expr_test:
      - expr: count by (alertname, namespace, hub) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - {labels: '{alertname="ProcessHubNoMembers", namespace="live", hub="default"}', value: 1}
  - name: members under a majority quorum restart one after the other
    interval: 1m
    input_series:
      - {series: 'processhub_members{namespace="live", job="feeds", hub="default", instance="a"}', values: '3+0x4 2 2 3 2 2 3+0x5'}
      - {series: 'processhub_members_required{namespace="live", job="feeds", hub="default", instance="a"}', values: '2+0x15'}
      - {series: 'processhub_quorum{namespace="live", job="feeds", hub="default", instance="a"}', values: '1+0x15'}
      - {series: 'processhub_members{namespace="live", job="feeds", hub="default", instance="b"}', values: '3+0x4 stale 1 3 2 2 3+0x5'}
      - {series: 'processhub_quorum{namespace="live", job="feeds", hub="default", instance="b"}', values: '1+0x4 stale 0 1+0x8'}
    promql_expr_test:
      - expr: count_over_time(ALERTS[1h])
        eval_time: 15m
  - name: children fail or stall while another member is drained
    interval: 1m
    input_series:
      - {series: 'processhub_children_failing{job="feeds", hub="default", instance="a"}', values: '1+0x9'}
      - {series: 'processhub_children_failing{job="feeds", hub="default", instance="b"}', values: '0 NaN NaN NaN NaN NaN NaN NaN NaN NaN'}
      - {series: 'processhub_children_stalled{job="feeds", hub="default", instance="a", step="grant"}', values: '1+0x9'}
      - {series: 'processhub_children_stalled{job="feeds", hub="default", instance="b", step="grant"}', values: '0 NaN NaN NaN NaN NaN NaN NaN NaN NaN'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - {labels: '{alertname="ProcessHubChildrenDown"}', value: 1}
          - {labels: '{alertname="ProcessHubChildrenFailing"}', value: 1}
  - name: a child keeps failing on two members in turn, and those of another hub fail only in one burst
    interval: 1m
    input_series:
      - {series: 'processhub_children_failing{namespace="live", job="feeds", hub="default", instance="a"}', values: '1 1 0 0 1 1 0 0 1 1 0+0x10'}
      - {series: 'processhub_children_failing{namespace="live", job="feeds", hub="default", instance="b"}', values: '0 0 1 1 0 0 1 1 0 0 0+0x10'}
      - {series: 'processhub_children_failing{namespace="live", job="feeds", hub="games", instance="a"}', values: '0+0x4 500 500 0+0x15'}
    promql_expr_test:
      - expr: count by (alertname, namespace, hub) (ALERTS{alertstate="firing"})
        eval_time: 4m
      - expr: count by (alertname, namespace, hub) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - {labels: '{alertname="ProcessHubChildrenFailing", namespace="live", hub="default"}', value: 1}
      - expr: count by (alertname, namespace, hub) (ALERTS{alertstate="firing"})
        eval_time: 15m
  - name: one source fails, one has an invalid row, one is empty, and one has removed a few children
    interval: 1m
    input_series:
      - {series: 'processhub_source_failures{job="feeds", hub="default", instance="a", source="failing"}', values: '0+2x10'}
      - {series: 'processhub_source_failures{job="feeds", hub="default", instance="drained", source="failing"}', values: 'NaN NaN NaN NaN NaN NaN NaN NaN NaN'}
      - {series: 'processhub_source_failures{job="feeds", hub="default", instance="a", source="normal"}', values: '0 1 0 1 2 0+0x5'}
      - {series: 'processhub_source_rejected{job="feeds", hub="default", instance="a", source="invalid"}', values: '1+0x10'}
      - {series: 'processhub_source_kept{job="feeds", hub="default", instance="a", source="empty"}', values: '30+0x10'}
      - {series: 'processhub_source_returned{job="feeds", hub="default", instance="a", source="empty"}', values: '0+0x10'}
      - {series: 'processhub_source_kept{job="feeds", hub="default", instance="a", source="normal"}', values: '2+0x10'}
      - {series: 'processhub_source_returned{job="feeds", hub="default", instance="a", source="normal"}', values: '28+0x10'}
    promql_expr_test:
      - expr: count by (alertname, source) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - {labels: '{alertname="ProcessHubSourceFailing", source="failing"}', value: 1}
          - {labels: '{alertname="ProcessHubSourceRowsRejected", source="invalid"}', value: 1}
          - {labels: '{alertname="ProcessHubSourceOmitsChildren", source="empty"}', value: 1}
