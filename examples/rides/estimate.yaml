model: Ride sharing
about: One city, in which every node knows every driver.
counts: [drivers, positions, rides, commits, cores]

inputs:
  fleet: 100,000 drivers
  report_interval: 4 s
  position_size: 30 B
  position_cpu: {value: 1 us, note: decoding and three cache misses}
  nodes: 3
  driver_size: 150 B
  peak_rides: 10 rides/s
  commits_per_ride: {value: 4, note: lease and assignment and release and end}
  examined: {value: 100 drivers, note: a few cells}
  examine_cpu: {value: 100 ns, note: one cache miss}
  round_trip: {value: 100 us, note: rpc on loopback}

results:
  peak_positions: fleet / report_interval in positions/s
  peak_traffic: peak_positions * position_size * nodes in Mbps
  busy_cores: peak_positions * position_cpu * nodes in cores
  max_positions: 2 / (nodes * position_cpu) in positions/s
  node_memory: fleet * driver_size in MB
  commit_rate: peak_rides * commits_per_ride in commits/s
  search_time: round_trip + examined * examine_cpu in ms

summary: [peak_positions, peak_traffic, max_positions, node_memory, commit_rate, search_time]

architecture:
  drivers: {title: Drivers, shows: [fleet], calls: {matching: peak_positions}}
  riders: {title: Riders, calls: {matching: peak_rides}}
  matching: {title: Three matching nodes, shows: [node_memory, search_time], calls: {ledger: commit_rate, phones: peak_rides}}
  ledger: {title: Leases and rides (raft)}
  phones: {title: Offers on the phones}
