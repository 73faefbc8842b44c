# promtool test rules docs/monitoring/rules.test.yml
rule_files: [rules/*.yml]
evaluation_interval: 5s
tests:
  - name: each alert is silent for 5 healthy minutes, fires in 10 bad ones, and ends afterwards
    interval: 5s
    input_series:
      - {series: 'up', values: 1x59 0x119 1x480}
      - {series: 'cache_load_total{result="failure"}', values: 0+0x59 0+50x119 6000+0x480}
      - {series: 'cache_load_total{result="success"}', values: 0+50x59 3000+0x119 3000+50x480}
      - {series: 'ashlar_resilience_circuitbreaker_state{state="open"}', values: 0x59 1x119 0x480}
      - {series: 'ashlar_resilience_bulkhead_rejected_total', values: 0+0x59 0+50x119 6000+0x480}
      - {series: 'ashlar_loadbalancer_calls_total{outcome="failure"}', values: 0+0x59 0+50x119 6000+0x480}
      - {series: 'ashlar_loadbalancer_calls_total{outcome="success"}', values: 0+50x59 3000+0x119 3000+50x480}
      - {series: 'ashlar_loadbalancer_panic', values: 0x59 1x119 0x480}
      - {series: 'ashlar_proxy_requests_total{status="5xx"}', values: 0+0x59 0+50x119 6000+0x480}
      - {series: 'ashlar_proxy_requests_total{status="2xx"}', values: 0+50x59 3000+0x119 3000+50x480}
      - {series: 'ashlar_proxy_request_duration_seconds_bucket{le="1.0"}', values: 0+50x59 3000+0x119 3000+50x480}
      - {series: 'ashlar_proxy_request_duration_seconds_count', values: 0+50x59 3000+50x119 9000+50x480}
      - {series: 'ashlar_proxy_access_log_dropped_total', values: 0x59 1x600}
      - {series: 'ashlar_rpc_server_errors_total', values: 0+0x59 0+50x119 6000+0x480}
      - {series: 'ashlar_rpc_server_duration_seconds_count', values: 0+50x59 3000+50x119 9000+50x480}
      - {series: 'ashlar_rpc_client_errors_total', values: 0+0x59 0+50x119 6000+0x480}
      - {series: 'ashlar_rpc_client_duration_seconds_count', values: 0+50x59 3000+50x119 9000+50x480}
      - {series: 'ashlar_rpc_server_duration_seconds_bucket{le="1.0"}', values: 0+50x59 3000+0x119 3000+50x480}
      - {series: 'ashlar_rpc_client_endpoint_connected', values: 1x59 0x119 1x480}
      - {series: 'ashlar_raft_leader_known', values: 1x59 0x119 1x480}
      - {series: 'ashlar_raft_failed', values: 0x59 1x119 0x480}
      - {series: 'ashlar_raft_snapshots_total{outcome="failure"}', values: 0+0x59 0+1x119 120+0x480}
      - {series: 'ashlar_raft_catchups_abandoned_total', values: 0x59 1x600}
      - {series: 'ashlar_kv_calls_total{outcome="other"}', values: 0+0x59 0+50x119 6000+0x480}
      - {series: 'ashlar_kv_calls_total{outcome="success"}', values: 0+50x59 3000+0x119 3000+50x480}
      - {series: 'ashlar_kv_readable', values: 1x59 0x119 1x480}
      - {series: 'ashlar_kv_tombstones', values: 0x59 2000+100x119 0x480}
      - {series: 'ashlar_coordination_outages', values: 0x59 1x119 0x480}
      - {series: 'ashlar_coordination_locks_lost_total', values: 0x59 1x600}
      - {series: 'ashlar_messaging_inbox_dead_messages', values: 0x59 1x119 0x480}
      - {series: 'ashlar_messaging_tasks_dead', values: 0x59 1x119 0x480}
      - {series: 'ashlar_messaging_inbox_stopped', values: 0x59 1x119 0x480}
      - {series: 'ashlar_messaging_outbox_age_seconds', values: 0x59 99x119 0x480}
      - {series: 'ashlar_messaging_inbox_age_seconds', values: 0x59 99x119 0x480}
      - {series: 'ashlar_messaging_tasks_age_seconds', values: 0x59 99x119 0x480}
      - {series: 'ashlar_sharding_sagas_stuck_total', values: 0x59 1x600}
      - {series: 'ashlar_sharding_commits_lost_total', values: 0x59 1x600}
      - {series: 'ashlar_sharding_statements_rejected_total', values: 0+0x59 0+5x119 600+0x480}
      - {series: 'ashlar_sharding_statements_routed_total', values: 0+50x59 3000+45x119 8400+50x480}
      - {series: 'ashlar_lsm_writable', values: 1x59 0x119 1x480}
      - {series: 'ashlar_lsm_delayed_writes_total', values: 0+0x59 0+50x119 6000+0x480}
      - {series: 'ashlar_lsm_corrupted_tables', values: 0x59 1x119 0x480}
      - {series: 'ashlar_btree_writable', values: 1x59 0x119 1x480}
      - {series: 'ashlar_btree_exclusive_total', values: 0+0x59 0+50x119 6000+0x480}
      - {series: 'ashlar_btree_commits_total', values: 0+50x59 3000+50x119 9000+50x480}
      - {series: 'hikaricp_connections_pending', values: 0x59 9x119 0x480}
      - {series: 'shop_orders_retries_total', values: 0+0x59 0+90x119 10800+0x480}
      - {series: 'shop_orders_total{status="placed"}', values: 0+20x59 1200+20x119 3600+20x480}
      - {series: 'shop_logs_recent_errors', values: 0x59 99x119 0x480}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 295s, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 14m
        exp_samples:
          - {labels: '{alertname="TargetDown"}', value: 1}
          - {labels: '{alertname="CacheLoadsFail"}', value: 1}
          - {labels: '{alertname="CircuitOpen"}', value: 1}
          - {labels: '{alertname="RequestsShed"}', value: 1}
          - {labels: '{alertname="BalancedCallsFail"}', value: 1}
          - {labels: '{alertname="BalancerInPanic"}', value: 1}
          - {labels: '{alertname="ProxyErrors"}', value: 1}
          - {labels: '{alertname="ProxySlow"}', value: 1}
          - {labels: '{alertname="AccessLogLinesLost"}', value: 1}
          - {labels: '{alertname="RpcServerErrors"}', value: 1}
          - {labels: '{alertname="RpcClientErrors"}', value: 1}
          - {labels: '{alertname="RpcServerDisconnected"}', value: 1}
          - {labels: '{alertname="RpcSlow"}', value: 1}
          - {labels: '{alertname="RaftWithoutLeader"}', value: 1}
          - {labels: '{alertname="RaftMemberFailed"}', value: 1}
          - {labels: '{alertname="RaftSnapshotsFail"}', value: 1}
          - {labels: '{alertname="RaftMemberDoesNotCatchUp"}', value: 1}
          - {labels: '{alertname="KvErrors"}', value: 1}
          - {labels: '{alertname="KvNodeNotServing"}', value: 1}
          - {labels: '{alertname="KvTombstonesNotPurged"}', value: 1}
          - {labels: '{alertname="CoordinationOutage"}', value: 1}
          - {labels: '{alertname="LockLost"}', value: 1}
          - {labels: '{alertname="MessagingDeadLetters"}', value: 1}
          - {labels: '{alertname="TasksDead"}', value: 1}
          - {labels: '{alertname="InboxStopped"}', value: 1}
          - {labels: '{alertname="OutboxLate"}', value: 1}
          - {labels: '{alertname="InboxLate"}', value: 1}
          - {labels: '{alertname="TasksLate"}', value: 1}
          - {labels: '{alertname="SagaStuck"}', value: 1}
          - {labels: '{alertname="CommitsLost"}', value: 1}
          - {labels: '{alertname="StatementsRejected"}', value: 1}
          - {labels: '{alertname="LsmReadOnly"}', value: 1}
          - {labels: '{alertname="LsmWriteStall"}', value: 1}
          - {labels: '{alertname="LsmCorrupted"}', value: 1}
          - {labels: '{alertname="BtreeReadOnly"}', value: 1}
          - {labels: '{alertname="BtreeContention"}', value: 1}
          - {labels: '{alertname="ShopPoolExhausted"}', value: 1}
          - {labels: '{alertname="ShopRetryStorm"}', value: 1}
          - {labels: '{alertname="ShopLogsErrors"}', value: 1}
      - {expr: ALERTS, eval_time: 47m, exp_samples: []}

  - name: the first error alerts if its counter has started at zero, and not if it is born at 1
    interval: 5s
    input_series:
      - {series: 'ashlar_rpc_server_errors_total{method="zero"}', values: 0x29 1x30}
      - {series: 'ashlar_rpc_server_duration_seconds_count{method="zero"}', values: 0+1x60}
      - {series: 'ashlar_rpc_server_errors_total{method="born"}', values: _x30 1x30}
      - {series: 'ashlar_rpc_server_duration_seconds_count{method="born"}', values: 0+1x60}
    promql_expr_test:
      - expr: count by (alertname, method) (ALERTS)
        eval_time: 3m
        exp_samples: [{labels: '{alertname="RpcServerErrors", method="zero"}', value: 1}]

  - name: errors within the budget, a restart and a short bad state raise nothing
    interval: 5s
    input_series:
      - {series: ashlar_rpc_server_errors_total, values: 0+1x29 0+1x30}
      - {series: ashlar_rpc_server_duration_seconds_count, values: 0+1000x29 0+1000x30}
      - {series: ashlar_raft_leader_known, values: 1x20 0 0 0 1x40}
    promql_expr_test:
      - {expr: 'count_over_time(ALERTS[5m])', eval_time: 5m, exp_samples: []}

  - name: a loss before the first scrape alerts, but not again after a gap in the scrapes
    interval: 15s
    input_series:
      - {series: ashlar_coordination_locks_lost_total, values: 40x100 _x48 40x100}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS)
        eval_time: 5m
        exp_samples: [{labels: '{alertname="LockLost"}', value: 1}]
      - {expr: 'count_over_time(ALERTS[30m])', eval_time: 50m, exp_samples: []}
