package io.ashlar.benchmarks.suites.rpc;

import io.ashlar.benchmarks.harness.loop.ClosedLoop;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/** Calls of 32 bytes each way, timed. */
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class RpcBenchmark {
  private static final int CALLS = 10_000;
  private static final int IN_FLIGHT = 64;

  /** A client and its server. */
  @State(Scope.Benchmark)
  public static class Pair {
    /** Class of the {@link Calling}. */
    @Param("io.ashlar.benchmarks.suites.rpc.AshlarCalling")
    public String adapter = "";

    private @Nullable Calling calling;

    /** Starts both. */
    @Setup
    public void start() {
      calling = Calling.named(adapter);
    }

    /** Ends both. */
    @TearDown
    public void close() {
      calling().close();
    }

    Calling calling() {
      return Objects.requireNonNull(calling);
    }
  }

  /** Sixty-four calls are always in flight. */
  @Benchmark
  @OperationsPerInvocation(CALLS)
  public void window(Pair pair) {
    ClosedLoop.run(pair.calling().calls(), IN_FLIGHT, CALLS);
  }

  /** Each thread waits for the response to its call. */
  @Benchmark
  public byte[] blocking(Pair pair) {
    return pair.calling().callAndWait();
  }
}
