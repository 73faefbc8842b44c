package io.ashlar.rpc.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MemoryBudgetTest {
  private static final int MIB = 1 << 20;

  private final MemoryBudget budget = new MemoryBudget(32 * MIB);

  /** Returns how many reservations of 1 MiB a new connection gets. */
  private int fillOneConnection() {
    MemoryBudget.Account account = budget.newAccount();
    int count = 0;
    while (account.newReservation().tryReserve(MIB)) {
      count++;
    }
    return count;
  }

  @Test
  void connectionGetsHalfAndTheLastEighthIsKeptForSmallOnes() {
    assertThat(fillOneConnection()).isEqualTo(16);
    assertThat(fillOneConnection()).isEqualTo(12);
    assertThat(fillOneConnection()).isZero();

    assertThat(budget.newAccount().newReservation().tryReserve(200_000)).isTrue();
  }

  @Test
  void idleServerTakesAMessageThatIsLargerThanItsBudget() {
    MemoryBudget.Reservation reservation = budget.newAccount().newReservation();

    assertThat(reservation.tryReserve(100 * MIB)).isTrue();
    reservation.close();

    assertThat(reservation.tryReserve(1)).isFalse();
    assertThat(budget.usedBytes()).isZero();
  }
}
