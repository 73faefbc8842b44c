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

      - alert: LogLinesLost
        expr: |
          sum by (job, instance, level) (increase(ashlar_logging_lost_total[10m])) > 0
          or # a loss before the first scrape
          sum by (job, instance, level) (ashlar_logging_lost_total unless last_over_time(ashlar_logging_lost_total[1d] offset 10m)) > 0
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} has lost log lines of the level {{ $labels.level }}"
          runbook_url: docs/monitoring/runbooks.md#loglineslost
