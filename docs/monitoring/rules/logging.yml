# ../README.md explains the budgets and windows.
groups:
  - name: ashlar-logging
    interval: 5s # The factor 5 turns samples into seconds.
    rules:
      - record: ashlar:target_down:bad
        expr: min by (job, instance) (up) == bool 0
      - alert: TargetDown
        expr: 5 * sum_over_time(ashlar:target_down:bad[1h]) >= 20 and max_over_time(ashlar:target_down:bad[1m]) == 1
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} cannot be scraped"
          runbook_url: docs/monitoring/runbooks.md#targetdown
