# Sample data and published passwords, so the shop listens on loopback only.
server.address: 127.0.0.1
ashlar.rpc.server.address: 127.0.0.1
shop:
  sample-data: classpath:demo/${shop.part:}
  orders.client-secret: demo-secret

# Access tokens live for five minutes, which is Spring's default. All secrets are hashes of demo-secret.
spring.security.oauth2.authorizationserver.client:
  swagger: # a public client in the browser: no secret, so no refresh token
    require-proof-key: true
    registration:
      client-id: swagger
      client-authentication-methods: none
      authorization-grant-types: authorization_code
      redirect-uris: ${shop.url}/swagger-ui/oauth2-redirect.html
      scopes: shop, admin
  partner: # a confidential client that acts for users
    require-proof-key: true
    token: {reuse-refresh-tokens: false, refresh-token-time-to-live: 7d}
    registration:
      client-id: partner
      client-secret: "$2a$04$7HDmApO09pDiCb4Q3yEqVur1M0pOwz3UM1r.piS1DL.iajrNiwcOm"
      client-authentication-methods: client_secret_basic
      authorization-grant-types: authorization_code, refresh_token
      redirect-uris: https://partner.example/callback
      scopes: shop
  warehouse: # a machine that maintains the catalog
    registration:
      client-id: warehouse
      client-secret: "$2a$04$1VFUV.INDmDiWvlX.SVKCubAlx1wpi6gmJSLgvMU1dhg14aEZyfcq"
      client-authentication-methods: client_secret_basic
      authorization-grant-types: client_credentials
      scopes: catalog
  orders: # the orders service, for rpc
    registration:
      client-id: orders
      client-secret: "$2a$04$5EJECWrPGtYMVKrt6WvIG.ry2QYFH.g3pP5SVEeNBWPK3wC425fci"
      client-authentication-methods: client_secret_basic
      authorization-grant-types: client_credentials
      scopes: stock, payments
  short-lived: # supplies the attack script with an expired token
    token.access-token-time-to-live: 1s
    registration:
      client-id: short-lived
      client-secret: "$2a$04$5yHvI4b5Mp8UXmPlg/mwjOV0qB9Rs6zW8uyiYBPd.zq5C88pXKuhe"
      client-authentication-methods: client_secret_basic
      authorization-grant-types: client_credentials
      scopes: catalog
