package io.ashlar.benchmarks.kv;

import io.ashlar.benchmarks.remote.CallWindow;
import java.io.IOException;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.ThreadLocalRandom;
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

/**
 * A client reads and writes 10,000 values of 100 bytes. The percentiles are measured in a closed
 * loop: each call starts when the previous one has returned.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.SampleTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@SuppressWarnings("NullAway.Init") // JMH sets the parameters and calls the setup methods.
public class KvBenchmark extends ClusterBenchmark {
  private static final int KEYS = 10_000;

  @Param({"ashlar", "hazelcast"})
  public String library;

  /** Each key has three replicas, however many nodes there are. */
  @Param("3")
  public int nodes;

  private final byte[] value = new byte[100];
  private final CallWindow window = new CallWindow(64);
  private ReplicatedStore.Client client;

  @Setup
  public void startAndFill() throws InterruptedException {
    client = ReplicatedStore.of(library).connect(startNodes(library, nodes));
    new Random(1).nextBytes(value);
    for (int i = 0; i < KEYS; i++) {
      long key = i;
      window.start(() -> client.putAsync(key, value));
    }
    window.drain();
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
    stopNodes();
  }
}
