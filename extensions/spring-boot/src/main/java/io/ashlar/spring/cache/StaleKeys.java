package io.ashlar.spring.cache;

import io.ashlar.cache.redis.RemoteStoreException;
import io.ashlar.cache.redis.TieredCache;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The keys whose put or eviction has failed, so that Redis may still have their previous values.
 * This process bypasses them, and keeps trying to remove them for the other instances. Throwing
 * instead would fail every {@code @Cacheable} call during an outage, because Spring uses the same
 * put for it. Thread-safe.
 */
final class StaleKeys implements AutoCloseable {
  /** Beyond this number, the whole cache counts as stale. */
  private static final int MAX_KEYS = 10_000;

  private static final Object ALL = new Object();

  private static final Executor LATER =
      CompletableFuture.delayedExecutor(
          1,
          TimeUnit.SECONDS,
          task -> {
            Thread thread = new Thread(task, "ashlar-cache-repair");
            thread.setDaemon(true);
            thread.start();
          });

  private final TieredCache<String, Object> cache;

  /**
   * Each failure has a token of its own, so that a removal that began earlier does not clear it.
   */
  private final Map<Object, Object> tokens = new ConcurrentHashMap<>();

  private final AtomicBoolean isScheduled = new AtomicBoolean();
  private volatile boolean isClosed;

  StaleKeys(TieredCache<String, Object> cache) {
    this.cache = cache;
  }

  boolean contains(String key) {
    return tokens.containsKey(key) || tokens.containsKey(ALL);
  }

  void add(String key) {
    tokens.put(tokens.size() < MAX_KEYS ? key : ALL, new Object());
    schedule();
  }

  void addAll() {
    tokens.put(ALL, new Object());
    schedule();
  }

  private void schedule() {
    if (!isClosed && !tokens.isEmpty() && isScheduled.compareAndSet(false, true)) {
      LATER.execute(this::repair);
    }
  }

  private void repair() {
    try {
      tokens.forEach((key, token) -> {
        if (key instanceof String one) {
          cache.invalidate(one);
        } else {
          cache.invalidateAll();
        }
        tokens.remove(key, token);
      });
    } catch (RemoteStoreException
        | IllegalStateException e) { // Redis still fails, or the cache was closed.
    } finally {
      isScheduled.set(false);
      schedule();
    }
  }

  @Override
  public void close() {
    isClosed = true;
  }
}
