# ../README.md explains the budgets and windows.
groups:
  - name: ashlar-sharding
    interval: 5s # The factor 5 turns samples into seconds.
    rules:
      - alert: SagaStuck
        expr: |
          sum by (job, name) (increase(ashlar_sharding_sagas_stuck_total[10m])) > 0
          or # a loss before the first scrape
          sum by (job, name) (ashlar_sharding_sagas_stuck_total unless last_over_time(ashlar_sharding_sagas_stuck_total[1d] offset 10m)) > 0
        labels: {severity: ticket}
        annotations:
          summary: "A saga of {{ $labels.name }} is stuck"
          runbook_url: docs/monitoring/runbooks.md#sagastuck

      - alert: CommitsLost
        expr: |
          sum by (job, name) (increase(ashlar_sharding_commits_lost_total[10m])) > 0
          or # a loss before the first scrape
          sum by (job, name) (ashlar_sharding_commits_lost_total unless last_over_time(ashlar_sharding_commits_lost_total[1d] offset 10m)) > 0
        labels: {severity: page}
        annotations:
          summary: "A failover of {{ $labels.name }} may have lost commits"
          runbook_url: docs/monitoring/runbooks.md#commitslost

      - alert: StatementsRejected
        expr: |
          (    sum by (job, name) (rate(ashlar_sharding_statements_rejected_total[1h])) / sum by (job, name) (rate(ashlar_sharding_statements_routed_total[1h])) > 14.4 * 0.001
           and sum by (job, name) (rate(ashlar_sharding_statements_rejected_total[5m])) / sum by (job, name) (rate(ashlar_sharding_statements_routed_total[5m])) > 14.4 * 0.001)
          or
          (    sum by (job, name) (rate(ashlar_sharding_statements_rejected_total[6h])) / sum by (job, name) (rate(ashlar_sharding_statements_routed_total[6h])) > 6 * 0.001
           and sum by (job, name) (rate(ashlar_sharding_statements_rejected_total[30m])) / sum by (job, name) (rate(ashlar_sharding_statements_routed_total[30m])) > 6 * 0.001)
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.name }} rejects statements"
          runbook_url: docs/monitoring/runbooks.md#statementsrejected
