package io.ashlar.benchmarks.suites.loadbalancer;

import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.LongToIntFunction;
import java.util.function.Supplier;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/**
 * Measures choices of an endpoint for a call and of an owner for a key, and the construction of the
 * tables for the latter.
 */
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class LoadBalancerBenchmark {
  private static final String PACKAGE = "io.ashlar.benchmarks.suites.loadbalancer.";
  private static final int ENDPOINTS = 100;

  /** A balancer for a hundred endpoints. */
  @State(Scope.Benchmark)
  public static class Balanced {
    /** Class name of the {@link Balancing}. */
    @Param({
      PACKAGE + "AshlarBalancings$RoundRobin",
      PACKAGE + "AshlarBalancings$Smooth",
      PACKAGE + "AshlarBalancings$PeakEwma",
      PACKAGE + "AshlarBalancings$PeakEwmaCall"
    })
    public String adapter = "";

    Supplier<Object> balancer = () -> "";

    /** Builds the balancer. */
    @Setup
    public void build() {
      balancer = Balancing.named(adapter).among(ENDPOINTS);
    }
  }

  /** Keys placed on nodes. */
  @State(Scope.Benchmark)
  public static class Placed {
    /** Class name of the {@link Placing}. */
    @Param({PACKAGE + "AshlarPlacings$Ring", PACKAGE + "AshlarPlacings$Maglev"})
    public String adapter = "";

    /** Number of nodes. */
    @Param("100")
    public int nodes;

    LongToIntFunction placing = key -> 0;

    /** Builds the placement. */
    @Setup
    public void build() {
      placing = Placing.named(adapter).on(nodes);
    }
  }

  /** Hashes of changing keys. With a constant one, the slot would always be in the cache. */
  @State(Scope.Thread)
  public static class Hashes {
    private static final int COUNT = 1 << 14;

    private final long[] hashes = new SplittableRandom(1).longs(COUNT).toArray();
    private int next;

    long next() {
      return hashes[next++ & (COUNT - 1)];
    }
  }

  /** Chooses an endpoint. */
  @Benchmark
  public Object choose(Balanced state) {
    return state.balancer.get();
  }

  /** Finds the owner of a hash. */
  @Benchmark
  public int lookUp(Placed state, Hashes hashes) {
    return state.placing.applyAsInt(hashes.next());
  }

  /** Builds a placement. */
  @Benchmark
  public LongToIntFunction build(Placed state) {
    return Placing.named(state.adapter).on(state.nodes);
  }
}
