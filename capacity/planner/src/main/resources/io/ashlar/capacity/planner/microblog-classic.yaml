model: Micro-blog, classic
about: >
  The estimate as it is commonly taught: rounded at each step, so that it can be done without a
  calculator. Compare microblog.yaml.
features: [post, follow, like, comment, search]

inputs:
  Users:
    registered_users: {value: 1 G users, context: true}
    monthly_users: {value: 500 M users, context: true}
    daily_users: 200 M users
  Requests:
    reads_per_user: 100 reads/user/day
    writes_per_user: 2 writes/user/day
    read_write_ratio: {value: 100 reads/write, note: as commonly stated}
    peak_factor: 3
  Posts:
    text_size: 280 B
    metadata_size: 220 B
    image_share: 20 %
    image_size: 200 KB
    kept: 5 years
    copies: 3
  Limits:
    requests_per_server: 1,000 requests/s/server
    target_utilization: {value: 70 %, note: "turns 700 servers into 1,000"}
    reads_per_replica: 5,000 reads/s/replica
    hot_share: 20 %
    memory_per_node: 256 GB

results:
  Traffic:
    reads: significant(daily_users * reads_per_user, 3) in reads/s
    peak_reads: reads * peak_factor
    writes: significant(daily_users * writes_per_user, 3) in writes/s
  Storage:
    text_per_day: daily_users * writes_per_user * (text_size + metadata_size) in B/day
    images_per_day: daily_users * writes_per_user * image_share * image_size in B/day
    storage: significant((text_per_day + images_per_day) * kept, 2)
    storage_with_copies: storage * copies
  Network:
    ingress: significant(text_per_day + images_per_day, 1, 1 MB/s) in bps
    egress: ingress * read_write_ratio in bps
  Machines:
    app_servers: significant(peak_reads / requests_per_server, 1) in servers
    app_servers_with_headroom: ceil(app_servers / target_utilization) in servers
    database_replicas: significant(peak_reads / reads_per_replica, 2) in replicas
    database_primaries: {formula: 10 primaries, note: for the writes}
    hot_data: storage * hot_share
    cache_memory: {formula: hot_data * hot_share, note: of the hot data}
    cache_nodes: significant(cache_memory / memory_per_node, 1) in nodes

summary:
  - reads
  - peak_reads
  - writes
  - storage_with_copies
  - egress
  - app_servers_with_headroom
  - database_replicas
  - database_primaries
  - cache_memory
  - cache_nodes
