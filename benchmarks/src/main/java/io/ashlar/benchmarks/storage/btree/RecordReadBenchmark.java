package io.ashlar.benchmarks.storage.btree;

import io.ashlar.benchmarks.codec.Customer;
import io.ashlar.benchmarks.storage.TemporaryFolder;
import io.ashlar.benchmarks.storage.adapter.RecordStore;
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

/** Reads a random one of 100,000 records of six fields, which fit into memory. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 4, time = 1)
@Measurement(iterations = 3, time = 1)
@Fork(
    value = 1,
    jvmArgs = {"-Xms1g", "-Xmx1g"})
@SuppressWarnings("NullAway.Init") // JMH sets the parameters and calls the setup methods.
public class RecordReadBenchmark {
  private static final int RECORDS = 100_000;

  @Param({"btree-records", "mvstore"})
  public String library;

  private final SplittableRandom random = new SplittableRandom(1);
  private TemporaryFolder folder;
  private RecordStore store;

  @Setup
  public void fill() throws IOException {
    folder = new TemporaryFolder();
    store = RecordStore.open(library, folder.path(), 256L << 20);
    for (long id = 0; id < RECORDS; id++) {
      store.put(Customer.of(id));
    }
  }

  @TearDown
  public void delete() throws IOException {
    store.close();
    folder.close();
  }

  @Benchmark
  public Customer get() {
    return store.get(random.nextInt(RECORDS));
  }
}
