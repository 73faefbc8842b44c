shop:
  url: http://localhost:${server.port:8080}
  timeout: 5s # for calls of other systems
  data: data # for logs
  limits:
    address: {permits: 100, period: 1s, burst: 500} # requests from one IP address
    login: {permits: 5, period: 1m, burst: 10} # passwords for one user from one address
    concurrent-requests: 32 # further ones wait briefly, or are shed; cached pages count separately
  accounts:
    password-cost: 10 # of bcrypt
  orders:
    pay-within: 30m
    payment-check: 10s # how often an unpaid order looks at its payment and its time limit
    sale-hold: 10s # how long a reservation in Redis waits for its order
  notifications:
    remind-after: 5m
    limit: {permits: 6, period: 1m, burst: 10} # mails to one customer

ashlar:
  cache.caches.sales: {maximum-size: 1000}
  guards:
    orders.rate-limit: {permits: 5, burst: 100, per-key: true} # for each customer
    sale.rate-limit: {permits: 1, burst: 3, per-key: true} # for each buyer
    sale-without-redis.bulkhead.max-calls: 4
    inline-sagas.bulkhead.max-calls: 16 # requests that wait for their saga; half of the shedder
  messaging: {install-schema: true, outbox.name: shop}

server:
  servlet.session:
    tracking-modes: cookie
    cookie.same-site: lax
  tomcat:
    accept-count: 1000
    max-keep-alive-requests: -1
    max-http-form-post-size: 64KB
    use-relative-redirects: true
    relaxed-query-chars: ["|", "{", "}", "[", "]", "^", "`", "\\"] # Browsers send these unencoded.
    basedir: ${shop.data}/log
    accesslog: # without the query, which can contain secrets
      enabled: true
      directory: .
      prefix: requests-${spring.application.name}
      pattern: '%t %a %m %U %s %B bytes %{ms}T ms %{X-Request-Id}i'
      max-days: 7

spring:
  application.name: shop
  main.banner-mode: "off"
  profiles.group.all: accounts, catalog, notifications, orders, payments
  autoconfigure.exclude: ${shop.unused}
  data.redis:
    timeout: ${shop.timeout}
    repositories.enabled: false
  datasource.hikari.connection-timeout: 5000
  flyway.locations: classpath:db/${shop.part:}, ${shop.sample-data:}
  jackson:
    deserialization: {fail-on-unknown-properties: true, accept-float-as-int: false}
    mapper.allow-coercion-of-scalars: false
    read.strict-duplicate-detection: true
    datatype.enum.fail-on-numbers-for-enums: true
    factory.constraints.read.max-document-length: 65536
  mvc.publish-request-handled-events: false
  servlet.multipart.enabled: false
  session:
    data.redis.repository-type: indexed # finds the sessions of a user
    servlet.filter-dispatcher-types: request # The error page must work without Redis.
  web.error.whitelabel.enabled: false
  web.resources.static-locations: classpath:/static/, classpath:/io/ashlar/examples/launcher/static/
  security.oauth2.authorizationserver.issuer: ${shop.url}

shop.unused: >
  org.springframework.boot.data.redis.autoconfigure.DataRedisReactiveAutoConfiguration,
  org.springframework.boot.data.redis.autoconfigure.observation.LettuceObservationAutoConfiguration${shop.untraced}
shop.untraced: >- # The profile observe empties this list.
  ,org.springframework.boot.micrometer.tracing.autoconfigure.MicrometerTracingAutoConfiguration,
  org.springframework.boot.micrometer.tracing.autoconfigure.NoopTracerAutoConfiguration,
  org.springframework.boot.micrometer.tracing.opentelemetry.autoconfigure.OpenTelemetryTracingAutoConfiguration,
  org.springframework.boot.opentelemetry.autoconfigure.OpenTelemetrySdkAutoConfiguration

springdoc:
  paths-to-match: /api/**
  api-docs.path: /openapi
  swagger-ui.oauth: {client-id: swagger, scopes: [shop, admin], use-pkce-with-authorization-code-grant: true}

management:
  endpoints.web.exposure.include: health, prometheus
  observations.enable.spring.security: false
  observations.enable.ashlar: false

logging.level:
  org.apache.kafka: error
  org.springdoc: error

---
spring.config.activate.on-profile: all
ashlar.rpc.server.enabled: false # the parts call each other's beans

---
# Sessions in the memory of the process. They need sticky routing: see docs/course/sessions.md.
spring.config.activate.on-profile: sticky
spring.autoconfigure.exclude: >
  ${shop.unused},
  org.springframework.boot.session.data.redis.autoconfigure.SessionDataRedisAutoConfiguration
