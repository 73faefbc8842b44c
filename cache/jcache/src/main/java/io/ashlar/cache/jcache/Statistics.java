package io.ashlar.cache.jcache;

import java.util.concurrent.atomic.LongAdder;
import javax.cache.management.CacheStatisticsMXBean;

/** The JSR-107 statistics of a cache. Nothing is recorded while statistics are disabled. */
final class Statistics implements CacheStatisticsMXBean {
  private static final float NANOS_PER_MICRO = 1_000;
  private static final long NOT_TIMED = Long.MIN_VALUE;

  private final LongAdder hits = new LongAdder();
  private final LongAdder misses = new LongAdder();
  private final LongAdder puts = new LongAdder();
  private final LongAdder removals = new LongAdder();
  private final LongAdder evictions = new LongAdder();
  private final LongAdder getNanos = new LongAdder();
  private final LongAdder putNanos = new LongAdder();
  private final LongAdder removeNanos = new LongAdder();
  private volatile boolean isEnabled;

  void enable(boolean enabled) {
    isEnabled = enabled;
  }

  /** Returns the start time of an operation. Reading the clock would cost more than a hit. */
  long start() {
    return isEnabled ? System.nanoTime() : NOT_TIMED;
  }

  /** An operation that began before the statistics were enabled counts, but takes no time. */
  private static long nanosSince(long startNanos) {
    return startNanos == NOT_TIMED ? 0 : System.nanoTime() - startNanos;
  }

  void recordGet(boolean found, long startNanos) {
    if (isEnabled) {
      (found ? hits : misses).increment();
      getNanos.add(nanosSince(startNanos));
    }
  }

  void recordPut(long startNanos) {
    if (isEnabled) {
      puts.increment();
      putNanos.add(nanosSince(startNanos));
    }
  }

  void recordRemoval(long startNanos) {
    if (isEnabled) {
      removals.increment();
      removeNanos.add(nanosSince(startNanos));
    }
  }

  void recordEviction() {
    if (isEnabled) {
      evictions.increment();
    }
  }

  @Override
  public void clear() {
    for (LongAdder count :
        new LongAdder[] {
          hits, misses, puts, removals, evictions, getNanos, putNanos, removeNanos
        }) {
      count.reset();
    }
  }

  @Override
  public long getCacheHits() {
    return hits.sum();
  }

  @Override
  public float getCacheHitPercentage() {
    return percentage(hits);
  }

  @Override
  public long getCacheMisses() {
    return misses.sum();
  }

  @Override
  public float getCacheMissPercentage() {
    return percentage(misses);
  }

  private float percentage(LongAdder part) {
    long gets = getCacheGets();
    return gets == 0 ? 0 : 100f * part.sum() / gets;
  }

  @Override
  public long getCacheGets() {
    return hits.sum() + misses.sum();
  }

  @Override
  public long getCachePuts() {
    return puts.sum();
  }

  @Override
  public long getCacheRemovals() {
    return removals.sum();
  }

  @Override
  public long getCacheEvictions() {
    return evictions.sum();
  }

  @Override
  public float getAverageGetTime() {
    return averageMicros(getNanos, getCacheGets());
  }

  @Override
  public float getAveragePutTime() {
    return averageMicros(putNanos, getCachePuts());
  }

  @Override
  public float getAverageRemoveTime() {
    return averageMicros(removeNanos, getCacheRemovals());
  }

  private static float averageMicros(LongAdder nanos, long operations) {
    return operations == 0 ? 0 : nanos.sum() / NANOS_PER_MICRO / operations;
  }
}
