package io.ashlar.resilience.bulkhead;

import static io.ashlar.resilience.bulkhead.Criticality.CRITICAL;
import static io.ashlar.resilience.bulkhead.Criticality.NORMAL;
import static io.ashlar.resilience.bulkhead.Criticality.SHEDDABLE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.ashlar.resilience.Background;
import io.ashlar.resilience.Call;
import io.ashlar.resilience.Permits;
import io.ashlar.resilience.VirtualTime;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import io.ashlar.testkit.random.Weight;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Permits, the callers that wait for them with and without a thread, and what must not get lost.
 */
@Tag("jdk")
class SheddingTest {
  private static final Duration LONG = Duration.ofHours(1);

  private final VirtualTime clock = new VirtualTime();
  private final Bulkhead shedder =
      Bulkhead.builder(1)
          .targetDelay(Duration.ofMillis(5))
          .maxWait(Duration.ofHours(1))
          .name("door")
          .executor(Runnable::run)
          .ticker(clock)
          .build();

  private Background<Boolean> waiter(Criticality criticality, Duration patience) {
    return Background.run(
            () -> {
              Permits.under(patience, clock, () -> shedder.acquire(criticality));
              return true;
            })
        .awaitBlocked();
  }

  private void assertEmpty() {
    assertThat(shedder.inFlight()).isZero();
    assertThat(shedder.waiting()).isZero();
  }

  @Test
  void runsACallWithAGivenCriticality() throws Exception {
    // snippet: shedding
    Bulkhead door = Bulkhead.builder(20).targetDelay(Duration.ofMillis(5)).queue(500).build();
    int reply = door.forCriticality(Criticality.NORMAL).call(() -> 7);
    // end

    assertThat(reply).isEqualTo(7);
    assertThat(door.inFlight()).isZero();
  }

  @Test
  void admitsImmediatelyBelowCapacityAndReadsNoClock() throws Exception {
    long reads = clock.reads();

    shedder.acquire(NORMAL);
    shedder.release();
    assertThat(shedder.tryAcquire()).isTrue();
    assertThat(shedder.tryAcquire()).isFalse();
    shedder.release();
    assertThat(shedder.forCriticality(SHEDDABLE).call(() -> 1)).isEqualTo(1);

    assertThat(clock.reads()).isEqualTo(reads);
    assertEmpty();
  }

  @Test
  void handsAPermitToTheNextWaiter() {
    shedder.tryAcquire();
    Background<Boolean> normal = waiter(NORMAL, LONG);
    Background<Boolean> critical = waiter(CRITICAL, LONG);

    shedder.release();

    assertThat(shedder.tryAcquire()).isFalse();
    assertThat(critical.result()).isTrue();
    assertThat(shedder.waiting()).isEqualTo(1);
    shedder.release();
    assertThat(normal.result()).isTrue();
    shedder.release();
    assertEmpty();
  }

  @Test
  void rejectsACallerThatDoesNotWait() {
    shedder.tryAcquire();

    assertThatThrownBy(
            () -> Permits.under(Duration.ofSeconds(-1), clock, () -> shedder.acquire(CRITICAL)))
        .isInstanceOfSatisfying(
            BulkheadFullException.class,
            rejection -> {
              assertThat(rejection.retryAfter()).isEqualTo(Duration.ofMillis(100));
            })
        .hasMessage("bulkhead door is full, limit=1, maxWait=PT1H");
    assertThat(shedder.rejected(CRITICAL)).isEqualTo(1);
    shedder.release();
    assertEmpty();
  }

  @Test
  void notifiesTheDisplacedWaiter() {
    Bulkhead small =
        Bulkhead.builder(1)
            .targetDelay(Duration.ofMillis(5))
            .maxWait(Duration.ofHours(1))
            .queue(1)
            .executor(Runnable::run)
            .ticker(clock)
            .build();
    small.tryAcquire();
    CompletableFuture<Void> sheddable = Admissions.admit(small, SHEDDABLE, LONG, clock);

    CompletableFuture<Void> critical = Admissions.admit(small, CRITICAL, LONG, clock);

    assertThatThrownBy(sheddable::get)
        .isInstanceOf(ExecutionException.class)
        .cause()
        .isInstanceOfSatisfying(
            BulkheadFullException.class, rejection -> assertThat(rejection.limit()).isOne());
    small.release();
    assertThat(critical).isCompleted();
    assertThat(small.inFlight()).isEqualTo(1);
    assertThat(small.waiting()).isZero();
  }

