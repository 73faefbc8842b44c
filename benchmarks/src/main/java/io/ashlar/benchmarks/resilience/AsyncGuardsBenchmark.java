package io.ashlar.benchmarks.resilience;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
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

/** Asynchronous calls whose response arrives just after the guards have started their timer. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 4, time = 1)
@Measurement(iterations = 5, time = 400, timeUnit = TimeUnit.MILLISECONDS)
@Fork(
    value = 1,
    jvmArgs = {"-Xms1g", "-Xmx1g"})
@SuppressWarnings("NullAway.Init") // JMH sets the parameters and calls the setup methods.
public class AsyncGuardsBenchmark {
  private static final Duration LIMIT = Duration.ofSeconds(1);

  @Param({"ashlar", "resilience4j"})
  public String library;

  private CompletableFuture<String> response;
  private Supplier<CompletionStage<String>> timeLimit;
  private Supplier<CompletionStage<String>> pipeline;

  @Setup
  public void create() {
    MeasuredAsyncGuards guards = MeasuredAsyncGuards.of(library);
    timeLimit = guards.timeLimit(LIMIT, () -> response);
    pipeline = guards.asyncPipeline(LIMIT, () -> response);
  }

  @Benchmark
  public String timeLimit() {
    return call(timeLimit);
  }

  /** A retry, a circuit breaker, a bulkhead and a time limit. */
  @Benchmark
  public String pipeline() {
    return call(pipeline);
  }

  private String call(Supplier<CompletionStage<String>> guarded) {
    response = new CompletableFuture<>();
    CompletionStage<String> result = guarded.get();
    response.complete("result");
    return result.toCompletableFuture().join();
  }
}
