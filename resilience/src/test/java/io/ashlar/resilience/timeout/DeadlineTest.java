package io.ashlar.resilience.timeout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.resilience.Background;
import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.DeadlineExceededException;
import io.ashlar.resilience.VirtualTime;
import io.ashlar.resilience.retry.Backoff;
import io.ashlar.resilience.retry.Retry;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A point in time that applies to all work for the same caller. */
@Tag("jdk")
class DeadlineTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final VirtualTime clock = new VirtualTime();
  private final AtomicInteger calls = new AtomicInteger();

  @Test
  void isCurrentInsideItsCall() throws Exception {
    Deadline deadline = Deadline.after(SECOND, clock);

    assertThat(Deadline.current()).isNull();
    assertThat(deadline.call(Deadline::current)).isSameAs(deadline);
    assertThat(deadline.call(Deadline::current)).isSameAs(deadline);
    assertThat(Deadline.current()).isNull();
    clock.advance(Duration.ofMillis(400));
    assertThat(deadline.leftNanos()).isEqualTo(600_000_000);
    assertThat(deadline).hasToString("Deadline[left=PT0.6S]");
    assertThat(deadline.hasPassed()).isFalse();
    clock.advance(Duration.ofMillis(600));
    assertThat(deadline.hasPassed()).isTrue();
    assertThat(Deadline.after(SECOND).leftNanos()).isPositive();
  }

  @Test
  void neverExtendsAnEnclosingDeadline() throws Exception {
    Deadline outer = Deadline.after(SECOND, clock);
    Deadline later = Deadline.after(SECOND.multipliedBy(2), clock);
    Deadline sooner = Deadline.after(SECOND.dividedBy(2), clock);

    outer.call(() -> {
      assertThat(later.call(Deadline::current)).isSameAs(outer);
      assertThat(sooner.call(Deadline::current)).isSameAs(sooner);
      assertThat(Deadline.current()).isSameAs(outer);
      return null;
    });

    assertThat(Deadline.current()).isNull();
  }

  @Test
  void isClearedWhenTheCallThrows() {
    Deadline deadline = Deadline.after(SECOND, clock);

    assertThatThrownBy(() ->
            deadline.call(() -> {
              throw new IOException("down");
            }))
        .isInstanceOf(IOException.class);

    assertThat(Deadline.current()).isNull();
  }

  /** Fails if it is compared by value: nanoseconds wrap around. */
  @Test
  void survivesTheWrapOfNanoseconds() {
    clock.set(Long.MAX_VALUE - 5);
    Deadline deadline = Deadline.after(Duration.ofNanos(10), clock);

    assertThat(deadline.hasPassed()).isFalse();
    clock.set(Long.MIN_VALUE + 3);
    assertThat(deadline.leftNanos()).isEqualTo(1);
    clock.advance(1);
    assertThat(deadline.hasPassed()).isTrue();
  }

  @Test
  void mustBePassedToAnotherThreadExplicitly() throws Exception {
    Deadline deadline = Deadline.after(SECOND, clock);

    Deadline there = Background.run(() -> deadline.call(Deadline::current)).result();
    Deadline without = deadline.call(() -> Background.run(Deadline::current).result());

    assertThat(there).isSameAs(deadline);
    assertThat(without).isNull();
  }

  @Test
  void propagatesThroughATimeLimiter() throws Exception {
    TimeLimiter limiter = TimeLimiter.builder(SECOND).ticker(clock).build();
    Deadline sooner = Deadline.after(Duration.ofMillis(900), clock);

    assertThat(limiter.call(() -> Deadline.current().leftNanos())).isEqualTo(1_000_000_000);
    assertThat(sooner.call(() -> limiter.call(Deadline::current))).isSameAs(sooner);
    assertThat(sooner.call(() -> limiter.callAsync(DeadlineTest::inAStage).join()))
        .isSameAs(sooner);
  }

  private static CompletableFuture<Deadline> inAStage() {
    return CompletableFuture.completedFuture(Deadline.current());
  }

  @Test
  void endsTheWaitOfATimeLimiter() {
    // A call that has not begun in time is rejected instead. So the clock stands still, and the
    // wait starts once the call has begun.
    Deadline deadline = Deadline.after(Duration.ofMillis(20), clock);
    TimeLimiter limiter =
        TimeLimiter.builder(Duration.ofHours(1))
            .executor(task -> {
              new Thread(task).start();
              Awaitility.await().until(() -> calls.get() == 1);
            })
            .build();
    CompletableFuture<Integer> never = new CompletableFuture<>();

    assertThatThrownBy(
            () -> deadline.call(() -> limiter.call(() -> calls.incrementAndGet() + never.get())))
        .isInstanceOf(CallAbandonedException.class);
    assertThatThrownBy(() -> deadline.callAsync(() -> limiter.callAsync(() -> never)).join())
        .hasCauseInstanceOf(CallAbandonedException.class);
    assertThat(limiter.exceeded()).as("its own limit").isZero();
  }

  @Test
  void timeLimiterRejectsCallsAfterTheDeadline() {
    TimeLimiter limiter = TimeLimiter.builder(SECOND).name("stock").build();
    Deadline over = Deadline.after(SECOND, clock);
    clock.advance(SECOND);

    assertThatThrownBy(() -> over.call(() -> limiter.call(calls::incrementAndGet)))
        .isInstanceOf(DeadlineExceededException.class)
        .hasMessage("the deadline passed before stock made the call");
    assertThatThrownBy(() ->
            over.call(() ->
                    limiter.callAsync(
                        () -> CompletableFuture.completedFuture(calls.incrementAndGet())))
                .join())
        .hasCauseInstanceOf(DeadlineExceededException.class);
    assertThat(calls).hasValue(0);
  }

  @Test
  void endsARetryWhoseWaitWouldEndLater() {
    Retry retry =
        Retry.builder()
            .maxAttempts(10)
            .backoff(Backoff.fixed(Duration.ofMillis(400)))
            .withoutBudget()
            .ticker(clock)
            .build();
    Deadline deadline = Deadline.after(SECOND, clock);

    assertThatThrownBy(() ->
            deadline.call(() ->
                retry.call(() -> {
                  calls.incrementAndGet();
                  clock.advance(Duration.ofMillis(700));
                  throw new IOException("down");
                })))
        .isInstanceOf(IOException.class);

    assertThat(calls).hasValue(1);
    assertThat(retry.stats().exhausted()).isEqualTo(1);
  }

  @Test
  void propagatesToAsynchronousRetries() {
    Retry retry = Retry.builder().backoff(Backoff.none()).withoutBudget().ticker(clock).build();
    Deadline deadline = Deadline.after(SECOND, clock);

    Deadline seen = deadline.call(() -> retry.callAsync(this::failsAtFirst)).join();

    assertThat(seen).isSameAs(deadline);
  }

  private CompletableFuture<Deadline> failsAtFirst() {
    return calls.incrementAndGet() == 1
        ? CompletableFuture.failedFuture(new IOException("down"))
        : CompletableFuture.completedFuture(Deadline.current());
  }

  @Test
  void rejectsInvalidArguments() {
    assertThatThrownBy(() -> Deadline.after(Duration.ZERO)).hasMessageStartingWith("time=PT0S");
    assertThatThrownBy(() -> Deadline.after(null)).hasMessage("time");
    assertThatThrownBy(() -> Deadline.at(0, null)).hasMessage("ticker");
    Deadline deadline = Deadline.after(SECOND);
    assertThatThrownBy(() -> deadline.call(null)).hasMessage("call");
    assertThatThrownBy(() -> deadline.call(null)).hasMessage("call");
    assertThatThrownBy(() -> TimeLimiter.builder(SECOND).ticker(null)).hasMessage("ticker");
  }
}
