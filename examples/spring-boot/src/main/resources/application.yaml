# This example has no login, so both of its servers listen only on loopback.
server.address: 127.0.0.1

ashlar:
  cache.caches.prices:
    maximum-size: 1000
    expire-after-write: 1m
  guards:
    quotes:
      deadline: 30s
      breaker.enabled: true
      bulkhead.max-calls: 100
    coupons:
      rate-limit: {permits: 1, period: 1m, per-key: true}
  rpc:
    server: {address: 127.0.0.1, port: 9090, drain-time: 20s}
    clients.remote:
      services: com.example.prices.Prices
      addresses: localhost:9090
      timeout: 30s

management:
  endpoints.web.exposure.include: health, metrics
  endpoint.health.show-details: always
