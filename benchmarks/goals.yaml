# What each case promises: <suite>: <case>: <metric>: [goals]. docs/extending.md explains the keys.
cache:
  # Neither setting of Caffeine is the better one everywhere: each goal stands against both, and is
  # met where it is met against the better.
  get-hit:
    time:
      - {kind: ratio, peer: caffeine-direct, floor: 2.0, target: 3.5}
      - {kind: ratio, peer: caffeine-default, floor: 2.0, target: 3.5}
      - {kind: ratio, peer: cache2k, floor: 1.0, target: 1.4}
      - {kind: limit, peer: concurrenthashmap, floor: 0.55, target: 0.9}
    allocation:
      - {kind: absolute, floor: 0, target: 0}
  get-hit-2-threads:
    time:
      - {kind: ratio, peer: caffeine-direct, floor: 2.0, target: 4.5}
      - {kind: ratio, peer: caffeine-default, floor: 2.0, target: 4.5}
      - {kind: ratio, peer: cache2k, floor: 1.0, target: 1.4}
      - {kind: limit, peer: concurrenthashmap, floor: 0.55, target: 0.9}
    allocation:
      - {kind: absolute, floor: 0, target: 0}
  get-hit-1m:
    time:
      - {kind: ratio, peer: caffeine-direct, floor: 1.8, target: 3.0}
      - {kind: ratio, peer: caffeine-default, floor: 1.8, target: 3.0}
    allocation:
      - {kind: absolute, floor: 0, target: 0}
  get-hit-1m-2-threads:
    time:
      - {kind: ratio, peer: caffeine-direct, floor: 2.0, target: 3.5}
      - {kind: ratio, peer: caffeine-default, floor: 2.0, target: 3.5}
    allocation:
      - {kind: absolute, floor: 0, target: 0}
  get-hit-access:
    time:
      - {kind: ratio, peer: caffeine-direct, floor: 1.8, target: 2.8}
      - {kind: ratio, peer: caffeine-default, floor: 1.8, target: 2.8}
    allocation:
      - {kind: absolute, floor: 0, target: 0}
  get-hit-access-2-threads:
    time:
      - {kind: ratio, peer: caffeine-direct, floor: 1.8, target: 2.8}
      - {kind: ratio, peer: caffeine-default, floor: 1.8, target: 2.8}
    allocation:
      - {kind: absolute, floor: 0, target: 0}
  # Against Caffeine with a coarse clock of its own the same factor is asked for: the better counts.
  get-hit-access-coarse:
    time:
      - {kind: ratio, peer: caffeine-direct, floor: 3.0, target: 6.0}
      - {kind: ratio, peer: caffeine-default, floor: 3.0, target: 6.0}
      - {kind: ratio, peer: caffeine-direct-coarse, floor: 3.0, target: 6.0}
      - {kind: ratio, peer: caffeine-default-coarse, floor: 3.0, target: 6.0}
    allocation:
      - {kind: absolute, floor: 0, target: 0}
  get-hit-access-coarse-2-threads:
    time:
      - {kind: ratio, peer: caffeine-direct, floor: 3.0, target: 6.0}
      - {kind: ratio, peer: caffeine-default, floor: 3.0, target: 6.0}
      - {kind: ratio, peer: caffeine-direct-coarse, floor: 3.0, target: 6.0}
      - {kind: ratio, peer: caffeine-default-coarse, floor: 3.0, target: 6.0}
    allocation:
      - {kind: absolute, floor: 0, target: 0}
  two-levels:
    time:
      - {kind: ratio, peer: redis-get, floor: 1000, target: 5000}
    allocation:
      - {kind: absolute, floor: 0, target: 0}
  read-put-on-miss:
    time:
      - {kind: ratio, peer: caffeine-direct, floor: 2.2, target: 4.0}
      - {kind: ratio, peer: caffeine-default, floor: 2.2, target: 4.0}
      - {kind: ratio, peer: cache2k, floor: 1.0, target: 1.8}
  read-put-on-miss-2-threads:
    time:
      - {kind: ratio, peer: caffeine-direct, floor: 1.8, target: 3.5}
      - {kind: ratio, peer: caffeine-default, floor: 1.8, target: 3.5}
      - {kind: ratio, peer: cache2k, floor: 1.0, target: 1.8}
  # An evicting put: 40 B (32 B), and 24 B of the key's box, which every cache needs.
  put-evict:
    time:
      - {kind: ratio, peer: caffeine-direct, floor: 1.7, target: 4.0}
      - {kind: ratio, peer: caffeine-default, floor: 1.7, target: 4.0}
      - {kind: ratio, peer: cache2k, floor: 1.0, target: 1.8}
    allocation:
      - {kind: absolute, floor: 64, target: 56}
  put-evict-2-threads:
    time:
      - {kind: ratio, peer: caffeine-direct, floor: 1.4, target: 3.0}
      - {kind: ratio, peer: caffeine-default, floor: 1.4, target: 3.0}
      - {kind: ratio, peer: cache2k, floor: 1.0, target: 1.8}
    allocation:
      - {kind: absolute, floor: 64, target: 56}
  put-update:
    allocation:
      - {kind: absolute, floor: 0, target: 0}
  put-update-2-threads:
    allocation:
      - {kind: absolute, floor: 0, target: 0}
  # 8 and 20 million requests a second, and 15 and 40 under LRU, as nanoseconds a request.
  simulator:
    time:
      - {kind: absolute, floor: 125, target: 50}
  simulator-lru:
    time:
      - {kind: absolute, floor: 66, target: 25}
  failing-load:
    all-done:
      - {kind: absolute, floor: 120, target: 105}
  footprint:
    bytes-per-entry:
      - {kind: absolute, floor: 48, target: 44}
    bytes-empty:
      - {kind: absolute, floor: 1000, target: 500}
  footprint-ttl:
    bytes-per-entry:
      - {kind: absolute, floor: 52, target: 47}
  footprint-ttl-per-entry:
    bytes-per-entry:
      - {kind: absolute, floor: 58, target: 50}
  footprint-100:
    bytes:
      - {kind: absolute, floor: 7500, target: 5500}
