# ../README.md explains the budgets and windows.
groups:
  - name: ashlar-storage-btree
    interval: 5s # The factor 5 turns samples into seconds.
    rules:
      - record: ashlar:btree_read_only:bad
        expr: min by (job, instance, name) (ashlar_btree_writable) == bool 0
      - alert: BtreeReadOnly
        expr: 5 * sum_over_time(ashlar:btree_read_only:bad[1h]) >= 20 and max_over_time(ashlar:btree_read_only:bad[1m]) == 1
        labels: {severity: page}
        annotations:
          summary: "The store {{ $labels.name }} on {{ $labels.instance }} is read-only"
          runbook_url: docs/monitoring/runbooks.md#btreereadonly

      - alert: BtreeContention
        expr: |
          (    sum by (job, name) (rate(ashlar_btree_exclusive_total[1h])) / sum by (job, name) (rate(ashlar_btree_commits_total[1h])) > 14.4 * 0.01
           and sum by (job, name) (rate(ashlar_btree_exclusive_total[5m])) / sum by (job, name) (rate(ashlar_btree_commits_total[5m])) > 14.4 * 0.01)
          or
          (    sum by (job, name) (rate(ashlar_btree_exclusive_total[6h])) / sum by (job, name) (rate(ashlar_btree_commits_total[6h])) > 6 * 0.01
           and sum by (job, name) (rate(ashlar_btree_exclusive_total[30m])) / sum by (job, name) (rate(ashlar_btree_commits_total[30m])) > 6 * 0.01)
        labels: {severity: ticket}
        annotations:
          summary: "Transactions of {{ $labels.name }} often run alone"
          runbook_url: docs/monitoring/runbooks.md#btreecontention
