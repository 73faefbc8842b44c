package io.ashlar.benchmarks.rpc;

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
import org.openjdk.jmh.annotations.Warmup;

/**
 * One blocking call after another, to a server in a second process. The percentiles are measured in
 * a closed loop. The warm-up is long because gRPC's rate keeps rising for up to 30 seconds.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.SampleTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 6, time = 5)
@Measurement(iterations = 4, time = 1)
@Fork(
    value = 1,
    jvmArgs = {"-Xms1g", "-Xmx1g"})
@SuppressWarnings("NullAway.Init") // JMH sets the parameters and calls the setup methods.
public class RpcLatencyBenchmark {
  @Param({"ashlar", "grpc", "http", "tcp"})
  public String library;

  /** The size of the request, and also of the response. */
  @Param("32")
  public int bytes;

  private EchoConnection connection;

  @Setup
  public void connect() throws IOException {
    connection = EchoConnection.open(library, bytes);
  }

  @Benchmark
  public ByteBuffer call() {
    return connection.client().call();
  }

  @TearDown
  public void close() throws IOException {
    connection.close();
  }
}