resilience:
  # Resilience4j is measured with its window under a lock (its default) and without one, and a claim
  # counts against the better of the two. Two threads say something about contention only while both
  # run: `running` is the share of the time they had a processor, and at 90 % they have overlapped
  # for 80 % at least.
  breaker-count:
    time:
      - {kind: ratio, peer: resilience4j, floor: 4.0, target: 10.0}
      - {kind: ratio, peer: resilience4j-lock-free, floor: 4.0, target: 10.0}
    allocation:
      - {kind: absolute, floor: 0, target: 0}
  breaker-count-2-threads:
    time:
      - {kind: ratio, peer: resilience4j, floor: 4.0, target: 12.0}
      - {kind: ratio, peer: resilience4j-lock-free, floor: 4.0, target: 12.0}
    allocation:
      - {kind: absolute, floor: 0, target: 0}
    running:
      - {kind: absolute, floor: 90}
  breaker-time:
    time:
      - {kind: ratio, peer: resilience4j, floor: 2.5, target: 3.1}
      - {kind: ratio, peer: resilience4j-lock-free, floor: 2.5, target: 3.1}
    allocation:
      - {kind: absolute, floor: 0, target: 0}
  breaker-time-2-threads:
    time:
      - {kind: ratio, peer: resilience4j, floor: 6.0, target: 9.0}
      - {kind: ratio, peer: resilience4j-lock-free, floor: 6.0, target: 9.0}
    allocation:
      - {kind: absolute, floor: 0, target: 0}
    running:
      - {kind: absolute, floor: 90}
  breaker-time-slow-calls:
    time:
      - {kind: ratio, peer: resilience4j, floor: 1.5, target: 1.8}
      - {kind: ratio, peer: resilience4j-lock-free, floor: 1.5, target: 1.8}
    allocation:
      - {kind: absolute, floor: 0, target: 0}
  breaker-time-slow-calls-2-threads:
    time:
      - {kind: ratio, peer: resilience4j, floor: 4.0, target: 5.3}
      - {kind: ratio, peer: resilience4j-lock-free, floor: 4.0, target: 5.3}
    allocation:
      - {kind: absolute, floor: 0, target: 0}
    running:
      - {kind: absolute, floor: 90}
  breaker-open:
    time:
      - {kind: ratio, peer: resilience4j, floor: 8.0, target: 30.0}
    allocation:
      - {kind: absolute, floor: 64, target: 0}
  permit-granted:
    time:
      - {kind: ratio, peer: bucket4j, floor: 1.4}
      - {kind: ratio, peer: guava, floor: 1.1, target: 1.2}
      - {kind: ratio, peer: bucket4j-locked, floor: 1.1, target: 1.2}
      - {kind: ratio, peer: failsafe-smooth, floor: 1.1, target: 1.2}
      - {kind: ratio, peer: failsafe-bursty, floor: 1.1, target: 1.2}
      - {kind: ratio, peer: resilience4j, floor: 1.1, target: 1.2}
    allocation:
      - {kind: absolute, floor: 0, target: 0}
  permit-granted-2-threads:
    time:
      - {kind: ratio, peer: bucket4j, floor: 3.5, target: 5.0}
      - {kind: ratio, peer: guava, floor: 1.8, target: 2.2}
      - {kind: ratio, peer: bucket4j-locked, floor: 1.8, target: 2.2}
      - {kind: ratio, peer: failsafe-smooth, floor: 1.8, target: 2.2}
      - {kind: ratio, peer: failsafe-bursty, floor: 1.8, target: 2.2}
      - {kind: ratio, peer: resilience4j, floor: 1.8, target: 2.2}
    allocation:
      - {kind: absolute, floor: 0, target: 0}
    running:
      - {kind: absolute, floor: 90}
  permit-rejected:
    time:
      - {kind: ratio, peer: bucket4j, floor: 1.1, target: 1.25}
    allocation:
      - {kind: absolute, floor: 0, target: 0}
  permit-rejected-2-threads:
    time:
      - {kind: ratio, peer: bucket4j, floor: 1.1, target: 1.25}
    allocation:
      - {kind: absolute, floor: 0, target: 0}
    running:
      - {kind: absolute, floor: 90}
  keyed:
    time:
      - {kind: ratio, peer: bucket4j, floor: 1.5, target: 3.0}
    allocation:
      - {kind: absolute, floor: 0, target: 0}
  redis-hot-key-8-threads:
    time:
      - {kind: ratio, peer: bucket4j, floor: 4.0, target: 8.0}
  bulkhead:
    time:
      - {kind: ratio, peer: resilience4j, floor: 0.95, target: 1.2}
      - {kind: ratio, peer: failsafe, floor: 15.0}
    allocation:
      - {kind: absolute, floor: 0, target: 0}
  bulkhead-2-threads:
    time:
      - {kind: ratio, peer: resilience4j, floor: 1.3, target: 4.0}
      - {kind: ratio, peer: failsafe, floor: 15.0}
    allocation:
      - {kind: absolute, floor: 0, target: 0}
    running:
      - {kind: absolute, floor: 90}
  adaptive:
    time:
      - {kind: ratio, peer: netflix, floor: 2.0, target: 5.0}
  adaptive-2-threads:
    time:
      - {kind: ratio, peer: netflix, floor: 6.0, target: 20.0}
    running:
      - {kind: absolute, floor: 90}
  retry:
    time:
      - {kind: ratio, peer: resilience4j, floor: 4.0, target: 10.0}
      - {kind: ratio, peer: failsafe, floor: 20.0}
    allocation:
      - {kind: absolute, floor: 0, target: 0}
  pipeline:
    time:
      - {kind: ratio, peer: resilience4j, floor: 1.7, target: 2.2}
      - {kind: ratio, peer: failsafe, floor: 4.5, target: 6.0}
    allocation:
      - {kind: absolute, floor: 0, target: 0}
  pipeline-2-threads:
    time:
      - {kind: ratio, peer: resilience4j, floor: 2.0, target: 3.5}
      - {kind: ratio, peer: failsafe, floor: 4.0, target: 8.0}
    allocation:
      - {kind: absolute, floor: 0, target: 0}
    running:
      - {kind: absolute, floor: 90}
  # "Half the bytes" of an asynchronous call is a ratio of 2.
  pipeline-stage:
    time:
      - {kind: ratio, peer: resilience4j, floor: 1.5, target: 3.0}
      - {kind: ratio, peer: failsafe, floor: 1.5, target: 3.0}
    allocation:
      - {kind: ratio, peer: resilience4j, floor: 2.0}
      - {kind: ratio, peer: failsafe, floor: 2.0}
  breaker-count-bytes:
    bytes:
      - {kind: absolute, floor: 700, target: 350}
  breaker-time-bytes:
    bytes:
      - {kind: absolute, floor: 1200, target: 600}
  keyed-bytes:
    bytes-per-key:
      - {kind: absolute, floor: 34, target: 20}
