package io.ashlar.benchmarks.suites.lsm;

import io.ashlar.benchmarks.harness.fork.Counting;
import io.ashlar.benchmarks.harness.fork.TemporaryFolder;
import io.ashlar.benchmarks.suites.lsm.StoreSubject.Settings;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/**
 * Times puts that are fsynced to disk, and compares them with a plain file.
 *
 * <p>The speed of a shared disk changes from one process to the next by more than two stores
 * differ. The store and the file therefore take turns in one process, put by put. The result is a
 * ratio of total times. Too little is written for flushes to affect it.
 */
public final class ForcedPuts implements Counting {
  /** The store's time relative to that of a {@link RawLog}. */
  static final String TIMES_PLAIN = "times-plain-file";

  private static final long WARM_UP = TimeUnit.SECONDS.toNanos(3);
  private static final long COUNTED = TimeUnit.SECONDS.toNanos(4);
  private static final Settings FORCED = new Settings(true, false);

  private final int loadedKeys;
  private final long warmUp;
  private final long counted;
  private final SplittableRandom random = new SplittableRandom(27);
  private final byte[] key = new byte[Entries.KEY_BYTES];

  /** Creates a count. The child calls it by name. */
  public ForcedPuts() {
    this(StoreWriteBenchmark.LOGGED_KEYS, WARM_UP, COUNTED);
  }

  ForcedPuts(int loadedKeys, long warmUp, long counted) {
    this.loadedKeys = loadedKeys;
    this.warmUp = warmUp;
    this.counted = counted;
  }

  @Override
  public Map<String, Double> count(String adapter) {
    try (TemporaryFolder storeFolder = TemporaryFolder.create();
        TemporaryFolder plainFolder = TemporaryFolder.create();
        StoreSubject store = StoreSubject.named(adapter);
        StoreSubject plain = new RawLog()) {
      store.open(storeFolder.path(), FORCED);
      plain.open(plainFolder.path(), FORCED);
      Entries.load(store, loadedKeys);
      takeTurns(store, plain, warmUp);
      return Map.of(TIMES_PLAIN, takeTurns(store, plain, counted));
    }
  }

  private double takeTurns(StoreSubject store, StoreSubject plain, long length) {
    long storeNanos = 0;
    long plainNanos = 0;
    while (storeNanos + plainNanos < length) {
      storeNanos += timePut(store);
      plainNanos += timePut(plain);
    }
    return (double) storeNanos / plainNanos;
  }

  private long timePut(StoreSubject subject) {
    int number = random.nextInt(Entries.KEYS);
    long start = System.nanoTime();
    subject.put(Entries.key(number, key), Entries.value(number));
    return System.nanoTime() - start;
  }
}
