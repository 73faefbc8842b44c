package io.ashlar.benchmarks.suites.resilience;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.openjdk.jmh.annotations.AuxCounters;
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
 * Measures the time that a mechanism adds to an empty call. A result that would change the meaning
 * of the result, such as a permit instead of a rejection, ends the fork.
 */
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class ResilienceBenchmark {
  private static final String PACKAGE = "io.ashlar.benchmarks.suites.resilience.";
  private static final String RESULT = "done";

  /** An admitted call. */
  @State(Scope.Benchmark)
  public static class Closed {
    /** Class name of the {@link Guard}. */
    @Param({
      PACKAGE + "AshlarGuards$CountBreaker",
      PACKAGE + "AshlarGuards$TimeBreaker",
      PACKAGE + "AshlarGuards$SlowCallBreaker",
      PACKAGE + "AshlarGuards$Places",
      PACKAGE + "AshlarGuards$Attempts",
      PACKAGE + "AshlarGuards$Four"
    })
    public String adapter = "";

    Supplier<String> call = () -> "";

    /** Builds the mechanism around an empty call. */
    @Setup
    public void build() {
      call = Guard.named(adapter).around(() -> RESULT).call();
    }
  }

  /** A rejected call. */
  @State(Scope.Benchmark)
  public static class Open {
    /** Class name of the {@link Guard}. */
    @Param(PACKAGE + "AshlarGuards$OpenBreaker")
    public String adapter = "";

    Supplier<String> call = () -> "";

    /** Builds the mechanism around an empty call. */
    @Setup
    public void build() {
      call = Guard.named(adapter).around(() -> RESULT).call();
    }
  }

  /** A limiter with enough permits for all calls. */
  @State(Scope.Benchmark)
  public static class Plenty {
    /** Class name of the {@link Limiter}. */
    @Param(PACKAGE + "AshlarLimiter")
    public String adapter = "";

    BooleanSupplier limiter = () -> false;

    /** Builds the limiter. */
    @Setup
    public void build() {
      limiter = Limiter.named(adapter).plenty();
    }
  }

  /** A limiter whose only permit is taken. */
  @State(Scope.Benchmark)
  public static class Scarce {
    /** Class name of the {@link Limiter}. */
    @Param(PACKAGE + "AshlarLimiter")
    public String adapter = "";

    BooleanSupplier limiter = () -> true;

    /** Builds the limiter and takes its permit. */
    @Setup
    public void build() {
      limiter = Limiter.named(adapter).scarce();
      boolean unused = limiter.getAsBoolean();
    }
  }

  /** A limiter for many keys, all of which have been used. */
  @State(Scope.Benchmark)
  public static class Crowd {
    /** Class name of the {@link Keyed}. */
    @Param(PACKAGE + "AshlarKeyed")
    public String adapter = "";

    LongPredicate limiter = key -> false;

    /** Builds the limiter and uses each key once. */
    @Setup
    public void build() {
      limiter = Keyed.named(adapter).plenty(Keyed.KEYS).tryAcquire();
      for (int number = 0; number < Keyed.KEYS; number++) {
        boolean unused = limiter.test(Keyed.key(number));
      }
    }
  }

  /** Chooses the next key, all with the same probability. */
  @State(Scope.Thread)
  public static class Draw {
    private long seed = System.nanoTime();

    long next() {
      seed = seed * 6_364_136_223_846_793_005L + 1_442_695_040_888_963_407L;
      return Keyed.key(((seed >>> 32) * Keyed.KEYS) >>> 32);
    }
  }

  /**
   * The share of an iteration in which a thread had a processor. If two threads each ran for 90 %
   * of the time, they overlapped for at least 80 % of it. Two threads that took turns, because the
   * machine was busy or because one waited for the other, cannot exceed 50 %.
   */
  @State(Scope.Thread)
  @AuxCounters(AuxCounters.Type.EVENTS)
  public static class Running {
    /** Nanoseconds with a processor. */
    public long ran;

    /** Nanoseconds without one. */
    public long waited;

    private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    private long cpuAtStart;
    private long start;

    /** Starts an iteration in its thread. */
    @Setup(Level.Iteration)
    public void begin() {
      cpuAtStart = threads.getCurrentThreadCpuTime();
      start = System.nanoTime();
    }

    /** Ends an iteration in its thread. */
    @TearDown(Level.Iteration)
    public void end() {
      long took = System.nanoTime() - start;
      ran = Math.min(threads.getCurrentThreadCpuTime() - cpuAtStart, took);
      waited = took - ran;
    }
  }

  /** Makes an admitted call through a mechanism. */
  @Benchmark
  public String admitted(Closed state, Running running) {
    return state.call.get();
  }

  /** Makes a call that an open circuit rejects. */
  @Benchmark
  public RuntimeException rejected(Open state, Running running) {
    String result;
    try {
      result = state.call.get();
    } catch (RuntimeException rejection) {
      return rejection;
    }
    throw new IllegalStateException("result=" + result + ", must be rejected");
  }

  /** Acquires a permit from a limiter with enough of them. */
  @Benchmark
  public boolean permitGranted(Plenty state, Running running) {
    if (!state.limiter.getAsBoolean()) {
      throw new IllegalStateException("permit rejected, must be granted");
    }
    return true;
  }

  /** Acquires a permit of one of a million keys. */
  @Benchmark
  public boolean permitOfAKey(Crowd state, Draw draw, Running running) {
    if (!state.limiter.test(draw.next())) {
      throw new IllegalStateException("permit rejected, must be granted");
    }
    return true;
  }

  /** Asks a limiter without permits for one. */
  @Benchmark
  public boolean permitRejected(Scarce state, Running running) {
    if (state.limiter.getAsBoolean()) {
      throw new IllegalStateException("permit granted, must be rejected");
    }
    return false;
  }
}
