# ../README.md explains the budgets and windows.
groups:
  - name: ashlar-storage-lsm
    interval: 5s # The factor 5 turns samples into seconds.
    rules:
      - record: ashlar:lsm_read_only:bad
        expr: min by (job, instance, name) (ashlar_lsm_writable) == bool 0
      - alert: LsmReadOnly
        expr: 5 * sum_over_time(ashlar:lsm_read_only:bad[1h]) >= 20 and max_over_time(ashlar:lsm_read_only:bad[1m]) == 1
        labels: {severity: page}
        annotations:
          summary: "The store {{ $labels.name }} on {{ $labels.instance }} is read-only"
          runbook_url: docs/monitoring/runbooks.md#lsmreadonly

      - record: ashlar:lsm_write_stall:bad
        expr: sum by (job, instance, name) (rate(ashlar_lsm_delayed_writes_total[1m])) > bool 1
      - alert: LsmWriteStall
        expr: 5 * sum_over_time(ashlar:lsm_write_stall:bad[1h]) >= 20 and max_over_time(ashlar:lsm_write_stall:bad[1m]) == 1
        labels: {severity: ticket}
        annotations:
          summary: "Writes to {{ $labels.name }} on {{ $labels.instance }} stall"
          runbook_url: docs/monitoring/runbooks.md#lsmwritestall

      - record: ashlar:lsm_corrupted:bad
        expr: max by (job, instance, name) (ashlar_lsm_corrupted_tables) > bool 0
      - alert: LsmCorrupted
        expr: 5 * sum_over_time(ashlar:lsm_corrupted:bad[1h]) >= 20 and max_over_time(ashlar:lsm_corrupted:bad[1m]) == 1
        labels: {severity: page}
        annotations:
          summary: "The store {{ $labels.name }} on {{ $labels.instance }} has corrupted tables"
          runbook_url: docs/monitoring/runbooks.md#lsmcorrupted
