package io.ashlar.benchmarks.rpc;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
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

/** Messages of 1 MB from a server in a second process, one call at a time. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 6, time = 5)
@Measurement(iterations = 4, time = 1)
@Fork(
    value = 1,
    jvmArgs = {"-Xms1g", "-Xmx1g"})
@SuppressWarnings("NullAway.Init") // JMH sets the parameters and calls the setup methods.
public class LargeMessageBenchmark {
  private static final int BYTES = 1_000_000;

  @Param({"ashlar", "grpc"})
  public String library;

  @Param("false")
  public boolean tls;

  private EchoConnection connection;

  @Setup
  public void connect() throws IOException, InterruptedException {
    connection =
        tls ? EchoConnection.openSecure(library, BYTES) : EchoConnection.open(library, BYTES);
  }

  @Benchmark
  public ByteBuffer call() {
    return connection.client().call();
  }

  /** The score is the time for one message. */
  @Benchmark
  @OperationsPerInvocation(StreamingProtocol.MESSAGES)
  public long stream() {
    return ((StreamingProtocol.StreamingClient) connection.client()).download();
  }

  @TearDown
  public void close() throws IOException {
    connection.close();
  }
}
