model: Images for the whole world
about: >
  Images and short videos for a hundred million daily users, served from 40 points of presence
  (PoPs) with an origin shield. Ashlar's course explains the design. Storage costs the same with and
  without the CDN, and is left out. The prices are examples, not offers.
features: [view images, watch video, purge]
month: 730 h
counts: [PoPs, formats, renditions, trips]
ownership: 1 year

inputs:
  Users by region:
    daily_users: 80 M to 125 M users
    share_americas: 30 %
    share_europe: {value: 25 %, note: the rest are in Asia and the Pacific}
    images_per_user: 64 to 100 images/user/day
    video_per_user: 1 to 4 min/user/day
    peak_factor: {value: 2.5, note: of a region in its evening}
  Points of presence:
    pops_americas: 12 PoPs
    pops_europe: 10 PoPs
    pops_asia: 18 PoPs
    edge_disk: {value: 10 TB, note: for images at each PoP}
    edge_video_disk: {value: 10 TB, note: for video at each PoP}
    shield_disk: {value: 50 TB, note: for images; as much again for video}
    ttl: {value: 7 days, note: "Cache-Control: s-maxage"}
  Steering:
    edge_rtt: {value: 20 ms, note: to the nearest PoP}
    rtt_americas: {value: 40 ms, note: to the origin}
    rtt_europe: 110 ms
    rtt_asia: 190 ms
    round_trips: {value: 3 trips, note: "TCP, TLS 1.3 and the request"}
    misrouted_share: {value: 5 %, note: users whose DNS resolver is far away}
    misrouted_rtt: 90 ms
    health_check: {value: 30 s, note: to detect a failed PoP}
    dns_ttl: 60 s
    bgp_convergence: 10 s
  Images:
    catalog: {value: 200 M images, note: that are still requested}
    skew: {value: 0.85 to 1.05, distribution: uniform, note: Zipf exponent}
    jpeg_size: 150 KB to 300 KB
    webp_size: {value: 70 %, note: of the JPEG}
    avif_size: {value: 50 %, note: of the JPEG}
    webp_share: {value: 35 %, note: of the requests}
    avif_share: {value: 60 %, note: the rest get JPEG}
    formats: {value: 3 formats, note: each is cached separately}
  Video (HLS):
    bitrate_360p: 0.8 Mbps
    bitrate_720p: 2.8 Mbps
    bitrate_1080p: 5 Mbps
    share_360p: {value: 30 %, note: of the time watched}
    share_720p: {value: 50 %, note: the rest is 1080p}
    renditions: 3 renditions
    segment_length: 4 s
    video_library: 20,000 h
  Events:
    viral_rate: {value: "50,000 requests/s", note: for one new image}
    fetch_time: {value: 200 ms, note: from the origin}
    prewarmed: {value: 1 M images, note: the most popular}
    fill_link: {value: 10 Gbps, note: from the shield to a PoP}
    purged: 200,000 images/day
  Origin:
    requests_per_server: 2,000 requests/s/server
    target_utilization: 70 %
    zones: 3 zones
  Example prices:
    traffic_tier: {value: 5 PB/month, note: bulk prices apply beyond, source: "made up, 2026-12-01"}
    west_price: {value: 0.026 USD/GB, note: Americas and Europe, source: "made up, 2026-12-01"}
    west_bulk_price: {value: 0.010 USD/GB, source: "made up, 2026-12-01"}
    asia_price: {value: 0.051 USD/GB, note: Asia and the Pacific, source: "made up, 2026-12-01"}
    asia_bulk_price: {value: 0.025 USD/GB, source: "made up, 2026-12-01"}
    origin_price: {value: 0.061 USD/GB, note: traffic from the origin, source: "made up, 2026-12-01"}
    origin_bulk_price: {value: 0.050 USD/GB, source: "made up, 2026-12-01"}
    request_price: {value: 0.40 USD, note: for a million requests, source: "made up, 2026-12-01"}
    shield_price: {value: 0.75 USD, note: for a million requests, source: "made up, 2026-12-01"}
    purge_price: {value: 0.50 USD, note: for a thousand images, source: "made up, 2026-12-01"}
    server_price: {value: 0.68 USD/h, source: "made up, 2026-12-01"}

