model: Micro-blog
about: >
  Short posts, one in five with an image. Compare microblog-classic.yaml, which computes the same
  system as it is commonly taught. The prices are examples, not offers.
features: [post, follow, like, comment, search]
month: 730 h
start: 2027-01

inputs:
  Users:
    registered_users: {value: 1 G users, context: true}
    monthly_users: {value: 500 M users, context: true}
    daily_users: {value: 160 M to 250 M users, growth: 10 to 40 %/year}
  Requests:
    reads_per_user: 100 reads/user/day
    writes_per_user: 2 writes/user/day
    peak_factor: {value: 2 to 4.5, note: busiest minutes over the average}
  Posts:
    text_size: 280 B
    metadata_size: {value: 220 B, note: "author, time, counters"}
    image_share: {value: 20 %, note: posts with an image}
    image_size: 100 KB to 400 KB
    kept: 5 years
    copies: {value: 3, note: replication factor}
  Limits:
    requests_per_server: {value: "800 to 1,250 requests/s/server", note: at saturation}
    target_utilization: {value: 70 %, note: at the peak}
    zones: {value: 3 zones, note: one may fail}
    reads_per_replica: 5,000 reads/s/replica
    writes_per_primary: 1,500 writes/s/primary
    memory_per_node: {value: 256 GB, note: of a cache node}
    hot_share: {value: 20 %, note: of the data gets most reads}
    hit_ratio: {value: 80 %, note: reads that hit the cache}
  Example prices:
    app_server_price: {value: 0.43 USD/h, note: 16 cores, source: "made up, 2026-12-01"}
    database_price: {value: 1.30 USD/h, note: 32 cores, source: "made up, 2026-12-01"}
    cache_price: {value: 1.20 USD/h, note: 256 GB, source: "made up, 2026-12-01"}
    storage_price: {value: 0.021 USD/GB/month, note: object storage, source: "made up, 2026-12-01"}
    traffic_price: {value: 0.07 USD/GB, note: within the first tier, source: "made up, 2026-12-01"}
    traffic_tier: {value: 150 TB/month, source: "made up, 2026-12-01"}
    bulk_traffic_price: {value: 0.05 USD/GB, note: beyond the first tier, source: "made up, 2026-12-01"}

results:
  Traffic:
    reads: {formula: daily_users * reads_per_user in reads/s, note: average of a day}
    peak_reads: {formula: reads * peak_factor, note: in the busiest minutes}
    writes: {formula: daily_users * writes_per_user in writes/s, note: average of a day}
    peak_writes: {formula: writes * peak_factor, note: in the busiest minutes}
  Storage:
    text_per_day: writes * (text_size + metadata_size) in B/day
    text_total: text_per_day * kept
    images_per_day: writes * image_share * image_size in B/day
    images_total: images_per_day * kept
    storage: {formula: text_total + images_total, note: text and images}
    storage_with_copies: {formula: storage * copies, note: once the retention is filled}
    written_per_day: text_per_day + images_per_day
    stored: {formula: "accumulated(written_per_day, kept) * copies", note: at the end of the month}
    stored_before:
      formula: (accumulated(written_per_day, kept + 1 month) - written_per_day * 1 month) * copies
      note: at the start of the month
    stored_on_average: {formula: (stored_before + stored) / 2, note: what is billed}
  Network:
    post_size: text_size + metadata_size + image_share * image_size
    ingress: {formula: writes * post_size in bps, note: average of a day}
    peak_ingress: {formula: peak_writes * post_size in bps, note: uploads}
    egress: {formula: reads * post_size in bps, note: a read returns one post}
    peak_egress: {formula: peak_reads * post_size in bps, note: downloads}
    first_tier_egress: min(egress, traffic_tier) in B/month
  Machines:
    app_servers:
      formula: with_spare_zone(servers(peak_reads + peak_writes, requests_per_server, target_utilization), zones)
      note: for reads and writes, with a spare zone
    database_replicas:
      formula: with_spare_zone(database_replicas(peak_reads, hit_ratio, reads_per_replica, target_utilization), zones)
      note: for reads that miss the cache
    database_primaries:
      formula: database_primaries(peak_writes, writes_per_primary, target_utilization)
      note: for writes
    hot_text: cache_size(text_total, hot_share)
    cache_nodes:
      formula: cache_nodes(text_total, hot_share, memory_per_node)
      note: for hot text; images are for a CDN
    hot_data: {formula: storage * hot_share, note: images included}

costs:
  Compute:
    app_server_cost: app_servers * app_server_price in USD/month
    database_cost: (database_replicas + database_primaries) * database_price in USD/month
    cache_cost: cache_nodes * cache_price in USD/month
  Storage:
    storage_cost: stored_on_average * storage_price in USD/month
  Traffic:
    traffic_cost: first_tier_egress * traffic_price + (egress - first_tier_egress) * bulk_traffic_price in USD/month
ownership: 3 years

limits:
  stored: 60 PB
  database_primaries: 24 primaries

summary:
  - peak_reads
  - peak_writes
  - storage
  - storage_with_copies
  - peak_ingress
  - peak_egress
  - app_servers
  - database_replicas
  - database_primaries
  - cache_nodes
  - cost_of_ownership

tornado: [app_servers, cost_of_ownership]

architecture:
  clients: {title: Clients, shows: [daily_users], calls: {cdn: peak_egress, balancer: peak_ingress}}
  cdn: {title: CDN, shows: [hot_data], calls: [images]}
  balancer: {title: Load balancers, calls: [app]}
  app:
    title: Application servers
    shows: [app_servers, peak_reads]
    calls: {cache: peak_reads, database: peak_writes, images: images_per_day}
  cache: {title: Cache, shows: [cache_nodes, hot_text]}
  database: {title: Database, shows: [database_primaries, database_replicas, text_total]}
  images: {title: Image store, shows: [images_total]}

charts:
  Machines: [app_servers, cache_nodes, database_replicas, database_primaries]
  Storage: [text_total, images_total, storage, storage_with_copies]
