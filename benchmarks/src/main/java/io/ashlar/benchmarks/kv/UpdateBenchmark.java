package io.ashlar.benchmarks.kv;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Threads;

/**
 * Increments one counter through one client from 200 threads, as many as a web server has. Ashlar
 * runs the function of {@code update} in the client, where concurrent calls share a write.
 * Hazelcast sends an entry processor to the key's owner. A call that fails ends the run.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.Throughput)
@OutputTimeUnit(TimeUnit.SECONDS)
@Threads(200)
@SuppressWarnings("NullAway.Init") // JMH sets the parameters and calls the setup methods.
public class UpdateBenchmark extends ClusterBenchmark {
  @Param({"ashlar", "hazelcast"})
  public String library;

  private final LongAdder increments = new LongAdder();
  private ReplicatedStore.Counter counter;

  @Setup
  public void start() {
    counter = ReplicatedStore.of(library).connectToCounter(startNodes(library, 3));
  }

  @Benchmark
  public void increment() {
    counter.increment();
    increments.increment();
  }

  /** Checks that every increment was applied once. */
  @TearDown
  public void stop() throws IOException {
    long applied = counter.increment() - 1;
    counter.close();
    stopNodes();
    if (applied != increments.sum()) {
      throw new IllegalStateException(applied + " of " + increments + " increments were applied");
    }
  }
}
