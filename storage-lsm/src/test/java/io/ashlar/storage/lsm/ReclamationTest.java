package io.ashlar.storage.lsm;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.testkit.files.OperationKind;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Dead data that continuous writes alone would not free. */
class ReclamationTest extends InMemoryStoreFixture {
  private static final WriteOptions DEFAULTS = Buffered.WRITES;

  @Test
  void rangeTombstonesLeaveTheHeapWhenTheirSnapshotEnds() {
    try (LsmStore store = LsmStore.open(directory, options().build())) {
      Snapshot snapshot = store.snapshot();
      for (int i = 0; i < 1000; i++) {
        store.deleteRange(key(2 * i), key(2 * i + 1));
        store.put(key(2 * i), noise(i, 200));
      }
      store.compact();
      long retained = store.stats().indexBytes();

      snapshot.close();
      store.put(key(-1), VALUE);
      store.flush();

      assertThat(store.stats().indexBytes()).isLessThan(retained / 4);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void deletionsThatHideMuchAreFlushedEarly(boolean asRanges) {
    try (Engine engine = filledEngine()) {
      for (int i = 0; i < 90; i++) {
        WriteBatch batch = new WriteBatch();
        engine
            .writeSide()
            .write(
                asRanges ? batch.deleteRange(key(i), key(i + 1)) : batch.delete(key(i)), DEFAULTS);
      }

      engine.writeSide().runPeriodicCheck();

      assertThat(engine.stats().tableBytes()).isLessThan(800_000);
    }
  }

  @Test
  void expiredTablesAreDroppedUnreadButNotJustAfterOpening() {
    filledEngine().close();
    now = now.plus(Duration.ofDays(30));
    try (Engine engine = new Engine(directory, options().build())) {
      assertDroppedOnlyAfterTenMinutes(engine);
    }
  }

  @Test
  void aJumpOfTheClockDropsNoTableUntilItIsConfirmed() {
    try (Engine engine = filledEngine()) {
      now = now.plus(Duration.ofDays(30));

      assertDroppedOnlyAfterTenMinutes(engine);
    }
  }

  private void assertDroppedOnlyAfterTenMinutes(Engine engine) {
    engine.writeSide().runPeriodicCheck();
    assertThat(engine.stats().tableBytes()).isGreaterThan(2_000_000);
    long reads = disk.operationCount(OperationKind.READ);

    nanos += Duration.ofMinutes(10).toNanos();
    engine.writeSide().runPeriodicCheck();

    assertThat(engine.stats().tableBytes()).isZero();
    assertThat(disk.operationCount(OperationKind.READ)).isEqualTo(reads);
  }

  private Engine filledEngine() {
    Engine engine = new Engine(directory, options().build());
    for (int i = 0; i < 100; i++) {
      engine
          .writeSide()
          .write(
              new WriteBatch().put(key(i), noise(i, 20_000), now.plus(Duration.ofDays(7))),
              DEFAULTS);
    }
    engine.writeSide().compact(null);
    return engine;
  }
}
