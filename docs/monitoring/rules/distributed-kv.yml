# ../README.md explains the budgets and windows.
groups:
  - name: ashlar-distributed-kv
    interval: 5s # The factor 5 turns samples into seconds.
    rules:
      - alert: KvErrors
        expr: |
          (    sum by (job, cluster) (rate(ashlar_kv_calls_total{outcome!="success"}[1h])) / sum by (job, cluster) (rate(ashlar_kv_calls_total[1h])) > 14.4 * 0.001
           and sum by (job, cluster) (rate(ashlar_kv_calls_total{outcome!="success"}[5m])) / sum by (job, cluster) (rate(ashlar_kv_calls_total[5m])) > 14.4 * 0.001)
          or
          (    sum by (job, cluster) (rate(ashlar_kv_calls_total{outcome!="success"}[6h])) / sum by (job, cluster) (rate(ashlar_kv_calls_total[6h])) > 6 * 0.001
           and sum by (job, cluster) (rate(ashlar_kv_calls_total{outcome!="success"}[30m])) / sum by (job, cluster) (rate(ashlar_kv_calls_total[30m])) > 6 * 0.001)
        labels: {severity: page}
        annotations:
          summary: "Calls of the store {{ $labels.cluster }} fail"
          runbook_url: docs/monitoring/runbooks.md#kverrors

      - record: ashlar:kv_node_not_serving:bad
        expr: min by (job, cluster, name) (ashlar_kv_readable) == bool 0
      - alert: KvNodeNotServing
        expr: 5 * sum_over_time(ashlar:kv_node_not_serving:bad[1h]) >= 20 and max_over_time(ashlar:kv_node_not_serving:bad[1m]) == 1
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.name }} of {{ $labels.cluster }} does not serve"
          runbook_url: docs/monitoring/runbooks.md#kvnodenotserving

      # In a healthy cluster, the count rises and falls every few seconds. Here even its lows keep rising, or it never falls.
      - alert: KvTombstonesNotPurged
        expr: |
          max by (job, cluster, name) (
            min_over_time(ashlar_kv_tombstones[1m]) > 1000
            and min_over_time(ashlar_kv_tombstones[1m]) >= max_over_time(ashlar_kv_tombstones[1m] offset 2m))
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.name }} of {{ $labels.cluster }} cannot purge its tombstones"
          runbook_url: docs/monitoring/runbooks.md#kvtombstonesnotpurged