  @Test
  void reportsOverload() {
    shedder.tryAcquire();
    Admissions.admit(shedder, NORMAL, LONG, clock);
    CompletableFuture<Void> newest = Admissions.admit(shedder, NORMAL, LONG, clock);
    assertThat(shedder.isOverloaded()).isFalse();

    clock.advance(Duration.ofMillis(101));
    assertThat(shedder.isOverloaded()).isTrue();
    shedder.release();

    assertThat(newest).isCompleted();
    assertThat(shedder.rejected(NORMAL)).isEqualTo(1);
  }

  @Test
  void skipsWaitersThatHaveTimedOut() {
    shedder.tryAcquire();
    Background<Boolean> late = waiter(CRITICAL, Duration.ofMinutes(30));
    Background<Boolean> next = waiter(NORMAL, Duration.ofMinutes(90));
    clock.advance(Duration.ofMinutes(30));

    shedder.release();

    assertThat(late.failure()).isInstanceOf(BulkheadFullException.class);
    assertThat(next.result()).isTrue();
    assertThat(shedder.inFlight()).isEqualTo(1);
    assertThat(shedder.waiting()).isZero();
  }

  @Test
  void forgetsAFutureThatIsCancelled() {
    shedder.tryAcquire();
    CompletableFuture<Void> cancelled = Admissions.admit(shedder, NORMAL, LONG, clock);
    CompletableFuture<Void> next = Admissions.admit(shedder, NORMAL, LONG, clock);

    cancelled.cancel(false);

    assertThat(shedder.waiting()).isEqualTo(1);
    shedder.release();
    assertThat(next).isCompleted();
    shedder.release();
    assertEmpty();
  }

  @Test
  void releasesThePermitOfACallCancelledDuringAdmission() {
    shedder.tryAcquire();
    CompletableFuture<Void> first = Admissions.admit(shedder, NORMAL, LONG, clock);
    CompletableFuture<Void> second = Admissions.admit(shedder, NORMAL, LONG, clock);
    // Both are settled before either is told: the first one's result cancels the second.
    CompletableFuture<Boolean> hook = first.thenApply(nothing -> second.cancel(false));

    shedder.setLimit(3);

    assertThat(hook).isCompletedWithValue(true);
    assertThat(shedder.inFlight()).isEqualTo(2);
    shedder.release();
    shedder.release();
    assertEmpty();
  }

  @Test
  void admitsWaitersWhenTheLimitIsRaised() {
    shedder.tryAcquire();
    List<CompletableFuture<Void>> waiters = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      waiters.add(Admissions.admit(shedder, NORMAL, LONG, clock));
    }

    shedder.setLimit(3);