btree-store:
  read:
    get:
      - {kind: ratio, peer: lmdb, floor: 1.0, target: 1.8}
    scan:
      - {kind: ratio, peer: lmdb, floor: 1.2, target: 3.0}
    seek-10:
      - {kind: ratio, peer: lmdb, floor: 1.2, target: 2.0}
  small-cache:
    get:
      - {kind: ratio, peer: sqlite, floor: 1.2, target: 2.5}
  commit:
    1-thread:
      - {kind: ratio, peer: lmdb, floor: 2.2, target: 2.6}
      - {kind: ratio, peer: sqlite, floor: 1.5, target: 2.0}
    slowest:
      - {kind: ratio, peer: sqlite, floor: 1.0, target: 3.0} # about as short as LMDB's
    16-threads:
      - {kind: ratio, peer: lmdb, floor: 6.0, target: 12.0}
  open-snapshot:
    file:
      - {kind: absolute, floor: 4.5, target: 3}
      - {kind: ratio, peer: lmdb, floor: 25, target: 38} # the same, if LMDB's file is 114 times the data
  mvcc:
    commits:
      - {kind: experiment, peer: locked}
    reports:
      - {kind: experiment, peer: locked}
  rows:
    primary-key:
      - {kind: ratio, peer: sqlite, floor: 2.0, target: 4.0}
      - {kind: ratio, peer: h2, floor: 2.0, target: 4.0}
    secondary-index:
      - {kind: ratio, peer: sqlite, floor: 2.0, target: 4.0}
      - {kind: ratio, peer: h2, floor: 2.0, target: 4.0}
  ycsb:
    a:
      - {kind: experiment, peer: lsm}
    c:
      - {kind: experiment, peer: lsm}
    e:
      - {kind: experiment, peer: lsm}

