# Made-up prices for cdn.yaml. Copy this file and fill in your provider's.
title: Example prices of a CDN
example: true
month: 730 h

prices:
  cdn_west:
    title: CDN traffic, Americas and Europe
    graduated:
      - {up_to: 150 TB, price: 0.06 USD/GB}
      - {up_to: 5 PB, price: 0.025 USD/GB}
      - {price: 0.010 USD/GB}
    date: 2026-12-01
    region: example-region
    source: made up for this example
  cdn_asia:
    title: CDN traffic, Asia and Pacific
    graduated:
      - {up_to: 150 TB, price: 0.09 USD/GB}
      - {up_to: 5 PB, price: 0.050 USD/GB}
      - {price: 0.025 USD/GB}
    date: 2026-12-01
    region: example-region
    source: made up for this example
  cdn_requests:
    title: CDN requests
    on_demand: 0.40 USD per million requests
    free: 10 million requests
    date: 2026-12-01
    region: example-region
    source: made up for this example
  shield_requests:
    title: Requests to the origin shield
    on_demand: 0.0075 USD per 10,000 requests
    date: 2026-12-01
    region: example-region
    source: made up for this example
  purges:
    title: Purged paths
    on_demand: 0.50 USD per 1,000 images
    free: 1,000 images
    date: 2026-12-01
    region: example-region
    source: made up for this example
  origin_traffic:
    title: Traffic from the origin
    graduated:
      - {up_to: 150 TB, price: 0.08 USD/GB}
      - {up_to: 5 PB, price: 0.060 USD/GB}
      - {price: 0.050 USD/GB}
    date: 2026-12-01
    region: example-region
    source: made up for this example
  origin_server:
    title: Origin server
    on_demand: 0.68 USD/h
    date: 2026-12-01
    region: example-region
    source: made up for this example
