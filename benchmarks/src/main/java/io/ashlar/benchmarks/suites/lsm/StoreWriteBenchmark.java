package io.ashlar.benchmarks.suites.lsm;

import io.ashlar.benchmarks.suites.lsm.StoreSubject.Settings;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/**
 * Measures writes to a store. A fill writes five million entries. The first half, in which the tree
 * grows its levels, does not count. The second half continues directly, for more than seventy
 * memtables, while flushes and compactions of earlier writes are still running.
 */
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class StoreWriteBenchmark {
  /** Enough to fill some log files. */
  static final int LOGGED_KEYS = 250_000;

  private static final int WRITES = 2_500_000;
  private static final int BATCH = 100;

  /** An empty store. If each write is fsynced, it has some entries. */
  @State(Scope.Benchmark)
  public static class Written extends OpenStore {
    /** Whether each write is fsynced to disk. */
    @Param("false")
    public boolean sync;

    private final byte[][] keys = new byte[BATCH][Entries.KEY_BYTES];
    private final byte[][] values = new byte[BATCH][];
    private long written;

    /**
     * Opens the store. A store that fsyncs each write first fills some log files, because only then
     * it has files to recycle.
     */
    @Setup
    public void open() {
      StoreSubject store = StoreSubject.named(adapter);
      opened = store;
      store.open(folder.path(), new Settings(sync, false));
      if (sync) {
        Entries.load(store, LOGGED_KEYS);
      }
    }
  }

  /** Writes a random key. */
  @Benchmark
  @OperationsPerInvocation(WRITES)
  public void fillRandom(Written state, Requests requests) {
    for (int i = 0; i < WRITES; i++) {
      state.store().put(requests.nextKey(Entries.KEYS), Entries.value(i));
    }
  }

  /** Writes a key that is greater than all others. */
  @Benchmark
  @OperationsPerInvocation(WRITES)
  public void fillSorted(Written state, Requests requests) {
    for (int i = 0; i < WRITES; i++) {
      state.store().put(Entries.key(state.written++, requests.key), Entries.value(i));
    }
  }

  /** Writes a random key in a batch of a hundred. */
  @Benchmark
  @OperationsPerInvocation(WRITES)
  public void fillBatches(Written state, Requests requests) {
    for (int i = 0; i < WRITES; i += BATCH) {
      for (int j = 0; j < BATCH; j++) {
        Entries.key(requests.random.nextInt(Entries.KEYS), state.keys[j]);
        state.values[j] = Entries.value(i + j);
      }
      state.store().putAll(state.keys, state.values);
    }
  }

  /** Writes a single random key. */
  @Benchmark
  public void put(Written state, Requests requests) {
    state.store().put(requests.nextKey(Entries.KEYS), Entries.value(requests.random.nextInt()));
  }
}
