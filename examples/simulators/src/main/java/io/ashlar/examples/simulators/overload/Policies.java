package io.ashlar.examples.simulators.overload;

import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.resilience.bulkhead.Bulkhead;
import io.ashlar.resilience.limiter.Limit;
import io.ashlar.resilience.limiter.Rate;
import io.ashlar.resilience.limiter.RateLimiter;
import io.ashlar.resilience.pipeline.Pipeline;
import io.ashlar.resilience.pipeline.PipelineBuilder;
import io.ashlar.resilience.retry.Backoff;
import io.ashlar.resilience.retry.Retry;
import io.ashlar.resilience.retry.RetryBudget;
import io.ashlar.resilience.retry.RetryBudgetBuilder;
import io.ashlar.resilience.retry.RetryBuilder;
import io.ashlar.resilience.timeout.TimeLimiter;
import java.math.BigDecimal;
import java.math.MathContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The settings of a client. {@link #in} creates a resilience pipeline from them.
 *
 * @param timeout how long a client waits for an attempt
 * @param retries retry settings
 * @param breaker circuit breaker settings, if there is one
 * @param ratePerSecond maximum number of attempts per second, if there is a limit
 * @param maxConcurrent maximum number of concurrent attempts, if there is a limit
 */
record Policies(
    Duration timeout,
    Retries retries,
    Optional<Breaker> breaker,
    Optional<Integer> ratePerSecond,
    Optional<Integer> maxConcurrent) {
  private static final int WINDOW_SLICES = 10;

  /**
   * Retry settings.
   *
   * @param attempts number of attempts, including the first
   * @param waits backoff between attempts
   * @param payment the events that add to the retry budget
   * @param share share of a retry that each payment adds to the budget
   * @param capacity maximum number of retries in the budget
   */
  record Retries(int attempts, Waits waits, Payment payment, double share, int capacity) {
    static final Retries OFF =
        new Retries(
            1, new Waits(Waits.Kind.NONE, Duration.ZERO, Duration.ZERO), Payment.NONE, 0, 0);

    /** Returns the same settings without a retry budget. */
    Retries unpaid() {
      return new Retries(attempts, waits, Payment.NONE, 0, 0);
    }
  }

  /**
   * Circuit breaker settings.
   *
   * @param window length of its window
   * @param failureRate share of failures that opens the circuit
   * @param openWait time until the first probe
   */
  record Breaker(Duration window, double failureRate, Duration openWait) {}

  /** Returns a client that only has a time limit. */
  static Policies timeoutOnly(Duration timeout) {
    return new Policies(timeout, Retries.OFF, Optional.empty(), Optional.empty(), Optional.empty());
  }

  /** Returns a client with a time limit and retries, but no retry budget. */
  static Policies retriesOnly(Duration timeout, Retries retries) {
    return new Policies(
        timeout, retries.unpaid(), Optional.empty(), Optional.empty(), Optional.empty());
  }

  /** Returns the same settings without a retry budget. */
  Policies unpaid() {
    return new Policies(timeout, retries.unpaid(), breaker, ratePerSecond, maxConcurrent);
  }

  /**
   * Creates the client.
   *
   * @throws IllegalArgumentException if a number is out of range for its policy
   */
  Client in(World world) {
    PipelineBuilder builder =
        Pipeline.builder()
            .ticker(world.ticker())
            .timeLimiter(TimeLimiter.builder(timeout).scheduler(world.scheduler()).build());
    breaker.ifPresent(settings -> builder.breaker(breakerIn(world, settings)));
    ratePerSecond.ifPresent(rate ->
        builder.rateLimiter(
            RateLimiter.builder(Limit.tokenBucket(Rate.perSecond(rate), rate))
                .ticker(world.ticker())
                .build()));
    maxConcurrent.ifPresent(
        limit -> builder.bulkhead(Bulkhead.builder(limit).ticker(world.ticker()).build()));
    Backoff backoff = retries.waits().backoff();
    if (retries.payment() != Payment.REQUESTS) {
      Pipeline pipeline = builder.retry(retryIn(world, backoff)).build();
      return pipeline::callAsync;
    }
    // Retry adds to its budget only after a success. To add to it for every request, this client
    // manages the budget itself.
    RetryBudget budget = budgetIn(world).oneFreeEvery(Duration.ZERO).build();
    Pipeline pipeline = builder.retry(retryIn(world, paidFrom(budget, backoff))).build();
    return attempt -> {
      budget.onSuccess();
      return pipeline.callAsync(attempt);
    };
  }

  private static CircuitBreaker breakerIn(World world, Breaker settings) {
    return CircuitBreaker.builder()
        .ticker(world.ticker())
        .random(world.random())
        .timeWindow(settings.window(), WINDOW_SLICES)
        .failureRate(settings.failureRate())
        .openWait(settings.openWait(), 1, settings.openWait())
        .build();
  }

  private Retry retryIn(World world, Backoff backoff) {
    RetryBuilder builder =
        Retry.builder()
            .ticker(world.ticker())
            .scheduler(world.scheduler())
            .random(world.random())
            .maxAttempts(retries.attempts())
            .backoff(backoff);
    return retries.payment() == Payment.SUCCESSES
        ? builder.budget(budgetIn(world).build()).build()
        : builder.withoutBudget().build();
  }

  private RetryBudgetBuilder budgetIn(World world) {
    return RetryBudget.builder()
        .ticker(world.ticker())
        .perSuccess(retries.share())
        .capacity(retries.capacity());
  }

  /** Returns a backoff that is infinite while the budget is empty, so that there is no retry. */
  private static Backoff paidFrom(RetryBudget budget, Backoff backoff) {
    return (attempt, lastNanos, random) ->
        budget.tryWithdraw() ? backoff.nanos(attempt, lastNanos, random) : Long.MAX_VALUE;
  }

  /** Returns a description for a table. */
  String text() {
    List<String> parts = new ArrayList<>();
    if (retries.attempts() == 1) {
      parts.add("1 attempt");
    } else {
      parts.add(retries.attempts() + " attempts");
      parts.add(paymentText());
    }
    breaker.ifPresent(settings -> parts.add("breaker"));
    ratePerSecond.ifPresent(rate -> parts.add("at most " + rate + "/s"));
    maxConcurrent.ifPresent(limit -> parts.add("at most " + limit + " at once"));
    return String.join(", ", parts);
  }

  private String paymentText() {
    return switch (retries.payment()) {
      case NONE -> "no budget";
      case REQUESTS -> percent(retries.share()) + " of requests";
      case SUCCESSES -> percent(retries.share()) + " of successes";
    };
  }

  /** Formats a share with at most three significant digits, as in "2.5 %" or "100 %". */
  private static String percent(double share) {
    BigDecimal rounded = new BigDecimal(100 * share, new MathContext(3));
    return rounded.stripTrailingZeros().toPlainString() + " %";
  }
}
