package io.ashlar.resilience;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.resilience.bulkhead.Bulkhead;
import io.ashlar.resilience.bulkhead.Criticality;
import io.ashlar.resilience.call.NestedGuards;
import io.ashlar.resilience.limiter.KeyedLimiter;
import io.ashlar.resilience.limiter.Limit;
import io.ashlar.resilience.limiter.Rate;
import io.ashlar.resilience.limiter.RateLimiter;
import io.ashlar.resilience.pipeline.Pipeline;
import io.ashlar.resilience.retry.Retry;
import io.ashlar.resilience.timeout.TimeLimiter;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.MDC;

/** The rules that every guard keeps. A new guard is added to {@link #guards}. */
class GuardContractTest {
  private static final Duration LONG = Duration.ofMinutes(10);
  private static final Limit LIMIT = Limit.tokenBucket(Rate.perSecond(1_000_000), 1_000_000);

  /** A guard, and how many of its permits are taken. */
  private record Subject(String name, Guard guard, IntSupplier inFlight) {
    Subject(String name, Guard guard) {
      this(name, guard, () -> 0);
    }

    @Override
    public String toString() {
      return name;
    }
  }

  private static Stream<Subject> guards() {
    Bulkhead bulkhead = Bulkhead.builder(4).build();

    Bulkhead shedder = Bulkhead.builder(4).targetDelay(Duration.ofMillis(5)).build();
    Bulkhead innermost = Bulkhead.builder(4).build();
    return Stream.of(
        new Subject("none", Guard.none()),
        new Subject("circuit breaker", CircuitBreaker.ofDefaults("stock")),
        new Subject("retry", Retry.builder().maxAttempts(1).build()),
        new Subject("time limiter", TimeLimiter.of(LONG)),
        new Subject("time limiter here", TimeLimiter.builder(LONG).inCallerThread().build()),
        new Subject("bulkhead", bulkhead, bulkhead::inFlight),
        new Subject("load shedder", shedder, shedder::inFlight),
        new Subject("criticality", shedder.forCriticality(Criticality.CRITICAL), shedder::inFlight),
        new Subject("rate limiter", RateLimiter.of(LIMIT)),
        new Subject("sliding log", RateLimiter.of(Limit.slidingLog(Rate.perSecond(1_000)))),
        new Subject("key", KeyedLimiter.builder(LIMIT).build().forKey("a")),
        new Subject("nested", Guard.none().around(innermost), innermost::inFlight),
        new Subject(
            "pipeline",
            Pipeline.builder()
                .deadline(LONG)
                .retry(Retry.builder().maxAttempts(1).build())
                .breaker(CircuitBreaker.ofDefaults("stock"))
                .timeLimiter(TimeLimiter.of(LONG))
                .bulkhead(innermost)
                .build(),
            innermost::inFlight));
  }

  private static void assertReturns(Subject subject) {
    Awaitility.await()
        .atMost(Duration.ofSeconds(20))
        .pollDelay(Duration.ZERO)
        .untilAsserted(() -> assertThat(subject.inFlight.getAsInt()).isZero());
  }

  @ParameterizedTest
  @MethodSource("guards")
  void returnsTheResult(Subject subject) throws Exception {
    Guard guard = subject.guard();
    AtomicInteger runs = new AtomicInteger();

    assertThat(guard.call(() -> 7)).isEqualTo(7);
    assertThat(guard.<String, RuntimeException>call(() -> null)).isNull();
    guard.run(runs::incrementAndGet);
    assertThat(guard.callAsync(() -> CompletableFuture.completedFuture(7)).get()).isEqualTo(7);

    assertThat(runs).hasValue(1);
    assertReturns(subject);
  }

  /** Checked exceptions and errors reach the caller as the same objects. */
  @ParameterizedTest
  @MethodSource("guards")
  void rethrowsTheCallsException(Subject subject) {
    Guard guard = subject.guard();
    IOException checked = new IOException("down");
    AssertionError error = new AssertionError("broken");

    assertThatThrownBy(() ->
            guard.call(() -> {
              throw checked;
            }))
        .isSameAs(checked);
    assertThatThrownBy(() ->
            guard.run(() -> {
              throw error;
            }))
        .isSameAs(error);
    assertThatThrownBy(() -> guard.callAsync(() -> CompletableFuture.failedFuture(checked)).get())
        .cause()
        .isSameAs(checked);

    assertReturns(subject);
  }

  /** Also if the call cannot be started, or returns no stage. */
  @ParameterizedTest
  @MethodSource("guards")
  void failsTheFutureAndNeverThrows(Subject subject) {
    Guard guard = subject.guard();
    IOException checked = new IOException("down");

    CompletableFuture<Integer> failed =
        guard.callAsync(() -> {
          throw checked;
        });
    CompletableFuture<Integer> none = guard.callAsync(() -> null);

    assertThatThrownBy(failed::get).cause().isSameAs(checked);
    assertThatThrownBy(none::get).hasCauseInstanceOf(NullPointerException.class);
    assertReturns(subject);
  }

