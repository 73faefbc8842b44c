package io.ashlar.benchmarks.rpc;

import io.ashlar.benchmarks.remote.CallWindow;
import java.io.IOException;
import java.nio.ByteBuffer;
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
import org.openjdk.jmh.annotations.Threads;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Concurrent calls on one connection, to a server in a second process. The warm-up is long because
 * gRPC's rate keeps rising for up to a minute on two slow cores.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.Throughput)
@OutputTimeUnit(TimeUnit.SECONDS)
@Warmup(iterations = 12, time = 5)
@Measurement(iterations = 4, time = 1)
@Fork(
    value = 1,
    jvmArgs = {"-Xms1g", "-Xmx1g"})
@SuppressWarnings("NullAway.Init") // JMH sets the parameters and calls the setup methods.
public class RpcThroughputBenchmark {
  @Param({"ashlar", "grpc", "grpc-direct", "http"})
  public String library;

  /** Requests and responses of 32 bytes. */
  @State(Scope.Benchmark)
  public static class SmallMessages {
    EchoConnection connection;

    @Setup
    public void connect(RpcThroughputBenchmark benchmark) throws IOException {
      connection = EchoConnection.open(benchmark.library, 32);
    }

    @TearDown
    public void close() throws IOException {
      connection.close();
    }
  }

  /** Requests and responses of 64 KiB, with 8 calls in flight. */
  @State(Scope.Benchmark)
  public static class LargeMessages {
    final CallWindow window = new CallWindow(8);
    EchoConnection connection;

    @Setup
    public void connect(RpcThroughputBenchmark benchmark) throws IOException {
      connection = EchoConnection.open(benchmark.library, 64 << 10);
    }

    @TearDown
    public void close() throws IOException, InterruptedException {
      window.drain();
      connection.close();
    }
  }

  @Benchmark
  @Threads(64)
  public ByteBuffer blocking(SmallMessages small) {
    return small.connection.client().call();
  }

  /** Both processes have the heap of a small container, where buffers are hardest to manage. */
  @Benchmark
  @Warmup(iterations = 8, time = 5)
  @Fork(
      value = 1,
      jvmArgs = {"-Xms256m", "-Xmx256m"})
  public void large(LargeMessages large) throws InterruptedException {
    large.window.start(large.connection.client()::callAsync);
  }
}
