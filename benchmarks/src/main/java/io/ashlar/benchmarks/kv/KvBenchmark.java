package io.ashlar.benchmarks.kv;

import io.ashlar.benchmarks.remote.CallWindow;
import io.ashlar.benchmarks.remote.ServerProcesses;
import io.ashlar.testkit.process.FreePorts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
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
 * A client reads and writes 10,000 values of 100 bytes. Each node is a process of its own, and
 * keeps its data in memory. The percentiles are those of a closed loop.
 *
 * <p>All processes share the cores of one machine, and there is no network delay, so the results
 * cannot size a real cluster. Hazelcast's documentation asks for the {@code --add} flags.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.SampleTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 4, time = 5)
@Measurement(iterations = 2, time = 2)
@Fork(
    value = 1,
    jvmArgs = {
      "-Xms512m",
      "-Xmx512m",
      "--add-modules=java.se",
      "--add-exports=java.base/jdk.internal.ref=ALL-UNNAMED",
      "--add-opens=java.base/java.lang=ALL-UNNAMED",
      "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
      "--add-opens=java.management/sun.management=ALL-UNNAMED",
      "--add-opens=jdk.management/com.sun.management.internal=ALL-UNNAMED"
    })
@SuppressWarnings("NullAway.Init") // JMH sets the parameters and calls the setup methods.
public class KvBenchmark {
  private static final int KEYS = 10_000;

  @Param({"ashlar", "hazelcast"})
  public String library;

  /** Each key has three replicas, however many nodes there are. */
  @Param("3")
  public int nodes;

  private final byte[] value = new byte[100];
  private final CallWindow window = new CallWindow(64);
  private ServerProcesses servers;
  private ReplicatedStore.Client client;

  @Setup
  public void startAndFill() throws InterruptedException {
    List<Integer> ports = Stream.generate(FreePorts::next).limit(nodes).toList();
    servers = startNodes(library, ports);
    client = ReplicatedStore.of(library).connect(ports);
    new Random(1).nextBytes(value);
    for (int i = 0; i < KEYS; i++) {
      long key = i;
      window.start(() -> client.putAsync(key, value));
    }
    window.drain();
  }

  static ServerProcesses startNodes(String library, List<Integer> ports) {
    List<List<String>> arguments = new ArrayList<>();
    for (int index = 0; index < ports.size(); index++) {
      List<String> words = new ArrayList<>(List.of(library, Integer.toString(index)));
      ports.forEach(port -> words.add(port.toString()));
      arguments.add(words);
    }
    return ServerProcesses.start(Node.class, arguments);
  }

  /** Half reads and half writes, with 64 calls in flight. */
  @Benchmark
  @BenchmarkMode(Mode.Throughput)
  @OutputTimeUnit(TimeUnit.SECONDS)
  public void mixed() throws InterruptedException {
    long key = randomKey();
    boolean isRead = ThreadLocalRandom.current().nextBoolean();
    window.start(() -> isRead ? client.getAsync(key) : client.putAsync(key, value));
  }

  @Benchmark
  public byte[] get() {
    return Objects.requireNonNull(client.get(randomKey()));
  }

  @Benchmark
  public void put() {
    client.put(randomKey(), value);
  }

  private static long randomKey() {
    return ThreadLocalRandom.current().nextLong(KEYS);
  }

  @TearDown
  public void stop() throws IOException, InterruptedException {
    window.drain();
    client.close();
    servers.close();
  }

  /** The process of one node. */
  static final class Node {
    private Node() {}

    /** The arguments are the library, the node's index and all ports. */
    public static void main(String[] arguments) throws Exception {
      int index = Integer.parseInt(arguments[1]);
      List<Integer> ports = Stream.of(arguments).skip(2).map(Integer::valueOf).toList();
      ServerProcesses.serve(() -> ReplicatedStore.of(arguments[0]).serve(index, ports));
    }
  }
}
