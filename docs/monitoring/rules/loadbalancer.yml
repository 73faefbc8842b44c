# ../README.md explains the budgets and windows.
groups:
  - name: ashlar-loadbalancer
    interval: 5s # The factor 5 turns samples into seconds.
    rules:
      - alert: BalancedCallsFail
        expr: |
          (    sum by (job, name) (rate(ashlar_loadbalancer_calls_total{outcome="failure"}[1h])) / sum by (job, name) (rate(ashlar_loadbalancer_calls_total[1h])) > 14.4 * 0.001
           and sum by (job, name) (rate(ashlar_loadbalancer_calls_total{outcome="failure"}[5m])) / sum by (job, name) (rate(ashlar_loadbalancer_calls_total[5m])) > 14.4 * 0.001)
          or
          (    sum by (job, name) (rate(ashlar_loadbalancer_calls_total{outcome="failure"}[6h])) / sum by (job, name) (rate(ashlar_loadbalancer_calls_total[6h])) > 6 * 0.001
           and sum by (job, name) (rate(ashlar_loadbalancer_calls_total{outcome="failure"}[30m])) / sum by (job, name) (rate(ashlar_loadbalancer_calls_total[30m])) > 6 * 0.001)
        labels: {severity: page}
        annotations:
          summary: "Calls through the balancer {{ $labels.name }} fail"
          runbook_url: docs/monitoring/runbooks.md#balancedcallsfail

      - record: ashlar:balancer_in_panic:bad
        expr: max by (job, name) (ashlar_loadbalancer_panic) > bool 0
      - alert: BalancerInPanic
        expr: 5 * sum_over_time(ashlar:balancer_in_panic:bad[1h]) >= 20 and max_over_time(ashlar:balancer_in_panic:bad[1m]) == 1
        labels: {severity: page}
        annotations:
          summary: "The balancer {{ $labels.name }} ignores health"
          runbook_url: docs/monitoring/runbooks.md#balancerinpanic
