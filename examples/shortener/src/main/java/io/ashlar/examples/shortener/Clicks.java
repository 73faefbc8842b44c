package io.ashlar.examples.shortener;

import static java.util.Objects.requireNonNull;

import io.ashlar.cache.Cache;
import io.ashlar.cache.CacheLoader;
import io.ashlar.kv.Bucket;
import io.ashlar.resilience.Deadline;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts clicks without delaying a redirect.
 *
 * <p>A click only increments a number in memory. In the background, these numbers are added to the
 * totals of this instance, which a write-behind cache stores in batches. Each instance has a total
 * of its own for each link, and a reader adds them up: a grow-only counter (G-counter). So no two
 * writers share a key, and a retried write counts nothing twice. A crash loses the clicks of the
 * last few seconds. Thread-safe.
 */
final class Clicks implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Clicks.class);

  private final Bucket<String, Long> store;
  private final String instance;
  private final Duration closeTimeout;
  private final Map<String, Long> uncounted = new ConcurrentHashMap<>();
  private final WriteBehind<String, Long> totals;
  private final ScheduledExecutorService counter = Executors.newSingleThreadScheduledExecutor();

  Clicks(Bucket<String, Long> store, String instance, Duration interval, Duration closeTimeout) {
    this.closeTimeout = closeTimeout;
    this.store = store;
    this.instance = instance;
    CacheLoader<String, Long> loader = key -> Objects.requireNonNullElse(store.get(key), 0L);
    totals = new WriteBehind<>(Cache.builder().maximumSize(100_000).build(loader), store::putAll);
    long millis = interval.toMillis();
    Object _ = counter.scheduleWithFixedDelay(this::count, millis, millis, TimeUnit.MILLISECONDS);
  }

  /** Records a click. Never waits for the store. */
  void record(String code) {
    uncounted.merge(code, 1L, Long::sum);
  }

  /** Returns the stored clicks of all instances that have ever run. */
  long total(String code, List<String> instances) {
    List<String> keys = instances.stream().map(name -> code + "/" + name).toList();
    return store.getAll(keys).values().stream().mapToLong(Long::longValue).sum();
  }

  /** Adds the new clicks to the stored totals, and returns whether the store has responded. */
  private synchronized boolean count() {
    try {
      totals.flush(); // Retries the totals that an earlier round could not write.
      for (String code : uncounted.keySet()) {
        String key = code + "/" + instance;
        long total = requireNonNull(totals.get(key));
        long added = requireNonNull(uncounted.get(code));
        totals.put(key, total + added);
        uncounted.computeIfPresent(code, (same, clicks) -> clicks == added ? null : clicks - added);
      }
      totals.flush();
      return true;
    } catch (RuntimeException e) {
      LOG.warn("the clicks of {} links wait for the store: {}", uncounted.size(), e.toString());
      return false;
    }
  }

  /** Stores the remaining clicks, if the store is available. */
  @Override
  public void close() {
    counter.shutdownNow();
    if (!Deadline.after(closeTimeout).call(this::count)) {
      LOG.warn("the last clicks are lost, because the store has not responded");
    }
  }
}
