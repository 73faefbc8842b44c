package io.ashlar.benchmarks.storage.lsm;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.ashlar.benchmarks.storage.TemporaryFolder;
import io.ashlar.benchmarks.storage.adapter.MeasuredStore;
import io.ashlar.benchmarks.storage.adapter.YcsbStore;
import io.ashlar.testkit.random.KeyDistribution;
import io.ashlar.testkit.random.SeededRandom;
import java.io.IOException;
import java.util.Arrays;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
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
import org.openjdk.jmh.annotations.Threads;
import org.openjdk.jmh.annotations.Warmup;
import org.openjdk.jmh.infra.Blackhole;

/**
 * The core workloads of the Yahoo! Cloud Serving Benchmark (Cooper et al., SoCC 2010), with two
 * threads. As in YCSB's own client, a record has 1,000 bytes of random text, which LZ4 cannot
 * compress, its key is "user" and a hash, and requests follow a Zipf distribution with the exponent
 * 0.99.
 *
 * <p>The records take twice the store's memory. Its files are still in the cache of the operating
 * system, so a read that misses the store's cache costs a system call, but no disk access. Writes
 * go to the log, without an fsync. An update replaces the whole record, without reading it first.
 * Flushes and compactions run during the measurement.
 *
 * <p>Add {@code -prof io.ashlar.benchmarks.storage.ThroughputProfiler} to also get the rate of a
 * cold JVM.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.Throughput)
@OutputTimeUnit(TimeUnit.SECONDS)
@Threads(2)
@Warmup(iterations = 6, time = 2)
@Measurement(iterations = 4, time = 1)
@Fork(
    value = 1,
    jvmArgs = {"-Xms1g", "-Xmx1g", MeasuredStore.NATIVE_ACCESS})
@SuppressWarnings("NullAway.Init") // JMH sets the parameters and calls the setup methods.
public class YcsbBenchmark {
  private static final int VALUE_BYTES = 1_000;
  private static final int MAX_SCAN_LENGTH = 100;

  @Param({"lsm", "rocksdb"})
  public String library;

  @Param("64")
  public int memoryMiB;

  /** Values are slices of this text, which is so long that neighbors hardly ever overlap. */
  private final byte[] text = new byte[4 << 20];

  private final AtomicInteger records = new AtomicInteger();
  private TemporaryFolder folder;
  private YcsbStore store;
  private byte[][] keys;

  /** Sampled beforehand, because sampling would take a large part of a read's time. */
  private int[] popularRecords;

  @Setup
  public void load() throws Exception {
    long memoryBytes = (long) memoryMiB << 20;
    int count = Math.toIntExact(2 * memoryBytes / VALUE_BYTES);
    SeededRandom random = SeededRandom.of(1);
    for (int i = 0; i < text.length; i++) {
      text[i] = (byte) random.nextInt(' ', '~' + 1);
    }
    KeyDistribution zipf = KeyDistribution.scrambledZipf(count, 0.99);
    popularRecords = IntStream.generate(() -> (int) zipf.next(random)).limit(1 << 20).toArray();
    keys = IntStream.range(0, count).mapToObj(YcsbBenchmark::key).toArray(byte[][]::new);

    folder = new TemporaryFolder();
    store = (YcsbStore) MeasuredStore.open(library, folder.path(), false, memoryBytes);
    while (records.get() < count) {
      insert();
    }
    store.settle();
  }

  @TearDown
  public void delete() throws IOException {
    store.close();
    folder.close();
  }

  /** Half reads and half updates. */
  @Benchmark
  public void workloadA(Blackhole values) throws Exception {
    if (ThreadLocalRandom.current().nextBoolean()) {
      values.consume(store.get(popularKey()));
    } else {
      store.put(popularKey(), newValue());
    }
  }

  /** Only reads. Add {@code -bm sample -tu us} to get the percentiles of their latency. */
  @Benchmark
  public byte[] workloadC() throws Exception {
    return store.get(popularKey());
  }

  /** 95% scans of 1 to 100 records, and 5% inserts. */
  @Benchmark
  public void workloadE(Blackhole entries) throws Exception {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    if (random.nextInt(100) < 5) {
      insert();
    } else {
      store.scan(
          popularKey(),
          1 + random.nextInt(MAX_SCAN_LENGTH),
          (key, value) -> {
            entries.consume(key);
            entries.consume(value);
          });
    }
  }

  /** Only updates, of uniformly random records, so that compactions limit the rate. */
  @Benchmark
  public void sustainedWrites() throws Exception {
    store.put(keys[ThreadLocalRandom.current().nextInt(keys.length)], newValue());
  }

  private void insert() throws Exception {
    store.put(key(records.getAndIncrement()), newValue());
  }

  /**
   * Returns a record's key. Multiplying by a large odd constant scrambles the order of the keys,
   * and never maps two numbers to the same key.
   */
  private static byte[] key(int number) {
    return ("user" + Long.toUnsignedString(number * 0x9E3779B97F4A7C15L)).getBytes(US_ASCII);
  }

  private byte[] popularKey() {
    return keys[popularRecords[ThreadLocalRandom.current().nextInt(popularRecords.length)]];
  }

  private byte[] newValue() {
    int start = ThreadLocalRandom.current().nextInt(text.length - VALUE_BYTES);
    return Arrays.copyOfRange(text, start, start + VALUE_BYTES);
  }
}
