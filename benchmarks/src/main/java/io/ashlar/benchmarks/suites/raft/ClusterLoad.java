package io.ashlar.benchmarks.suites.raft;

import io.ashlar.benchmarks.harness.fork.Counting;
import io.ashlar.benchmarks.harness.fork.TemporaryFolder;
import io.ashlar.benchmarks.harness.loop.ClosedLoop;
import io.ashlar.benchmarks.suites.lsm.RawLog;
import io.ashlar.benchmarks.suites.lsm.StoreSubject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.HdrHistogram.Histogram;

/**
 * Measures a cluster under load. With each result it reports the time of an fsync, measured just
 * before on the same disk.
 */
final class ClusterLoad {
  static final String RATE = "rate";
  static final String MEDIAN = "p50";
  static final String P99 = "p99";
  static final String FORCE = "raw-force";

  /** The number of requests in flight when the rate is measured. */
  static final int WINDOW = 1_024;

  /** At a few thousand requests per second, the JIT compiler needs longer to reach a flat rate. */
  private static final Duration LONG_WARM_UP = Duration.ofSeconds(15);

  private static final Duration MEASURING = Duration.ofSeconds(3);
  private static final int FORCES = 300;
  private static final double NANOS_PER_MICRO = 1e3;

  private final Duration warmUp;
  private final Duration measuring;

  ClusterLoad() {
    this(Duration.ofSeconds(10), MEASURING);
  }

  ClusterLoad(Duration warmUp, Duration measuring) {
    this.warmUp = warmUp;
    this.measuring = measuring;
  }

  Map<String, Double> commands(String adapter, int bytes, int inFlight) {
    byte[] command = new byte[bytes];
    return measure(
        adapter,
        cluster -> {
          ClosedLoop.Calls request = Cluster.calls(callback -> cluster.command(command, callback));
          double unused = ClosedLoop.rate(request, inFlight, warmUpOf(cluster));
          return Map.of(RATE, ClosedLoop.rate(request, inFlight, measuring));
        });
  }

  Map<String, Double> latency(String adapter) {
    return measure(
        adapter,
        cluster -> {
          Histogram unused = ClosedLoop.latencies(commandsOf(cluster), warmUpOf(cluster));
          Histogram latencies = ClosedLoop.latencies(commandsOf(cluster), measuring);
          return Map.of(
              MEDIAN,
              latencies.getValueAtPercentile(50) / NANOS_PER_MICRO,
              P99,
              latencies.getValueAtPercentile(99) / NANOS_PER_MICRO);
        });
  }

  Map<String, Double> reads(String adapter) {
    return measure(
        adapter,
        cluster -> {
          // JRaft rejects reads until its leader has committed something.
          ClosedLoop.run(commandsOf(cluster), 1, 1);
          double unused = ClosedLoop.rate(Cluster.calls(cluster::read), WINDOW, warmUpOf(cluster));
          return Map.of(RATE, ClosedLoop.rate(Cluster.calls(cluster::read), WINDOW, measuring));
        });
  }

  private Duration warmUpOf(Cluster cluster) {
    return Duration.ofNanos((long) (warmUp.toNanos() * cluster.warmUpFactor()));
  }

  private static ClosedLoop.Calls commandsOf(Cluster cluster) {
    byte[] command = new byte[Cluster.COMMAND_BYTES];
    return Cluster.calls(callback -> cluster.command(command, callback));
  }

  private static Map<String, Double> measure(
      String adapter, Function<Cluster, Map<String, Double>> load) {
    try (TemporaryFolder folder = TemporaryFolder.create();
        Cluster cluster = Cluster.named(adapter)) {
      double force = rawForceMicros(folder.path());
      cluster.start(folder.path());
      Map<String, Double> values = new TreeMap<>(load.apply(cluster));
      values.put(FORCE, force);
      return values;
    }
  }

  /** Returns the median time of an append to a file whose blocks exist, and its fsync. */
  static double rawForceMicros(Path folder) {
    Histogram forces = new Histogram(3);
    try (RawLog log = new RawLog()) {
      log.open(folder, new StoreSubject.Settings(true, false, 0));
      byte[] entry = new byte[Cluster.COMMAND_BYTES];
      for (int i = 0; i < FORCES; i++) {
        long begin = System.nanoTime();
        log.put(entry, entry);
        forces.recordValue(System.nanoTime() - begin);
      }
    }
    return forces.getValueAtPercentile(50) / NANOS_PER_MICRO;
  }

  /** Durable commands, {@value #WINDOW} in flight. */
  public static final class Commands implements Counting {
    /** Called by name. */
    public Commands() {}

    @Override
    public Map<String, Double> count(String adapter) {
      return new ClusterLoad().commands(adapter, Cluster.COMMAND_BYTES, WINDOW);
    }
  }

  /** Durable commands of 64 KiB, 64 in flight. */
  public static final class LargeCommands implements Counting {
    /** Called by name. */
    public LargeCommands() {}

    @Override
    public Map<String, Double> count(String adapter) {
      return new ClusterLoad(LONG_WARM_UP, MEASURING).commands(adapter, 64 << 10, 64);
    }
  }

  /** Puts of an outside client, 256 in flight. */
  public static final class MapPuts implements Counting {
    /** Called by name. */
    public MapPuts() {}

    @Override
    public Map<String, Double> count(String adapter) {
      return new ClusterLoad(LONG_WARM_UP, MEASURING).commands(adapter, Cluster.COMMAND_BYTES, 256);
    }
  }

  /** Durable commands, one after the other. */
  public static final class Latency implements Counting {
    /** Called by name. */
    public Latency() {}

    @Override
    public Map<String, Double> count(String adapter) {
      return new ClusterLoad().latency(adapter);
    }
  }

  /** Linearizable reads, {@value #WINDOW} in flight. */
  public static final class Reads implements Counting {
    /** Called by name. */
    public Reads() {}

    @Override
    public Map<String, Double> count(String adapter) {
      return new ClusterLoad().reads(adapter);
    }
  }
}
