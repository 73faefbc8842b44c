model: A distributed file system
about: Six servers with large files, and a master that keeps all metadata in memory.
counts: [chunks]

inputs:
  server_count: 6 servers
  disk_size: 4 TiB
  fill: 75 %
  copies: 3
  chunk_size: 16 MiB
  chunk_metadata: {value: 300 B, note: id and length and three addresses}
  disk_speed: {value: 500 MiB/s, note: one SSD}
  repair_rate: 32 MiB/s
  example_loss: {value: 40 MiB, note: what two servers hold in the command break}

results:
  raw: server_count * disk_size * fill in TiB
  usable: raw / copies in TiB
  chunk_count: usable / chunk_size in chunks
  master_memory: chunk_count * chunk_metadata in MiB
  max_write_one_disk: disk_speed / copies in MiB/s
  repair_of_a_server: disk_size * fill / repair_rate in h
  repair_in_example: example_loss / repair_rate in s

summary: [usable, master_memory, max_write_one_disk, repair_of_a_server, repair_in_example]

architecture:
  client: {title: Client, calls: {master: chunk_metadata, head: chunk_size}}
  master: {title: Three masters (raft), shows: [master_memory]}
  head: {title: First of six servers, shows: [disk_size], calls: [middle]}
  middle: {title: Second replica, shows: [disk_size], calls: [tail]}
  tail: {title: Third replica, shows: [disk_size]}
