# ../README.md explains the budgets and windows.
groups:
  - name: ashlar-resilience
    interval: 5s # The factor 5 turns samples into seconds.
    rules:
      - record: ashlar:circuit_open:bad
        expr: max by (job, name) (ashlar_resilience_circuitbreaker_state{state=~"open|forced_open"}) > bool 0
      - alert: CircuitOpen
        expr: 5 * sum_over_time(ashlar:circuit_open:bad[1h]) >= 20 and max_over_time(ashlar:circuit_open:bad[1m]) == 1
        labels: {severity: page}
        annotations:
          summary: "The circuit {{ $labels.name }} is open"
          runbook_url: docs/monitoring/runbooks.md#circuitopen

      - record: ashlar:requests_shed:bad
        expr: sum by (job, name) (rate(ashlar_resilience_bulkhead_rejected_total[1m])) > bool 1
      - alert: RequestsShed
        expr: 5 * sum_over_time(ashlar:requests_shed:bad[1h]) >= 20 and max_over_time(ashlar:requests_shed:bad[1m]) == 1
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.job }} sheds more than one request a second"
          runbook_url: docs/monitoring/runbooks.md#requestsshed
