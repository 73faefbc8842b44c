package io.ashlar.resilience.pipeline;

import io.ashlar.resilience.Call;
import io.ashlar.resilience.CallRejectedException;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.DeadlineExceededException;
import io.ashlar.resilience.Guard;
import io.ashlar.resilience.Outcome;
import io.ashlar.resilience.ResilienceEvent;
import io.ashlar.resilience.adaptive.AdaptiveBulkhead;
import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.resilience.bulkhead.Bulkhead;
import io.ashlar.resilience.call.AbandonedWork;
import io.ashlar.resilience.call.Calls;
import io.ashlar.resilience.call.GuardedFuture;
import io.ashlar.resilience.limiter.RateLimiter;
import io.ashlar.resilience.retry.Retry;
import io.ashlar.resilience.timeout.TimeLimitExceededException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One guard around the rest of the pipeline.
 *
 * <p>Each commonly used guard has its own stage type, which does what the guard's own method {@code
 * call} does, but passes the same call object to the next stage. This way nothing is allocated, and
 * each call site sees one type. For all others, and for asynchronous calls, the rest of the
 * pipeline is wrapped in a lambda.
 */
sealed interface Stage {
  /** Makes a call through this stage and all further ones. */
  <T extends @Nullable Object, X extends Exception> T run(Call<T, X> call) throws X;

  /** Starts an asynchronous call. Every exception fails the stage. */
  <T extends @Nullable Object> CompletionStage<T> begin(Call<? extends CompletionStage<T>, ?> call);

  /** The call itself. */
  record Innermost() implements Stage {
    @Override
    public <T extends @Nullable Object, X extends Exception> T run(Call<T, X> call) throws X {
      return Calls.make(call);
    }

    @Override
    public <T extends @Nullable Object> CompletionStage<T> begin(
        Call<? extends CompletionStage<T>, ?> call) {
      return Calls.begin(call);
    }
  }

  /** Any guard. */
  record GuardStage(Guard guard, Stage next) implements Stage {
    @Override
    public <T extends @Nullable Object, X extends Exception> T run(Call<T, X> call) throws X {
      return guard.call(() -> next.run(call));
    }

    @Override
    public <T extends @Nullable Object> CompletableFuture<T> begin(
        Call<? extends CompletionStage<T>, ?> call) {
      return guard.callAsync(() -> next.begin(call));
    }
  }

  /** Notifies a listener of rejections and timeouts. */
  record ListenerStage(Consumer<? super ResilienceEvent> listener, AtomicLong failures, Stage next)
      implements Stage {
    private static final Logger LOG = LoggerFactory.getLogger(Pipeline.class);

    @Override
    public <T extends @Nullable Object, X extends Exception> T run(Call<T, X> call) throws X {
      try {
        return next.run(call);
      } catch (CallRejectedException | TimeLimitExceededException failure) {
        notifyListener(failure);
        throw failure;
      }
    }

    @Override
    public <T extends @Nullable Object> CompletionStage<T> begin(
        Call<? extends CompletionStage<T>, ?> call) {
      CompletionStage<T> stage = next.begin(call);
      return Calls.hasSucceeded(stage)
          ? stage
          : new GuardedFuture<T>() {
            @Override
            protected void onResult(@Nullable Object result, @Nullable Throwable failure) {
              notifyListener(failure);
            }
          }.follow(stage);
    }

    private void notifyListener(@Nullable Throwable failure) {
      try {
        if (failure instanceof CallRejectedException rejection) {
          listener.accept(new RejectionEvent(rejection.name(), rejection));
        } else if (failure instanceof TimeLimitExceededException late) {
          listener.accept(new TimeoutEvent(late.name(), late.limit()));
        }
      } catch (Throwable broken) {
        // Any exception: the call has ended, and its own outcome must reach the caller.
        logFailure(broken);
      }
    }

    /**
     * Counts all failures and logs the 1st, 2nd, 4th, 8th..., so that they do not flood the log.
     */
    private void logFailure(Throwable failure) {
      long count = failures.incrementAndGet();
      if ((count & (count - 1)) == 0) {
        LOG.atWarn()
            .addKeyValue("count", count)
            .setCause(failure)
            .log("the listener of a pipeline failed, {} such failures so far", count);
      }
    }
  }

  /** The time for all attempts together. */
  record DeadlineStage(long limitNanos, LongSupplier ticker, Stage next) implements Stage {
    @Override
    public <T extends @Nullable Object, X extends Exception> T run(Call<T, X> call) throws X {
      return deadline().call(() -> next.run(call));
    }

    @Override
    public <T extends @Nullable Object> CompletableFuture<T> begin(
        Call<? extends CompletionStage<T>, ?> call) {
      try {
        return deadline().callAsync(() -> next.begin(call));
      } catch (RuntimeException rejection) {
        return CompletableFuture.failedFuture(rejection);
      }
    }

