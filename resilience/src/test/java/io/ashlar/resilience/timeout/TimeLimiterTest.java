package io.ashlar.resilience.timeout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.resilience.Background;
import io.ashlar.resilience.Call;
import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.CallRejectedException;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.DeadlineExceededException;
import io.ashlar.resilience.ResilienceException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a time limiter promises, and the mistakes that timeouts are known for. */
@Tag("jdk")
class TimeLimiterTest {
  private static final Duration SHORT = Duration.ofMillis(100);
  private static final Duration LONG = Duration.ofHours(1);
  private static final Duration BOUND = Duration.ofSeconds(20);

  private static void await(CountDownLatch latch) throws InterruptedException {
    assertThat(latch.await(BOUND.toSeconds(), TimeUnit.SECONDS)).isTrue();
  }

  /** Lets the time start once the call has begun. Before, it would be rejected instead. */
  private static Executor waitingFor(CountDownLatch began) {
    return task -> {
      new Thread(task).start();
      Awaitility.await().atMost(BOUND).until(() -> began.getCount() == 0);
    };
  }

  /** The limits are so short that results arrive before, at and after them. */
  @Test
  void eachResultIsEitherReturnedOrClosedOnceWithoutAnInterrupt() {
    for (int micros = 1; micros < 600; micros += 2) {
      TimeLimiterBuilder builder = TimeLimiter.builder(Duration.ofNanos(1_000L * micros));
      TimeLimiter limiter = (micros % 3 == 0 ? builder.inCallerThread() : builder).build();
      boolean waitsForTheInterrupt = micros % 5 == 0;
      Queue<String> fates = new ConcurrentLinkedQueue<>();
      AutoCloseable resource = () -> fates.add(Thread.interrupted() ? "interrupted" : "closed");
      try {
        limiter.call(() -> {
          while (waitsForTheInterrupt && !Thread.currentThread().isInterrupted()) {
            LockSupport.park();
          }
          return resource;
        });
        assertThat(fates).isEmpty();
      } catch (TimeLimitExceededException late) {
        Awaitility.await()
            .pollInSameThread()
            .pollInterval(Duration.ofNanos(100_000))
            .atMost(BOUND)
            .until(() -> !fates.isEmpty());
        assertThat(fates).containsExactly("closed");
      } catch (CallRejectedException neverBegun) {
        assertThat(fates).isEmpty();
      }
    }
  }

  @Test
  void propagatesTheResultOrFailureUnchanged() throws Exception {
    TimeLimiter limiter = TimeLimiter.of(LONG);
    IOException failure = new IOException("down");

    assertThat(limiter.call(() -> 1)).isEqualTo(1);
    assertThatThrownBy(() ->
            limiter.call(() -> {
              throw failure;
            }))
        .isSameAs(failure);
    assertThatThrownBy(() ->
            limiter.call(() -> {
              throw new StackOverflowError("ours");
            }))
        .isInstanceOf(StackOverflowError.class);
    assertThat(limiter.exceeded()).isZero();
    assertThat(limiter.name()).isEqualTo("timeout");
    assertThat(limiter.limit()).isEqualTo(LONG);
    assertThat(limiter).hasToString("TimeLimiter[name=timeout, limit=PT1H]");
  }

  /** The call heeds no interrupt and ends when the test says so. */
  @Test
  void timesOutWhateverTheCallDoes() throws Exception {
    CountDownLatch end = new CountDownLatch(1);

    CountDownLatch began = new CountDownLatch(1);
    TimeLimiter limiter =
        TimeLimiter.builder(SHORT).name("stock").executor(waitingFor(began)).build();

    assertThatThrownBy(() ->
            limiter.call(() -> {
              began.countDown();
              while (true) {
                try {
                  await(end);
                  return "late";
                } catch (InterruptedException stubborn) {
                  Thread.yield();
                }
              }
            }))
        .isInstanceOfSatisfying(
            TimeLimitExceededException.class,
            e -> {
              assertThat(e.limit()).isEqualTo(SHORT);
              assertThat(e.name()).isEqualTo("stock");
              assertThat(e.getStackTrace()).isEmpty();
            })
        .hasMessage("time limit stock exceeded, limit=PT0.1S");

    assertThat(limiter.exceeded()).isEqualTo(1);

    end.countDown();
  }

