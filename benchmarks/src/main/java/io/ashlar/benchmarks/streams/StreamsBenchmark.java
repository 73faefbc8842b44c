package io.ashlar.benchmarks.streams;

import io.ashlar.benchmarks.storage.TemporaryFolder;
import java.io.IOException;
import java.nio.file.Path;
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
import org.openjdk.jmh.infra.Blackhole;

/**
 * One thread of Kafka Streams processes eight partitions. Each record has one of a million keys,
 * chosen uniformly. The stores begin empty, and no window expires during a run.
 *
 * <p>Both engines have their defaults: Ashlar's stores share a quarter of the heap, and Kafka gives
 * each RocksDB 50 MiB of cache and three memtables of 16 MiB. The record cache has its default of
 * 10 MiB. The heap may grow to 512 MiB. Add {@code -prof
 * io.ashlar.benchmarks.streams.MemoryProfiler} to get the resident memory.
 *
 * <p>There is no broker, no changelog and no commit. An application also spends time on those, so
 * the difference between the engines is smaller there.
 *
 * <p>The library {@code kafka} is Kafka's own RocksDB store. Only {@code ./bench} can run it,
 * because it needs an older RocksDB than the jar has.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.Throughput)
@OutputTimeUnit(TimeUnit.SECONDS)
@Warmup(iterations = 6, time = 2)
@Measurement(iterations = 3, time = 1)
@Fork(
    value = 1,
    jvmArgs = {"-Xmx512m", "--enable-native-access=ALL-UNNAMED"})
@SuppressWarnings("NullAway.Init") // JMH sets the parameters and calls the setup methods.
public class StreamsBenchmark {
  private static final int KEYS = 1_000_000;
  private static final long RECORD_CACHE_BYTES = 10 << 20;

  /**
   * Keeps stream time close to wall-clock time. Kafka opens a new RocksDB for each minute of stream
   * time, so sparser records would make it do so far more often than in an application.
   */
  private static final int RECORDS_PER_MILLISECOND = 100;

  @Param("ashlar")
  public String library;

  @Param public Operator operator;

  private final Partition[] partitions = new Partition[8];
  private final SplittableRandom random = new SplittableRandom(1);
  private TemporaryFolder folder;
  private long records;

  @Setup
  public void open(Blackhole results) throws IOException {
    folder = new TemporaryFolder();
    for (int i = 0; i < partitions.length; i++) {
      Path own = folder.path().resolve("partition-" + i);
      long cacheBytes = RECORD_CACHE_BYTES / partitions.length;
      partitions[i] =
          new Partition(library, operator, own, cacheBytes, (key, value) -> results.consume(value));
    }
  }

  @TearDown
  public void delete() throws IOException {
    for (Partition partition : partitions) {
      partition.close();
    }
    folder.close();
  }

  @Benchmark
  public void process() {
    int key = random.nextInt(KEYS);
    long timestamp = records++ / RECORDS_PER_MILLISECOND;
    partitions[key % partitions.length].process("user" + key, timestamp);
  }
}
