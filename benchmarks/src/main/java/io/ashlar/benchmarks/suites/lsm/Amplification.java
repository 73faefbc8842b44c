package io.ashlar.benchmarks.suites.lsm;

import io.ashlar.benchmarks.harness.fork.Adapters;
import io.ashlar.benchmarks.harness.fork.Counting;
import io.ashlar.benchmarks.harness.fork.TemporaryFolder;
import io.ashlar.benchmarks.suites.lsm.StoreSubject.Settings;
import java.util.DoubleSummaryStatistics;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Measures how often each byte is written to tables by three million writes to a million random
 * keys, including all compactions, and how much larger the tables are than their live data. The
 * size varies, so it is averaged over the pauses in the last tenth. The time to look up an absent
 * key in the same tree is reported, too, because a tree that is never merged writes little but is
 * slow to read.
 *
 * <p>Writers are as fast as possible, and each compaction merges everything that has accumulated.
 * That reduces writing, whatever the tree's style; see {@link UnhurriedAmplification}. Then the
 * writers pause, so that a store can do the work that it has put off.
 */
public sealed class Amplification implements Counting permits UnhurriedAmplification {
  static final String WRITE = "write-amplification";
  static final String SPACE = "space-amplification";
  static final String ABSENT = "get-absent";

  static final int WRITES = 3_000_000;
  private static final int LOOKUPS = 1_000_000;
  private static final long SEED = 12;

  /** Ours has certainly become idle after twenty seconds without writes. */
  private static final int IDLE_SECONDS = 21;

  private final int writes;

  /** Number of writes after which compactions may finish; divides the total number. */
  private final int portion;

  private final Settings settings;

  /** Length of the pause that follows. */
  private final int idleSeconds;

  /** Creates a count. The child calls it by name. */
  public Amplification() {
    this(WRITES, WRITES, Settings.PLAIN, IDLE_SECONDS);
  }

  Amplification(int writes, int portion, Settings settings, int idleSeconds) {
    this.writes = writes;
    this.portion = portion;
    this.settings = settings;
    this.idleSeconds = idleSeconds;
  }

  @Override
  public Map<String, Double> count(String adapter) {
    try (TemporaryFolder folder = TemporaryFolder.create();
        MeasuredStore store = Adapters.create(adapter, MeasuredStore.class)) {
      store.open(folder.path(), settings);
      SplittableRandom random = new SplittableRandom(SEED);
      DoubleSummaryStatistics taken = new DoubleSummaryStatistics();
      byte[] key = new byte[Entries.KEY_BYTES];
      for (int i = 0; i < writes; i++) {
        store.put(Entries.key(random.nextInt(Entries.KEYS), key), Entries.value(i));
        if ((i + 1) % portion == 0) {
          rest(store);
          if (i >= writes / 10 * 9) {
            taken.accept(store.tableBytes());
          }
        }
      }
      double written = store.tableBytesWritten();
      lookUp(store, random);
      double absent = lookUp(store, random);

      store.compactAll();
      return Map.of(
          WRITE,
          written / writes / (Entries.KEY_BYTES + Entries.VALUE_BYTES),
          SPACE,
          taken.getAverage() / store.tableBytes(),
          ABSENT,
          absent);
    }
  }

  /** Waits until no work is left, including work that a store only does when it is idle. */
  private void rest(MeasuredStore store) {
    store.settle();
    if (idleSeconds > 0) {
      long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(idleSeconds);
      for (long left = end - System.nanoTime(); left > 0; left = end - System.nanoTime()) {
        LockSupport.parkNanos(left);
      }
      store.settle();
    }
  }

  /** Returns how many nanoseconds a lookup of an absent key takes. */
  private static double lookUp(StoreSubject store, SplittableRandom random) {
    byte[] key = new byte[Entries.KEY_BYTES];
    byte[] target = new byte[Entries.VALUE_BYTES];
    int found = 0;
    long start = System.nanoTime();
    for (int i = 0; i < LOOKUPS; i++) {
      found += store.get(Entries.absentKey(random.nextInt(Entries.KEYS), key), target) < 0 ? 0 : 1;
    }
    long nanos = System.nanoTime() - start;
    if (found > 0) {
      throw new AssertionError(found + " values that were never written");
    }
    return (double) nanos / LOOKUPS;
  }
}
