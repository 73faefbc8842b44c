package io.ashlar.benchmarks.storage.btree;

import io.ashlar.benchmarks.storage.LargeValueBenchmark;
import io.ashlar.benchmarks.storage.adapter.TreeStore;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;

/** Calls on a B+tree's large entries that need not read the old value. */
@SuppressWarnings("NullAway.Init") // JMH sets the parameters and calls the setup methods.
public class LargeEntryBenchmark extends LargeValueBenchmark {
  @Param({"btree", "lmdb"})
  public String library;

  private TreeStore store;

  @Setup
  public void open() throws Exception {
    fill(library);
    store = (TreeStore) filled.store();
  }

  @Benchmark
  public boolean containsKey() {
    return store.contains(randomKey());
  }

  /** Overwrites a value. */
  @Benchmark
  public void put() {
    store.put(randomKey(), value);
  }
}
