package io.ashlar.resilience.pipeline;

import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.Guard;
import io.ashlar.resilience.ResilienceEvent;
import io.ashlar.resilience.adaptive.AdaptiveBulkhead;
import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.resilience.bulkhead.Bulkhead;
import io.ashlar.resilience.hedge.Hedge;
import io.ashlar.resilience.limiter.RateLimiter;
import io.ashlar.resilience.retry.Retry;
import io.ashlar.resilience.shedding.Criticality;
import io.ashlar.resilience.shedding.LoadShedder;
import io.ashlar.resilience.timeout.TimeLimiter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Builds a {@link Pipeline} from at most one guard of each kind. The order in which they are added
 * does not matter. Not thread-safe.
 */
public final class PipelineBuilder {
  private static final Duration LONGEST = Duration.ofDays(366);

  private @Nullable Duration deadline;
  private @Nullable Retry retry;
  private @Nullable Hedge hedge;
  private @Nullable CircuitBreaker breaker;
  private @Nullable RateLimiter rateLimiter;
  private @Nullable TimeLimiter timeLimiter;
  private @Nullable LoadShedder shedder;
  private Criticality criticality = Criticality.NORMAL;
  private @Nullable Bulkhead bulkhead;
  private @Nullable AdaptiveBulkhead adaptive;
  private LongSupplier ticker = System::nanoTime;
  private @Nullable Consumer<? super ResilienceEvent> listener;

  PipelineBuilder() {}

  /**
   * Limits the total time of all attempts by setting a {@link Deadline} for the other guards.
   * Without a time limiter, it does not end a call that hangs.
   *
   * @param limit from 1 nanosecond to 366 days
   * @return this builder
   * @throws IllegalArgumentException if the limit is out of range
   */
  public PipelineBuilder deadline(Duration limit) {
    Objects.requireNonNull(limit, "limit");
    if (limit.isNegative() || limit.isZero() || limit.compareTo(LONGEST) > 0) {
      throw new IllegalArgumentException("limit=" + limit + ", must be from 1 ns to " + LONGEST);
    }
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
   * Adds a hedge. Blocking calls then run in its threads.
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
   * Adds a load shedder. Pipelines of different criticality may share one.
   *
   * @param shedder queues calls above its limit and rejects those that wait too long
   * @param criticality the class of this pipeline's calls
   * @return this builder
   */
  public PipelineBuilder shedder(LoadShedder shedder, Criticality criticality) {
    this.shedder = Objects.requireNonNull(shedder, "shedder");
    this.criticality = Objects.requireNonNull(criticality, "criticality");
    return this;
  }

  /**
   * Adds a bulkhead with a fixed limit. Replaces an adaptive one.
   *
   * @param bulkhead limits how many calls run concurrently
   * @return this builder
   */
  public PipelineBuilder bulkhead(Bulkhead bulkhead) {
    this.bulkhead = Objects.requireNonNull(bulkhead, "bulkhead");
    this.adaptive = null;
    return this;
  }

  /**
   * Adds an adaptive bulkhead. Replaces one with a fixed limit.
   *
   * @param bulkhead limits how many calls run concurrently
   * @return this builder
   */
  public PipelineBuilder bulkhead(AdaptiveBulkhead bulkhead) {
    this.adaptive = Objects.requireNonNull(bulkhead, "bulkhead");
    this.bulkhead = null;
    return this;
  }

  /**
   * Sets the time source of {@link #deadline}. Default: {@link System#nanoTime}. The other parts
   * keep their own.
   *
   * @param ticker a monotonic time source, in nanoseconds from any origin
   * @return this builder
   */
  public PipelineBuilder ticker(LongSupplier ticker) {
    this.ticker = Objects.requireNonNull(ticker, "ticker");
    return this;
  }

  /**
   * Sets a listener for rejected calls and exceeded time limits. Default: none.
   *
   * @param listener called by the calling thread; its exceptions are logged. Put an {@code
   *     EventStream} in front of a slow listener
   * @return this builder
   */
  public PipelineBuilder onEvent(Consumer<? super ResilienceEvent> listener) {
    this.listener = Objects.requireNonNull(listener, "listener");
    return this;
  }

  /**
   * Builds the pipeline.
   *
   * @return a new pipeline
   * @throws IllegalStateException if it has no part
   */
  public Pipeline build() {
    List<Object> parts = new ArrayList<>();
    Stage stage = new Stage.Innermost();
    if (timeLimiter != null) {
      stage = new Stage.GuardStage(added(timeLimiter, parts), stage);
    }
    if (bulkhead != null && timeLimiter != null) {
      stage = new Stage.GuardStage(added(bulkhead, parts).withMaxWait(timeLimiter.limit()), stage);
    } else if (bulkhead != null) {
      stage = new Stage.BulkheadStage(added(bulkhead, parts), stage);
    } else if (adaptive != null) {
      stage = new Stage.AdaptiveBulkheadStage(added(adaptive, parts), stage);
    }
    if (shedder != null) {
      parts.add(0, shedder);
      Guard guard =
          timeLimiter == null
              ? shedder.forCriticality(criticality)
              : shedder.forCriticality(criticality, timeLimiter.limit());
      stage = new Stage.GuardStage(guard, stage);
    }

    if (rateLimiter != null) {
      stage = new Stage.RateLimiterStage(added(rateLimiter, parts), stage);
    }
    if (breaker != null) {
      boolean mayQueue = rateLimiter != null || shedder != null || bulkhead != null;
      stage =
          new Stage.BreakerStage(
              added(breaker, parts),
              mayQueue ? breaker.around(new Stage.Remainder(stage)) : null,
              stage);
    }
    if (hedge != null) {
      stage = new Stage.GuardStage(added(hedge, parts), stage);
    }
    if (retry != null) {
      stage = new Stage.RetryStage(added(retry, parts), stage);
    }
    if (deadline != null) {
      long nanos = deadline.toNanos();
      parts.add(0, "Deadline[limit=" + deadline + "]");
      stage = new Stage.DeadlineStage(nanos, ticker, stage);
    }
    if (parts.isEmpty()) {
      throw new IllegalStateException("no part: add at least one");
    }
    if (listener != null) {
      stage = new Stage.ListenerStage(listener, new AtomicLong(), stage);
    }
    return new Pipeline(stage, parts);
  }

  private static <P> P added(P part, List<Object> parts) {
    parts.add(0, part);
    return part;
  }
}
