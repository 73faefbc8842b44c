package io.ashlar.resilience.retry;

import io.ashlar.resilience.FailureKind;
import io.ashlar.resilience.call.Arguments;
import io.ashlar.resilience.call.SharedThreads;
import io.ashlar.resilience.concurrent.Waits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Builds a {@link Retry}. Every option has a default. Not thread-safe. */
public final class RetryBuilder {
  private static final int MAX_ATTEMPTS = 1_000;
  private static final int DEFAULT_ATTEMPTS = 3;
  private static final int UNSET = 0;
  private static final int DEFAULT_CAPACITY = 100;

  /** All options, checked. */
  record Options(
      String name,
      int maxAttempts,
      Backoff backoff,
      long maxElapsedNanos,
      @Nullable RetryBudget budget,
      Predicate<? super Throwable> retryIf,
      @Nullable Predicate<? super @Nullable Object> retryIfResult,
      Function<? super Throwable, ? extends @Nullable Duration> retryAfter,
      @Nullable Function<? super @Nullable Object, ? extends @Nullable Duration> retryAfterResult,
      List<Consumer<? super RetryEvent>> retryListeners,
      List<Consumer<? super GiveUpEvent>> giveUpListeners,
      LongSupplier ticker,
      RandomGenerator random,
      LongConsumer park,
      ScheduledExecutorService scheduler) {}

  private String name = "retry";
  private int maxAttempts = UNSET;
  private Backoff backoff = Backoff.fullJitter(Duration.ofMillis(100), Duration.ofSeconds(5));
  private long maxElapsedNanos;
  private @Nullable RetryBudget budget;
  private boolean withoutBudget;
  private Predicate<? super Throwable> retryIf =
      failure -> failure instanceof Exception && FailureKind.of(failure).retryable();
  private @Nullable Predicate<? super @Nullable Object> retryIfResult;
  private Function<? super Throwable, ? extends @Nullable Duration> retryAfter = failure -> null;
  private @Nullable Function<? super @Nullable Object, ? extends @Nullable Duration>
      retryAfterResult;
  private final List<Consumer<? super RetryEvent>> retryListeners = new ArrayList<>();
  private final List<Consumer<? super GiveUpEvent>> giveUpListeners = new ArrayList<>();
  private LongSupplier ticker = System::nanoTime;
  private RandomGenerator random = () -> ThreadLocalRandom.current().nextLong();
  private LongConsumer park = Waits::park;
  private ScheduledExecutorService scheduler = SharedThreads.TIMER;

  RetryBuilder() {}

  /**
   * Sets the name, for metrics and messages. Default: {@code "retry"}.
   *
   * @param name a non-blank string
   * @return this builder
   * @throws IllegalArgumentException if the name is blank
   */
  public RetryBuilder name(String name) {
    this.name = Arguments.name(name);
    return this;
  }

  /**
   * Sets the number of attempts, including the first one. Default: 3; 1,000 if {@link #maxElapsed}
   * is set, so that the time alone limits them.
   *
   * @param attempts from 1 to 1,000
   * @return this builder
   * @throws IllegalArgumentException if the number is out of range
   */
  public RetryBuilder maxAttempts(int attempts) {
    if (attempts < 1 || attempts > MAX_ATTEMPTS) {
      throw new IllegalArgumentException(
          "maxAttempts=" + attempts + ", must be from 1 to " + MAX_ATTEMPTS);
    }
    maxAttempts = attempts;
    return this;
  }

  /**
   * Sets the waits between attempts. Default: full jitter from 100 milliseconds to 5 seconds.
   *
   * @param backoff the waits; if it throws, the last wait is repeated
   * @return this builder
   */
  public RetryBuilder backoff(Backoff backoff) {
    this.backoff = Objects.requireNonNull(backoff, "backoff");
    return this;
  }

  /**
   * Sets the time in which all attempts must begin, counted from the first one. The retry gives up
   * if its next wait would end after that time. Default: no limit.
   *
   * @param maxElapsed from 1 nanosecond to 366 days
   * @return this builder
   * @throws IllegalArgumentException if the duration is out of range
   */
  public RetryBuilder maxElapsed(Duration maxElapsed) {
    long nanos = ExponentialDelay.checked("maxElapsed", maxElapsed);
    if (nanos == 0) {
      throw new IllegalArgumentException("maxElapsed=PT0S, must be > 0");
    }
    maxElapsedNanos = nanos;
    return this;
  }

  /**
   * Sets the budget that pays for retries. Default: a budget of its own with the options of {@link
   * RetryBudget#ofDefaults}, large enough for all attempts of one call. Retries to the same service
   * should share one.
   *
   * @param budget the budget
   * @return this builder
   */
  public RetryBuilder budget(RetryBudget budget) {
    this.budget = Objects.requireNonNull(budget, "budget");
    withoutBudget = false;
    return this;
  }

  /**
   * Disables the retry budget. This is suitable for a fixed number of callers that each wait for
   * their response. With other traffic, unbudgeted retries prolong an overload; see {@link
   * RetryBudget}.
   *
   * @return this builder
   */
  public RetryBuilder withoutBudget() {
    withoutBudget = true;
    return this;
  }

