package io.ashlar.benchmarks.raft;

import io.ashlar.benchmarks.remote.CallWindow;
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
 * Puts of 1 KB into a replicated store on disk, with 1,024 in flight: raft with storage-lsm against
 * SOFAJRaft with RocksDB. The three members are separate processes, but they share one disk. Each
 * takes a snapshot every 20 seconds, so the measurement spans two of them.
 *
 * <p>The library {@code jraft} runs only through {@code ./bench}, because it needs an older RocksDB
 * than the one in the jar.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.Throughput)
@OutputTimeUnit(TimeUnit.SECONDS)
@Warmup(iterations = 8, time = 5) // Three JVMs on two slow cores still get faster after 30 s.
@Measurement(iterations = 8, time = 5)
@Fork(
    value = 1,
    jvmArgs = {"-Xms1g", "-Xmx1g"})
@SuppressWarnings("NullAway.Init") // JMH sets the parameters and calls the setup methods.
public class RaftStoreBenchmark {
  @Param("ashlar")
  public String library;

  private final CallWindow window = new CallWindow(1_024);
  private CounterGroup group;

  @Setup
  public void start() throws IOException {
    group = new CounterGroup(library, Workload.STORE);
  }

  @Benchmark
  public void put() throws InterruptedException {
    window.start(group::increment);
  }

  @TearDown
  public void stop() throws IOException, InterruptedException {
    try {
      window.drain();
    } finally {
      group.close();
    }
  }
}
