model: A small Redis
about: A cache of sessions on one server with one thread.
counts: [keys, commands]

inputs:
  key_count: 1 M keys
  key_size: 20 B
  value_size: 100 B
  entry_overhead: {value: 130 B, note: four objects and a slot of the table}
  peak_load: 30,000 commands/s
  write_share: 20 %
  system_calls: {value: 12 us, note: one read and one write on loopback}
  execution: {value: 1 us, note: parsing and two cache misses}
  pipeline: 16
  record_overhead: {value: 30 B, note: header and time of a log record}
  replay: {value: 1 us, note: for each key}
  snapshot_interval: 60 s
  sync_interval: 1 s

results:
  max_rate: 1 / (system_calls + execution) in commands/s
  max_pipelined: pipeline / (system_calls + pipeline * execution) in commands/s
  memory: key_count * (key_size + value_size + entry_overhead) in MB
  peak_writes: peak_load * write_share in commands/s
  log_growth: peak_writes * (key_size + value_size + record_overhead) in MB/s
  recovery: key_count * replay in s
  at_risk_snapshot: peak_writes * snapshot_interval in commands
  at_risk_log: peak_writes * sync_interval in commands

summary: [max_rate, max_pipelined, memory, recovery, at_risk_snapshot, at_risk_log]

architecture:
  clients: {title: "redis-cli, Lettuce", calls: {loop: peak_load}}
  loop: {title: One event loop, shows: [max_rate], calls: {keys: peak_load, journal: log_growth}}
  keys: {title: Keyspace in memory, shows: [key_count, memory]}
  journal: {title: Snapshot and log, shows: [recovery]}
