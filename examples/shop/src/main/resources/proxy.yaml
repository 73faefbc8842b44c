# The front of the split shop. Each cluster follows a service in the registry.
listen:
  - address: 127.0.0.1:${PORT}
    certificates: [{certificate: "${DATA}/localhost.crt", key: "${DATA}/localhost.key"}]
  - address: 127.0.0.1:${INTERNAL_PORT} # The services get tokens and keys here, from any instance of accounts.
admin: none
warmUp: 0s
metrics: 127.0.0.1:${METRICS_PORT}
traceSampling: ${SAMPLING}
accessLog: "${ACCESS_LOG}"
maxBodySize: 1MiB
maxConnectionsPerClient: 128 # fewer than the threads of a service
clusters:
  accounts: {source: accounts}
  catalog: {source: catalog}
  notifications: {source: notifications}
  orders: {source: orders}
  payments: {source: payments}
routes:
  - {path: /actuator, respond: 404}
  - {exactPath: /, cluster: catalog}
  - {path: /products, cluster: catalog}
  - {path: /assets, cluster: orders} # Every service has them, and this one runs twice.
  - {path: /api/v1/products, cluster: catalog}
  - {path: /api/v2/products, cluster: catalog}
  - {path: /openapi/catalog, cluster: catalog}
  - {path: /checkout, cluster: orders}
  - {path: /orders, cluster: orders}
  - {path: /sales, cluster: orders}
  - {path: /api/v1/orders, cluster: orders}
  - {path: /api/v1/sales, cluster: orders}
  - {path: /openapi/orders, cluster: orders}
  - {path: /preferences, cluster: notifications}
  - {path: /api/v1/preferences, cluster: notifications}
  - {path: /openapi/notifications, cluster: notifications}
  - {path: /webhooks, cluster: payments}
  - {cluster: accounts}
