# One part as a service behind the proxy. The launcher supplies the addresses.
spring.application.name: ${shop.part}
server.forward-headers-strategy: framework
springdoc.api-docs.path: /openapi/${shop.part}
shop.registry.service: ${shop.part}-web
ashlar.messaging.outbox.linger: 100ms # No request waits for a message, so they can travel in batches.

---
spring.config.activate.on-profile: accounts
shop.part: accounts
ashlar.messaging.enabled: false
springdoc.swagger-ui.urls:
  - {name: Products, url: /openapi/catalog}
  - {name: Orders and sales, url: /openapi/orders}
  - {name: Notifications, url: /openapi/notifications}
  - {name: Users, url: /openapi/accounts}

---
spring.config.activate.on-profile: catalog
shop.part: catalog
shop.registry.rpc-service: catalog
ashlar.messaging.enabled: false

---
spring.config.activate.on-profile: payments
shop.part: payments
springdoc.api-docs.enabled: false
shop.registry.rpc-service: payments

---
spring.config.activate.on-profile: notifications
shop.part: notifications

---
spring.config.activate.on-profile: orders
shop.part: orders
ashlar.rpc.clients: # without addresses, so they follow the registry
  catalog: {services: io.ashlar.examples.shop.contract.Catalog, timeout: "${shop.timeout}", fail-fast: true}
  payments: {services: io.ashlar.examples.shop.contract.Payments, timeout: "${shop.timeout}", fail-fast: true}

---
spring.config.activate.on-profile: catalog | payments # These need no Redis.
spring.autoconfigure.exclude: >
  ${shop.unused},
  org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration,
  org.springframework.boot.session.data.redis.autoconfigure.SessionDataRedisAutoConfiguration
