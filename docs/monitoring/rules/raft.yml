# ../README.md explains the budgets and windows.
groups:
  - name: ashlar-raft
    interval: 5s # The factor 5 turns samples into seconds.
    rules:
      - record: ashlar:raft_without_leader:bad
        expr: min by (job, cluster, name) (ashlar_raft_leader_known) == bool 0
      - alert: RaftWithoutLeader
        expr: 5 * sum_over_time(ashlar:raft_without_leader:bad[1h]) >= 20 and max_over_time(ashlar:raft_without_leader:bad[1m]) == 1
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.name }} of {{ $labels.cluster }} knows no leader"
          runbook_url: docs/monitoring/runbooks.md#raftwithoutleader

      - record: ashlar:raft_member_failed:bad
        expr: max by (job, cluster, name) (ashlar_raft_failed) > bool 0
      - alert: RaftMemberFailed
        expr: 5 * sum_over_time(ashlar:raft_member_failed:bad[1h]) >= 20 and max_over_time(ashlar:raft_member_failed:bad[1m]) == 1
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.name }} of {{ $labels.cluster }} has stopped"
          runbook_url: docs/monitoring/runbooks.md#raftmemberfailed

      - alert: RaftSnapshotsFail
        expr: sum by (job, cluster, name) (increase(ashlar_raft_snapshots_total{outcome="failure"}[10m])) > 0
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.name }} of {{ $labels.cluster }} cannot take snapshots"
          runbook_url: docs/monitoring/runbooks.md#raftsnapshotsfail

      - alert: RaftMemberDoesNotCatchUp
        expr: |
          sum by (job, cluster, name) (increase(ashlar_raft_catchups_abandoned_total[30m])) > 0
          or # one restart is normal after a change of the leader
          sum by (job, cluster, name) (increase(ashlar_raft_download_restarts_total[30m])) > 2
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.name }} of {{ $labels.cluster }} reports a member that does not catch up"
          runbook_url: docs/monitoring/runbooks.md#raftmemberdoesnotcatchup
