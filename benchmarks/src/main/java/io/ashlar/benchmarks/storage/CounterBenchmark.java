package io.ashlar.benchmarks.storage;

import java.io.IOException;
import java.util.SplittableRandom;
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

/** Increments among 100,000 counters of eight bytes. No store waits for an fsync. */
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
public class CounterBenchmark {
  private static final int COUNTERS = 100_000;
  private static final byte[] ONE = VersionedStore.counter(1);

  @Param({"lsm", "rocksdb", "rocksdb-tx"})
  public String library;

  private final SplittableRandom random = new SplittableRandom(1);
  private FilledStore filled;
  private VersionedStore store;

  @Setup
  public void fill() throws Exception {
    filled = new FilledStore(library, 0, false, 256);
    store = (VersionedStore) filled.store();
    for (int number = 0; number < COUNTERS; number++) {
      store.put(FilledStore.key(number), ONE);
    }
    store.settle();
  }

  @TearDown
  public void delete() throws IOException {
    filled.close();
  }

  /** Raises one counter with a merge, and reads it. */
  @Benchmark
  public byte[] mergeAndGet() throws Exception {
    byte[] key = FilledStore.key(0);
    store.merge(key, ONE);
    return store.get(key);
  }

  /** Atomically reads and writes a random counter. */
  @Benchmark
  public void update() throws Exception {
    store.update(FilledStore.key(random.nextInt(COUNTERS)), ONE);
  }
}
