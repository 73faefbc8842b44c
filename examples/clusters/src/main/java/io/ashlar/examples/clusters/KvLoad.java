package io.ashlar.examples.clusters;

import io.ashlar.kv.Bucket;
import io.ashlar.kv.KvStore;
import io.ashlar.kv.UnknownOutcomeException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A thread that reads, writes and deletes keys, and checks each read against what was acknowledged.
 * No other caller uses its keys.
 */
final class KvLoad implements AutoCloseable {
  private static final int KEYS = 5_000;
  private static final int CONCURRENT_CALLS = 16;
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
  private static final String DELETED = "";

  /**
   * The results so far.
   *
   * @param lost reads that returned anything but the last acknowledged value
   * @param revived reads that returned a value after its deletion
   */
  record Counts(long acknowledged, long failed, long lost, long revived) {}

  private final Bucket<Integer, String> bucket;
  private final AtomicReferenceArray<String> acknowledged = new AtomicReferenceArray<>(KEYS);

  /** The writes with an unknown outcome, as key and value. They may take effect at any time. */
  private final Set<Map.Entry<Integer, String>> unknown = ConcurrentHashMap.newKeySet();

  private final LongAdder writes = new LongAdder();
  private final LongAdder failed = new LongAdder();
  private final LongAdder lost = new LongAdder();
  private final LongAdder revived = new LongAdder();
  private final LongAccumulator longestNanos = new LongAccumulator(Math::max, 0);

  /** Held during each batch of calls, so that {@link #verify} sees no write in progress. */
  private final ReentrantLock lock = new ReentrantLock(true);

  private final CompletableFuture<Void> thread;
  private volatile boolean isRunning = true;

  KvLoad(KvStore store) {
    bucket = store.bucket("load", Integer.class, String.class);
    Map<Integer, String> entries = new HashMap<>();
    for (int key = 0; key < KEYS; key++) {
      acknowledged.set(key, "first");
      entries.put(key, "first");
    }
    bucket.putAll(entries);
    writes.add(KEYS);
    thread = CompletableFuture.runAsync(this::run, task -> new Thread(task, "load").start());
  }

  private void run() {
    for (long batch = 0; isRunning; batch++) {
      String value = "value " + batch;
      lock.lock();
      try {
        CompletableFuture.allOf(
                ThreadLocalRandom.current()
                    .ints(0, KEYS)
                    .distinct()
                    .limit(CONCURRENT_CALLS)
                    .mapToObj(key ->
                        readAndWrite(
                            key, ThreadLocalRandom.current().nextInt(3) == 0 ? DELETED : value))
                    .toArray(CompletableFuture<?>[]::new))
            .join();
      } finally {
        lock.unlock();
      }
      LockSupport.parkNanos(PAUSE_NANOS);
    }
  }

  private CompletableFuture<?> readAndWrite(int key, String value) {
    return timed(bucket.getAsync(key))
        .thenCompose(read -> {
          check(key, read);
          return timed(
              value.equals(DELETED) ? bucket.deleteAsync(key) : bucket.putAsync(key, value));
        })
        .handle((done, failure) -> {
          if (failure == null) {
            acknowledged.set(key, value);
          } else if (failure.getCause() instanceof UnknownOutcomeException) {
            unknown.add(Map.entry(key, value));
          }
          (failure == null ? writes : failed).increment();
          return true;
        });
  }

  private <T extends @Nullable Object> CompletableFuture<T> timed(CompletableFuture<T> call) {
    long start = System.nanoTime();
    return call.whenComplete(
        (result, failure) -> longestNanos.accumulate(System.nanoTime() - start));
  }

  private void check(int key, @Nullable String read) {
    String found = Objects.requireNonNullElse(read, DELETED);
    String expected = acknowledged.get(key);
    if (!found.equals(expected) && !unknown.contains(Map.entry(key, found))) {
      (expected.equals(DELETED) ? revived : lost).increment();
    }
  }

  /** Reads all keys of a healthy cluster, and returns the results so far. */
  Counts verify() {
    lock.lock();
    try {
      Map<Integer, String> found = bucket.getAll(IntStream.range(0, KEYS).boxed().toList());
      IntStream.range(0, KEYS).forEach(key -> check(key, found.get(key)));
      return counts();
    } finally {
      lock.unlock();
    }
  }

  Counts counts() {
    return new Counts(writes.sum(), failed.sum(), lost.sum(), revived.sum());
  }

  /** Returns the duration of the slowest call since this method was last called. */
  Duration takeLongestCall() {
    return Duration.ofNanos(longestNanos.getThenReset());
  }

  @Override
  public void close() {
    isRunning = false;
    thread.join();
  }
}
