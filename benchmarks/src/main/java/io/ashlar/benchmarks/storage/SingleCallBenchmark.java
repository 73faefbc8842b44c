package io.ashlar.benchmarks.storage;

import io.ashlar.benchmarks.storage.adapter.MapLikeStore;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;

/**
 * Calls outside explicit transactions, on 100,000 entries of 16 + 100 bytes that fit into memory.
 * No store waits for an fsync. A put survives a kill in Ashlar and Xodus, but not in MVStore, which
 * commits in the background.
 */
@SuppressWarnings("NullAway.Init") // JMH sets the parameters and calls the setup methods.
public class SingleCallBenchmark extends StoreBenchmark {
  @Param({"btree", "lsm-typed", "lmdb", "xodus", "mvstore"})
  public String library;

  private MapLikeStore store;

  @Setup
  public void fill() throws Exception {
    filled = new FilledStore(library, 100_000, false, 256);
    store = (MapLikeStore) filled.store();
  }

  /** Overwrites a random entry. */
  @Benchmark
  public void put() {
    store.put(FilledStore.key(filled.randomEntry()), FilledStore.newValue());
  }

  /** The first entry at or above a random key. */
  @Benchmark
  public byte[] firstEntry() {
    return store.iterate(filled.randomStart(1), 1);
  }

  /** A loop that begins at a random key, and ends after ten entries. */
  @Benchmark
  public byte[] shortLoop() {
    return store.iterate(filled.randomStart(10), 10);
  }
}
