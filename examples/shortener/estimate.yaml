model: A URL shortener
about: A million new links a day, each followed a hundred times.
counts: [leases, links, redirects, cores]

inputs:
  new_links: 1 M links/day
  clicks_per_link: 100
  peak_factor: 2.6
  link_size: {value: 200 B, note: code and target with their metadata}
  kept: 5 years
  copies: 3
  workers: {value: 3 leases, context: true, note: one worker number for each instance}
  cached_links: 100,000 links
  popular_links: {value: 10 M links, note: those of the last ten days}
  redirect_cpu: {value: 150 us, note: proxy and instance together}

results:
  peak_writes: new_links * peak_factor in links/s
  peak_redirects: new_links * clicks_per_link * peak_factor in redirects/s
  hit_ratio: lru_hit_ratio(popular_links, 1, cached_links) in %
  store_reads: peak_redirects * (100 % - hit_ratio) in redirects/s
  stored: storage(new_links * link_size, kept, copies) in TB
  busy_cores: peak_redirects * redirect_cpu in cores
  latency_p99: queue_response(peak_redirects, redirect_cpu, 2, 99 %) in ms

summary: [peak_redirects, peak_writes, hit_ratio, stored, busy_cores, latency_p99]

architecture:
  browsers: {title: Browsers, calls: {proxy: peak_redirects}}
  proxy: {title: Proxy, calls: [instances]}
  instances: {title: Three instances, shows: [cached_links, hit_ratio], calls: {store: store_reads, group: workers}}
  store: {title: Links and clicks (distributed-kv), shows: [stored, copies]}
  group: {title: Ids and registry (raft)}
