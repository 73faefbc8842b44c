package io.ashlar.resilience.bulkhead;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ashlar.resilience.Background;
import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.Permits;
import io.ashlar.resilience.VirtualTime;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Permits, the queue in front of them, and the mistakes that bulkheads are known for. */
@Tag("jdk")
class BulkheadTest {
  private static final Duration LONG = Duration.ofHours(1);

  private static Background<Boolean> waiter(Bulkhead bulkhead, Duration timeout) {
    return Background.run(
            () -> Permits.areTakenWithin(timeout, System::nanoTime, bulkhead::acquire))
        .awaitBlocked();
  }

  @Test
  void admitsAsManyAsItsLimit() {
    Bulkhead bulkhead = Bulkhead.builder(2).name("stock").build();

    assertThat(bulkhead.tryAcquire()).isTrue();
    assertThat(bulkhead.tryAcquire()).isTrue();
    assertThat(bulkhead.tryAcquire()).isFalse();
    assertThatThrownBy(() -> bulkhead.call(() -> 1))
        .isInstanceOfSatisfying(
            BulkheadFullException.class, rejection -> assertThat(rejection.limit()).isEqualTo(2))
        .hasMessage("bulkhead stock is full, limit=2, maxWait=PT0S");
    bulkhead.release();
    assertThat(bulkhead.call(() -> 1)).isEqualTo(1);
    assertThat(bulkhead).hasToString("Bulkhead[name=stock, limit=2, inFlight=1, waiting=0]");
  }

  @Test
  void releasesThePermitWhenTheCallThrows() {
    Bulkhead bulkhead = Bulkhead.builder(1).build();

    assertThatThrownBy(() ->
            bulkhead.call(() -> {
              throw new StackOverflowError("ours");
            }))
        .isInstanceOf(StackOverflowError.class);
    assertThatThrownBy(() ->
            bulkhead.call(() -> {
              throw new IOException("theirs");
            }))
        .isInstanceOf(IOException.class);

    assertThat(bulkhead.inFlight()).isZero();
  }

  @Test
  void handsAPermitToTheFirstWaiter() {
    Bulkhead bulkhead = Bulkhead.builder(1).queue(2).build();
    bulkhead.tryAcquire();
    Background<Boolean> first = waiter(bulkhead, LONG);
    Background<Boolean> second = waiter(bulkhead, LONG);

    bulkhead.release();
    boolean snatched = bulkhead.tryAcquire();

    assertThat(snatched).isFalse();
    assertThat(first.result()).isTrue();
    assertThat(bulkhead.waiting()).isEqualTo(1);
    assertThat(bulkhead.inFlight()).isEqualTo(1);
    bulkhead.release();
    assertThat(second.result()).isTrue();
    bulkhead.release();
    assertThat(bulkhead.inFlight()).isZero();
  }

  @Test
  void rejectsImmediatelyWhenTheQueueIsFull() throws Exception {
    Bulkhead bulkhead = Bulkhead.builder(1).queue(1).build();
    bulkhead.tryAcquire();
    Background<Boolean> first = waiter(bulkhead, LONG);

    assertThat(Permits.areTakenWithin(LONG, System::nanoTime, bulkhead::acquire)).isFalse();
    assertThatThrownBy(() -> bulkhead.call(() -> 1)).isInstanceOf(BulkheadFullException.class);

    bulkhead.release();
    assertThat(first.result()).isTrue();
  }

  @Test
  void waitsNoLongerThanMaxWait() throws Exception {
    Bulkhead bulkhead = Bulkhead.builder(1).queue(1).build();
    bulkhead.tryAcquire();

    assertThat(Permits.areTakenWithin(Duration.ofMillis(2), System::nanoTime, bulkhead::acquire))
        .isFalse();
    assertThat(Permits.areTakenWithin(Duration.ZERO, System::nanoTime, bulkhead::acquire))
        .isFalse();
    assertThat(Permits.areTakenWithin(Duration.ofSeconds(-1), System::nanoTime, bulkhead::acquire))
        .isFalse();

    assertThat(bulkhead.rejected(Criticality.NORMAL)).isEqualTo(3);
    assertThat(bulkhead.waiting()).isZero();
    assertThat(bulkhead.inFlight()).isEqualTo(1);
  }

  @Test
  void skipsWaitersThatHaveTimedOut() {
    VirtualTime clock = new VirtualTime();
    Bulkhead bulkhead = Bulkhead.builder(1).queue(2).ticker(clock).build();
    bulkhead.tryAcquire();
    Background<Boolean> late = waiter(bulkhead, Duration.ofMinutes(30));
    Background<Boolean> next = waiter(bulkhead, Duration.ofMinutes(90));
    clock.advance(Duration.ofMinutes(30));

    bulkhead.release();

    assertThat(late.result()).isFalse();
    assertThat(next.result()).isTrue();
    assertThat(bulkhead.inFlight()).isEqualTo(1);
    assertThat(bulkhead.waiting()).isZero();
  }