btree-map:
  get:
    time:
      - {kind: ratio, peer: treemap, floor: 1.5, target: 2.2}
  insert-random:
    time:
      - {kind: ratio, peer: treemap, floor: 1.6, target: 2.2}
  insert-sorted:
    time:
      - {kind: ratio, peer: treemap, floor: 5, target: 15}
  bulk-load:
    time:
      - {kind: ratio, peer: treemap, floor: 15, target: 40}
  # A TreeMap takes over the order of another sorted map without a look at the keys.
  copy-sorted-map:
    time: [{kind: experiment}]
  scan:
    time:
      - {kind: ratio, peer: treemap, floor: 6, target: 12}
  # What a box costs that lies anywhere in memory is the same for all, and most of the time.
  scan-sum:
    time: [{kind: experiment}]
  range-100:
    time:
      - {kind: ratio, peer: treemap, floor: 3.5, target: 7}
  range-100-sum:
    time: [{kind: experiment}]
  count-range:
    time:
      - {kind: ratio, peer: treemap, floor: 1000, target: 10000}
  point-query:
    time:
      - {kind: ratio, peer: linear, floor: 2000, target: 8000}
  # TreeMap needs 40 B, ConcurrentSkipListMap 36 B; two references are 8 B.
  bytes:
    bytes-per-entry:
      - {kind: absolute, floor: 13.5, target: 10.2}
spring:
  # Spring's interceptor takes most of the time on both sides.
  cacheable-hit:
    time:
      - {kind: ratio, peer: caffeine, floor: 1.0, target: 1.1}
  guarded:
    time:
      - {kind: ratio, peer: resilience4j, floor: 10, target: 20}

