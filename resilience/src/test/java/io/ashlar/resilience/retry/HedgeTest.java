package io.ashlar.resilience.retry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.resilience.Call;
import io.ashlar.resilience.ResilienceException;
import io.ashlar.resilience.VirtualTime;
import io.ashlar.resilience.limiter.RateLimitedException;
import io.ashlar.testkit.simulation.Simulation;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A second attempt against tail latency. */
@Tag("jdk")
class HedgeTest {
  private static final Duration BOUND = Duration.ofSeconds(20);

  private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1);
  private final List<CompletableFuture<String>> attempts = new ArrayList<>();

  /** The reply of a service whose handler has met a rate limit. */
  private static final class RemoteRateLimitException extends ResilienceException {
    private static final long serialVersionUID = 1L;

    RemoteRateLimitException() {
      super("exhausted", new RateLimitedException("quota", 1, 1), /* stackTrace= */ false);
    }
  }

  @AfterEach
  void stop() {
    timer.shutdownNow();
  }

  private synchronized CompletableFuture<String> begin() {
    CompletableFuture<String> attempt = new CompletableFuture<>();
    attempts.add(attempt);
    return attempt;
  }

  private synchronized CompletableFuture<String> attempt(int index) {
    return attempts.get(index);
  }

  private synchronized int begun() {
    return attempts.size();
  }

  private Hedge hedge(Duration delay, int most) {
    return Hedge.builder(timer)
        .after(delay)
        .maxAttempts(most)
        .budget(
            RetryBudget.builder().perSuccess(1).capacity(100).oneFreeEvery(Duration.ZERO).build())
        .build();
  }

  private void awaitBegun(int number) {
    Awaitility.await().atMost(BOUND).until(() -> begun() == number);
  }

  @Test
  void namedHedgeNeedsNoScheduler() {
    Hedge hedge = Hedge.builder("stock").after(Duration.ofMillis(1)).build();
    CompletableFuture<String> future = hedge.callAsync(this::begin);
    awaitBegun(2);

    attempt(1).complete("second");

    assertThat(future.join()).isEqualTo("second");
    assertThat(hedge.name()).isEqualTo("stock");
  }

  @Test
  void beginsASecondAttemptAndCancelsTheLoser() {
    Hedge hedge = hedge(Duration.ofMillis(1), 2);
    CompletableFuture<String> future = hedge.callAsync(Call.cancellable(this::begin));
    awaitBegun(2);

    attempt(1).complete("second");

    assertThat(future.join()).isEqualTo("second");
    assertThat(attempt(0)).isCancelled();
    assertThat(hedge.extraAttempts()).isEqualTo(1);
    assertThat(hedge.wonByExtra()).isEqualTo(1);
  }

  @Test
  void reportsEachExtraAttempt() {
    Hedge hedge =
        Hedge.builder(timer)
            .name("twice")
            .after(Duration.ofMillis(1))
            .budget(
                RetryBudget.builder().perSuccess(1).capacity(1).oneFreeEvery(Duration.ZERO).build())
            .ticker(new VirtualTime())
            .build();

    CompletableFuture<String> future = hedge.callAsync(Call.cancellable(this::begin));
    awaitBegun(2);
    attempt(0).complete("first");

    assertThat(future.join()).isEqualTo("first");
  }

  @Test
  void beginsNoSecondAttemptWhenTheFirstIsQuick() {
    timer.setRemoveOnCancelPolicy(true);
    Hedge hedge = hedge(Duration.ofHours(1), 2);
    CompletableFuture<String> future = hedge.callAsync(Call.cancellable(this::begin));

    attempt(0).complete("first");

    assertThat(future.join()).isEqualTo("first");
    assertThat(timer.getQueue()).isEmpty();
    assertThat(hedge.extraAttempts()).isZero();
    assertThat(hedge.wonByExtra()).isZero();
  }

  @Test
  void waitsForTheOtherWhenOneFails() {
    CompletableFuture<String> future =
        hedge(Duration.ofMillis(1), 2).callAsync(Call.cancellable(this::begin));
    awaitBegun(2);

    attempt(0).completeExceptionally(new IOException("first"));
    assertThat(future).isNotDone();
    attempt(1).complete("second");

    assertThat(future.join()).isEqualTo("second");
  }

  @Test
  void reportsTheFirstFailureWhenAllAttemptsFail() {
    CompletableFuture<String> future =
        hedge(Duration.ofMillis(1), 2).callAsync(Call.cancellable(this::begin));
    awaitBegun(2);

    attempt(1).completeExceptionally(new IOException("came first"));
    attempt(0).completeExceptionally(new IOException("came second"));

    assertThatThrownBy(future::join).hasRootCauseMessage("came first");
  }

  @Test
  void rejectionInsideTheServiceDoesNotHideTheOtherFailure() {
    CompletableFuture<String> future =
        hedge(Duration.ofMillis(1), 2).callAsync(Call.cancellable(this::begin));
    awaitBegun(2);
    Throwable reply = new RemoteRateLimitException();

    attempt(1).completeExceptionally(reply);
    attempt(0).completeExceptionally(new IOException("came second"));

    assertThatThrownBy(future::join).hasRootCauseMessage("came second");
  }

  @Test
  void ignoresALateLosingAttempt() {
    CompletableFuture<String> stubborn =
        new CompletableFuture<>() {
          @Override
          public boolean cancel(boolean mayInterrupt) {
            return false;
          }
        };
    boolean[] second = new boolean[1];
    CompletableFuture<String> future =
        hedge(Duration.ofMillis(1), 2)
            .callAsync(() -> {
              if (second[0]) {
                return CompletableFuture.completedFuture("second");
              }
              second[0] = true;
              return stubborn;
            });
    assertThat(future.join()).isEqualTo("second");

    stubborn.completeExceptionally(new IOException("late"));

    assertThat(future.join()).isEqualTo("second");
  }

  @Test
  void skipsExtraAttemptsWhenTheBudgetIsEmpty() {
    RetryBudget budget = RetryBudget.builder().capacity(1).oneFreeEvery(Duration.ZERO).build();
    Hedge hedge = Hedge.builder(timer).after(Duration.ZERO).budget(budget).build();
    hedge.callAsync(this::begin);
    awaitBegun(2);
    CompletableFuture<String> second = hedge.callAsync(this::begin);
    Awaitility.await().atMost(BOUND).until(() -> hedge.unaffordable() == 1);

    attempt(2).complete("second");

    assertThat(second).isCompletedWithValue("second");
    assertThat(hedge.extraAttempts()).isEqualTo(1);
    assertThat(budget.balance()).isEqualTo(0.1);
    assertThatThrownBy(() -> hedge.call(() -> 1)).hasMessageEndingWith("use callAsync");
  }

  @Test
  void cancelsAllAttemptsWhenItIsCancelled() {
    CompletableFuture<String> future =
        hedge(Duration.ofMillis(1), 2).callAsync(Call.cancellable(this::begin));
    awaitBegun(2);

    future.cancel(true);

    assertThat(attempt(0)).isCancelled();
    assertThat(attempt(1)).isCancelled();
  }

  @Test
  void treatsASynchronousExceptionAsAFailedAttempt() {
    Hedge hedge = hedge(Duration.ofHours(1), 2);

    assertThatThrownBy(() ->
            hedge
                .callAsync(() -> {
                  throw new IllegalStateException("broken");
                })
                .join())
        .hasCauseInstanceOf(IllegalStateException.class);
    timer.shutdownNow();
    CompletableFuture<String> future = hedge.callAsync(Call.cancellable(this::begin));
    attempt(0).complete("alone");
    assertThat(future.join()).isEqualTo("alone");
  }

  @Test
  void supportsAStageThatCannotBeCancelled() {
    CompletableFuture<String> inner = new CompletableFuture<>();

    CompletableFuture<String> future =
        hedge(Duration.ofHours(1), 2)
            .callAsync(() -> {
              return new CompletableFuture<String>() {
                {
                  inner.thenAccept(this::complete);
                }

                @Override
                public CompletableFuture<String> toCompletableFuture() {
                  throw new UnsupportedOperationException();
                }
              };
            });
    inner.complete("done");

    assertThat(future.join()).isEqualTo("done");
  }

  @Test
  void makesUpToMaxAttempts() {
    Hedge hedge = hedge(Duration.ofMillis(1), 3);
    hedge.callAsync(() -> CompletableFuture.completedFuture("saves an attempt up")).join();
    CompletableFuture<String> future = hedge.callAsync(Call.cancellable(this::begin));
    awaitBegun(3);

    attempt(2).complete("third");

    assertThat(future.join()).isEqualTo("third");
    assertThat(attempt(0)).isCancelled();
    assertThat(attempt(1)).isCancelled();
  }

  @Test
  void cancelsAnAttemptThatBeginsAsTheCallIsCancelled() {
    List<CompletableFuture<String>> future = new CopyOnWriteArrayList<>();
    CompletableFuture<String> tooLate = new CompletableFuture<>();
    AtomicInteger calls = new AtomicInteger();

    future.add(
        hedge(Duration.ofMillis(1), 3)
            .callAsync(
                Call.cancellable(() -> {
                  if (calls.getAndIncrement() == 0) {
                    return new CompletableFuture<>();
                  }
                  Awaitility.await().atMost(BOUND).until(() -> !future.isEmpty());
                  future.get(0).cancel(true);
                  return tooLate;
                })));

    Awaitility.await().atMost(BOUND).until(tooLate::isCancelled);
    assertThat(future.get(0)).isCancelled();
  }

  @Test
  void completesImmediatelyIfTheCallDoes() {
    Hedge hedge = hedge(Duration.ZERO, 2);

    assertThat(hedge.callAsync(() -> CompletableFuture.completedFuture("now")).join())
        .isEqualTo("now");

    assertThat(timer.getQueue()).isEmpty();
    assertThat(hedge.unaffordable()).isZero();
  }

  @Test
  void treatsANullStageAsAFailure() {
    CompletableFuture<String> future = hedge(Duration.ofHours(1), 2).callAsync(() -> null);

    assertThatThrownBy(future::join).hasRootCauseMessage("the call's stage");
  }

  @Test
  void propagatesTheUnwrappedFailure() {
    CompletableFuture<String> first = new CompletableFuture<>();
    CompletableFuture<String> future =
        hedge(Duration.ofHours(1), 2).callAsync(() -> first.thenApply(text -> text + "!"));

    first.completeExceptionally(new IOException("down"));

    assertThatThrownBy(future::join).hasCauseInstanceOf(IOException.class);
  }

  @Test
  void learnsTheDelayFromItsCalls() {
    VirtualTime clock = new VirtualTime();
    // A real timer would begin a second attempt whenever this thread stalls for the learned delay.
    ScheduledExecutorService neverFires = Simulation.of(0).executor();
    Hedge hedge = Hedge.builder(neverFires).afterQuantile(0.9, 100).ticker(clock).build();
    assertThat(hedge.delayNanos()).isEqualTo(-1);

    for (int i = 0; i < 200; i++) {
      CompletableFuture<String> future = hedge.callAsync(Call.cancellable(this::begin));
      clock.advance(Duration.ofMillis(i % 100 + 1));
      attempt(i).complete("done");
      future.join();
    }

    assertThat(hedge.delayNanos())
        .isBetween(Duration.ofMillis(88).toNanos(), Duration.ofMillis(90).toNanos() * 9 / 8);
    assertThat(hedge)
        .hasToString("Hedge[name=hedge, maxAttempts=2, delayNanos=" + hedge.delayNanos() + "]");
  }

  @Test
  void followsTheLatestLatencies() {
    LatencyQuantile median = new LatencyQuantile(.5, 10);

    median.add(100);
    assertThat(median.nanos()).as("too few to know").isEqualTo(-1);
    median.add(100);
    assertThat(median.nanos()).isBetween(100L, 112L);
    for (int i = 0; i < 20; i++) {
      median.add(1_000);
    }

    assertThat(median.nanos()).isBetween(1_000L, 1_125L);
  }

  @Test
  void quantileErrorIsAtMostAnEighth() {
    for (long nanos = 0; nanos < 100_000; nanos++) {
      long highest = LatencyQuantile.highest(LatencyQuantile.bucketOf(nanos));
      assertThat(highest).isBetween(nanos, nanos + nanos / 8);
    }
    for (int bits = 17; bits < 63; bits++) {
      long nanos = (1L << bits) + (1L << (bits - 2)) + 5;
      long highest = LatencyQuantile.highest(LatencyQuantile.bucketOf(nanos));
      assertThat(highest).isBetween(nanos, nanos + nanos / 8);
    }
  }

  @Test
  void rejectsInvalidOptions() {
    HedgeBuilder builder = Hedge.builder(timer);

    assertThatThrownBy(() -> Hedge.builder((ScheduledExecutorService) null))
        .hasMessage("scheduler");
    assertThatThrownBy(() -> builder.name(" ")).hasMessage("name=\" \", must not be blank");
    assertThatThrownBy(() -> builder.maxAttempts(1)).hasMessageStartingWith("maxAttempts=1");
    assertThatThrownBy(() -> builder.maxAttempts(11)).hasMessageStartingWith("maxAttempts=11");
    assertThatThrownBy(() -> builder.after(Duration.ofDays(2))).hasMessageStartingWith("delay=");
    assertThatThrownBy(() -> builder.after(null)).hasMessage("delay");
    assertThatThrownBy(() -> builder.afterQuantile(1, 100)).hasMessageStartingWith("quantile=");
    assertThatThrownBy(() -> builder.afterQuantile(0.95, 9)).hasMessageStartingWith("calls=9");
    assertThatThrownBy(() -> builder.after(Duration.ofNanos(-1)))
        .hasMessageStartingWith("delay=PT-0.");
    assertThatThrownBy(() -> builder.afterQuantile(0, 100)).hasMessageStartingWith("quantile=");
    assertThatThrownBy(() -> builder.ticker(null)).hasMessage("ticker");
    assertThatThrownBy(() -> builder.build().callAsync(null)).hasMessage("call");
  }
}