  /** A waiter that stayed in the queue would be handed a permit that it never releases. */
  @Test
  void forgetsAWaiterThatIsInterrupted() {
    Bulkhead bulkhead = Bulkhead.builder(1).queue(1).build();
    bulkhead.tryAcquire();
    Background<Boolean> waiter = waiter(bulkhead, LONG);

    waiter.interrupt();

    assertThat(waiter.failure()).isInstanceOf(CallAbandonedException.class);
    assertThat(bulkhead.waiting()).isZero();
    bulkhead.release();
    assertThat(bulkhead.inFlight()).isZero();
  }

  @Test
  void alreadyInterruptedThreadAcquiresNoPermit() {
    Bulkhead bulkhead = Bulkhead.builder(1).queue(1).build();
    assertThat(bulkhead.tryAcquire()).isTrue();
    Thread.currentThread().interrupt();

    assertThatThrownBy(() -> Permits.areTakenWithin(LONG, System::nanoTime, bulkhead::acquire))
        .isInstanceOf(CallAbandonedException.class);

    assertThat(Thread.interrupted()).isTrue();
    assertThat(bulkhead.inFlight()).isEqualTo(1);
    assertThat(bulkhead.waiting()).isZero();
  }

  @Test
  void admitsWaitersWhenTheLimitIsRaised() {
    Bulkhead bulkhead = Bulkhead.builder(1).queue(5).build();
    bulkhead.tryAcquire();
    List<Background<Boolean>> waiters = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      waiters.add(waiter(bulkhead, LONG));
    }

    bulkhead.setLimit(3);

    assertThat(waiters.get(0).result()).isTrue();
    assertThat(waiters.get(1).result()).isTrue();
    assertThat(bulkhead.waiting()).isEqualTo(1);
    bulkhead.setLimit(1);
    assertThat(bulkhead.inFlight()).isEqualTo(3);
    bulkhead.release();
    bulkhead.release();
    assertThat(bulkhead.waiting()).isEqualTo(1);
    bulkhead.release();
    assertThat(waiters.get(2).result()).isTrue();
    assertThat(bulkhead.inFlight()).isEqualTo(1);
    assertThat(bulkhead.limit()).isEqualTo(1);
  }

  @Test
  void detectsADoubleRelease() {
    Bulkhead bulkhead = Bulkhead.builder(1).name("stock").build();
    bulkhead.tryAcquire();
    bulkhead.release();

    assertThatThrownBy(bulkhead::release)
        .isInstanceOf(IllegalStateException.class)
        .hasMessage("bulkhead stock: released more than acquired");
  }

  @Test
  void allowsNestedCalls() {
    Bulkhead bulkhead = Bulkhead.builder(2).build();

    int result = bulkhead.call(() -> 1 + bulkhead.call(() -> 1));

    assertThat(result).isEqualTo(2);
    assertThat(bulkhead.inFlight()).isZero();
  }

  @Test
  void rejectsInvalidOptions() {
    assertThatThrownBy(() -> Bulkhead.builder(0)).hasMessage("limit=0, must be >= 1");
    assertThatThrownBy(() -> Bulkhead.builder(1).queue(-1)).hasMessage("queue=-1, must be >= 0");
    assertThatThrownBy(() -> Bulkhead.builder(1).maxWait(LONG.negated()))
        .hasMessage("maxWait=PT-1H, must not be negative");
    assertThatThrownBy(() -> Bulkhead.builder(1).name(" ")).hasMessageContaining("blank");
    assertThatThrownBy(() -> Bulkhead.builder(1).ticker(null)).hasMessage("ticker");
    Bulkhead bulkhead = Bulkhead.builder(1).build();
    assertThatThrownBy(() -> bulkhead.setLimit(0)).hasMessage("limit=0, must be >= 1");
    assertThatThrownBy(() -> bulkhead.call(null)).hasMessage("call");
    assertThat(bulkhead.name()).isEqualTo("bulkhead");
  }

  /** The permit is released again while it is being handed to a waiter that has timed out. */
  @Test
  void detectsADoubleReleaseWhileACallerWaits() {
    VirtualTime time = new VirtualTime();
    AtomicReference<Runnable> meanwhile = new AtomicReference<>(() -> {});
    Bulkhead bulkhead =
        Bulkhead.builder(1)
            .queue(1)
            .ticker(() -> {
              meanwhile.getAndSet(() -> {}).run();
              return time.now();
            })
            .build();
    bulkhead.tryAcquire();
    Background<Boolean> waiter = waiter(bulkhead, LONG);
    time.advance(LONG.toNanos());
    AtomicReference<Throwable> complaint = new AtomicReference<>();
    meanwhile.set(() -> complaint.set(catchThrowable(bulkhead::release)));

    bulkhead.release();

    assertThat(complaint.get()).isInstanceOf(IllegalStateException.class);
    assertThat(waiter.result()).isFalse();
    assertThat(bulkhead.inFlight()).isZero();
    assertThat(bulkhead.waiting()).isZero();
  }
}
