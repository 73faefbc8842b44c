package io.ashlar.benchmarks.raft;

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
 * One durable command of 256 bytes after another, which gains nothing from batching. The three
 * members are separate processes, but they share one disk. The percentiles are measured in a closed
 * loop.
 *
 * <p>Aeron requires the {@code --add-opens} flags. The library {@code jraft} runs only through
 * {@code ./bench}, because it needs an older RocksDB than the one in the jar.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.SampleTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 8, time = 5) // Three JVMs on two slow cores still get faster after 30 s.
@Measurement(iterations = 4, time = 1)
@Fork(
    value = 1,
    jvmArgs = {
      "-Xms1g",
      "-Xmx1g",
      "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED",
      "--add-opens=java.base/java.util.zip=ALL-UNNAMED",
      "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED"
    })
@SuppressWarnings("NullAway.Init") // JMH sets the parameters and calls the setup methods.
public class RaftLatencyBenchmark {
  @Param({"ashlar", "aeron", "fsync"})
  public String library;

  private CounterGroup group;

  @Setup
  public void start() throws IOException {
    group = new CounterGroup(library, Workload.COUNTER);
  }

  @Benchmark
  public long commit() {
    return group.increment().join();
  }

  @TearDown
  public void stop() throws IOException {
    group.close();
  }
}
