package io.ashlar.rpc.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemoryBudgetTest {
  private static final int MIB = 1 << 20;

  private final AtomicLong nanos = new AtomicLong();
  private final MemoryBudget budget = new MemoryBudget(32 * MIB, nanos::get);
  private final List<String> evicted = new ArrayList<>();

  private MemoryBudget.Reservation connect(String name) {
    MemoryBudget.Account account = budget.newAccount();
    if (!name.equals("anonymous")) {
      account.markAuthenticated();
    }
    return account.newReservation(() -> evicted.add(name));
  }

  private MemoryBudget.Reservation waitWith(String name, int mebibytes) {
    MemoryBudget.Reservation reservation = connect(name);
    if (reservation.tryReserve((long) mebibytes * MIB)) {
      reservation.beginWaiting();
    }
    return reservation;
  }

  @Test
  void evictsStalledReservationsBeforeActiveOnes() {
    MemoryBudget.Reservation moving = waitWith("moving", 16);
    waitWith("stalled", 10);
    nanos.addAndGet(TimeUnit.SECONDS.toNanos(2));
    moving.recordProgress(MIB);

    assertThat(connect("new").tryReserve(11 * MIB)).isTrue();
    assertThat(evicted).containsExactly("stalled");
  }

  @Test
  void rejectsTheConnectionThatWouldHoldTheMost() {
    waitWith("a", 12);
    waitWith("b", 13);

    assertThat(connect("greedy").tryReserve(14 * MIB)).isFalse();
    assertThat(evicted).isEmpty();
    assertThat(connect("modest").tryReserve(4 * MIB)).isTrue();
    assertThat(evicted).containsExactly("b");
  }

  @Test
  void runningCallsLeaveMemoryForSmallOnes() {
    connect("a").tryReserve(14 * MIB);
    connect("b").tryReserve(14 * MIB);

    assertThat(connect("large").tryReserve(MIB)).isFalse();
    assertThat(connect("small").tryReserve(10_000)).isTrue();
    assertThat(evicted).isEmpty();
  }

  @Test
  void anonymousFloodDisplacesOnlyItself() {
    waitWith("slow", 16);
    nanos.addAndGet(TimeUnit.SECONDS.toNanos(2));

    IntStream.range(0, 100).forEach(i -> waitWith("anonymous", 1));

    assertThat(connect("new").tryReserve(8 * MIB)).isTrue();
    assertThat(evicted).containsOnly("anonymous");
  }

  @Test
  void pauseOfTheServerDoesNotLetAGreedyConnectionEvictAModestOne() {
    connect("running").tryReserve(14 * MIB);
    waitWith("modest", 1);
    nanos.addAndGet(TimeUnit.SECONDS.toNanos(2));
    assertThat(connect("greedy").tryReserve(14 * MIB)).isFalse();

    nanos.addAndGet(TimeUnit.SECONDS.toNanos(10));
    assertThat(connect("greedy").tryReserve(14 * MIB)).isTrue();
  }

  /** A bystander lost its request, which had waited a second for a thread of the busy server. */
  @ParameterizedTest
  @ValueSource(ints = {100_000, 700_000})
  void modestConnectionOutlastsABurstOfLargerOnes(int requestedBytes) {
    MemoryBudget.Reservation bystander = connect("bystander");
    bystander.tryReserve(200_000);
    bystander.beginWaiting();
    nanos.addAndGet(TimeUnit.SECONDS.toNanos(2));
    IntStream.range(0, 27).forEach(i -> waitWith("burst", 1));

    IntStream.range(0, 60).forEach(i -> connect("next").tryReserve(requestedBytes));

    assertThat(evicted).containsOnly("burst");
  }
}
