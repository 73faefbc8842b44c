package io.ashlar.benchmarks.storage.btree;

import io.ashlar.benchmarks.storage.FilledStore;
import io.ashlar.benchmarks.storage.TemporaryFolder;
import io.ashlar.benchmarks.storage.adapter.BulkStore;
import io.ashlar.benchmarks.storage.adapter.MeasuredStore;
import java.io.IOException;
import java.util.Arrays;
import java.util.Collections;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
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
 * Operations that open, fill, empty or copy a whole store. No commit waits for an fsync. Each takes
 * milliseconds, so its preparation can run before every call.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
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
public class WholeStoreBenchmark {
  private static final int MEMORY_MIB = 64;

  @Param({"btree", "lmdb", "sqlite-normal"})
  public String library;

  /** The folder of a store that is closed between the calls. */
  @State(Scope.Thread)
  public static class Closed {
    TemporaryFolder folder;

    @Setup
    public void create() throws IOException {
      folder = new TemporaryFolder();
    }

    @TearDown
    public void delete() throws IOException {
      folder.close();
    }
  }

  /** A new store for each call, and 30,000 entries in random order. */
  @State(Scope.Thread)
  public static class Empty {
    final byte[][] keys = new byte[30_000][];
    final byte[][] values = new byte[keys.length][];
    FilledStore filled;

    @Setup
    public void generate() {
      Arrays.setAll(keys, FilledStore::key);
      Arrays.setAll(values, _ -> FilledStore.newValue());
      Collections.shuffle(Arrays.asList(keys), new Random(1));
    }

    @Setup(Level.Invocation)
    public void create(WholeStoreBenchmark benchmark) throws Exception {
      filled = new FilledStore(benchmark.library, 0, false, MEMORY_MIB);
    }

    @TearDown(Level.Invocation)
    public void delete() throws IOException {
      filled.close();
    }
  }

  /** A new store for each call, with 5,000 values of 10 KB. */
  @State(Scope.Thread)
  public static class LargeValues {
    FilledStore filled;

    @Setup(Level.Invocation)
    public void fill(WholeStoreBenchmark benchmark) throws Exception {
      filled = new FilledStore(benchmark.library, 0, false, MEMORY_MIB);
      byte[] value = new byte[10_000];
      new Random(1).nextBytes(value);
      for (int number = 0; number < 5_000; number++) {
        filled.store().commit(new byte[][] {FilledStore.key(number)}, new byte[][] {value});
      }
    }

    @TearDown(Level.Invocation)
    public void delete() throws IOException {
      filled.close();
    }
  }

  /** A store with 400,000 entries, and an empty folder for each call. */
  @State(Scope.Thread)
  public static class ManyEntries {
    FilledStore filled;
    TemporaryFolder target;

    @Setup
    public void fill(WholeStoreBenchmark benchmark) throws Exception {
      filled = new FilledStore(benchmark.library, 400_000, false, MEMORY_MIB);
    }

    @Setup(Level.Invocation)
    public void createTarget() throws IOException {
      target = new TemporaryFolder();
    }

    @TearDown(Level.Invocation)
    public void deleteTarget() throws IOException {
      target.close();
    }

    @TearDown
    public void delete() throws IOException {
      filled.close();
    }
  }

  /** One run of a command-line program. */
  @Benchmark
  public void openPutAndClose(Closed closed) throws Exception {
    try (MeasuredStore store =
        MeasuredStore.open(library, closed.folder.path(), false, (long) MEMORY_MIB << 20)) {
      store.commit(new byte[][] {FilledStore.key(0)}, new byte[][] {FilledStore.newValue()});
    }
  }

  @Benchmark
  public void firstBatch(Empty empty) throws Exception {
    empty.filled.store().commit(empty.keys, empty.values);
  }

  @Benchmark
  public void clear(LargeValues values) throws Exception {
    ((BulkStore) values.filled.store()).clear();
  }

  @Benchmark
  public void backup(ManyEntries entries) throws Exception {
    ((BulkStore) entries.filled.store()).backup(entries.target.path());
  }
}
