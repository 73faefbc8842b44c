# ../README.md explains the budgets and windows.
groups:
  - name: ashlar-shop
    interval: 5s # The factor 5 turns samples into seconds.
    rules:
      - record: ashlar:shop_pool_exhausted:bad
        expr: max by (job, instance, pool) (hikaricp_connections_pending) > bool 0
      - alert: ShopPoolExhausted
        expr: 5 * sum_over_time(ashlar:shop_pool_exhausted:bad[1h]) >= 20 and max_over_time(ashlar:shop_pool_exhausted:bad[1m]) == 1
        labels: {severity: page}
        annotations:
          summary: "Threads of {{ $labels.instance }} wait for a database connection"
          runbook_url: docs/monitoring/runbooks.md#shoppoolexhausted

      - record: ashlar:shop_retry_storm:bad
        expr: sum(rate(shop_orders_retries_total[20s])) > bool clamp_min(sum(rate(shop_orders_total{status="placed"}[20s])), 1)
      - alert: ShopRetryStorm
        expr: 5 * sum_over_time(ashlar:shop_retry_storm:bad[1h]) >= 20 and max_over_time(ashlar:shop_retry_storm:bad[1m]) == 1
        labels: {severity: page}
        annotations:
          summary: "The shop retries more steps than it takes orders"
          runbook_url: docs/monitoring/runbooks.md#shopretrystorm

      - record: ashlar:shop_logs_errors:bad
        expr: max(shop_logs_recent_errors) > bool 10
      - alert: ShopLogsErrors
        expr: 5 * sum_over_time(ashlar:shop_logs_errors:bad[1h]) >= 20 and max_over_time(ashlar:shop_logs_errors:bad[1m]) == 1
        labels: {severity: ticket}
        annotations:
          summary: "The logs have more than ten errors a minute"
          runbook_url: docs/monitoring/runbooks.md#shoplogserrors
