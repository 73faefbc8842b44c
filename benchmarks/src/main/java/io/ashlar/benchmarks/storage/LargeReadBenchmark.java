package io.ashlar.benchmarks.storage;

import io.ashlar.benchmarks.storage.adapter.TreeStore;
import io.ashlar.benchmarks.storage.adapter.YcsbStore;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;

/** Reads of large values from B+trees and LSM stores. */
@SuppressWarnings("NullAway.Init") // JMH sets the parameters.
public class LargeReadBenchmark extends LargeValueBenchmark {
  @Param({"btree", "lmdb", "lsm", "rocksdb"})
  public String library;

  @Setup
  public void open() throws Exception {
    fill(library);
  }

  /** Returns a value as a new array. */
  @Benchmark
  public byte[] get() throws Exception {
    return filled.store() instanceof TreeStore tree
        ? tree.get(randomKey())
        : ((YcsbStore) filled.store()).get(randomKey());
  }
}
