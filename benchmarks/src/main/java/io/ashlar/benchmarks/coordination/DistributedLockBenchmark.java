package io.ashlar.benchmarks.coordination;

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
 * Takes and releases a lock that no other caller wants. Ashlar's lock survives the loss of a
 * server, and has a fencing token. Redisson's has neither property here.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 6, time = 5) // Three JVMs share the cores while they compile.
@Measurement(iterations = 5, time = 1)
@Fork(
    value = 3,
    jvmArgs = {"-Xms1g", "-Xmx1g"})
@SuppressWarnings("NullAway.Init") // JMH sets the parameters and calls the setup methods.
public class DistributedLockBenchmark {
  @Param({"ashlar", "redisson"})
  public String library;

  private MeasuredLock lock;

  @Setup
  public void start() throws IOException {
    lock = MeasuredLock.of(library);
  }

  @TearDown
  public void stop() throws IOException {
    lock.close();
  }

  @Benchmark
  public void lockAndUnlock() {
    lock.runLocked(() -> {});
  }
}
