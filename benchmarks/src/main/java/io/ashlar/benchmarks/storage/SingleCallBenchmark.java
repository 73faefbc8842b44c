package io.ashlar.benchmarks.storage;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Calls outside explicit transactions, on 100,000 entries of 16 + 100 bytes that fit into memory.
 * No store waits for an fsync. A put survives a kill in Ashlar and Xodus, but not in MVStore, which
 * commits in the background.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 4, time = 1)
@Measurement(iterations = 3, time = 1)
@Fork(
    value = 1,
    jvmArgs = {
      "-Xms1g",
      "-Xmx1g",
      MeasuredStore.OPEN_NIO,
      MeasuredStore.EXPORT_CHANNELS,
      MeasuredStore.NATIVE_ACCESS
    })
@SuppressWarnings("NullAway.Init") // JMH sets the parameters and calls the setup methods.
public class SingleCallBenchmark {
  @Param({"btree", "lsm-typed", "lmdb", "xodus", "mvstore"})
  public String library;

  private FilledStore filled;
  private MapLikeStore store;

  @Setup
  public void fill() throws Exception {
    filled = new FilledStore(library, 100_000, false, 256);
    store = (MapLikeStore) filled.store();
  }

  @TearDown
  public void delete() throws IOException {
    filled.close();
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
