package io.ashlar.benchmarks.resilience;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** The asynchronous guards of one library, with the settings of {@link MeasuredGuards}. */
interface MeasuredAsyncGuards {
  static MeasuredAsyncGuards of(String library) {
    return (MeasuredAsyncGuards) MeasuredGuards.of(library);
  }

  /** Returns the call under a time limit. */
  Supplier<CompletionStage<String>> timeLimit(
      Duration limit, Supplier<CompletionStage<String>> call);

  /** Returns the call inside a retry, a circuit breaker, a bulkhead and a time limit. */
  Supplier<CompletionStage<String>> asyncPipeline(
      Duration limit, Supplier<CompletionStage<String>> call);
}
