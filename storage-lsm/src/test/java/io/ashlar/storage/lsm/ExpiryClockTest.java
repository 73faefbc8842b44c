package io.ashlar.storage.lsm;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/** A clock that is wrong for a moment does not delete values. */
class ExpiryClockTest extends InMemoryStoreFixture {
  @Test
  void expiryRecoversAfterAClockThatWasAheadIsCorrected() {
    Instant start = now;
    try (LsmStore store = LsmStore.open(directory, options().build())) {
      now = start.plus(Duration.ofDays(365));
      store.put(key(1), VALUE, Duration.ofHours(1));
      assertThat(store.get(key(1))).isEqualTo(VALUE);
      now = start;

      store.put(key(2), VALUE, Duration.ofHours(1));

      assertThat(store.get(key(2))).as("not expired immediately").isEqualTo(VALUE);
      now = start.plus(Duration.ofHours(1));
      assertThat(store.get(key(2))).as("expired in time").isNull();
    }
  }

  @Test
  void iteratorsSeePrematurelyExpiredValuesAfterAClockCorrection() {
    Instant start = now;
    try (LsmStore store = LsmStore.open(directory, options().build())) {
      store.delete(key(0));
      for (int i = 1; i < 300; i++) {
        store.put(key(i), VALUE, Duration.ofHours(1));
      }
      now = start.plus(Duration.ofDays(365));
      assertThat(entries(store)).isZero();

      now = start;

      assertThat(entries(store)).isEqualTo(299);
      now = start.plus(Duration.ofHours(1));
      assertThat(entries(store)).as("expired in time").isZero();
    }
  }

  @Test
  void unboundedRangeDeletionIncludesPrematurelyExpiredValues() {
    Instant start = now;
    try (LsmStore store = LsmStore.open(directory, options().build())) {
      store.put(key(1), VALUE);
      store.put(key(3), VALUE, Duration.ofHours(1));
      store.flush();
      store.put(key(2), VALUE, Duration.ofHours(1));
      now = start.plus(Duration.ofDays(365));

      store.deleteRange(key(0), null);

      now = start;
      assertThat(entries(store)).isZero();
    }
  }

  private static int entries(LsmStore store) {
    int entries = 0;
    try (LsmIterator iterator = store.iterator()) {
      for (iterator.seekToFirst(); iterator.isValid(); iterator.next()) {
        entries++;
      }
    }
    return entries;
  }

  @Test
  void aClockThatIsAheadForAMomentDropsNothing() {
    Instant start = now;
    try (LsmStore store = LsmStore.open(directory, options().build())) {
      store.put(key(1), VALUE, Duration.ofHours(1));
      now = start.plus(Duration.ofDays(365));
      store.compact();
      now = start;
      assertThat(store.get(key(1))).isEqualTo(VALUE);

      now = start.plus(Duration.ofDays(365));
      store.compact();
      nanos += Duration.ofMinutes(10).toNanos();
      store.compact();
      assertThat(store.stats().tableBytes()).as("the clock is right after all").isZero();
    }
  }

  @Test
  void updateKeepsTheExpiryOfALiveValue() {
    try (LsmStore store = LsmStore.open(directory, options().build())) {
      store.put(key(1), VALUE, Duration.ofSeconds(10));
      now = now.plusSeconds(9);

      store.update(key(1), old -> key(2));

      assertThat(store.get(key(1))).isEqualTo(key(2));
      now = now.plusSeconds(1);
      assertThat(store.get(key(1))).isNull();
      store.update(key(1), old -> key(3));
      now = now.plusSeconds(30);
      assertThat(store.get(key(1))).isEqualTo(key(3));
    }
  }
}