  @Test
  void interruptsTheCallThatTakesTooLong() throws Exception {
    CountDownLatch began = new CountDownLatch(1);
    CountDownLatch interrupted = new CountDownLatch(1);
    TimeLimiter limiter = TimeLimiter.builder(SHORT).executor(waitingFor(began)).build();

    assertThatThrownBy(() ->
            limiter.call(() -> {
              began.countDown();
              try {
                new CountDownLatch(1).await();
              } catch (InterruptedException e) {
                interrupted.countDown();
              }
              return null;
            }))
        .isInstanceOf(TimeLimitExceededException.class);

    await(interrupted);
  }

  @Test
  void leavesNoInterruptBehindInTheThread() throws Exception {
    AtomicBoolean flagged = new AtomicBoolean();
    AtomicBoolean end = new AtomicBoolean();
    CountDownLatch inside = new CountDownLatch(1);
    AtomicReference<Background<Object>> worker = new AtomicReference<>();
    TimeLimiter limiter =
        TimeLimiter.builder(SHORT)
            .executor(task -> {
              worker.set(
                  Background.run(() -> {
                    task.run();
                    flagged.set(Thread.interrupted());
                    return null;
                  }));
              // The time begins when the call has: otherwise no thread may be there to interrupt.
              Awaitility.await().atMost(BOUND).until(() -> inside.getCount() == 0);
            })
            .build();

    assertThatThrownBy(() ->
            limiter.call(() -> {
              inside.countDown();
              while (!end.get()) {
                Thread.onSpinWait(); // notices no interrupt
              }
              return null;
            }))
        .isInstanceOf(TimeLimitExceededException.class);
    end.set(true);
    worker.get().result();

    assertThat(flagged).isFalse();
  }

  @Test
  void keepsAnInterruptThatCameBeforeItsOwn() {
    TimeLimiter limiter = TimeLimiter.builder(Duration.ofMillis(5)).inCallerThread().build();
    Thread.currentThread().interrupt();

    assertThatThrownBy(() ->
            limiter.run(() -> {
              while (limiter.exceeded() == 0) {
                Thread.onSpinWait();
              }
            }))
        .isInstanceOf(TimeLimitExceededException.class);

    assertThat(Thread.interrupted()).isTrue();
  }

  /** Fails in most runs if one limiter takes the interrupt of the other for that of the caller. */
  @Test
  @Tag("long")
  void leavesNoInterruptBehindWhenNestedLimitsExpireTogether() {
    TimeLimiter outer = TimeLimiter.builder(Duration.ofMillis(1)).inCallerThread().build();
    TimeLimiter inner = TimeLimiter.builder(LONG).inCallerThread().build();

    for (int i = 0; i < 2_000; i++) {
      assertThatThrownBy(() -> outer.run(() -> inner.run(() -> new CountDownLatch(1).await())))
          .isInstanceOf(ResilienceException.class);
      assertThat(Thread.interrupted()).as("interrupted after call %d", i).isFalse();
    }
  }

  /** Fails in most runs if the inner limiter clears the interrupt of the outer one. */
  @Test
  void outerInterruptSurvivesAnInnerTimeLimit() {
    TimeLimiter outer = TimeLimiter.builder(Duration.ofMillis(1)).inCallerThread().build();
    TimeLimiter inner = TimeLimiter.builder(LONG).inCallerThread().build();
    AtomicBoolean wentOn = new AtomicBoolean();

    for (int i = 0; i < 200 && !wentOn.get(); i++) {
      assertThatThrownBy(() ->
              outer.run(() -> {
                assertThatThrownBy(() -> inner.run(() -> new CountDownLatch(1).await()))
                    .isInstanceOf(ResilienceException.class);
                wentOn.set(!new CountDownLatch(1).await(20, TimeUnit.SECONDS));
              }))
          .isInstanceOf(ResilienceException.class);
    }

    assertThat(wentOn).isFalse();
  }

  @Test
  void interruptsTheCallWhenItsCallerIsInterrupted() throws Exception {
    TimeLimiter limiter = TimeLimiter.of(LONG);
    CountDownLatch inside = new CountDownLatch(1);
    CountDownLatch interrupted = new CountDownLatch(1);
    Background<Object> caller =
        Background.run(() ->
            limiter.call(() -> {
              inside.countDown();
              try {
                new CountDownLatch(1).await();
              } catch (InterruptedException e) {
                interrupted.countDown();
              }
              return null;
            }));
    await(inside);

    caller.interrupt();

    assertThat(caller.failure()).isInstanceOf(CallAbandonedException.class);
    await(interrupted);
    assertThat(limiter.exceeded()).isZero();
  }

