package io.ashlar.resilience.pipeline;

import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.Guard;
import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.resilience.bulkhead.Bulkhead;
import io.ashlar.resilience.bulkhead.Criticality;
import io.ashlar.resilience.call.Arguments;
import io.ashlar.resilience.limiter.RateLimiter;
import io.ashlar.resilience.retry.Hedge;
import io.ashlar.resilience.retry.Retry;
import io.ashlar.resilience.timeout.TimeLimiter;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Builds a {@link Pipeline} from at most one guard of each kind. The order in which they are added
 * does not matter. Not thread-safe.
 */
public final class PipelineBuilder {

  private @Nullable Duration deadline;
  private @Nullable Retry retry;
  private @Nullable Hedge hedge;
  private @Nullable CircuitBreaker breaker;
  private @Nullable RateLimiter rateLimiter;
  private @Nullable TimeLimiter timeLimiter;
  private Criticality criticality = Criticality.NORMAL;
  private @Nullable Bulkhead bulkhead;
  private LongSupplier ticker = System::nanoTime;

  PipelineBuilder() {}

  /**
   * Limits the total time of all attempts by setting a {@link Deadline} for the other guards.
   * Without a time limiter, it does not end a call that hangs.
   *
   * <p>If a time limiter or a client inside gives up at this deadline, the caller gets a {@link
   * io.ashlar.resilience.timeout.TimeLimitExceededException}. A breaker around the pipeline counts
   * it, and a retry around the pipeline does not retry it by default. A call that has spent more
   * than half of this time waiting for permits is {@linkplain
   * io.ashlar.resilience.CallAbandonedException abandoned} instead. A late result, a rejection and
   * any other exception of the call pass unchanged. The pipeline's own breaker is inside the
   * deadline, so it needs a shorter time limiter to notice a hanging call.
   *
   * <p>The deadline of an asynchronous call binds all work that begins under it. That of a blocking
   * call ends with the call, so it does not shorten the waits of asynchronous guards inside it.
   *
   * @param limit from 1 nanosecond to 366 days
   * @return this builder
   * @throws IllegalArgumentException if the limit is out of range
   */
  public PipelineBuilder deadline(Duration limit) {
    Arguments.positive("limit", limit);
    this.deadline = limit;
    return this;
  }

  /**
   * Adds a retry.
   *
   * @param retry repeats failed calls
   * @return this builder
   */
  public PipelineBuilder retry(Retry retry) {
    this.retry = Objects.requireNonNull(retry, "retry");
    return this;
  }

  /**
   * Adds a hedge. The pipeline then supports only asynchronous calls.
   *
   * @param hedge starts a second attempt at slow calls
   * @return this builder
   */
  public PipelineBuilder hedge(Hedge hedge) {
    this.hedge = Objects.requireNonNull(hedge, "hedge");
    return this;
  }

  /**
   * Adds a circuit breaker.
   *
   * @param breaker rejects calls to a failing service
   * @return this builder
   */
  public PipelineBuilder breaker(CircuitBreaker breaker) {
    this.breaker = Objects.requireNonNull(breaker, "breaker");
    return this;
  }

  /**
   * Adds a rate limiter.
   *
   * @param rateLimiter limits how often calls are made
   * @return this builder
   */
  public PipelineBuilder rateLimiter(RateLimiter rateLimiter) {
    this.rateLimiter = Objects.requireNonNull(rateLimiter, "rateLimiter");
    return this;
  }

  /**
   * Adds a time limiter.
   *
   * @param timeLimiter limits the time of each attempt
   * @return this builder
   */
  public PipelineBuilder timeLimiter(TimeLimiter timeLimiter) {
    this.timeLimiter = Objects.requireNonNull(timeLimiter, "timeLimiter");
    return this;
  }

  /**
   * Adds a bulkhead.
   *
   * @param bulkhead limits how many calls run concurrently
   * @return this builder
   */
  public PipelineBuilder bulkhead(Bulkhead bulkhead) {
    return bulkhead(bulkhead, Criticality.NORMAL);
  }

  /**
   * Adds a bulkhead that pipelines of different criticality share.
   *
   * @param bulkhead limits how many calls run concurrently
   * @param criticality the class of this pipeline's calls
   * @return this builder
   */
  public PipelineBuilder bulkhead(Bulkhead bulkhead, Criticality criticality) {
    this.bulkhead = Objects.requireNonNull(bulkhead, "bulkhead");
    this.criticality = Objects.requireNonNull(criticality, "criticality");
    return this;
  }

  /**
   * Sets the time source of {@link #deadline}. Default: {@link System#nanoTime}. The other parts
   * keep their own.
   *
   * @param ticker a monotonic time source, in nanoseconds from any origin; must not throw
   * @return this builder
   */
  public PipelineBuilder ticker(LongSupplier ticker) {
    this.ticker = Objects.requireNonNull(ticker, "ticker");
    return this;
  }

  /**
   * Builds the pipeline.
   *
   * @return a new pipeline
   * @throws IllegalStateException if it has no part
   */
  public Pipeline build() {
    Guard total = deadline == null ? null : new DeadlineGuard(deadline, ticker);
    List<Guard> parts = present(total, retry, hedge, breaker, rateLimiter, bulkhead, timeLimiter);
    if (parts.isEmpty()) {
      throw new IllegalStateException("the pipeline has no parts: add at least one");
    }
    List<Guard> nested = present(total, retry, hedge, breaker, rateLimiter, innermost());
    return new Pipeline(nested.stream().reduce(Guard::around).orElseThrow(), parts);
  }

  private @Nullable Guard innermost() {
    if (bulkhead == null) {
      return timeLimiter;
    }
    return timeLimiter == null
        ? bulkhead.forCriticality(criticality)
        : bulkhead.withTimeLimit(timeLimiter, criticality);
  }

  private static List<Guard> present(@Nullable Guard... guards) {
    return Arrays.stream(guards).filter(Objects::nonNull).toList();
  }
}
