package io.ashlar.benchmarks.streams;

import io.ashlar.benchmarks.storage.TemporaryFolder;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.SessionWindows;
import org.apache.kafka.streams.kstream.TimeWindows;
import org.apache.kafka.streams.processor.StateStore;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * One partition keeps windows with incompressible records of 1 KB for two minutes of stream time,
 * in which it receives 120 MB. Both engines have 32 MiB of memory, and there is no record cache.
 * Two retention periods fill the store and warm the JVM up, and the next four are measured.
 *
 * <p>{@link #main} prints the disk space and the open files instead. After {@code ./bench
 * streams/retention} has resolved the libraries, run it in {@code benchmarks/target}:
 *
 * <pre>{@code
 * java -cp "classes:lib/streams/ashlar/*" io.ashlar.benchmarks.streams.RetentionBenchmark
 * }</pre>
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.Throughput)
@OutputTimeUnit(TimeUnit.SECONDS)
@Warmup(iterations = 0)
@Measurement(iterations = 1, time = 1)
@Fork(
    value = 1,
    jvmArgs = {"-Xmx512m", "--enable-native-access=ALL-UNNAMED"})
@SuppressWarnings("NullAway.Init") // JMH sets the parameters and calls the setup methods.
public class RetentionBenchmark {
  static final long MEMORY_BYTES = 32 << 20;

  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final int RECORDS_PER_PERIOD = 120_000;
  private static final int MEASURED_RECORDS = 4 * RECORDS_PER_PERIOD;
  private static final int RECORDS_PER_SAMPLE = 2_000;
  private static final int VALUE_BYTES = 1000;
  private static final int KEYS = 10_000_000;

  @Param("ashlar")
  public String library;

  /** One of {@code windows}, {@code sessions} and {@code join}. */
  @Param("windows")
  public String state;

  private final SplittableRandom random = new SplittableRandom(1);
  private final String noise = new String(random.ints(1 << 20, '!', '~').toArray(), 0, 1 << 20);
  private TemporaryFolder folder;
  private Partition partition;
  private long timestamp;

  /** Prints, as CSV, the peaks within each of eight retention periods. Needs Linux. */
  public static void main(String[] arguments) throws IOException {
    System.out.println("state,library,period,disk MB,open files");
    for (String state : List.of("windows", "sessions", "join")) {
      for (String library : List.of("ashlar", "kafka")) {
        RetentionBenchmark run = new RetentionBenchmark();
        run.library = library;
        run.state = state;
        run.open();
        for (int period = 1; period <= 8; period++) {
          run.printPeaks(period);
        }
        run.delete();
      }
    }
  }

  private void printPeaks(int period) throws IOException {
    long bytes = 0;
    long files = 0;
    for (int done = 0; done < RECORDS_PER_PERIOD; done += RECORDS_PER_SAMPLE) {
      send(RECORDS_PER_SAMPLE);
      bytes = Math.max(bytes, size(folder.path().toFile()));
      try (Stream<Path> descriptors = Files.list(Path.of("/proc/self/fd"))) {
        files = Math.max(files, descriptors.filter(this::isInStore).count());
      }
    }
    System.out.printf("%s,%s,%s,%s,%s%n", state, library, period, bytes / 1_000_000, files);
  }

  private static long size(File file) {
    File[] children = file.listFiles();
    return children == null
        ? file.length()
        : Stream.of(children).mapToLong(RetentionBenchmark::size).sum();
  }

  private boolean isInStore(Path descriptor) {
    try {
      return Files.readSymbolicLink(descriptor).startsWith(folder.path());
    } catch (IOException closedMeanwhile) {
      return false;
    }
  }

  @Setup
  public void fill() throws IOException {
    open();
    send(2 * RECORDS_PER_PERIOD);
  }

  private void open() throws IOException {
    folder = new TemporaryFolder();
    Map<String, ?> settings =
        Map.of(
            StreamsConfig.STATESTORE_CACHE_MAX_BYTES_CONFIG,
            0,
            StreamsConfig.ROCKSDB_CONFIG_SETTER_CLASS_CONFIG,
            BoundedRocksDb.class,
            BoundedRocksDb.STORES_CONFIG,
            state.equals("join") ? 2 : 1,
            "ashlar.memory.bytes",
            MEMORY_BYTES);
    partition = new Partition(library, this::operator, folder.path(), settings, (key, value) -> {});
  }

  private KStream<?, ?> operator(KStream<String, String> input) {
    return switch (state) {
      case "windows" ->
          input
              .groupByKey()
              .windowedBy(TimeWindows.ofSizeAndGrace(MINUTE, MINUTE))
              .reduce((older, newer) -> newer, unlogged())
              .toStream();
      case "sessions" ->
          input
              .groupByKey()
              .windowedBy(SessionWindows.ofInactivityGapAndGrace(MINUTE, MINUTE))
              .reduce((older, newer) -> newer, unlogged())
              .toStream();
      case "join" -> Operator.JOIN.apply(input);
      default -> throw new IllegalArgumentException("unknown state: " + state);
    };
  }

  private static <S extends StateStore> Materialized<String, String, S> unlogged() {
    return Materialized.<String, String, S>with(Serdes.String(), Serdes.String())
        .withLoggingDisabled();
  }

  @TearDown
  public void delete() throws IOException {
    partition.close();
    folder.close();
  }

  @Benchmark
  @OperationsPerInvocation(MEASURED_RECORDS)
  public void process() {
    send(MEASURED_RECORDS);
  }

  private void send(int records) {
    for (int i = 0; i < records; i++) {
      int from = random.nextInt(noise.length() - VALUE_BYTES);
      partition.process(
          "user" + random.nextInt(KEYS), timestamp++, noise.substring(from, from + VALUE_BYTES));
    }
  }
}
