package io.ashlar.benchmarks.storage.lsm;

import io.ashlar.benchmarks.storage.FilledStore;
import io.ashlar.benchmarks.storage.StoreBenchmark;
import io.ashlar.benchmarks.storage.adapter.VersionedStore;
import java.util.stream.IntStream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;

/**
 * Scans of ten entries, after a snapshot and 30,000 later writes that are still in the memtable. No
 * store waits for an fsync.
 */
@SuppressWarnings("NullAway.Init") // JMH sets the parameters and calls the setup methods.
public class VersionsBenchmark extends StoreBenchmark {
  private static final int WRITES = 30_000;
  private static final byte[] END = FilledStore.key(10);

  /** Where the later writes go. */
  public enum Writes {
    ONE_KEY_OF_THE_RANGE,
    BEYOND_THE_RANGE
  }

  @Param({"lsm", "rocksdb"})
  public String library;

  @Param("ONE_KEY_OF_THE_RANGE")
  public Writes writes;

  private VersionedStore store;

  @Setup
  public void fill() throws Exception {
    filled = new FilledStore(library, 0, false, 256);
    store = (VersionedStore) filled.store();
    filled.commit(IntStream.range(0, 10).toArray());
    store.takeSnapshot();
    for (int i = 0; i < WRITES; i++) {
      filled.commit(writes == Writes.ONE_KEY_OF_THE_RANGE ? 5 : 10 + i);
    }
  }

  @Benchmark
  public int backward() throws Exception {
    return store.scanBackward(END);
  }

  @Benchmark
  public int snapshot() throws Exception {
    return store.scanSnapshot(END);
  }
}