  @ParameterizedTest
  @MethodSource("guards")
  void reportsAnInterruptAndKeepsTheFlag(Subject subject) throws Exception {
    Guard guard = subject.guard();
    CountDownLatch begun = new CountDownLatch(1);
    Background<Boolean> caller =
        Background.run(() -> {
          try {
            return guard.call(() -> {
              begun.countDown();
              new CountDownLatch(1).await();
              return false;
            });
          } catch (CallAbandonedException expected) {
            return Thread.currentThread().isInterrupted();
          }
        });
    assertThat(begun.await(20, TimeUnit.SECONDS)).isTrue();

    caller.interrupt();

    assertThat(caller.result()).isTrue();
    assertReturns(subject);
  }

  /** A caller may use {@code completeOnTimeout}. Others may wait for the future of the call. */
  @ParameterizedTest
  @MethodSource("guards")
  void leavesTheCallsFutureAloneWhenTheCallerCompletesItsOwn(Subject subject) {
    Guard guard = subject.guard();
    int before = subject.inFlight.getAsInt();
    CompletableFuture<Integer> shared = new CompletableFuture<>();
    AtomicInteger started = new AtomicInteger();
    CompletableFuture<Integer> future =
        guard.callAsync(() -> {
          started.incrementAndGet();
          return shared;
        });
    Awaitility.await().atMost(Duration.ofSeconds(20)).until(() -> started.get() == 1);
    int during = subject.inFlight.getAsInt();

    assertThat(future.complete(1)).isTrue();

    assertThat(shared).isNotDone();
    assertThat(subject.inFlight.getAsInt()).as("permits while the work goes on").isEqualTo(during);
    shared.complete(2);
    assertThat(future).isCompletedWithValue(1);
    Awaitility.await()
        .atMost(Duration.ofSeconds(20))
        .pollDelay(Duration.ZERO)
        .until(() -> subject.inFlight.getAsInt() == before);
  }

  @ParameterizedTest
  @MethodSource("guards")
  void cancelsAFutureThatMayBeCancelled(Subject subject) {
    Guard guard = subject.guard();
    CompletableFuture<Integer> own = new CompletableFuture<>();
    AtomicInteger started = new AtomicInteger();
    CompletableFuture<Integer> future =
        guard.callAsync(
            Call.cancellable(() -> {
              started.incrementAndGet();
              return own;
            }));
    Awaitility.await().atMost(Duration.ofSeconds(20)).until(() -> started.get() == 1);

    future.cancel(true);

    Awaitility.await()
        .atMost(Duration.ofSeconds(20))
        .pollDelay(Duration.ZERO)
        .until(own::isCancelled);
    assertReturns(subject);
  }

  @ParameterizedTest
  @MethodSource("guards")
  void makesTheCallInTheCallersContext(Subject subject) throws Exception {
    Guard guard = subject.guard();
    AtomicReference<List<Object>> there = new AtomicReference<>();
    Deadline deadline = Deadline.after(Duration.ofSeconds(30));
    MDC.put("request", "7");
    try {
      List<Object> here =
          deadline.call(() -> guard.call(() -> List.of(MDC.get("request"), left())));
      deadline
          .callAsync(() ->
              guard.callAsync(() -> {
                there.set(List.of(MDC.get("request"), left()));
                return CompletableFuture.completedFuture(1);
              }))
          .get();

      assertThat(here).containsExactly("7", true);
      assertThat(there.get()).containsExactly("7", true);
    } finally {
      MDC.clear();
    }
  }

  private static boolean left() {
    Deadline deadline = Deadline.current();
    return deadline != null && deadline.leftNanos() <= Duration.ofSeconds(30).toNanos();
  }

  @ParameterizedTest
  @MethodSource("guards")
  void mayBeNestedInItself(Subject subject) throws Exception {
    Guard guard = subject.guard();
    Guard twice = new NestedGuards(guard, guard);

    assertThat(twice.call(() -> 7)).isEqualTo(7);
    assertThat(twice.callAsync(() -> CompletableFuture.completedFuture(7)).get()).isEqualTo(7);
    assertReturns(subject);
  }

  @ParameterizedTest
  @MethodSource("guards")
  void rejectsNullImmediately(Subject subject) {
    Guard guard = subject.guard();
    assertThatThrownBy(() -> guard.call(null)).isInstanceOf(NullPointerException.class);
    assertThatThrownBy(() -> guard.run(null)).isInstanceOf(NullPointerException.class);
    assertThatThrownBy(() -> guard.callAsync(null)).isInstanceOf(NullPointerException.class);
    assertThatThrownBy(() -> guard.around(null)).isInstanceOf(NullPointerException.class);
    assertReturns(subject);
  }
}
