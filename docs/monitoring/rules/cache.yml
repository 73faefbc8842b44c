# ../README.md explains the budgets and windows.
groups:
  - name: ashlar-cache
    interval: 5s # The factor 5 turns samples into seconds.
    rules:
      - alert: CacheLoadsFail
        expr: |
          (    sum by (job, cache) (rate(cache_load_total{result="failure"}[1h])) / sum by (job, cache) (rate(cache_load_total[1h])) > 14.4 * 0.001
           and sum by (job, cache) (rate(cache_load_total{result="failure"}[5m])) / sum by (job, cache) (rate(cache_load_total[5m])) > 14.4 * 0.001)
          or
          (    sum by (job, cache) (rate(cache_load_total{result="failure"}[6h])) / sum by (job, cache) (rate(cache_load_total[6h])) > 6 * 0.001
           and sum by (job, cache) (rate(cache_load_total{result="failure"}[30m])) / sum by (job, cache) (rate(cache_load_total[30m])) > 6 * 0.001)
        labels: {severity: page}
        annotations:
          summary: "Loads of the cache {{ $labels.cache }} fail"
          runbook_url: docs/monitoring/runbooks.md#cacheloadsfail
