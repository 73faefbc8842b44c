# ../README.md explains the budgets and windows.
groups:
  - name: ashlar-coordination
    interval: 5s # The factor 5 turns samples into seconds.
    rules:
      - record: ashlar:coordination_outage:bad
        expr: max by (job, instance, name) (ashlar_coordination_outages) > bool 0
      - alert: CoordinationOutage
        expr: 5 * sum_over_time(ashlar:coordination_outage:bad[1h]) >= 20 and max_over_time(ashlar:coordination_outage:bad[1m]) == 1
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} cannot reach its coordinator"
          runbook_url: docs/monitoring/runbooks.md#coordinationoutage

      - alert: LockLost
        expr: |
          sum by (job, instance) (increase(ashlar_coordination_locks_lost_total[10m])) > 0
          or # a loss before the first scrape
          sum by (job, instance) (ashlar_coordination_locks_lost_total unless last_over_time(ashlar_coordination_locks_lost_total[1d] offset 10m)) > 0
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} has lost a lock while it held it"
          runbook_url: docs/monitoring/runbooks.md#locklost
