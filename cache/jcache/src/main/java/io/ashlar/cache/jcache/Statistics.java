package io.ashlar.cache.jcache;

import java.util.concurrent.atomic.LongAdder;
import javax.cache.management.CacheStatisticsMXBean;

/** The JSR-107 statistics of a cache. Nothing is recorded while statistics are disabled. */
final class Statistics implements CacheStatisticsMXBean {
  private static final float NANOS_PER_MICRO = 1_000;

  private final LongAdder hits = new LongAdder();
  private final LongAdder misses = new LongAdder();
  private final LongAdder puts = new LongAdder();
  private final LongAdder removals = new LongAdder();
  private final LongAdder evictions = new LongAdder();
  private final LongAdder getNanos = new LongAdder();
  private final LongAdder putNanos = new LongAdder();
  private final LongAdder removeNanos = new LongAdder();
  private volatile boolean on;

  void enable(boolean enabled) {
    on = enabled;
  }

  void recordGet(boolean found, long startNanos) {
    if (on) {
      (found ? hits : misses).increment();
      getNanos.add(System.nanoTime() - startNanos);
    }
  }

  void put(long startNanos) {
    if (on) {
      puts.increment();
      putNanos.add(System.nanoTime() - startNanos);
    }
  }

  void removed(long startNanos) {
    if (on) {
      removals.increment();
      removeNanos.add(System.nanoTime() - startNanos);
    }
  }

  void evicted() {
    if (on) {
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
    return micros(getNanos, getCacheGets());
  }

  @Override
  public float getAveragePutTime() {
    return micros(putNanos, getCachePuts());
  }

  @Override
  public float getAverageRemoveTime() {
    return micros(removeNanos, getCacheRemovals());
  }

  private static float micros(LongAdder nanos, long times) {
    return times == 0 ? 0 : nanos.sum() / NANOS_PER_MICRO / times;
  }
}
