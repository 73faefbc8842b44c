model: Availability of the shop
about: The inputs are assumptions, not measurements. Change them to yours.

inputs:
  process: {value: 99.9 %, note: 'one JVM on its machine, including deployments'}
  server: {value: 99.95 %, note: one PostgreSQL or Redis}
  failover: {value: 99.99 %, note: the time lost to promotions and to waits for the replica}
  site: {value: 99.99 %, note: 'power and network, which all share'}

results:
  One process:
    one_process: series(site, process, server)
  Microservices:
    orders_service: parallel(2, process, 100 %)
    orders_database: parallel(2, server, failover)
    split_browse: {formula: 'series(site, process, process)', note: 'proxy and catalog, from its cache'}
    split_accept: {formula: 'series(split_browse, server, orders_service, orders_database)', note: an order is accepted}
    split_confirm: {formula: 'series(split_accept, process)', note: and payments confirms it immediately}
  With two of everything:
    replicated_confirm: series(site, orders_service, orders_service, orders_service, orders_service, orders_database, orders_database)

summary: [one_process, split_browse, split_accept, split_confirm, replicated_confirm]