results:
  Traffic:
    share_asia: 1 - share_americas - share_europe in %
    pops: pops_americas + pops_europe + pops_asia
    image_requests: daily_users * images_per_user in requests/s
    segment_requests: daily_users * video_per_user / segment_length in requests/s
    requests: image_requests + segment_requests in requests/s
    peak_requests: {formula: requests * peak_factor in requests/s, note: if all regions peak together}
    peak_pop_americas: peak_requests * share_americas / pops_americas in requests/s
    peak_pop_europe: peak_requests * share_europe / pops_europe in requests/s
    peak_pop_asia: peak_requests * share_asia / pops_asia in requests/s
  Formats and bit rates:
    image_size: jpeg_size * (avif_share * avif_size + webp_share * webp_size + 1 - avif_share - webp_share)
    format_saving: 1 - image_size / jpeg_size in %
    bitrate: share_360p * bitrate_360p + share_720p * bitrate_720p + (1 - share_360p - share_720p) * bitrate_1080p
    segment_size: bitrate * segment_length
    image_traffic: image_requests * image_size in B/month
    video_traffic: segment_requests * segment_size in B/month
    traffic: image_traffic + video_traffic
    peak_traffic: traffic * peak_factor in bps
  Hit ratios:
    objects: catalog * formats in M objects
    segments: video_library / segment_length * renditions in M objects
    ttl_only:
      formula: ttl_hit_ratio(objects, skew, image_requests / pops, ttl)
      note: at a PoP that never evicts
    edge_hits:
      formula: lru_hit_ratio(objects, skew, edge_disk / image_size, image_requests / pops, ttl)
      note: at a PoP, with eviction
    offload:
      formula: max(edge_hits, lru_hit_ratio(objects, skew, shield_disk / image_size, image_requests, ttl)) in %
      note: PoPs and shield together
    video_edge_hits: lru_hit_ratio(segments, skew, edge_video_disk / segment_size, segment_requests / pops, ttl)
    video_offload: max(video_edge_hits, lru_hit_ratio(segments, skew, shield_disk / segment_size, segment_requests, ttl)) in %
  Shield and origin:
    shield_requests: image_requests * (1 - edge_hits) + segment_requests * (1 - video_edge_hits) in requests/s
    peak_shield: shield_requests * peak_factor in requests/s
    origin_requests: image_requests * (1 - offload) + segment_requests * (1 - video_offload) in requests/s
    peak_origin: origin_requests * peak_factor in requests/s
    origin_traffic: image_traffic * (1 - offload) + video_traffic * (1 - video_offload)
    origin_servers: with_spare_zone(servers(peak_origin, requests_per_server, target_utilization), zones)
    servers_no_cdn: with_spare_zone(servers(peak_requests, requests_per_server, target_utilization), zones)
  Latency and failover:
    origin_rtt: share_americas * rtt_americas + share_europe * rtt_europe + share_asia * rtt_asia
    latency_no_cdn: {formula: round_trips * origin_rtt, note: mean time to the first byte}
    latency_dns: round_trips * (edge_rtt + misrouted_share * (misrouted_rtt - edge_rtt)) + (1 - edge_hits) * origin_rtt
    latency_anycast: round_trips * edge_rtt + (1 - edge_hits) * origin_rtt
    failover_dns: health_check + dns_ttl
    failover_anycast: health_check + bgp_convergence
  Request collapsing:
    stampede: {formula: viral_rate * fetch_time in requests, note: reach the origin without it}
    collapsed: {formula: "min(stampede, pops) in requests", note: with it; 1 behind the shield}
  Pre-warming and purge:
    prewarm_hits: {formula: "top_share(objects, skew, prewarmed * formats)", note: at a new PoP}
    prewarm_time: prewarmed * formats * image_size / fill_link
    purge_refill: {formula: purged * formats * image_size in B/day, note: at most}
  Monthly bill:
    asia_traffic: traffic * share_asia
    west_traffic: traffic - asia_traffic
    origin_egress: origin_traffic + purge_refill
    without_cdn: min(traffic, traffic_tier) * origin_price + (traffic - min(traffic, traffic_tier)) * origin_bulk_price + servers_no_cdn * server_price in USD/month
    with_cdn: west_cost + asia_cost + request_cost + shield_cost + purge_cost + origin_cost
    saving: 1 - with_cdn / without_cdn in %

costs:
  CDN:
    west_cost: min(west_traffic, traffic_tier) * west_price + (west_traffic - min(west_traffic, traffic_tier)) * west_bulk_price in USD/month
    asia_cost: min(asia_traffic, traffic_tier) * asia_price + (asia_traffic - min(asia_traffic, traffic_tier)) * asia_bulk_price in USD/month
    request_cost: requests / (1 M requests) * request_price in USD/month
    shield_cost: shield_requests / (1 M requests) * shield_price in USD/month
    purge_cost: purged / (1000 images) * purge_price in USD/month
  Origin costs:
    origin_cost: min(origin_egress, traffic_tier) * origin_price + (origin_egress - min(origin_egress, traffic_tier)) * origin_bulk_price + origin_servers * server_price in USD/month

summary:
  - peak_requests
  - peak_traffic
  - edge_hits
  - offload
  - origin_servers
  - latency_no_cdn
  - latency_anycast
  - without_cdn
  - with_cdn
  - saving

tornado: [with_cdn]

architecture:
  users:
    title: Users
    shows: [daily_users, peak_traffic]
    calls: [americas, europe, asia]
  americas: {title: Edge in the Americas, shows: [pops_americas, peak_pop_americas], calls: [shield]}
  europe: {title: Edge in Europe, shows: [pops_europe, peak_pop_europe], calls: [shield]}
  asia: {title: Edge in Asia, shows: [pops_asia, peak_pop_asia], calls: [shield]}
  shield: {title: Origin shield, shows: [peak_shield, offload], calls: [origin]}
  origin: {title: Origin, shows: [peak_origin, origin_servers]}

charts:
  Monthly bill: [without_cdn, with_cdn]
  Requests at the peak: [peak_requests, peak_shield, peak_origin]
  Time to the first byte: [latency_no_cdn, latency_dns, latency_anycast]