log:
  append:
    time:
      - {kind: ratio, peer: artemis, floor: 1.5}
    allocation:
      - {kind: absolute, floor: 0, target: 0}
  # Both wait for the same force of the same disk. 0.91 of a plain file's speed is 1.1 times its time.
  force:
    times-plain-file:
      - {kind: ratio, peer: artemis, floor: 0.97}
      - {kind: absolute, floor: 1.1}
  force-16-threads:
    time:
      - {kind: ratio, peer: artemis, floor: 1.5}
  replay:
    time:
      - {kind: ratio, peer: artemis, floor: 1.5}
lsm:
  get:
    time:
      - {kind: ratio, peer: rocksdb, floor: 1.5, target: 2.5}
    allocation:
      - {kind: absolute, floor: 0, target: 0}
  get-2-threads:
    time:
      - {kind: ratio, peer: rocksdb, floor: 1.5, target: 2.5}
  get-absent:
    time:
      - {kind: ratio, peer: rocksdb, floor: 5, target: 12}
  get-100:
    time:
      - {kind: ratio, peer: rocksdb, floor: 2, target: 3}
  seek-past-deleted:
    time:
      - {kind: ratio, peer: rocksdb, floor: 10, target: 100}
  scan:
    time:
      - {kind: ratio, peer: rocksdb, floor: 3, target: 6}
      - {kind: ratio, peer: lmdb, target: 1}
  scan-into:
    time:
      - {kind: ratio, peer: rocksdb, floor: 3, target: 6}
    allocation:
      - {kind: absolute, floor: 0, target: 0}
  seek-10:
    time:
      - {kind: ratio, peer: rocksdb, floor: 1.5, target: 3}
      - {kind: ratio, peer: lmdb, target: 1}
  own-order-get:
    time:
      - {kind: ratio, peer: rocksdb, floor: 2.5, target: 4}
  own-order-scan:
    time:
      - {kind: ratio, peer: rocksdb, floor: 5, target: 12}
  fill-random:
    time:
      - {kind: ratio, peer: rocksdb, floor: 1.5, target: 2.5}
    allocation:
      - {kind: absolute, floor: 16, target: 4}
  fill-sorted:
    time:
      - {kind: ratio, peer: rocksdb, floor: 2, target: 5}
  fill-batches:
    time:
      - {kind: ratio, peer: rocksdb, floor: 2, target: 4}
  # Both wait for the same fsync of the same disk.
  put-sync:
    time:
      - {kind: ratio, peer: rocksdb, floor: 0.97, target: 1.05}
      - {kind: limit, peer: raw-log, floor: 0.91}
  # The same goals. 0.91 of a plain file's speed is 1.098 times its time.
  put-sync-paired:
    times-plain-file:
      - {kind: ratio, peer: rocksdb, floor: 0.97, target: 1.05}
      - {kind: absolute, floor: 1.098}
  put-sync-16-threads:
    time:
      - {kind: ratio, peer: rocksdb, floor: 1.2, target: 2}
  ycsb:
    geometric-mean:
      - {kind: ratio, peer: rocksdb, floor: 1.5, target: 2.5}
  ycsb-a:
    time:
      - {kind: ratio, peer: rocksdb, floor: 1.5, target: 2.5}
  sustained:
    rate:
      - {kind: ratio, peer: rocksdb, floor: 1, target: 2}
    p99.9:
      - {kind: ratio, peer: rocksdb, floor: 1, target: 2}
  put-latency:
    p99.9:
      - {kind: ratio, peer: rocksdb, floor: 3, target: 10}
  put-allocation:
    allocation:
      - {kind: absolute, floor: 1, target: 0}
  amplification:
    write-amplification:
      - {kind: ratio, peer: rocksdb, floor: 1, target: 1.25}
    space-amplification:
      - {kind: ratio, peer: rocksdb, floor: 1}
      - {kind: absolute, floor: 1.15, target: 1.11}
  amplification-unhurried:
    write-amplification:
      - {kind: ratio, peer: rocksdb, floor: 1, target: 1.25}
    space-amplification:
      - {kind: ratio, peer: rocksdb, floor: 1}
