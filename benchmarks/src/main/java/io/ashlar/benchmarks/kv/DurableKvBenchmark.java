package io.ashlar.benchmarks.kv;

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
import org.openjdk.jmh.annotations.Warmup;

/**
 * A client reads and writes 1,000 values of 100 bytes in three nodes on disk, one call at a time.
 * Both stores have their defaults: reads are linearizable, and a write waits for the fsync of two
 * nodes. All nodes share one disk. The percentiles are measured in a closed loop.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.SampleTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 6, time = 5) // Half as long as Hazelcast needs. etcd compiles nothing.
@SuppressWarnings("NullAway.Init") // JMH sets the parameters and calls the setup methods.
public class DurableKvBenchmark extends ClusterBenchmark {
  private static final int KEYS = 1_000;

  /** {@code etcd-disk} is no default, because it needs the program {@code etcd}. */
  @Param("ashlar-disk")
  public String library;

  private final byte[] value = new byte[100];
  private ReplicatedStore.Entries client;

  @Setup
  public void startAndFill() {
    client = ReplicatedStore.of(library).connectToEntries(startNodes(library, 3));
    new Random(1).nextBytes(value);
    for (int key = 0; key < KEYS; key++) {
      client.put(key, value);
    }
  }

  @Benchmark
  public byte[] get() {
    return Objects.requireNonNull(client.get(ThreadLocalRandom.current().nextLong(KEYS)));
  }

  @Benchmark
  public void put() {
    client.put(ThreadLocalRandom.current().nextLong(KEYS), value);
  }

  @TearDown
  public void stop() throws IOException {
    client.close();
    stopNodes();
  }
}
