package io.ashlar.benchmarks.suites.lsm;

import io.ashlar.benchmarks.harness.fork.Counting;
import io.ashlar.benchmarks.harness.fork.TemporaryFolder;
import io.ashlar.benchmarks.suites.lsm.StoreSubject.Settings;
import java.time.Duration;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.HdrHistogram.Histogram;

/**
 * Reads and writes uniformly random keys for ten minutes, in a store whose keys and values are
 * eight times as large as its memory. A short run ends before the compactions that it has caused;
 * this one includes them.
 *
 * <p>Two threads run in a closed loop, so a stall counts once for each thread. The slowest
 * operation shows its length. The operating system may still cache the files.
 */
public final class SustainedLoad implements Counting {
  static final String RATE = "rate";
  static final String P999 = "p99.9";
  static final String SLOWEST = "slowest";

  private static final long DATA_BYTES = 8 * StoreSubject.MEMORY_BYTES;

  /** The small memtables of the other cases would be a poor choice for this much data. */
  private static final Settings SETTINGS = new Settings(false, false, 32L << 20);

  private final int keys;
  private final Duration duration;

  /** Creates a count. The child calls it by name. */
  public SustainedLoad() {
    this((int) (DATA_BYTES / (Entries.KEY_BYTES + Entries.VALUE_BYTES)), Duration.ofMinutes(10));
  }

  SustainedLoad(int keys, Duration duration) {
    this.keys = keys;
    this.duration = duration;
  }

  @Override
  public Map<String, Double> count(String adapter) {
    try (TemporaryFolder folder = TemporaryFolder.create();
        StoreSubject store = FilledStores.load(adapter, SETTINGS, keys, folder.path())) {
      long start = System.nanoTime();
      Executor newThread = task -> new Thread(task).start();
      var first = CompletableFuture.supplyAsync(() -> operate(store, 1, start), newThread);
      var second = CompletableFuture.supplyAsync(() -> operate(store, 2, start), newThread);
      CompletableFuture.allOf(first, second).join();
      double seconds = (System.nanoTime() - start) / 1e9;
      Histogram nanos = first.join();
      nanos.add(second.join());
      return Map.of(
          RATE, nanos.getTotalCount() / seconds,
          P999, nanos.getValueAtPercentile(99.9) / 1e3,
          SLOWEST, nanos.getMaxValue() / 1e6);
    }
  }

  /** Returns the latencies of one thread in nanoseconds. */
  private Histogram operate(StoreSubject store, long seed, long start) {
    SplittableRandom random = new SplittableRandom(seed);
    Histogram latencies = new Histogram(3);
    byte[] key = new byte[Entries.KEY_BYTES];
    byte[] value = new byte[Entries.VALUE_BYTES];
    long before = System.nanoTime();
    do {
      int number = random.nextInt(keys);
      Entries.key(number, key);
      if (random.nextBoolean()) {
        store.put(key, Entries.value(random.nextInt()));
      } else if (store.get(key, value) != value.length) {
        throw new IllegalStateException("the value of key " + number + " is gone");
      }
      long now = System.nanoTime();
      latencies.recordValue(now - before);
      before = now;
    } while (before - start < duration.toNanos());
    return latencies;
  }
}