loadbalancer:
  # Times of ours alone are absolute: where the A/A pair is noisy they decide nothing.
  round-robin:
    time:
      - {kind: absolute, floor: 10}
      - {kind: ratio, peer: spring, floor: 10}
    allocation:
      - {kind: absolute, floor: 0, target: 0}
  # An exact sequence costs a write that both threads share.
  round-robin-2-threads:
    time:
      - {kind: absolute, floor: 25}
      - {kind: ratio, peer: spring, floor: 10}
    allocation:
      - {kind: absolute, floor: 0, target: 0}
  smooth-weighted-round-robin:
    time:
      - {kind: absolute, floor: 10}
    allocation:
      - {kind: absolute, floor: 0, target: 0}
  smooth-weighted-round-robin-2-threads:
    time:
      - {kind: absolute, floor: 25}
    allocation:
      - {kind: absolute, floor: 0, target: 0}
  peak-ewma:
    time:
      - {kind: absolute, floor: 40}
    allocation:
      - {kind: absolute, floor: 0, target: 0}
  # The lease is the one object that a call makes: 32 B, and up to half a byte of the harness.
  peak-ewma-call:
    time:
      - {kind: ratio, peer: finagle, floor: 2}
    allocation:
      - {kind: absolute, floor: 32}
  ring:
    time:
      - {kind: absolute, floor: 35}
    allocation:
      - {kind: absolute, floor: 0, target: 0}
  maglev:
    time:
      - {kind: absolute, floor: 5}
    allocation:
      - {kind: absolute, floor: 0, target: 0}
  # 3 ms and 5 ms.
  ring-build:
    time:
      - {kind: absolute, floor: 3000000}
  maglev-build:
    time:
      - {kind: absolute, floor: 5000000}
proxy:
  site:
    small:
      - {kind: ratio, peer: nginx, floor: 0.95, target: 1.3}
    browser:
      - {kind: ratio, peer: nginx, floor: 0.95, target: 1.3}
    tls:
      - {kind: ratio, peer: nginx, floor: 0.85, target: 1.1}
    http2:
      - {kind: ratio, peer: nginx, floor: 0.9, target: 1.5}
    memory:
      - {kind: absolute, floor: 154, target: 96}
# Ours has metadata, a deadline and metrics in every call; the peers have none of them.
rpc:
  two-processes:
    large:
      - {kind: ratio, peer: grpc, floor: 1.5, target: 2.5}
    huge:
      - {kind: ratio, peer: grpc, floor: 1.1, target: 2.0}
    blocking-64-threads:
      - {kind: ratio, peer: grpc, floor: 4.5, target: 8.0}
    blocking-p50:
      - {kind: ratio, peer: grpc, floor: 1.3, target: 2.5}
  asynchronous:
    small:
      - {kind: ratio, peer: grpc, floor: 4.0, target: 8.0}
    nested-tls:
      - {kind: ratio, peer: grpc, floor: 2.5, target: 5.0}
    stream:
      - {kind: ratio, peer: grpc, floor: 3.0, target: 8.0}
    small-tuned:
      - {kind: ratio, peer: grpc, floor: 6.0, target: 12.0}
  unary-64:
    time:
      - {kind: ratio, peer: grpc, floor: 6.0, target: 10.0}
      - {kind: ratio, peer: http, floor: 5.0, target: 8.0}
      - {kind: limit, peer: netty, target: 0.45}
    allocation:
      - {kind: absolute, floor: 700, target: 400}
  blocking-64-threads:
    time:
      - {kind: ratio, peer: grpc, floor: 2.0, target: 3.0}
  # 0.7 times the latency of gRPC, and half of it.
  latency:
    p50:
      - {kind: ratio, peer: grpc, floor: 1.43, target: 2.0}

coordination:
  lock:
    rate:
      - {kind: ratio, peer: curator, floor: 1.5, target: 4.0}
  lock-64:
    rate:
      - {kind: ratio, peer: curator, floor: 2.0, target: 6.0}
  registration:
    p99:
      - {kind: ratio, peer: consul, floor: 1.0, target: 5.0}


