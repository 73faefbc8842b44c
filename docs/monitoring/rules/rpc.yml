# ../README.md explains the budgets and windows.
groups:
  - name: ashlar-rpc
    interval: 5s # The factor 5 turns samples into seconds.
    rules:
      - alert: RpcServerErrors
        expr: |
          (    sum by (job, method) (rate(ashlar_rpc_server_errors_total[1h])) / sum by (job, method) (rate(ashlar_rpc_server_duration_seconds_count[1h])) > 14.4 * 0.001
           and sum by (job, method) (rate(ashlar_rpc_server_errors_total[5m])) / sum by (job, method) (rate(ashlar_rpc_server_duration_seconds_count[5m])) > 14.4 * 0.001)
          or
          (    sum by (job, method) (rate(ashlar_rpc_server_errors_total[6h])) / sum by (job, method) (rate(ashlar_rpc_server_duration_seconds_count[6h])) > 6 * 0.001
           and sum by (job, method) (rate(ashlar_rpc_server_errors_total[30m])) / sum by (job, method) (rate(ashlar_rpc_server_duration_seconds_count[30m])) > 6 * 0.001)
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.method }} fails in {{ $labels.job }}"
          runbook_url: docs/monitoring/runbooks.md#rpcservererrors

      - alert: RpcClientErrors
        expr: |
          (    sum by (job, method) (rate(ashlar_rpc_client_errors_total[1h])) / sum by (job, method) (rate(ashlar_rpc_client_duration_seconds_count[1h])) > 14.4 * 0.001
           and sum by (job, method) (rate(ashlar_rpc_client_errors_total[5m])) / sum by (job, method) (rate(ashlar_rpc_client_duration_seconds_count[5m])) > 14.4 * 0.001)
          or
          (    sum by (job, method) (rate(ashlar_rpc_client_errors_total[6h])) / sum by (job, method) (rate(ashlar_rpc_client_duration_seconds_count[6h])) > 6 * 0.001
           and sum by (job, method) (rate(ashlar_rpc_client_errors_total[30m])) / sum by (job, method) (rate(ashlar_rpc_client_duration_seconds_count[30m])) > 6 * 0.001)
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.method }} fails in {{ $labels.job }}"
          runbook_url: docs/monitoring/runbooks.md#rpcclienterrors

      - alert: RpcServerDisconnected
        expr: min by (job, name, endpoint) (ashlar_rpc_client_endpoint_connected) == 0
        for: 2m # A restart takes less.
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.job }} has no connection to {{ $labels.endpoint }}"
          runbook_url: docs/monitoring/runbooks.md#rpcserverdisconnected

      - alert: RpcSlow
        expr: |
          (    1 - sum by (job, method) (rate(ashlar_rpc_server_duration_seconds_bucket{le="1.0"}[1h])) / sum by (job, method) (rate(ashlar_rpc_server_duration_seconds_count[1h])) > 14.4 * 0.01
           and 1 - sum by (job, method) (rate(ashlar_rpc_server_duration_seconds_bucket{le="1.0"}[5m])) / sum by (job, method) (rate(ashlar_rpc_server_duration_seconds_count[5m])) > 14.4 * 0.01)
          or
          (    1 - sum by (job, method) (rate(ashlar_rpc_server_duration_seconds_bucket{le="1.0"}[6h])) / sum by (job, method) (rate(ashlar_rpc_server_duration_seconds_count[6h])) > 6 * 0.01
           and 1 - sum by (job, method) (rate(ashlar_rpc_server_duration_seconds_bucket{le="1.0"}[30m])) / sum by (job, method) (rate(ashlar_rpc_server_duration_seconds_count[30m])) > 6 * 0.01)
        for: 5m # The first requests of a new process are slow.
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.method }} takes more than a second"
          runbook_url: docs/monitoring/runbooks.md#rpcslow
