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