    private Deadline deadline() {
      Deadline outer = Deadline.current();
      if (outer != null && outer.hasPassed()) {
        throw new DeadlineExceededException("pipeline");
      }
      return Deadline.at(ticker.getAsLong() + limitNanos, ticker);
    }
  }

  /** Retries failed calls. Each attempt passes through the further stages. */
  record RetryStage(Retry retry, Stage next) implements Stage {
    @Override
    public <T extends @Nullable Object, X extends Exception> T run(Call<T, X> call) throws X {
      long start = retry.startNanos();
      T result;
      try {
        result = next.run(call);
      } catch (Throwable failure) {
        if (retry.isFinal(null, failure)) {
          throw failure;
        }
        return retry.retryAfterFirstAttempt(() -> next.run(call), start, null, failure);
      }
      return retry.isFinal(result, null)
          ? result
          : retry.retryAfterFirstAttempt(() -> next.run(call), start, result, null);
    }

    @Override
    public <T extends @Nullable Object> CompletableFuture<T> begin(
        Call<? extends CompletionStage<T>, ?> call) {
      return retry.callAsync(() -> next.begin(call));
    }
  }

  /** The rest of the pipeline as a guard. */
  record Remainder(Stage next) implements Guard {
    @Override
    public <T extends @Nullable Object, X extends Exception> T call(Call<T, X> call) throws X {
      return next.run(call);
    }

    @Override
    public <T extends @Nullable Object> CompletableFuture<T> callAsync(
        Call<? extends CompletionStage<T>, ?> call) {
      return next.begin(call).toCompletableFuture();
    }
  }

  /**
   * Rejects calls to a failing service.
   *
   * @param aroundQueues the breaker around the further stages if they can make a call wait, or null
   */
  record BreakerStage(CircuitBreaker breaker, @Nullable Guard aroundQueues, Stage next)
      implements Stage {
    @Override
    public <T extends @Nullable Object, X extends Exception> T run(Call<T, X> call) throws X {
      if (aroundQueues != null && breaker.measuresLatency()) {
        return aroundQueues.call(call);
      }
      long permit = breaker.acquire();
      long start = breaker.startNanos();
      T result;
      try {
        result = next.run(call);
      } catch (Throwable failure) {
        breaker.release(permit, start, breaker.outcomeOf(null, failure));
        throw failure;
      }
      breaker.release(permit, start, breaker.outcomeOf(result, null));
      return result;
    }

    @Override
    public <T extends @Nullable Object> CompletableFuture<T> begin(
        Call<? extends CompletionStage<T>, ?> call) {
      return aroundQueues != null && breaker.measuresLatency()
          ? aroundQueues.callAsync(call)
          : breaker.callAsync(() -> next.begin(call));
    }
  }

  /** Limits how often calls are made. */
  record RateLimiterStage(RateLimiter limiter, Stage next) implements Stage {
    @Override
    public <T extends @Nullable Object, X extends Exception> T run(Call<T, X> call) throws X {
      limiter.acquire();
      return next.run(call);
    }

    @Override
    public <T extends @Nullable Object> CompletableFuture<T> begin(
        Call<? extends CompletionStage<T>, ?> call) {
      return limiter.callAsync(() -> next.begin(call));
    }
  }

  /** Limits how many calls run concurrently. */
  record BulkheadStage(Bulkhead bulkhead, Stage next) implements Stage {
    @Override
    public <T extends @Nullable Object, X extends Exception> T run(Call<T, X> call) throws X {
      bulkhead.acquire();
      long mark = AbandonedWork.mark();
      try {
        return next.run(call);
      } finally {
        if (AbandonedWork.isNone(mark)) {
          bulkhead.release();
        } else {
          AbandonedWork.after(mark, bulkhead::release);
        }
      }
    }

    @Override
    public <T extends @Nullable Object> CompletableFuture<T> begin(
        Call<? extends CompletionStage<T>, ?> call) {
      return bulkhead.callAsync(() -> next.begin(call));
    }
  }

  /** Limits how many calls run concurrently, using an adaptive limit. */
  record AdaptiveBulkheadStage(AdaptiveBulkhead bulkhead, Stage next) implements Stage {
    @Override
    public <T extends @Nullable Object, X extends Exception> T run(Call<T, X> call) throws X {
      long permit = bulkhead.acquire();
      long mark = AbandonedWork.mark();
      T result;
      try {
        result = next.run(call);
      } catch (Throwable failure) {
        release(mark, permit, bulkhead.outcomeOf(failure));
        throw failure;
      }
      release(mark, permit, bulkhead.outcomeOf(null));
      return result;
    }

    private void release(long mark, long permit, Outcome outcome) {
      if (AbandonedWork.isNone(mark)) {
        bulkhead.release(permit, outcome);
      } else {
        AbandonedWork.after(mark, () -> bulkhead.release(permit, outcome));
      }
    }

    @Override
    public <T extends @Nullable Object> CompletableFuture<T> begin(
        Call<? extends CompletionStage<T>, ?> call) {
      return bulkhead.callAsync(() -> next.begin(call));
    }
  }
}
