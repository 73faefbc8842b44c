package io.ashlar.resilience.bulkhead;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.resilience.Background;
import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Calls in threads of a pool, and the mistakes that such pools are known for. */
@Tag("jdk")
class PoolBulkheadTest {
  private static final Duration LONG = Duration.ofMinutes(10);
  private static final Duration SHORT = Duration.ofMillis(50);
  private static final Duration BOUND = Duration.ofSeconds(20);

  private final AtomicReference<Object> unclaimed = new AtomicReference<>();
  private final PoolBulkhead pool = builder().onUnclaimed(unclaimed::set).build();
  private final CountDownLatch gate = new CountDownLatch(1);

  private static PoolBulkheadBuilder builder() {
    return PoolBulkhead.builder(1).name("stock").queue(1).closeTimeout(Duration.ZERO);
  }

  @AfterEach
  void close() {
    gate.countDown();
    pool.close();
  }

  /** Hangs until the gate opens and ignores interrupts. */
  private String hang() {
    while (true) {
      try {
        gate.await();
        return "late";
      } catch (InterruptedException ignored) {
        Thread.yield();
      }
    }
  }

  private static void awaitRunning(PoolBulkhead pool, int calls) {
    Awaitility.await().atMost(BOUND).until(() -> pool.inFlight() == calls);
  }

  private CompletableFuture<String> occupy(PoolBulkhead pool) {
    CountDownLatch begun = new CountDownLatch(1);
    CompletableFuture<String> hanging =
        pool.callAsync(() -> {
          begun.countDown();
          return CompletableFuture.completedFuture(hang());
        });
    Awaitility.await().atMost(BOUND).until(() -> begun.getCount() == 0);
    return hanging;
  }

  private static CompletableFuture<Integer> submit(PoolBulkhead pool, int result) {
    return pool.callAsync(() -> CompletableFuture.completedFuture(result));
  }

  @Test
  void runsCallsInItsOwnDaemonThreads() {
    Thread thread = pool.call(Thread::currentThread);

    assertThat(thread.getName()).isEqualTo("stock-1");
    assertThat(thread.isDaemon()).isTrue();
    assertThat(pool.name()).isEqualTo("stock");
    assertThat(pool.inFlight()).isZero();
  }

  /** Red when the permit returns after the result. */
  @Test
  void releasesThePermitBeforeReturningTheResult() {
    try (PoolBulkhead tight = PoolBulkhead.builder(1).build()) {
      for (int i = 0; i < 1_000; i++) {
        assertThat(tight.call(() -> 1)).isEqualTo(1);
      }
    }
  }

  @Test
  void rejectsCallsWhenTheQueueIsFull() {
    CompletableFuture<String> hanging = occupy(pool);
    CompletableFuture<Integer> waiting = submit(pool, 2);

    assertThat(pool).hasToString("PoolBulkhead[name=stock, threads=1, inFlight=1, waiting=1]");
    assertThatThrownBy(() -> pool.call(() -> 3)).isInstanceOf(BulkheadFullException.class);
    assertThat(submit(pool, 3)).isCompletedExceptionally();

    gate.countDown();
    assertThat(hanging).succeedsWithin(BOUND).isEqualTo("late");
    assertThat(waiting).succeedsWithin(BOUND).isEqualTo(2);
  }

  /** The call runs on and keeps its permit. Red when its result is lost. */
  @Test
  void abandonsACallWhenTheDeadlinePasses() {
    CountDownLatch begun = new CountDownLatch(1);
    Thread caller = Thread.currentThread();
    // A call that has not begun in time is rejected instead, so the time starts once it has.
    Deadline deadline =
        Deadline.after(
            SHORT,
            () -> {
              if (caller.equals(Thread.currentThread()) && pool.inFlight() == 1) {
                Awaitility.await().atMost(BOUND).until(() -> begun.getCount() == 0);
              }
              return 0;
            });

    assertThatThrownBy(() ->
            deadline.call(() ->
                pool.call(() -> {
                  begun.countDown();
                  return hang();
                })))
        .isInstanceOf(CallAbandonedException.class);

    assertThat(pool.inFlight()).isEqualTo(1);
    gate.countDown();
    awaitRunning(pool, 0);
    Awaitility.await().atMost(BOUND).until(() -> "late".equals(unclaimed.get()));
  }

  @Test
  void interruptsTheCallOfAnInterruptedCaller() {
    CountDownLatch begun = new CountDownLatch(1);
    AtomicBoolean interrupted = new AtomicBoolean();
    Background<Boolean> caller =
        Background.run(() ->
            pool.call(() -> {
              begun.countDown();
              try {
                gate.await();
              } catch (InterruptedException e) {
                interrupted.set(true);
              }
              return true;
            }));
    Awaitility.await().atMost(BOUND).until(() -> begun.getCount() == 0);

    caller.interrupt();

    assertThat(caller.failure()).isInstanceOf(CallAbandonedException.class);
    Awaitility.await().atMost(BOUND).untilTrue(interrupted);
    awaitRunning(pool, 0);
  }

