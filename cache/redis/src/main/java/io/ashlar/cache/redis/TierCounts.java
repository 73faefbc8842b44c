package io.ashlar.cache.redis;

import java.util.concurrent.atomic.LongAdder;

/** The statistics of the remote level. The local level counts its own hits. */
final class TierCounts {
  final LongAdder remoteHits = new LongAdder();
  final LongAdder remoteMisses = new LongAdder();
  final LongAdder remoteFailures = new LongAdder();
  final LongAdder invalidations = new LongAdder();
  final LongAdder flushes = new LongAdder();

  TierStats snapshot(long localHits) {
    return new TierStats(
        localHits,
        remoteHits.sum(),
        remoteMisses.sum(),
        remoteFailures.sum(),
        invalidations.sum(),
        flushes.sum());
  }
}
