model: The microblog on one machine
about: The cost of a read and of a push, as guessed from the benchmarks of the single modules.
counts: [cores, posts, followers, pushes, timelines, instances]

inputs:
  machine: 2 cores
  utilization: {value: 80 %, note: above it the p99 rises quickly}
  read_cpu: {value: 400 us, note: "proxy, instance and two replicas together"}
  push_cpu: {value: 50 us, note: three replicas together}
  audience: 1,000
  celebrity: 100,000
  processes: {value: 3 instances, context: true}

results:
  reads: machine * utilization / (read_cpu * 1 cores) * 1 timelines in timelines/s
  fan_out: audience * push_cpu * 1 cores / machine in ms
  celebrity_push: celebrity * push_cpu * 1 cores / machine in s

summary: [reads, fan_out, celebrity_push]

architecture:
  browsers: {title: Browsers, calls: {proxy: reads}}
  proxy: {title: Proxy, calls: [instances, edge]}
  edge: {title: Edge cache, calls: [instances]}
  instances: {title: Instances with caches, shows: [processes], calls: [databases, store, group]}
  databases: {title: PostgreSQL shards and outboxes, calls: [kafka]}
  kafka: {title: Kafka, calls: [consumers]}
  consumers: {title: Fan-out and resizing, shows: [fan_out], calls: [store]}
  store: {title: "Timelines, images (distributed-kv)"}
  group: {title: "Registry, ids, pulls (raft)"}