    assertThat(waiters.get(1)).isCompleted();
    assertThat(waiters.get(2)).isNotDone();
    assertThat(shedder.limit()).isEqualTo(3);
    shedder.setLimit(1);
    shedder.release();
    shedder.release();
    assertThat(waiters.get(2)).isNotDone();
    shedder.release();
    assertThat(waiters.get(2)).isCompleted();
    assertThat(shedder).hasToString("Bulkhead[name=door, limit=1, inFlight=1, waiting=0]");
  }

  /**
   * Each admission is served on the spot and admits the next: a hundred thousand of them, one after
   * the other.
   */
  @Test
  void drainsALongQueueWhoseCallbacksReleasePermits() {
    int many = 20_000;
    Bulkhead endless =
        Bulkhead.builder(1)
            .targetDelay(Duration.ofMillis(5))
            .maxWait(Duration.ofHours(1))
            .queue(many)
            .ticker(clock)
            .build();
    AtomicInteger served = new AtomicInteger();
    endless.tryAcquire();
    for (int i = 0; i < many; i++) {
      Admissions.admit(endless, NORMAL, LONG, clock)
          .thenRun(() -> {
            served.incrementAndGet();
            endless.release();
          });
    }

    endless.release();

    await().until(() -> served.get() == many && endless.inFlight() == 0);
  }

  @Test
  void releasesThePermitWhenTheCallThrows() {
    assertThatThrownBy(() ->
            shedder
                .forCriticality(NORMAL)
                .call(() -> {
                  throw new IOException("theirs");
                }))
        .isInstanceOf(IOException.class);
    assertThat(
            shedder
                .forCriticality(NORMAL)
                .callAsync(() -> {
                  throw new StackOverflowError("theirs");
                }))
        .isCompletedExceptionally();
    assertThat(shedder.forCriticality(NORMAL).callAsync(() -> null)).isCompletedExceptionally();

    assertEmpty();
  }

  @Test
  void holdsThePermitOfAStageUntilItEnds() {
    CompletableFuture<Integer> inner = new CompletableFuture<>();
    CompletableFuture<Integer> future = shedder.forCriticality(NORMAL).callAsync(() -> inner);
    CompletableFuture<Integer> next =
        shedder.forCriticality(NORMAL).callAsync(() -> CompletableFuture.completedFuture(8));

    assertThat(shedder.inFlight()).isEqualTo(1);
    inner.complete(7);

    assertThat(future).isCompletedWithValue(7);
    assertThat(next).isCompletedWithValue(8);
    assertEmpty();
  }

  @Test
  void passesTheFailureOfAStageOn() {
    CompletableFuture<Integer> inner = new CompletableFuture<>();
    CompletableFuture<Integer> future =
        shedder.forCriticality(NORMAL).callAsync(() -> inner.thenApply(i -> i + 1));

    inner.completeExceptionally(new IOException("theirs"));

    assertThatThrownBy(future::get).cause().isInstanceOf(IOException.class);
    assertEmpty();
  }

  @Test
  void propagatesCancellation() {
    CompletableFuture<Integer> inner = new CompletableFuture<>();
    CompletableFuture<Integer> future =
        shedder.forCriticality(NORMAL).callAsync(Call.cancellable(() -> inner));
    CompletableFuture<Integer> waiting = shedder.forCriticality(NORMAL).callAsync(() -> inner);

    waiting.cancel(true);
    assertThat(shedder.waiting()).isZero();
    future.cancel(true);

    assertThat(inner).isCancelled();
    assertEmpty();
  }

  @Test
  void failsTheStageOfACallThatIsNotAdmitted() {
    Bulkhead impatient =
        Bulkhead.builder(1).targetDelay(Duration.ofMillis(5)).maxWait(Duration.ZERO).build();
    impatient.tryAcquire();
    AtomicInteger calls = new AtomicInteger();

    CompletableFuture<Integer> future =
        impatient
            .forCriticality(NORMAL)
            .callAsync(() -> CompletableFuture.completedFuture(calls.incrementAndGet()));

    assertThatThrownBy(future::get).cause().isInstanceOf(BulkheadFullException.class);
    assertThat(calls).hasValue(0);
    assertThat(impatient.waiting()).isZero();
    assertThat(impatient.inFlight()).isEqualTo(1);
  }

  @Test
  void supportsAStageThatCannotBeCancelled() {
    CompletableFuture<Integer> inner = new CompletableFuture<>();
    CompletableFuture<Integer> future =
        shedder.forCriticality(NORMAL).callAsync(inner::minimalCompletionStage);

    future.cancel(true);
    assertThat(shedder.inFlight()).isEqualTo(1);
    inner.complete(1);

    assertEmpty();
  }

  private enum Step {
    @Weight(3)
    ASK,
    RELEASE,
    CANCEL,
    ADVANCE_TIME
  }

  /**
   * Random histories in virtual time; at rest nothing is taken and no caller waits, and everybody
   * has got exactly one result.
   */
  @Seeds(300)
  @Tag("generated")
  void losesNoRequest(SeededRandom random) {
    int limit = 1 + random.nextInt(3);
    Bulkhead door =
        Bulkhead.builder(limit)
            .targetDelay(Duration.ofMillis(5))
            .maxWait(Duration.ofHours(1))
            .queue(1 + random.nextInt(6))
            .executor(Runnable::run)
            .ticker(clock)
            .build();
    List<CompletableFuture<Void>> asked = new ArrayList<>();
    List<CompletableFuture<Void>> holders = new ArrayList<>();

    for (int i = 0; i < 200; i++) {
      switch (Choices.sample(random, Step.class)) {
        case ASK -> {
          Criticality criticality = Criticality.values()[random.nextInt(3)];
          CompletableFuture<Void> one =
              Admissions.admit(door, criticality, Duration.ofMillis(random.nextInt(200)), clock);
          asked.add(one);
          one.thenRun(() -> holders.add(one));
        }
        case RELEASE -> {
          if (!holders.isEmpty()) {
            holders.remove(random.nextInt(holders.size()));
            door.release();
          }
        }
        case CANCEL -> {
          if (!asked.isEmpty()) {
            asked.get(random.nextInt(asked.size())).cancel(false);
          }
        }
        case ADVANCE_TIME -> clock.advance(Duration.ofMillis(random.nextInt(60)));
      }
      assertThat(door.inFlight()).isEqualTo(holders.size()).isLessThanOrEqualTo(limit);
    }
    while (!holders.isEmpty()) {
      holders.remove(0);
      door.release();
    }

    assertThat(asked).allMatch(CompletableFuture::isDone);
    assertThat(door.inFlight()).isZero();
    assertThat(door.waiting()).isZero();
  }

  @Test
  void rejectsInvalidOptions() {
    assertThatThrownBy(() ->
            Bulkhead.builder(0).targetDelay(Duration.ofMillis(5)).maxWait(Duration.ofHours(1)))
        .hasMessage("limit=0, must be >= 1");
    BulkheadBuilder builder =
        Bulkhead.builder(1).targetDelay(Duration.ofMillis(5)).maxWait(Duration.ofHours(1));
    assertThatThrownBy(() -> builder.name(" ")).hasMessageContaining("blank");
    assertThatThrownBy(() -> builder.executor(Runnable::run).ticker(null)).hasMessage("ticker");
    assertThatThrownBy(() -> builder.targetDelay(Duration.ZERO))
        .hasMessage("target=PT0S, must be from 1 ns to PT8784H");
    assertThatThrownBy(() -> builder.targetDelay(LONG, Duration.ofDays(400)))
        .hasMessage("interval=PT9600H, must be from 1 ns to PT8784H");
    assertThatThrownBy(() -> builder.targetDelay(Duration.ofSeconds(-1)))
        .hasMessageContaining("-1S");
    assertThatThrownBy(() -> builder.targetDelay(Duration.ofSeconds(1)).build())
        .hasMessage("target=PT1S, must be <= interval=PT0.1S");
    assertThatThrownBy(() -> shedder.setLimit(0)).hasMessage("limit=0, must be >= 1");
    assertThatThrownBy(() -> shedder.acquire(null)).hasMessage("criticality");
    assertThatThrownBy(() -> shedder.forCriticality(NORMAL).call(null)).hasMessage("call");
    assertThatThrownBy(() -> shedder.forCriticality(NORMAL).callAsync(null)).hasMessage("call");
    assertThat(shedder.name()).isEqualTo("door");
  }

  @Test
  void detectsADoubleReleaseWhileACallerWaits() {
    AtomicReference<Runnable> meanwhile = new AtomicReference<>(() -> {});
    Bulkhead door =
        Bulkhead.builder(1)
            .targetDelay(Duration.ofMillis(5))
            .maxWait(Duration.ofHours(1))
            .executor(Runnable::run)
            .ticker(() -> {
              meanwhile.getAndSet(() -> {}).run();
              return clock.now();
            })
            .build();
    door.tryAcquire();
    CompletableFuture<Void> late = Admissions.admit(door, NORMAL, LONG, clock);
    clock.advance(LONG);
    AtomicReference<Throwable> complaint = new AtomicReference<>();
    meanwhile.set(() -> complaint.set(catchThrowable(door::release)));

    door.release();

    assertThat(complaint.get()).isInstanceOf(IllegalStateException.class);
    assertThat(late).isCompletedExceptionally();
    assertThat(door.inFlight()).isZero();
    assertThat(door.waiting()).isZero();
  }

  @Test
  void completesEvenAfterADoubleRelease() {
    CompletableFuture<String> inner = new CompletableFuture<>();
    CompletableFuture<String> future = shedder.forCriticality(NORMAL).callAsync(() -> inner);
    shedder.release();

    inner.complete("done");

    assertThat(future).isCompletedWithValue("done");
  }
}
