package io.ashlar.benchmarks.kv;

import io.ashlar.benchmarks.remote.CallWindow;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/**
 * Calls that concern a whole bucket, or ignore a value. Hazelcast asks one replica, and we ask two.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@SuppressWarnings("NullAway.Init") // JMH sets the parameters and calls the setup methods.
public class BucketBenchmark extends ClusterBenchmark {
  @Param({"ashlar", "hazelcast"})
  public String library;

  @Param("10")
  public int keys;

  @Param("100")
  public int bytes;

  private final CallWindow window = new CallWindow(64);
  private ReplicatedStore.Client client;
  private byte[] value;

  @Setup
  public void start() throws InterruptedException {
    client = ReplicatedStore.of(library).connect(startNodes(library, 3));
    value = new byte[bytes];
    fill();
  }

  private void fill() throws InterruptedException {
    forEachKey(key -> client.putAsync(key, value));
  }

  private void forEachKey(LongFunction<CompletionStage<?>> write) throws InterruptedException {
    for (int i = 0; i < keys; i++) {
      long key = i;
      window.start(() -> write.apply(key));
    }
    window.drain();
  }

  /** Values that expire one after the other, for longer than an iteration takes. */
  @State(Scope.Benchmark)
  public static class Expiring {
    @Setup(Level.Iteration)
    public void write(BucketBenchmark run) throws InterruptedException {
      run.forEachKey(key ->
          run.client.putAsync(key, run.value, Duration.ofMillis(1 + key * 20_000 / run.keys)));
    }
  }

  /** A bucket that is filled again before each call. */
  @State(Scope.Benchmark)
  public static class Refilled {
    @Setup(Level.Invocation)
    public void write(BucketBenchmark run) throws InterruptedException {
      run.fill();
    }
  }

  @Benchmark
  public long scan() {
    return client.scan();
  }

  @Benchmark
  public boolean containsKey() {
    return client.containsKey(0);
  }

  @Benchmark
  public long size(Expiring values) {
    return client.size();
  }

  @Benchmark
  public void clear(Refilled values) {
    client.clear();
  }

  @TearDown
  public void stop() throws IOException {
    client.close();
    stopNodes();
  }
}
