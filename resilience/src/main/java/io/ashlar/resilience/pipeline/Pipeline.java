package io.ashlar.resilience.pipeline;

import io.ashlar.resilience.Call;
import io.ashlar.resilience.Guard;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Combines several guards into one.
 *
 * <pre>{@code
 * Pipeline pipeline =
 *     Pipeline.builder()
 *         .retry(Retry.ofDefaults("stock"))
 *         .breaker(CircuitBreaker.ofDefaults("stock"))
 *         .bulkhead(Bulkhead.of(20))
 *         .build();
 * int left = pipeline.call(() -> stock.query(item));
 * }</pre>
 *
 * <p><b>The order</b> is fixed, from the outside to the inside:
 *
 * <ol>
 *   <li>deadline: the time for all attempts together;
 *   <li>retry: each attempt passes through all other parts;
 *   <li>hedge: so does each extra attempt;
 *   <li>circuit breaker: records the outcome of each attempt;
 *   <li>rate limiter: takes no permit for calls that the breaker rejects;
 *   <li>bulkhead: its permits are held until the calls have ended;
 *   <li>time limiter: an attempt's time begins when it has its permits, so that the caller's own
 *       queues never count against the service. The wait for the bulkhead is limited to the same
 *       duration.
 * </ol>
 *
 * <p>For another order, or for a guard of your own, combine pipelines and guards with {@link
 * Guard#around}: {@code tracing.around(pipeline)} or {@code pipeline.around(mine)}. If the attempts
 * go to different servers, use {@code breaker.around(pipeline)}, so that the breaker counts whole
 * calls and one dead server cannot open it. A fallback belongs around everything: {@code
 * fallback.call(() -> pipeline.call(call))}.
 *
 * <p>Each part keeps its options and its ticker, and may be used in other pipelines, too.
 * Thread-safe.
 */
public final class Pipeline implements Guard {
  private final Guard guards;

  /** From the outside to the inside. */
  private final List<Guard> parts;

  Pipeline(Guard guards, List<Guard> parts) {
    this.guards = guards;
    this.parts = List.copyOf(parts);
  }

  /** {@return a builder without parts} */
  public static PipelineBuilder builder() {
    return new PipelineBuilder();
  }

  @Override
  public <T extends @Nullable Object, X extends Exception> T call(Call<T, X> call) throws X {
    Objects.requireNonNull(call, "call");
    return guards.call(call);
  }

  @Override
  public <T extends @Nullable Object> CompletableFuture<T> callAsync(
      Call<? extends CompletionStage<T>, ?> call) {
    Objects.requireNonNull(call, "call");
    return guards.callAsync(call);
  }

  @Override
  public Guard around(Guard inner) {
    return guards.around(inner);
  }

  /**
   * {@return the guards of this pipeline, from the outside to the inside} The list is unmodifiable.
   */
  public List<Guard> parts() {
    return parts;
  }

  /**
   * {@return the parts and their state, one per line, from the outside to the inside} The text is
   * meant for humans, and its format may change.
   */
  public String describe() {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < parts.size(); i++) {
      text.append(i + 1).append(". ").append(parts.get(i)).append('\n');
    }
    return text.toString();
  }

  @Override
  public String toString() {
    return "Pipeline" + parts;
  }
}