messaging:
  transactions:
    rate:
      - {kind: ratio, peer: hand-written, floor: 0.85, target: 1.0}
  backlog:
    rate:
      - {kind: ratio, peer: spring-kafka, floor: 1.0, target: 2.0}
  latency:
    p50:
      - {kind: absolute, floor: 12, target: 5}
    p99:
      - {kind: absolute, floor: 100, target: 25}
  bus:
    rate:
      - {kind: ratio, peer: kafka, floor: 3.0, target: 15.0}
  tasks:
    rate:
      - {kind: ratio, peer: db-scheduler, floor: 2.0, target: 8.0}

sharding:
  point-read:
    rate:
      - {kind: limit, peer: driver, floor: 0.9, target: 0.97}
      - {kind: ratio, peer: shardingsphere, floor: 1.5, target: 2.2}
  newest:
    scan:
      - {kind: ratio, peer: one-database, floor: 0.4, target: 1.0}
    indexed:
      - {kind: ratio, peer: one-database, floor: 0.4, target: 1.0}
  fifth-shard:
    failed:
      - {kind: absolute, floor: 0, target: 0}
    pause:
      - {kind: absolute, floor: 1000, target: 100}

raft:
  commands-1024:
    rate:
      - {kind: ratio, peer: jraft, floor: 3.5, target: 6.0}
      - {kind: ratio, peer: aeron, floor: 1.5, target: 3.0}
  commands-64k:
    rate:
      - {kind: ratio, peer: jraft, floor: 2.0, target: 4.0}
  map-puts:
    rate:
      - {kind: ratio, peer: etcd, floor: 5.0, target: 20.0}
  replace:
    time:
      - {kind: absolute, floor: 30, target: 10}
    p99-ratio:
      - {kind: absolute, floor: 3.0, target: 1.3}
  # Half of the latency of JRaft, and a quarter.
  command-latency:
    p50:
      - {kind: ratio, peer: jraft, floor: 2.0, target: 4.0}
  reads-1024:
    rate:
      - {kind: ratio, peer: jraft, floor: 3.0, target: 10.0}
  takeover:
    p50:
      - {kind: absolute, floor: 300, target: 100}
    p99:
      - {kind: absolute, floor: 700}
    lost:
      - {kind: absolute, floor: 0, target: 0}

kv:
  client:
    mixed-64:
      - {kind: ratio, peer: hazelcast, floor: 2.0, target: 5.0}
  in-memory:
    put-linearizable:
      - {kind: ratio, peer: hazelcast, floor: 3.0, target: 6.0}
    put-last-write-wins:
      - {kind: ratio, peer: hazelcast, floor: 6.0, target: 12.0}
    put-16k:
      - {kind: ratio, peer: hazelcast, floor: 2.0, target: 4.0}
    get-16k:
      - {kind: ratio, peer: hazelcast, floor: 2.0, target: 4.0}
  catch-up:
    bytes:
      - {kind: absolute, floor: 20, target: 2}
    time:
      - {kind: absolute, floor: 5, target: 1}
  join:
    bytes-over-ideal:
      - {kind: absolute, floor: 1.15, target: 1.02}
    failed:
      - {kind: absolute, floor: 0, target: 0}
    time:
      - {kind: experiment}
  # The goals of the next cases are for buckets in which the last write wins.
  # A median of 0.6 times the peer's is a ratio of 1.67, 0.9 times is 1.11, 0.3 times is 3.33.
  closed-loop:
    put-64:
      - {kind: ratio, peer: hazelcast, floor: 4.0, target: 12.0}
    get-64:
      - {kind: ratio, peer: hazelcast, floor: 2.5, target: 7.0}
    put-p50:
      - {kind: ratio, peer: hazelcast, floor: 1.67, target: 3.33}
    get-p50:
      - {kind: ratio, peer: hazelcast, floor: 1.11, target: 1.67}
    # The same round trip in each process: a limit, and a look at the machine.
    tcp-p50:
      - {kind: experiment}
  put-on-disk:
    put-64:
      - {kind: ratio, peer: hazelcast, floor: 2.5, target: 6.0}
  put-latency:
    p99.9:
      - {kind: ratio, peer: hazelcast, floor: 5.0, target: 20.0}
  node-loss:
    pause:
      - {kind: absolute, floor: 500, target: 50}
      - {kind: ratio, peer: hazelcast, target: 1.0}
    failed:
      - {kind: absolute, floor: 0.5, target: 0}