  @Test
  void passesAStagesOutcomeOn() {
    TimeLimiter limiter = TimeLimiter.of(LONG);
    CompletableFuture<Integer> inner = new CompletableFuture<>();
    CompletableFuture<Integer> future = limiter.callAsync(() -> inner);
    IOException failure = new IOException("down");

    inner.complete(1);

    assertThat(future.join()).isEqualTo(1);
    assertThat(limiter.callAsync(() -> CompletableFuture.failedFuture(failure)))
        .failsWithin(BOUND)
        .withThrowableThat()
        .withCause(failure);
    CompletionStage<Object> dependent = CompletableFuture.failedFuture(failure).thenApply(x -> x);
    assertThatThrownBy(() -> limiter.callAsync(() -> dependent).join())
        .isInstanceOf(CompletionException.class)
        .hasCause(failure);
  }

  @Test
  void startsNoTimerForAFutureThatHasAlreadyFailed() {
    var rejectsTimers = new ScheduledThreadPoolExecutor(1);
    TimeLimiter limiter = TimeLimiter.builder(LONG).scheduler(rejectsTimers).build();
    rejectsTimers.shutdown();
    IOException failure = new IOException("down");

    assertThatThrownBy(
            () -> limiter.callAsync(() -> CompletableFuture.failedFuture(failure)).join())
        .hasCause(failure);
  }

  /** Fails if the time-out completes the stage it was given: the user sees an exception of ours. */
  @Test
  void completesOnlyItsOwnFuture() {
    TimeLimiter limiter = TimeLimiter.of(SHORT);
    CompletableFuture<Integer> users = new CompletableFuture<>();

    CompletableFuture<Integer> future = limiter.callAsync(() -> users);

    assertThat(future).isNotSameAs(users);
    assertThatThrownBy(future::join).hasCauseInstanceOf(TimeLimitExceededException.class);
    assertThat(users).as("others may wait for it").isNotDone();
    assertThat(limiter.exceeded()).isEqualTo(1);
  }

  @Test
  void cancelsTheStageWhenItsResultIsCancelled() {
    TimeLimiter limiter = TimeLimiter.of(LONG);
    CompletableFuture<Integer> users = new CompletableFuture<>();
    CompletableFuture<Integer> future = limiter.callAsync(Call.cancellable(() -> users));

    future.cancel(true);

    assertThat(users).isCancelled();
    assertThatThrownBy(future::join).isInstanceOf(CancellationException.class);
  }

  @Test
  void failsItsFutureAndNeverThrows() throws Exception {
    TimeLimiter limiter = TimeLimiter.of(LONG);
    assertThatThrownBy(() ->
            limiter
                .callAsync(() -> {
                  throw new IllegalStateException("broken");
                })
                .join())
        .hasCauseInstanceOf(IllegalStateException.class);
    assertThatThrownBy(() -> limiter.callAsync(() -> null).join())
        .hasCauseInstanceOf(NullPointerException.class);

    var closed = Executors.newSingleThreadScheduledExecutor();
    closed.shutdown();
    CompletableFuture<Integer> users = new CompletableFuture<>();
    CompletableFuture<Integer> future =
        TimeLimiter.builder(LONG)
            .scheduler(closed)
            .build()
            .callAsync(Call.cancellable(() -> users));

    assertThatThrownBy(future::join).hasCauseInstanceOf(RejectedExecutionException.class);
    assertThat(users).isCancelled();
  }

  @Test
  void letsAStageThatCannotBeCancelledRun() {
    TimeLimiter limiter = TimeLimiter.builder(SHORT).build();
    CompletableFuture<String> source = new CompletableFuture<>();
    CompletionStage<String> minimal = source.minimalCompletionStage();

    CompletableFuture<String> future = limiter.callAsync(() -> minimal);

    assertThatThrownBy(future::join).hasCauseInstanceOf(TimeLimitExceededException.class);
    assertThat(source.complete("late")).isTrue();
  }

  @Test
  void doesNotUseTheCommonPool() throws Exception {
    AtomicReference<String> thread = new AtomicReference<>("");
    TimeLimiter limiter = TimeLimiter.of(SHORT);

    TimeLimiter patient = TimeLimiter.of(LONG);
    patient.call(() -> {
      thread.set(Thread.currentThread().getName());
      return Thread.currentThread().isDaemon();
    });

    assertThat(thread.get()).startsWith("ashlar-call-");
    CompletableFuture<Object> future = limiter.callAsync(CompletableFuture::new);
    CompletableFuture<String> teller = future.handle((r, e) -> Thread.currentThread().getName());
    assertThat(teller.join())
        .satisfiesAnyOf(
            name -> assertThat(name).startsWith("ashlar-call-"),
            name -> assertThat(name).isEqualTo(Thread.currentThread().getName()));
  }

