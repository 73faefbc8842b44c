package io.ashlar.resilience.retry;

import io.ashlar.resilience.Call;
import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.FailureKind;
import io.ashlar.resilience.Guard;
import io.ashlar.resilience.call.CallContext;
import io.ashlar.resilience.call.CallbackFailures;
import io.ashlar.resilience.call.Calls;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Retries failed calls.
 *
 * <pre>{@code
 * Retry retry = Retry.ofDefaults("stock"); // 3 attempts
 * int left = retry.call(() -> stock.query(item));
 * }</pre>
 *
 * <p>Use it only for idempotent calls. Attempts are spaced by a {@link Backoff} and paid from a
 * {@link RetryBudget}, without which retries keep an overloaded service overloaded. After the last
 * attempt, the caller gets its result or exception as it is. If that attempt was rejected, for
 * example because the circuit has opened meanwhile, the caller gets the exception of the last
 * attempt that may have been executed, or a {@link CallAbandonedException} if that attempt had a
 * result which the retry discarded.
 *
 * <p>Interrupted and cancelled calls are <b>never retried</b>, and neither are rejections by
 * limiters, breakers and bulkheads, which exist to prevent an immediate retry. No predicate changes
 * that. To wait for a permit, use the option {@code maxWait} of the guard that rejects.
 *
 * <p>A call is <b>not retried by default</b> if its exception indicates that a retry is unsafe, as
 * an rpc client's own timeout does for a method that is not idempotent: see {@link
 * io.ashlar.resilience.FailureKind}. Nor is a call that has exceeded a pipeline's deadline. A time
 * limiter's timeout is retried, unless its call has sent such a request.
 *
 * <p>A load balancer inside sends each retry to an endpoint that the call has not tried yet.
 *
 * <p><b>Waiting.</b> The retry gives up if its next wait would end after {@link
 * RetryBuilder#maxElapsed} or after the caller's {@link Deadline}. An interrupt ends a wait: the
 * caller gets the outcome of the last attempt, and the interrupt flag stays set. A blocking call
 * closes a discarded {@link AutoCloseable} result before it waits, so the caller gets a {@link
 * CallAbandonedException} instead of such a result.
 *
 * <p><b>Asynchronous calls.</b> All attempts start in the caller's context. When the caller
 * completes the future itself, no retry begins.
 *
 * <p><b>Nested retries multiply</b>: three nested layers of three attempts each make up to 27
 * calls. Retry at only one level.
 *
 * <p>A call that succeeds immediately costs one evaluation of the result predicate, if there is
 * one, and a read of the budget. The clock is read only if there is a limit on time. Thread-safe.
 */
public final class Retry implements Guard {
  private static final Logger LOG = LoggerFactory.getLogger(Retry.class);

  /** Returned instead of a wait if no retry follows. */
  static final long GIVES_UP = -1;

  private final RetryBuilder.Options options;

  // Copies of options that every call reads.
  private final @Nullable RetryBudget budget;
  private final @Nullable Predicate<? super @Nullable Object> retryIfResult;
  private final long maxElapsedNanos;
  private final LongAdder retries = new LongAdder();
  private final LongAdder recovered = new LongAdder();
  private final LongAdder exhausted = new LongAdder();
  private final AtomicLong deniedByBudget = new AtomicLong();
  private final CallbackFailures failedCallbacks;

  Retry(RetryBuilder.Options options) {
    this.options = options;
    this.budget = options.budget();
    this.retryIfResult = options.retryIfResult();
    this.maxElapsedNanos = options.maxElapsedNanos();
    this.failedCallbacks = new CallbackFailures(LOG, "retry", options.name());
  }

  /**
   * {@return a retry with default options: 3 attempts, random waits from 100 milliseconds to 5
   * seconds, and a budget of its own}
   *
   * @param name the name of the service, for metrics and messages
   */
  public static Retry ofDefaults(String name) {
    return builder(name).build();
  }

  /** {@return a builder, with the default options} */
  public static RetryBuilder builder() {
    return new RetryBuilder();
  }

  /**
   * {@return a builder, with the given name and the default options}
   *
   * @param name the name of the service, for metrics and messages
   * @throws IllegalArgumentException if the name is blank
   */
  public static RetryBuilder builder(String name) {
    return builder().name(name);
  }

  /** {@return the name given to the builder} */
  public String name() {
    return options.name();
  }

  /** {@return the budget that pays for retries, unless the retry was built without one} */
  public Optional<RetryBudget> budget() {
    return Optional.ofNullable(budget);
  }

  @Override
  public <T extends @Nullable Object, X extends Exception> T call(Call<T, X> call) throws X {
    Objects.requireNonNull(call, "call");
    long start = startNanos();
    CallContext before = CallContext.current().trackingEndpoints().enter();
    try {
      AttemptResult<T> first = attempt(call);
      if (!tryFinish(first.result(), first.failure(), /* isRetry= */ false)) {
        return retryAfterFirstAttempt(call, start, first).<X>get();
      }
      return (first.failure() == null ? first : giveUp(1, first)).<X>get();
    } finally {
      CallContext.restore(before);
    }
  }

  private long startNanos() {
    return maxElapsedNanos > 0 ? options.ticker().getAsLong() : 0;
  }

  private static <T extends @Nullable Object> AttemptResult<T> attempt(Call<T, ?> call) {
    try {
      return new AttemptResult<>(Calls.make(call), null);
    } catch (Throwable failure) {
      return new AttemptResult<>(null, failure);
    }
  }

  /** Makes the attempts after a first one that has failed, and returns the outcome of the call. */
  private <T extends @Nullable Object> AttemptResult<T> retryAfterFirstAttempt(
      Call<T, ?> call, long startNanos, AttemptResult<T> first) {

    AttemptResult<T> last = first;
    AttemptResult<T> executed = null;
    long delay = 0;
    for (int attempt = 1; ; attempt++) {
      CallContext context = CallContext.current();
      delay = nextDelay(attempt, delay, startNanos, last, context, context.earliest());
      if (delay == GIVES_UP) {
        return giveUp(attempt, last.after(executed));
      }
      // The next attempt, or another caller, may need what the result holds, such as a connection.
      failedCallbacks.discard(last.result());
      if (!tryWait(delay)) {
        return giveUp(attempt, last.afterInterruptedWait(executed));
      }
      executed = last.maybeExecuted() ? last : executed;
      context.forNextAttempt().enter(); // call() restores the caller's context
      last = attempt(call);
      if (tryFinish(last.result(), last.failure(), /* isRetry= */ true)) {
        return last.failure() == null ? last : giveUp(attempt + 1, last.after(executed));
      }
    }
  }

  @Override
  public <T extends @Nullable Object> CompletableFuture<T> callAsync(
      Call<? extends CompletionStage<T>, ?> call) {
    Objects.requireNonNull(call, "call");
    try {
      long start = startNanos();
      CallContext context = CallContext.current().trackingEndpoints();
      CompletionStage<T> first = context.begin(call);
      if (retryIfResult == null && Calls.hasSucceeded(first)) {
        creditBudget();
        return first.toCompletableFuture();
      }
      return new RetryFuture<T>(this, call, context, options.scheduler(), start).follow(first);
    } catch (RuntimeException noContext) { // thrown by the accessor of a thread-local value
      return CompletableFuture.failedFuture(noContext);
    }
  }

  /** The result or the exception of an attempt. */
  record AttemptResult<T extends @Nullable Object>(
      @Nullable T result, @Nullable Throwable failure) {
    @Nullable Throwable unwrappedFailure() {
      return failure == null ? null : Calls.cause(failure);
    }

    boolean maybeExecuted() {
      return failure == null || FailureKind.of(failure).maybeExecuted();
    }

    /**
     * Returns the outcome of a call that ends with this attempt. If this attempt was rejected but
     * an earlier one may have been executed, the earlier one determines the outcome. Otherwise the
     * caller would wrongly conclude that the call had no effect.
     */
    AttemptResult<T> after(@Nullable AttemptResult<T> executed) {
      if (executed == null || maybeExecuted()) {
        return this;
      }
      if (executed.failure == null) {
        return new AttemptResult<>(
            null,
            new CallAbandonedException(
                "an attempt was executed and its result discarded, but the retry was rejected",
                failure));
      }
      if (executed.failure.getSuppressed().length == 0) { // Clients may share one exception.
        executed.failure.addSuppressed(Objects.requireNonNull(failure));
      }
      return executed;
    }

    /** Returns the outcome of a call whose wait after this attempt was interrupted. */
    AttemptResult<T> afterInterruptedWait(@Nullable AttemptResult<T> executed) {
      return result instanceof AutoCloseable
          ? new AttemptResult<>(null, Calls.interrupted(new InterruptedException()))
          : after(executed);
    }

    @SuppressWarnings("NullAway") // a result is null only where T allows it
    private <X extends Exception> T get() throws X {
      if (failure != null) {
        throw Calls.<X>rethrow(failure);
      }
      return result;
    }
  }

  /** Returns the wait after a failed attempt, or {@link #GIVES_UP}. */
  long nextDelay(
      int attempt,
      long previousDelayNanos,
      long startNanos,
      AttemptResult<?> last,
      CallContext context,
      @Nullable Deadline deadline) {
    if (attempt >= options.maxAttempts() || context.hasExpired()) {
      exhausted.increment();
      return GIVES_UP;
    }
    long delay = delay(attempt, previousDelayNanos, last);
    if (isTooLate(startNanos, delay, deadline)) {
      exhausted.increment();
      return GIVES_UP;
    }
    if (budget != null && !budget.tryWithdraw()) {
      reportEmptyBudget(attempt, last.failure());
      return GIVES_UP;
    }
    retries.increment();
    if (!options.retryListeners().isEmpty()) {
      notify(
          options.retryListeners(),
          new RetryEvent(
              name(), attempt, Duration.ofNanos(delay), last.result(), last.unwrappedFailure()));
    }
    return delay;
  }

  /** Explains to the log and to the caller why there are fewer attempts than configured. */
  private void reportEmptyBudget(int attempt, @Nullable Throwable failure) {
    long count = deniedByBudget.incrementAndGet();
    // Log only when the count is a power of two, so that an outage does not flood the log.
    if ((count & (count - 1)) == 0) {
      LOG.warn(
          "the budget of retry {} is empty, {} calls were not retried so far",
          options.name(),
          count);
    }
    if (failure != null && failure.getSuppressed().length == 0) {
      failure.addSuppressed(
          new EmptyBudgetException(options.name(), attempt, options.maxAttempts()));
    }
  }

  /**
   * Returns true if an attempt ends the call, because its result is acceptable or its failure is
   * not retryable. An acceptable result is recorded as a success, which credits the budget.
   */
  boolean tryFinish(@Nullable Object result, @Nullable Throwable failure, boolean isRetry) {
    if (failure != null) {
      return !isRetryable(failure);
    }
    if (!isAcceptable(result)) {
      return false;
    }
    if (isRetry) {
      recovered.increment();
    }
    creditBudget();
    return true;
  }

  private void creditBudget() {
    if (budget != null) {
      budget.onSuccess();
    }
  }

  private boolean isAcceptable(@Nullable Object result) {
    if (retryIfResult == null) {
      return true;
    }
    try {
      return !retryIfResult.test(result);
    } catch (Throwable failure) {
      failedCallbacks.add("the predicate for results failed", failure);
      return true;
    }
  }

  private boolean isRetryable(Throwable failure) {
    if (Calls.isRejectedOrCancelled(failure)) {
      return false;
    }
    try {
      return options.retryIf().test(Calls.cause(failure));
    } catch (Throwable callbackFailure) {
      failedCallbacks.add("the predicate for exceptions failed", callbackFailure);
      return false;
    }
  }

  private long delay(int attempt, long previousDelayNanos, AttemptResult<?> last) {
    long backoffNanos = previousDelayNanos;
    try {
      backoffNanos =
          Math.max(options.backoff().nanos(attempt, previousDelayNanos, options.random()), 0);
      Duration retryAfter = retryAfter(last);
      return retryAfter == null ? backoffNanos : Math.max(backoffNanos, saturatedNanos(retryAfter));
    } catch (Throwable callbackFailure) {
      failedCallbacks.add("the backoff or the retry-after function failed", callbackFailure);
      return backoffNanos;
    }
  }

  private @Nullable Duration retryAfter(AttemptResult<?> last) {
    Throwable failure = last.failure();
    if (failure != null) {
      return options.retryAfter().apply(Calls.cause(failure));
    }
    return options.retryAfterResult() == null
        ? null
        : options.retryAfterResult().apply(last.result());
  }

  /** Returns {@link Long#MAX_VALUE}, which means never, for a duration that does not fit. */
  private static long saturatedNanos(Duration duration) {
    return duration.compareTo(Duration.ofNanos(Long.MAX_VALUE)) > 0
        ? Long.MAX_VALUE
        : duration.toNanos();
  }

  private boolean isTooLate(long startNanos, long delay, @Nullable Deadline deadline) {
    if (delay == Long.MAX_VALUE) {
      return true;
    }
    if (deadline != null && delay >= deadline.leftNanos()) {
      return true;
    }
    return maxElapsedNanos > 0
        && delay >= maxElapsedNanos - (options.ticker().getAsLong() - startNanos);
  }

  private <E> void notify(List<Consumer<? super E>> listeners, E event) {
    for (Consumer<? super E> listener : listeners) {
      try {
        listener.accept(event);
      } catch (Throwable callbackFailure) {
        failedCallbacks.add("a listener failed", callbackFailure);
      }
    }
  }

  /** Reports the outcome of a call that has failed for good, and returns it. */
  <T extends @Nullable Object> AttemptResult<T> giveUp(int attempts, AttemptResult<T> outcome) {
    if (!options.giveUpListeners().isEmpty()) {
      notify(
          options.giveUpListeners(),
          new GiveUpEvent(name(), attempts, outcome.result(), outcome.unwrappedFailure()));
    }
    return outcome;
  }

  /** Waits for the delay. Returns false if the thread is interrupted; the flag stays set. */
  private boolean tryWait(long delay) {
    if (delay > 0) {
      options.park().accept(delay);
    }
    return !Thread.currentThread().isInterrupted();
  }

  /** {@return a snapshot of the statistics} */
  public RetryStats stats() {
    return new RetryStats(
        retries.sum(),
        recovered.sum(),
        exhausted.sum(),
        deniedByBudget.get(),
        failedCallbacks.count());
  }

  @Override
  public String toString() {
    return "Retry[name=" + options.name() + ", maxAttempts=" + options.maxAttempts() + "]";
  }
}
