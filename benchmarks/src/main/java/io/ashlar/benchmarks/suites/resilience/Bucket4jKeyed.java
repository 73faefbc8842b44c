package io.ashlar.benchmarks.suites.resilience;

import io.github.bucket4j.Bandwidth;
import io.github.bucket4j.Bucket;
import java.time.Duration;
import java.util.concurrent.ConcurrentHashMap;

/** A map with a Bucket4j bucket for each key, created when the key is first used. */
public final class Bucket4jKeyed implements Keyed {

  @Override
  public Limited of(long permits, Duration period, int keys) {
    Bandwidth bandwidth =
        Bandwidth.builder().capacity(permits).refillGreedy(permits, period).build();
    ConcurrentHashMap<Long, Bucket> buckets = new ConcurrentHashMap<>(keys);
    return new Limited(buckets, key -> bucket(buckets, key, bandwidth).tryConsume(1));
  }

  /**
   * Returns the bucket of a key. Calls {@code get} first, because {@code computeIfAbsent} alone is
   * slower for a present key.
   */
  private static Bucket bucket(
      ConcurrentHashMap<Long, Bucket> buckets, Long key, Bandwidth bandwidth) {
    Bucket known = buckets.get(key);
    return known != null
        ? known
        : buckets.computeIfAbsent(
            key, absent -> Bucket.builder().addLimit(bandwidth).withNanosecondPrecision().build());
  }
}
