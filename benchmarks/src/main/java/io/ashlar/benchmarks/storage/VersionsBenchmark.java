package io.ashlar.benchmarks.storage;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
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
 * Scans of ten entries, after a snapshot and 30,000 later writes that are still in the memtable. No
 * store waits for an fsync.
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
public class VersionsBenchmark {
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

  private FilledStore filled;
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

  @TearDown
  public void delete() throws IOException {
    filled.close();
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
