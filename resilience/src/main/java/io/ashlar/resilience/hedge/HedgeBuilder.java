package io.ashlar.resilience.hedge;

import io.ashlar.resilience.call.SharedThreads;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Builds a {@link Hedge}. All shares are numbers from 0 to 1. Not thread-safe. */
public final class HedgeBuilder {
  private static final Duration LONGEST = Duration.ofDays(1);
  private static final int MAX_ATTEMPTS = 10;
  private static final double LOWEST_SHARE = 0.001;
  private static final int LARGEST_RESERVE = 1_000_000;

  /** All options, checked. */
  record Options(
      String name,
      Executor executor,
      @Nullable Consumer<? super HedgeEvent> listener,
      @Nullable Consumer<? super @Nullable Object> unclaimed,
      ScheduledExecutorService scheduler,
      int maxAttempts,
      double quantile,
      int samples,
      long delayNanos,
      long shareMillis,
      int reserve,
      LongSupplier ticker) {}

  private final ScheduledExecutorService scheduler;
  private String name = "hedge";
  private Executor executor = SharedThreads.LIKE_THE_CALLER;
  private @Nullable Consumer<? super HedgeEvent> listener;
  private @Nullable Consumer<? super @Nullable Object> unclaimed;
  private int maxAttempts = 2;
  private double quantile = 0.95;
  private int samples = 200;
  private long delayNanos;
  private long shareMillis = 50;
  private int reserve = 10;
  private LongSupplier ticker = System::nanoTime;

  HedgeBuilder(ScheduledExecutorService scheduler) {
    this.scheduler = scheduler;
  }

  /**
   * Sets the name, for metrics and messages. Default: {@code "hedge"}.
   *
   * @param name a non-blank string
   * @return this builder
   * @throws IllegalArgumentException if the name is blank
   */
  public HedgeBuilder name(String name) {
    Objects.requireNonNull(name, "name");
    if (name.isBlank()) {
      throw new IllegalArgumentException("name=\"" + name + "\", must not be blank");
    }
    this.name = name;
    return this;
  }

  /**
   * Sets the executor that makes the attempts of {@link Hedge#call}, for example one with virtual
   * threads. Default: daemon threads that all hedges share. The executor is never shut down by this
   * library.
   *
   * @param executor runs tasks in other threads
   * @return this builder
   */
  public HedgeBuilder executor(Executor executor) {
    this.executor = Objects.requireNonNull(executor, "executor");
    return this;
  }

  /**
   * Sets the number of attempts, including the first one. Default: 2.
   *
   * @param attempts from 2 to 10
   * @return this builder
   * @throws IllegalArgumentException if the number is out of range
   */
  public HedgeBuilder maxAttempts(int attempts) {
    if (attempts < 2 || attempts > MAX_ATTEMPTS) {
      throw new IllegalArgumentException(
          "maxAttempts=" + attempts + ", must be from 2 to " + MAX_ATTEMPTS);
    }
    maxAttempts = attempts;
    return this;
  }

  /**
   * Starts another attempt after a fixed time. Replaces {@link #afterQuantile}.
   *
   * @param delay from 0 to one day
   * @return this builder
   * @throws IllegalArgumentException if the duration is out of range
   */
  public HedgeBuilder after(Duration delay) {
    Objects.requireNonNull(delay, "delay");
    if (delay.isNegative() || delay.compareTo(LONGEST) > 0) {
      throw new IllegalArgumentException("delay=" + delay + ", must be from 0 to " + LONGEST);
    }
    delayNanos = delay.toNanos();
    quantile = 0;
    return this;
  }

  /**
   * Starts another attempt when a call takes longer than most recent calls. Default: longer than 95
   * % of them, computed after every 200 calls, and for the first time after 20. Before that, no
   * attempts are added. The estimated quantile can be up to 12.5 % too high.
   *
   * @param share the fraction of faster calls, above 0 and below 1
   * @param calls the number of calls between two computations, at least 10
   * @return this builder
   * @throws IllegalArgumentException if an argument is out of range
   */
  public HedgeBuilder afterQuantile(double share, int calls) {
    if (!(share > 0 && share < 1)) {
      throw new IllegalArgumentException("share=" + share + ", must be between 0 and 1");
    }
    if (calls < 10) {
      throw new IllegalArgumentException("calls=" + calls + ", must be >= 10");
    }
    quantile = share;
    samples = calls;
    return this;
  }

  /**
   * Limits the number of extra attempts. Default: 0.05 for each call, with a reserve of up to 10
   * attempts that starts empty.
   *
   * @param share extra attempts for each call, from 0.001 to 1
   * @param reserve the number of attempts that can be saved up, from 1 to 1,000,000
   * @return this builder
   * @throws IllegalArgumentException if an argument is out of range, for example because the share
   *     is a percentage
   */
  public HedgeBuilder maxExtra(double share, int reserve) {
    if (!(share >= LOWEST_SHARE && share <= 1)) {
      throw new IllegalArgumentException(
          "share=" + share + ", must be from " + LOWEST_SHARE + " to 1");
    }
    if (reserve < 1 || reserve > LARGEST_RESERVE) {
      throw new IllegalArgumentException(
          "reserve=" + reserve + ", must be from 1 to " + LARGEST_RESERVE);
    }
    shareMillis = Math.round(share * Hedge.ATTEMPT);
    this.reserve = reserve;
    return this;
  }

  /**
   * Sets a listener for extra attempts. Default: none.
   *
   * @param listener called by the scheduler's thread before each extra attempt; its exceptions are
   *     logged
   * @return this builder
   */
  public HedgeBuilder onExtraAttempt(Consumer<? super HedgeEvent> listener) {
    this.listener = Objects.requireNonNull(listener, "listener");
    return this;
  }

  /**
   * Sets a consumer of results that reach no caller because another attempt was faster, for example
   * to close them. Default: they are dropped.
   *
   * @param consumer runs in the thread that produced the result; its exceptions are logged
   * @return this builder
   */
  public HedgeBuilder onUnclaimed(Consumer<? super @Nullable Object> consumer) {
    this.unclaimed = Objects.requireNonNull(consumer, "consumer");
    return this;
  }

  /**
   * Sets the time source. Default: {@link System#nanoTime}.
   *
   * @param ticker a monotonic time source, in nanoseconds from any origin
   * @return this builder
   */
  public HedgeBuilder ticker(LongSupplier ticker) {
    this.ticker = Objects.requireNonNull(ticker, "ticker");
    return this;
  }

  /**
   * Builds a hedge.
   *
   * @return a new hedge
   */
  public Hedge build() {
    return new Hedge(
        new Options(
            name,
            executor,
            listener,
            unclaimed,
            scheduler,
            maxAttempts,
            quantile,
            samples,
            delayNanos,
            shareMillis,
            reserve,
            ticker));
  }
}