  /** Red when a call that no caller wants is made, or keeps its place. */
  @Test
  void forgetsAWaitingCallThatIsCancelled() {
    occupy(pool);
    AtomicBoolean made = new AtomicBoolean();
    CompletableFuture<Boolean> waiting =
        pool.callAsync(() -> CompletableFuture.completedFuture(made.getAndSet(true)));

    waiting.cancel(true);

    assertThat(pool.waiting()).isZero();
    CompletableFuture<Integer> next = submit(pool, 2);
    gate.countDown();
    assertThat(next).succeedsWithin(BOUND).isEqualTo(2);
    assertThat(made).isFalse();
  }

  @Test
  void rethrowsTheCallsException() {
    CancellationException own = new CancellationException("of something else");

    assertThatThrownBy(() ->
            pool.call(() -> {
              throw new IOException("theirs");
            }))
        .isInstanceOf(IOException.class);
    assertThatThrownBy(() ->
            pool.call(() -> {
              throw own;
            }))
        .isSameAs(own);
    assertThat(
            pool.callAsync(() -> {
              throw new IOException("theirs");
            }))
        .failsWithin(BOUND)
        .withThrowableOfType(ExecutionException.class)
        .withCauseInstanceOf(IOException.class);
    awaitRunning(pool, 0);
  }

  @Test
  void waitsForRunningCallsWhenItIsClosed() {
    PoolBulkhead patient = builder().closeTimeout(LONG).build();
    CompletableFuture<String> running = occupy(patient);
    Background<Boolean> closing =
        Background.run(
                () -> {
                  patient.close();
                  return true;
                })
            .awaitBlocked();

    gate.countDown();

    assertThat(closing.result()).isTrue();
    assertThat(running).succeedsWithin(BOUND).isEqualTo("late");
  }

  @Test
  void failsAllCallsWhenItIsClosed() {
    CountDownLatch begun = new CountDownLatch(1);
    Background<Boolean> running =
        Background.run(() ->
            pool.call(() -> {
              begun.countDown();
              gate.await();
              return true;
            }));
    Awaitility.await().atMost(BOUND).until(() -> begun.getCount() == 0);
    CompletableFuture<Integer> waiting = submit(pool, 2);

    pool.close();
    pool.close();

    assertThat(running.failure())
        .isInstanceOf(IllegalStateException.class)
        .hasMessage("pool bulkhead stock is closed");
    assertThat(waiting)
        .failsWithin(BOUND)
        .withThrowableOfType(ExecutionException.class)
        .withCauseInstanceOf(IllegalStateException.class);
    assertThatThrownBy(() -> pool.call(() -> 1)).hasMessage("pool bulkhead stock is closed");
    assertThat(submit(pool, 1)).isCompletedExceptionally();
    awaitRunning(pool, 0);
  }

  @Test
  void keepsTheInterruptOfTheThreadThatClosesIt() {
    PoolBulkhead patient = builder().closeTimeout(LONG).build();
    occupy(patient);

    Thread.currentThread().interrupt();
    patient.close();

    assertThat(Thread.interrupted()).isTrue();
  }

  /** Red when a permit is lost each time. */
  @Test
  void losesNoPermitWhenNoThreadCanBeCreated() {
    AtomicInteger requests = new AtomicInteger();
    try (PoolBulkhead poor =
        builder()
            .threadFactory(body -> {
              requests.incrementAndGet();
              throw new IllegalStateException("no more threads");
            })
            .build()) {
      assertThatThrownBy(() -> poor.call(() -> 1)).hasMessage("no more threads");
      assertThat(submit(poor, 1)).isCompletedExceptionally();

      assertThat(poor.waiting() + poor.inFlight()).isZero();
      assertThat(requests).hasValue(2);
    }
  }

  @Test
  void rejectsInvalidOptions() {
    assertThatThrownBy(() -> PoolBulkhead.builder(0))
        .hasMessage("threads=0, must be from 1 to 10000");
    assertThatThrownBy(() -> PoolBulkhead.builder(10_001)).hasMessageContaining("10001");
    assertThatThrownBy(() -> builder().maxWait(Duration.ofSeconds(-1)))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> builder().closeTimeout(Duration.ofSeconds(-1)))
        .hasMessage("closeTimeout=PT-1S, must be from 0 to PT24H");
    assertThatThrownBy(() -> builder().closeTimeout(Duration.ofDays(2)))
        .hasMessageContaining("PT48H");
    assertThatThrownBy(() -> pool.call(null)).hasMessage("call");
    assertThatThrownBy(() -> pool.callAsync(null)).hasMessage("call");
  }
}
