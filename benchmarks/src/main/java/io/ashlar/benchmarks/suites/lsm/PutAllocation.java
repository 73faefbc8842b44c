package io.ashlar.benchmarks.suites.lsm;

import com.sun.management.ThreadMXBean;
import io.ashlar.benchmarks.harness.fork.Counting;
import io.ashlar.benchmarks.harness.fork.TemporaryFolder;
import io.ashlar.benchmarks.suites.lsm.StoreSubject.Settings;
import java.lang.management.ManagementFactory;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * Measures what the calling thread allocates for a put while there are no flushes and compactions.
 * It first makes enough puts for the code to be compiled, and for the memory of flushed memtables
 * to be reused.
 */
public final class PutAllocation implements Counting {
  static final String ALLOCATION = "allocation";

  private static final int BEFORE = 500_000;

  /** Less than the capacity of a memtable. */
  private static final int COUNTED = 20_000;

  private final SplittableRandom random = new SplittableRandom(15);
  private final byte[] key = new byte[Entries.KEY_BYTES];

  /** Creates a count. The child calls it by name. */
  public PutAllocation() {}

  @Override
  public Map<String, Double> count(String adapter) {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    try (TemporaryFolder folder = TemporaryFolder.create();
        StoreSubject store = StoreSubject.named(adapter)) {
      store.open(folder.path(), Settings.PLAIN);
      put(store, BEFORE);
      store.settle();
      long before = threads.getCurrentThreadAllocatedBytes();
      put(store, COUNTED);
      return Map.of(
          ALLOCATION, (double) (threads.getCurrentThreadAllocatedBytes() - before) / COUNTED);
    }
  }

  private void put(StoreSubject store, int puts) {
    for (int i = 0; i < puts; i++) {
      store.put(Entries.key(random.nextInt(Entries.KEYS), key), Entries.value(i));
    }
  }
}
