package io.ashlar.contracts.limits;

import io.ashlar.resilience.Call;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.Guard;
import io.ashlar.resilience.pipeline.Pipeline;
import io.ashlar.resilience.timeout.TimeLimiter;
import io.ashlar.resilience.timeout.TimeLimiterBuilder;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicLong;

/** Creates limits whose clock moves, and whose timers fire, only on request. */
final class LimitGuards implements AutoCloseable {
  /** Real timers wait this long once they are released. */
  static final Duration SHORT = Duration.ofMillis(5);

  static final Duration LONG = Duration.ofHours(1);

  enum Limit {
    NONE,
    TIME_LIMITER,
    IN_CALLER_THREAD,
    PIPELINE,
    BARE_DEADLINE,
    RPC_TIMEOUT,
    INTERRUPT
  }

  private final AtomicLong clock = new AtomicLong();
  private final CompletableFuture<Boolean> released = new CompletableFuture<>();
  private final ScheduledExecutorService timers = Executors.newSingleThreadScheduledExecutor();

  LimitGuards() {
    timers.execute(released::join);
  }

  Guard create(Limit limit, Duration time) {
    TimeLimiterBuilder limiter = TimeLimiter.builder(time).ticker(clock::get).scheduler(timers);
    return switch (limit) {
      case TIME_LIMITER -> limiter.executor(this::startWorker).build();
      case IN_CALLER_THREAD -> limiter.inCallerThread().build();
      case PIPELINE -> Pipeline.builder().deadline(time).ticker(clock::get).build();
      case BARE_DEADLINE -> new BareDeadline(Deadline.after(time, clock::get));
      case NONE, RPC_TIMEOUT, INTERRUPT -> Guard.none();
    };
  }

  /** The waiting caller is the timer of a blocking call, so it is held back too. */
  private void startWorker(Runnable task) {
    CompletableFuture.anyOf(
            released, CompletableFuture.runAsync(task, work -> new Thread(work).start()))
        .join();
  }

  void passShortLimit() {
    clock.addAndGet(SHORT.toNanos());
  }

  void releaseTimers() {
    released.complete(true);
  }

  @Override
  public void close() {
    timers.shutdownNow();
    releaseTimers();
  }

  private record BareDeadline(Deadline deadline) implements Guard {
    @Override
    public <T, X extends Exception> T call(Call<T, X> call) throws X {
      return deadline.call(call);
    }

    @Override
    public <T> CompletableFuture<T> callAsync(Call<? extends CompletionStage<T>, ?> call) {
      return deadline.callAsync(call);
    }
  }
}
