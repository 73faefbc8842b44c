package io.ashlar.benchmarks.rpc;

import io.ashlar.benchmarks.remote.ServerProcesses;
import io.ashlar.testkit.process.FreePorts;
import java.io.IOException;
import java.util.List;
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

/** 10,000 small records from a server in a second process, one call at a time. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 6, time = 5)
@Measurement(iterations = 4, time = 1)
@Fork(
    value = 1,
    jvmArgs = {"-Xms1g", "-Xmx1g"})
@SuppressWarnings("NullAway.Init") // JMH sets the parameters and calls the setup methods.
public class RowsBenchmark {
  static final int ROWS = 10_000;

  @Param({"ashlar", "ashlar-grpc", "grpc"})
  public String library;

  private ServerProcesses server;
  private RowProtocol.Client client;

  @Setup
  public void connect() {
    int port = FreePorts.next();
    server = ServerProcesses.start(Server.class, List.of(List.of(library, Integer.toString(port))));
    client = RowProtocol.of(library).connect(port);
  }

  @Benchmark
  public long list() {
    return client.list();
  }

  /** The score is the time for one message. */
  @Benchmark
  @OperationsPerInvocation(ROWS)
  @OutputTimeUnit(TimeUnit.NANOSECONDS)
  public long stream() {
    return client.stream();
  }

  @TearDown
  public void close() throws IOException {
    client.close();
    server.close();
  }

  /** The server's process. */
  static final class Server {
    private Server() {}

    /** The arguments are the library and the port. */
    public static void main(String[] arguments) throws Exception {
      ServerProcesses.serve(
          () -> RowProtocol.of(arguments[0]).serve(Integer.parseInt(arguments[1])));
    }
  }
}
