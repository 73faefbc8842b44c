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
 * Reads of random keys within one read transaction. The default memory holds a million entries.
 * With less memory, the files are still in the operating system's page cache. Each thread has a
 * store of its own.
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
public class StoreReadBenchmark {
  @Param({"btree", "lsm", "je", "lmdb", "rocksdb", "sqlite", "xodus", "mvstore"})
  public String library;

  @Param("100000")
  public int entries;

  @Param("256")
  public int memoryMiB;

  private FilledStore store;
  private MeasuredStore.Reader reader;

  @Setup
  public void fill() throws Exception {
    store = new FilledStore(library, entries, false, memoryMiB);
    reader = store.reader();
    for (int number = 0; number < entries; number += 10) {
      reader.get(FilledStore.key(number)); // Fills the cache.
    }
  }

  @TearDown
  public void delete() throws IOException {
    reader.close();
    store.close();
  }

  @Benchmark
  public byte[] get() throws Exception {
    return reader.get(FilledStore.key(store.randomEntry()));
  }

  /** A seek and ten entries. An LSM tree must search every level, and a B+tree only one path. */
  @Benchmark
  public byte[] shortScan() throws Exception {
    return reader.scan(store.randomStart(10), 10);
  }
}
