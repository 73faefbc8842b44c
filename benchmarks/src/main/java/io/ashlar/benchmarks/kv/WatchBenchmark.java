package io.ashlar.benchmarks.kv;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/** One write at a time to a group of three, while another client watches other keys. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@SuppressWarnings("NullAway.Init") // JMH sets the parameters and calls the setup methods.
public class WatchBenchmark extends ClusterBenchmark {
  /** {@code etcd} is no default, because it needs that program. */
  @Param("raft")
  public String library;

  @Param("100")
  public int watches;

  private final byte[] value = new byte[100];
  private ReplicatedStore.WatchedMap watcher;
  private ReplicatedStore.WatchedMap writer;
  private int writes;

  @Setup
  public void start() {
    List<Integer> ports = startNodes(library, 3);
    watcher = ReplicatedStore.of(library).connectToWatchedMap(ports);
    writer = ReplicatedStore.of(library).connectToWatchedMap(ports);
    for (int i = 0; i < watches; i++) {
      watcher.watch("idle/" + i + "/", () -> {});
    }
  }

  @Benchmark
  public void put() {
    writer.put("busy/" + writes++ % 1_000, value);
  }

  @TearDown
  public void stop() throws IOException {
    watcher.close();
    writer.close();
    stopNodes();
  }
}
