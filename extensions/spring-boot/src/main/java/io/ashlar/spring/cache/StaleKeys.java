package io.ashlar.spring.cache;

import io.ashlar.cache.redis.RemoteStoreException;
import io.ashlar.cache.redis.TieredCache;
import io.ashlar.resilience.concurrent.Threads;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The keys whose put or eviction has failed, so that Redis may still have their previous values.
 * This process bypasses them, and keeps trying to remove them from Redis, where other instances
 * would read them. Throwing instead would fail every {@code @Cacheable} call during an outage,
 * because Spring also calls {@code put} after each miss. Thread-safe.
 */
final class StaleKeys implements AutoCloseable {
  /** Beyond this number, the whole cache counts as stale. */
  private static final int MAX_KEYS = 10_000;

  /** The key in {@link #tokens} that marks the whole cache as stale. */
  private static final Object ALL = new Object();

  private static final Executor NEW_THREAD =
      task -> Threads.daemon("ashlar-cache-repair", task).start();

  private static final Executor RETRY_EXECUTOR =
      CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, NEW_THREAD);

  private final TieredCache<String, Object> cache;

  /**
   * Maps each stale key to a token that is unique to its latest failure. A removal that began
   * before that failure holds an older token, and therefore leaves the key marked as stale.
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
    schedule(RETRY_EXECUTOR);
  }

  /** Marks the whole cache as stale, and starts to clear it unless a repair is already pending. */
  void addAll() {
    tokens.put(ALL, new Object());
    schedule(NEW_THREAD);
  }

  private void schedule(Executor executor) {
    if (!isClosed && !tokens.isEmpty() && isScheduled.compareAndSet(false, true)) {
      executor.execute(() -> {
        boolean hasSucceeded = false;
        try {
          hasSucceeded = tryRepair();
        } finally {
          isScheduled.set(false);
          schedule(hasSucceeded ? NEW_THREAD : RETRY_EXECUTOR);
        }
      });
    }
  }

  private boolean tryRepair() {
    try {
      tokens.forEach((key, token) -> {
        if (key instanceof String singleKey) {
          cache.invalidate(singleKey);
        } else {
          cache.invalidateAll();
        }
        tokens.remove(key, token);
      });
      return true;
    } catch (RemoteStoreException | IllegalStateException e) {
      return false; // Redis still fails, or the cache was closed.
    }
  }

  /** Makes a last attempt, because no other instance knows that these keys are stale. */
  @Override
  public void close() {
    isClosed = true;
    boolean _ = tryRepair();
  }
}
