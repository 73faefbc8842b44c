package io.ashlar.kv.memory;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MemoryBudgetTest {
  private static final long MIB = 1 << 20;

  private final MemoryBudget budget = new MemoryBudget(64 * MIB);

  @Test
  void callsGetHalfOfWhatIsFree() {
    budget.addStored(32 * MIB);
    assertThat(budget.tryReserve(0, 16 * MIB)).isTrue();

    assertThat(budget.tryReserve(0, 1)).isFalse();

    assertThat(budget.used()).isEqualTo(48 * MIB);
    budget.release(MIB);
    assertThat(budget.tryReserve(0, MIB)).isTrue();
  }

  @Test
  void singleCallMayExceedTheBudget() {
    assertThat(budget.tryReserve(0, 100 * MIB)).isTrue();
    assertThat(budget.tryReserve(100 * MIB, MIB)).isTrue();
    assertThat(budget.tryReserve(0, 1)).isFalse();
  }

  @Test
  void fullNodeStillRepairsAndAdmitsCalls() {
    budget.addStored(48 * MIB);
    assertThat(budget.fits(0, Watermark.NEW_VALUE)).isTrue();
    assertThat(budget.fits(1, Watermark.NEW_VALUE)).isFalse();
    assertThat(budget.fits(12 * MIB, Watermark.PULLED)).isTrue();
    assertThat(budget.fits(12 * MIB + 1, Watermark.PULLED)).isFalse();
    assertThat(budget.fits(16 * MIB, Watermark.RECOVERY)).isTrue();

    budget.addStored(16 * MIB);

    assertThat(budget.fits(1, Watermark.PULLED)).isFalse();
    assertThat(budget.fits(1, Watermark.RECOVERY)).isFalse();
    assertThat(budget.tryReserve(0, MIB)).isTrue();
    assertThat(budget.tryReserve(0, MIB)).isTrue();
  }

  @Test
  void queuesShrinkWhenManyPeersStall() {
    assertThat(budget.maxQueueBytes()).isEqualTo(4 * MIB);

    budget.addQueued(17 * MIB);
    assertThat(budget.maxQueueBytes()).isEqualTo(MIB);
    assertThat(budget.hasLongQueues()).isFalse();

    budget.addQueued(16 * MIB);
    assertThat(budget.hasLongQueues()).isTrue();
  }
}