  /**
   * Sets which exceptions are worth another attempt. Default: those that are {@linkplain
   * FailureKind#retryable retryable}. An {@code Error} is not retried by default.
   *
   * <p>The predicate decides about every exception, and sees it without a {@code
   * CompletionException} or {@code ExecutionException} around it. Only calls that a guard has
   * rejected or the caller has cancelled are never retried.
   *
   * @param predicate returns true for such exceptions; if it throws, the call is not retried
   * @return this builder
   */
  public RetryBuilder retryIf(Predicate<? super Throwable> predicate) {
    this.retryIf = Objects.requireNonNull(predicate, "predicate");
    return this;
  }

  /**
   * Sets which results are worth another attempt. Default: none. Replaced results go to {@link
   * #onRetry}. A blocking call then closes those that are {@link AutoCloseable}, before it waits,
   * so each attempt must return a new one. Asynchronous results may be shared, so they stay open.
   *
   * @param predicate returns true for such results and accepts null if a call returns it; if it
   *     throws, the call is not retried
   * @return this builder
   */
  public RetryBuilder retryIfResult(Predicate<? super @Nullable Object> predicate) {
    this.retryIfResult = Objects.requireNonNull(predicate, "predicate");
    return this;
  }

  /**
   * Sets a function that extracts a retry-after hint from an exception. The retry waits at least
   * that long. Default: no hint.
   *
   * @param hint returns a time, or null if the exception has none
   * @return this builder
   */
  public RetryBuilder retryAfter(Function<? super Throwable, ? extends @Nullable Duration> hint) {
    this.retryAfter = Objects.requireNonNull(hint, "hint");
    return this;
  }

  /**
   * Sets a function that extracts a retry-after hint from a result, for example from a {@code
   * Retry-After} header. Default: no hint.
   *
   * @param hint returns a time, or null if the result has none
   * @return this builder
   */
  public RetryBuilder retryAfterResult(
      Function<? super @Nullable Object, ? extends @Nullable Duration> hint) {
    this.retryAfterResult = Objects.requireNonNull(hint, "hint");
    return this;
  }

  /**
   * Adds a listener for retries. Listeners are called in the order in which they were added.
   *
   * @param listener called before each wait by the thread that noticed the failure; its exceptions
   *     are logged
   * @return this builder
   */
  public RetryBuilder onRetry(Consumer<? super RetryEvent> listener) {
    retryListeners.add(Objects.requireNonNull(listener, "listener"));
    return this;
  }

  /**
   * Adds a listener for calls that the retry gives up, whatever the reason: the attempts, the time
   * or the budget are exhausted, the exception is not retried, or the caller has left. Listeners
   * are called in the order in which they were added.
   *
   * @param listener called once for each such call, before the caller gets the outcome; its
   *     exceptions are logged
   * @return this builder
   */
  public RetryBuilder onGiveUp(Consumer<? super GiveUpEvent> listener) {
    giveUpListeners.add(Objects.requireNonNull(listener, "listener"));
    return this;
  }

  /**
   * Sets the time source. Default: {@link System#nanoTime}.
   *
   * @param ticker a monotonic time source, in nanoseconds from any origin; must not throw
   * @return this builder
   */
  public RetryBuilder ticker(LongSupplier ticker) {
    this.ticker = Objects.requireNonNull(ticker, "ticker");
    return this;
  }

  /**
   * Sets the source of randomness for the waits. Default: {@code ThreadLocalRandom}.
   *
   * @param random a thread-safe generator, which must not throw
   * @return this builder
   */
  public RetryBuilder random(RandomGenerator random) {
    this.random = Objects.requireNonNull(random, "random");
    return this;
  }

  /**
   * Sets the scheduler that times the waits of asynchronous calls. Default: a daemon thread that
   * all retries share. The scheduler is never shut down by this library.
   *
   * @param scheduler runs tasks after a delay; retries begin in its threads
   * @return this builder
   */
  public RetryBuilder scheduler(ScheduledExecutorService scheduler) {
    this.scheduler = Objects.requireNonNull(scheduler, "scheduler");
    return this;
  }

  /** Sets how a thread waits for nanoseconds, or an interrupt. For tests in virtual time. */
  RetryBuilder park(LongConsumer park) {
    this.park = park;
    return this;
  }

  private int attempts() {
    if (maxAttempts != UNSET) {
      return maxAttempts;
    }
    return maxElapsedNanos > 0 ? MAX_ATTEMPTS : DEFAULT_ATTEMPTS;
  }

  /**
   * Builds a retry.
   *
   * @return a new retry
   */
  public Retry build() {
    RetryBudget payer = budget;
    if (withoutBudget) {
      payer = null;
    } else if (payer == null) {
      int capacity = Math.max(DEFAULT_CAPACITY, maxAttempts);
      payer = RetryBudget.builder().capacity(capacity).ticker(ticker).build();
    }
    return new Retry(
        new Options(
            name,
            attempts(),
            backoff,
            maxElapsedNanos,
            payer,
            retryIf,
            retryIfResult,
            retryAfter,
            retryAfterResult,
            List.copyOf(retryListeners),
            List.copyOf(giveUpListeners),
            ticker,
            random,
            park,
            scheduler));
  }
}
