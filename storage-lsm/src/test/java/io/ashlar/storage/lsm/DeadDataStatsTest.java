package io.ashlar.storage.lsm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The statistics show dead data, whatever its cause. In each case, 30% of the keys are affected.
 */
class DeadDataStatsTest extends InMemoryStoreFixture {
  private static final int KEYS = 4_000;

  enum Cause {
    DELETED(1 / 0.7),
    RANGE_DELETED(1 / 0.7),
    EXPIRED(1 / 0.7),
    OVERWRITTEN(1.3),
    OVERWRITTEN_BY_SMALL_VALUES(1 / 0.7);

    final double amplification;

    Cause(double amplification) {
      this.amplification = amplification;
    }
  }

  private LsmStore open(boolean readOnly) {
    return LsmStore.open(
        directory, options().memoryBytes(64 << 20).tableBytes(100_000).readOnly(readOnly).build());
  }

  private LsmStore storeWithDeadData(Cause cause) {
    LsmStore store = open(false);
    for (int i = 0; i < KEYS; i++) {
      Duration timeToLive = Duration.ofDays(cause == Cause.EXPIRED && i % 10 < 3 ? 1 : 100);
      store.put(key(i), noise(i, 1000), timeToLive);
    }
    store.compact();
    assertThat(store.stats().deadBytes()).isZero();
    now = now.plus(Duration.ofDays(2));
    IntStream.range(0, KEYS)
        .filter(i -> i % 10 < 3)
        .forEach(i -> {
          switch (cause) {
            case DELETED -> store.delete(key(i));
            case RANGE_DELETED -> store.deleteRange(key(i), key(i + 1));
            case OVERWRITTEN -> store.put(key(i), noise(-i, 1000));
            case OVERWRITTEN_BY_SMALL_VALUES -> store.put(key(i), VALUE);
            case EXPIRED -> {}
          }
        });
    return store;
  }

  @ParameterizedTest
  @EnumSource
  void theEstimateIsCloseAlsoAfterReopening(Cause cause) {
    try (LsmStore store = storeWithDeadData(cause)) {
      store.flush();

      assertThat(store.stats().spaceAmplification())
          .isCloseTo(cause.amplification, withinPercentage(10));
    }
    for (boolean readOnly : new boolean[] {true, false}) {
      try (LsmStore store = open(readOnly)) {
        assertThat(store.stats().spaceAmplification())
            .isCloseTo(cause.amplification, withinPercentage(10));
      }
    }
  }

  /** The command-line tool opens a store like this. */
  @ParameterizedTest
  @EnumSource(names = {"DELETED", "RANGE_DELETED"})
  void deletionsThatAreOnlyInTheLogCount(Cause cause) {
    storeWithDeadData(cause).close();

    try (LsmStore store = open(true)) {
      assertThat(store.stats().spaceAmplification())
          .isCloseTo(cause.amplification, withinPercentage(10));
    }
  }

  @Test
  void overwritesCountOnlyOnceTheyAreInTables() {
    try (LsmStore store = storeWithDeadData(Cause.OVERWRITTEN)) {
      assertThat(store.stats().spaceAmplification()).isOne();
    }
  }

  @Test
  void dataThatOnlyASnapshotKeepsCountsAsDead() {
    try (LsmStore store = storeWithDeadData(Cause.DELETED);
        Snapshot forgotten = store.snapshot()) {
      store.deleteRange(key(0), key(KEYS));
      store.flush();

      assertThat(store.stats().spaceAmplification()).isEqualTo(100);
      assertThat(forgotten.get(key(5))).isNotNull();
    }
  }
}
