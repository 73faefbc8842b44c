package io.ashlar.benchmarks.resilience;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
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
import org.openjdk.jmh.annotations.Warmup;

/**
 * Successful calls through guards. The call does nothing, so only the overhead of the guards is
 * measured. Add {@code -t 2} to measure contention.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 2, time = 1)
@Measurement(iterations = 5, time = 400, timeUnit = TimeUnit.MILLISECONDS)
@Fork(
    value = 1,
    jvmArgs = {"-Xms1g", "-Xmx1g"})
@SuppressWarnings("NullAway.Init") // JMH sets the parameters and calls the setup methods.
public class ResilienceBenchmark {
  @Param({"ashlar", "resilience4j", "failsafe"})
  public String library;

  private Supplier<String> breaker;
  private Supplier<String> pipeline;
  private BooleanSupplier rateLimiter;

  @Setup
  public void create() {
    MeasuredGuards guards = MeasuredGuards.of(library);
    breaker = guards.breaker(() -> "result");
    pipeline = guards.pipeline(() -> "result");
    rateLimiter = guards.rateLimiter(1_000_000_000, Duration.ofSeconds(1));
  }

  /** Ashlar's breaker reads the clock only if it has a time window or a rule for slow calls. */
  @Benchmark
  public String closedBreaker() {
    return breaker.get();
  }

  /** A retry, a circuit breaker and a bulkhead around one call. */
  @Benchmark
  public String pipeline() {
    return pipeline.get();
  }

  /** The limit is too high to be reached, so every permit is granted. */
  @Benchmark
  public boolean permit() {
    return rateLimiter.getAsBoolean();
  }
}
