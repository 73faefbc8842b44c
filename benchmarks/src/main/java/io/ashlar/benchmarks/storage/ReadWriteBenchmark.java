package io.ashlar.benchmarks.storage;

import io.ashlar.benchmarks.storage.adapter.MeasuredStore;
import io.ashlar.testkit.random.KeyDistribution;
import io.ashlar.testkit.random.SeededRandom;
import java.io.IOException;
import java.util.concurrent.ThreadLocalRandom;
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
import org.openjdk.jmh.infra.Blackhole;

/**
 * Half reads and half updates, without fsync. Flushes, compactions and checkpoints run during the
 * measurement, and compete with it for the cores.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.Throughput)
@OutputTimeUnit(TimeUnit.SECONDS)
@Warmup(iterations = 5, time = 2)
@Measurement(iterations = 4, time = 2)
@Fork(
    value = 1,
    jvmArgs = {"-Xms1g", "-Xmx1g", MeasuredStore.NATIVE_ACCESS})
@SuppressWarnings("NullAway.Init") // JMH sets the parameters and calls the setup methods.
public class ReadWriteBenchmark {
  @Param({"btree", "lsm", "rocksdb"})
  public String library;

  @Param("100000")
  public int entries;

  @Param("64")
  public int memoryMiB;

  private FilledStore store;

  /** Sampled beforehand, because sampling would take a large part of a read's time. */
  private int[] popularEntries;

  @Setup
  public void fill() throws Exception {
    store = new FilledStore(library, entries, false, memoryMiB);
    KeyDistribution zipf = KeyDistribution.scrambledZipf(entries, 0.99);
    SeededRandom random = SeededRandom.of(1);
    popularEntries = IntStream.generate(() -> (int) zipf.next(random)).limit(1 << 20).toArray();
  }

  @TearDown
  public void delete() throws IOException {
    store.close();
  }

  /** YCSB's workload A: one operation on a key that is chosen by Zipf 0.99. */
  @Benchmark
  public void popularKeys(Blackhole values) throws Exception {
    readOrUpdate(
        popularEntries[ThreadLocalRandom.current().nextInt(popularEntries.length)], values);
  }

  /**
   * A hundred operations on uniformly random keys. Add {@code -bm sample} to see stalls. JMH would
   * time only a sample of single operations, but it times every one of these batches.
   */
  @Benchmark
  @Measurement(iterations = 3, time = 10)
  public void sustained(Blackhole values) throws Exception {
    for (int i = 0; i < 100; i++) {
      readOrUpdate(store.randomEntry(), values);
    }
  }

  private void readOrUpdate(int number, Blackhole values) throws Exception {
    if (ThreadLocalRandom.current().nextBoolean()) {
      store.commit(number);
    } else {
      try (MeasuredStore.Reader reader = store.reader()) {
        values.consume(reader.get(FilledStore.key(number)));
      }
    }
  }
}