  @Test
  void usesTheExecutorItIsGiven() throws Exception {
    ExecutorService own = Executors.newSingleThreadExecutor(body -> new Thread(body, "own"));
    try {
      TimeLimiter limiter = TimeLimiter.builder(LONG).executor(own).build();

      assertThat(limiter.call(() -> Thread.currentThread().getName())).isEqualTo("own");
    } finally {
      own.shutdown();
    }
  }

  @Test
  void dropsALateResultOfTheCallersThread() {

    TimeLimiter limiter = TimeLimiter.builder(SHORT).inCallerThread().build();

    assertThatThrownBy(() ->
            limiter.call(() -> {
              while (!Thread.currentThread().isInterrupted()) {
                Thread.onSpinWait();
              }
              return "late";
            }))
        .isInstanceOf(TimeLimitExceededException.class);

    assertThat(limiter.exceeded()).isEqualTo(1);
  }

  /** The executor never begins the call. Fails if that is counted as a slow service. */
  @Test
  void rejectsACallThatHasNotBegunInTime() {
    TimeLimiter limiter = TimeLimiter.builder(SHORT).executor(task -> {}).build();
    TimeLimiter patient = TimeLimiter.builder(LONG).executor(task -> {}).build();

    assertThatThrownBy(() -> limiter.call(() -> 1)).isInstanceOf(CallRejectedException.class);
    assertThatThrownBy(() -> Deadline.after(SHORT).call(() -> patient.call(() -> 1)))
        .isInstanceOf(DeadlineExceededException.class);

    assertThat(limiter.exceeded()).isZero();
  }

  @Test
  void rejectsInvalidOptions() {
    assertThatThrownBy(() -> TimeLimiter.of(Duration.ofSeconds(-1)))
        .hasMessageStartingWith("limit=PT-1S");
    assertThatThrownBy(() -> TimeLimiter.of(Duration.ZERO)).hasMessageStartingWith("limit=PT0S");
    assertThatThrownBy(() -> TimeLimiter.of(Duration.ofDays(367)))
        .hasMessageStartingWith("limit=PT8808H");
    assertThatThrownBy(() -> TimeLimiter.of(null)).hasMessage("limit");
    assertThatThrownBy(() -> TimeLimiter.builder(LONG).name(" ")).hasMessageContaining("blank");
    assertThatThrownBy(() -> TimeLimiter.builder(LONG).executor(null)).hasMessage("executor");
    assertThatThrownBy(() -> TimeLimiter.builder(LONG).scheduler(null)).hasMessage("scheduler");

    assertThatThrownBy(() -> TimeLimiter.of(LONG).call(null)).hasMessage("call");
    assertThatThrownBy(() -> TimeLimiter.of(LONG).callAsync(null)).hasMessage("call");
  }

  /**
   * What hangs on one time-out waits for another one. Fails if it runs in the thread that tells the
   * time: the other is reported when this one has given up.
   */
  @Test
  void blockedTimeoutCallbackDoesNotDelayOtherTimeouts() {
    TimeLimiter limiter = TimeLimiter.of(Duration.ofMillis(300));
    CountDownLatch both = new CountDownLatch(2);
    List<CompletableFuture<Boolean>> waits = new ArrayList<>();

    for (int i = 0; i < 2; i++) {
      waits.add(
          limiter
              .callAsync(CompletableFuture<Object>::new)
              .handle((result, failure) -> {
                both.countDown();
                return isOver(both);
              }));
    }

    assertThat(waits).allSatisfy(wait -> assertThat(wait.join()).isTrue());
  }

  private static boolean isOver(CountDownLatch latch) {
    try {
      return latch.await(10, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void createsNoPlatformThreadForAVirtualCaller() throws Exception {
    TimeLimiter shared = TimeLimiter.of(Duration.ofMinutes(1));
    FutureTask<Thread> caller = new FutureTask<>(() -> shared.call(Thread::currentThread));

    Thread.startVirtualThread(caller);

    assertThat(caller.get().isVirtual()).isTrue();
  }
}
