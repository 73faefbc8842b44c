package io.ashlar.resilience.retry;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.resilience.Call;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.VirtualTime;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.MDC;

/** Retries of asynchronous calls. */
@Tag("jdk")
class RetryStageTest {
  private static final Duration LONG = Duration.ofHours(1);

  private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1);
  private final Queue<CompletableFuture<String>> begun = new ArrayDeque<>();

  @AfterEach
  void stop() {
    timer.shutdownNow();
  }

  private CompletableFuture<String> begin() {
    CompletableFuture<String> attempt = new CompletableFuture<>();
    begun.add(attempt);
    return attempt;
  }

  private RetryBuilder builder() {
    return Retry.builder().backoff(Backoff.none()).withoutBudget().scheduler(timer);
  }

  private static CompletableFuture<String> failed(Throwable failure) {
    return CompletableFuture.failedFuture(failure);
  }

  @Test
  void beginsNoAttemptIfTheDeadlinePassesDuringTheBackoff() {
    VirtualTime clock = new VirtualTime();
    CompletableFuture<Void> timerMayRun = new CompletableFuture<>();
    timer.execute(timerMayRun::join);
    CompletableFuture<String> future =
        Deadline.after(LONG, clock).callAsync(() -> builder().build().callAsync(this::begin));
    begun.remove().completeExceptionally(new IOException("down"));

    clock.advance(LONG);
    timerMayRun.complete(null);

    assertThatThrownBy(() -> future.get(20, SECONDS)).hasRootCauseMessage("down");
    assertThat(begun).isEmpty();
  }

  @Test
  void startsEachAttemptInTheCallersContext() {
    List<String> requests = new CopyOnWriteArrayList<>();
    MDC.put("request", "7");
    CompletableFuture<String> future;
    try {
      future =
          builder()
              .build()
              .callAsync(() -> {
                requests.add(MDC.get("request"));
                return requests.size() < 3
                    ? failed(new IOException("down"))
                    : CompletableFuture.completedFuture("result");
              });
    } finally {
      MDC.clear();
    }

    assertThat(future).succeedsWithin(Duration.ofSeconds(20)).isEqualTo("result");
    assertThat(requests).containsExactly("7", "7", "7");
  }

  @Test
  void retriesUntilItSucceeds() {
    Retry retry = builder().build();
    int[] calls = new int[1];

    CompletableFuture<String> future =
        retry.callAsync(() ->
            ++calls[0] < 3
                ? failed(new CompletionException(new IOException("down")))
                : CompletableFuture.completedFuture("result"));

    assertThat(future).succeedsWithin(Duration.ofSeconds(20)).isEqualTo("result");
    assertThat(calls[0]).isEqualTo(3);
    assertThat(retry.stats()).isEqualTo(new RetryStats(2, 1, 0, 0, 0));
  }

  @Test
  void propagatesTheLastFailureUnchanged() {
    IOException failure = new IOException("down");

    CompletableFuture<String> future = builder().build().callAsync(() -> failed(failure));

    assertThat(future).failsWithin(Duration.ofSeconds(20)).withThrowableThat().withCause(failure);
  }

  @Test
  void treatsASynchronousExceptionAsAFailedAttempt() {
    Retry retry = builder().build();

    CompletableFuture<String> future =
        retry.callAsync(() -> {
          throw new IllegalStateException("down");
        });

    assertThatThrownBy(future::join).hasCauseInstanceOf(IllegalStateException.class);
    assertThat(retry.stats().retries()).isEqualTo(2);
    assertThatThrownBy(() -> builder().build().callAsync(() -> null).join())
        .hasCauseInstanceOf(NullPointerException.class);
  }

  @Test
  void cancelsTheAttemptInProgress() {
    CompletableFuture<String> future = builder().build().callAsync(Call.cancellable(this::begin));

    future.cancel(true);

    assertThat(begun.remove()).isCancelled();
    assertThat(begun).isEmpty();
    assertThatThrownBy(future::join).isInstanceOf(CancellationException.class);
  }

  /** Fails if a cancellation leaves the timer: another attempt is made for no caller. */
  @Test
  void cancelsTheWait() {
    timer.setRemoveOnCancelPolicy(true);
    Retry retry = builder().backoff(Backoff.fixed(LONG)).build();
    CompletableFuture<String> future = retry.callAsync(this::begin);
    begun.remove().completeExceptionally(new IOException("down"));
    assertThat(timer.getQueue()).hasSize(1);

    future.cancel(true);

    assertThat(timer.getQueue()).isEmpty();
    assertThat(begun).isEmpty();
  }

  @Test
  void givesUpWhenTheWaitCannotBeScheduled() {
    ScheduledExecutorService closed = Executors.newSingleThreadScheduledExecutor();
    closed.shutdown();
    IOException failure = new IOException("down");

    CompletableFuture<String> future =
        builder().scheduler(closed).build().callAsync(() -> failed(failure));

    assertThatThrownBy(future::join).hasCause(failure);
  }

  @Test
  void usesASharedTimerByDefault() {
    int[] calls = new int[1];

    CompletableFuture<String> future =
        Retry.builder()
            .backoff(Backoff.none())
            .build()
            .callAsync(() ->
                ++calls[0] < 2
                    ? failed(new IOException("down"))
                    : CompletableFuture.completedFuture(Thread.currentThread().getName()));

    assertThat(future).succeedsWithin(Duration.ofSeconds(20)).asString().startsWith("ashlar-call-");
    assertThatThrownBy(() -> builder().scheduler(null)).hasMessage("scheduler");
    assertThatThrownBy(() -> builder().build().callAsync(null)).hasMessage("call");
  }

  /** The caller leaves after the wait has ended, but before the client has returned its future. */
  @Test
  void cancelsAnAttemptThatIsJustStarting() {
    CompletableFuture<String> first = new CompletableFuture<>();
    CompletableFuture<String> second = new CompletableFuture<>();
    AtomicReference<CompletableFuture<String>> future = new AtomicReference<>();
    future.set(
        Retry.builder()
            .backoff(Backoff.none())
            .build()
            .callAsync(
                Call.cancellable(() -> {
                  if (!first.isDone()) {
                    return first;
                  }
                  future.get().cancel(true);
                  return second;
                })));

    first.completeExceptionally(new IOException("down"));

    assertThat(second.exceptionally(failure -> "cancelled")).succeedsWithin(Duration.ofSeconds(20));
    assertThat(second).isCancelled();
  }
}
