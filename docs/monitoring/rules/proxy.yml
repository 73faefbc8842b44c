# ../README.md explains the budgets and windows.
groups:
  - name: ashlar-proxy
    interval: 5s # The factor 5 turns samples into seconds.
    rules:
      - alert: ProxyErrors
        expr: |
          (    sum by (job, cluster) (rate(ashlar_proxy_requests_total{status="5xx"}[1h])) / sum by (job, cluster) (rate(ashlar_proxy_requests_total[1h])) > 14.4 * 0.001
           and sum by (job, cluster) (rate(ashlar_proxy_requests_total{status="5xx"}[5m])) / sum by (job, cluster) (rate(ashlar_proxy_requests_total[5m])) > 14.4 * 0.001)
          or
          (    sum by (job, cluster) (rate(ashlar_proxy_requests_total{status="5xx"}[6h])) / sum by (job, cluster) (rate(ashlar_proxy_requests_total[6h])) > 6 * 0.001
           and sum by (job, cluster) (rate(ashlar_proxy_requests_total{status="5xx"}[30m])) / sum by (job, cluster) (rate(ashlar_proxy_requests_total[30m])) > 6 * 0.001)
        labels: {severity: page}
        annotations:
          summary: "Requests to {{ $labels.cluster }} fail"
          runbook_url: docs/monitoring/runbooks.md#proxyerrors

      - alert: ProxySlow
        expr: |
          (    1 - sum by (job, cluster) (rate(ashlar_proxy_request_duration_seconds_bucket{le="1.0"}[1h])) / sum by (job, cluster) (rate(ashlar_proxy_request_duration_seconds_count[1h])) > 14.4 * 0.01
           and 1 - sum by (job, cluster) (rate(ashlar_proxy_request_duration_seconds_bucket{le="1.0"}[5m])) / sum by (job, cluster) (rate(ashlar_proxy_request_duration_seconds_count[5m])) > 14.4 * 0.01)
          or
          (    1 - sum by (job, cluster) (rate(ashlar_proxy_request_duration_seconds_bucket{le="1.0"}[6h])) / sum by (job, cluster) (rate(ashlar_proxy_request_duration_seconds_count[6h])) > 6 * 0.01
           and 1 - sum by (job, cluster) (rate(ashlar_proxy_request_duration_seconds_bucket{le="1.0"}[30m])) / sum by (job, cluster) (rate(ashlar_proxy_request_duration_seconds_count[30m])) > 6 * 0.01)
        for: 5m # The first requests of a new process are slow.
        labels: {severity: page}
        annotations:
          summary: "Requests to {{ $labels.cluster }} take more than a second"
          runbook_url: docs/monitoring/runbooks.md#proxyslow

      - alert: AccessLogLinesLost
        expr: |
          sum by (job, instance) (increase(ashlar_proxy_access_log_dropped_total[10m])) > 0
          or # a loss before the first scrape
          sum by (job, instance) (ashlar_proxy_access_log_dropped_total unless last_over_time(ashlar_proxy_access_log_dropped_total[1d] offset 10m)) > 0
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} has lost lines of its access log"
          runbook_url: docs/monitoring/runbooks.md#accessloglineslost
