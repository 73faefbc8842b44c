package io.ashlar.benchmarks.storage.lsm;

import io.ashlar.benchmarks.storage.FilledStore;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;

/** Raises one counter with a merge, and reads it. */
@SuppressWarnings("NullAway.Init") // JMH sets the parameters.
public class CounterMergeBenchmark extends CounterBenchmark {
  @Param({"lsm", "rocksdb"})
  public String library;

  @Setup
  public void open() throws Exception {
    fill(library);
  }

  @Benchmark
  public byte[] mergeAndGet() throws Exception {
    byte[] key = FilledStore.key(0);
    store.merge(key, ONE);
    return store.get(key);
  }
}
