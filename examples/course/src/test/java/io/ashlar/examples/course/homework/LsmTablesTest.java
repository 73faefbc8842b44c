package io.ashlar.examples.course.homework;

import static io.ashlar.examples.course.homework.LsmStep.FLUSH;
import static io.ashlar.examples.course.homework.LsmStep.RESTART;
import static io.ashlar.examples.course.homework.LsmStep.delete;
import static io.ashlar.examples.course.homework.LsmStep.put;
import static io.ashlar.examples.course.homework.LsmWorkloads.ENTRY_BYTES;
import static io.ashlar.examples.course.homework.LsmWorkloads.deletes;
import static io.ashlar.examples.course.homework.LsmWorkloads.keys;
import static io.ashlar.examples.course.homework.LsmWorkloads.puts;
import static io.ashlar.examples.course.homework.LsmWorkloads.randomSteps;
import static io.ashlar.examples.course.homework.LsmWorkloads.unusualTexts;

import io.ashlar.examples.course.homework.LsmRun.Phase;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.random.SeededRandom;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;

/** Phase 2 of the LSM lab. The limits on bytes are generous, so that any file format passes. */
@TestMethodOrder(OrderAnnotation.class)
@ExtendWith(StopAtFirstFailure.class)
@DisplayName("Phase 2 (tables)")
class LsmTablesTest {
  private static final int MEGABYTE = 1_000_000;
  private static final int WRITES_PER_ROUND = 20;
  static final List<String> KEYS = keys(MEGABYTE / ENTRY_BYTES, 1);

  /** Enough for a few large blocks, but far less than a table of a megabyte. */
  private static final int MAX_LOOKUP_BYTES = 80_000;

  private final LsmRun run = LsmRun.start(Phase.TABLES);

  @Test
  @Order(1)
  void newestValueWins() {
    run.check(put("a", "1"), put("b", "2"), FLUSH, put("a", "3"), FLUSH, RESTART);
    run.check(put("c", "4"), RESTART, FLUSH, FLUSH, RESTART);
  }

  @Test
  @Order(2)
  void tombstoneHidesOlderValues() {
    run.check(FLUSH, put("a", "1"), put("b", "2"), FLUSH, delete("a"), FLUSH, RESTART);
    run.check(delete("b"), RESTART, put("a", "3"), FLUSH);
  }

  @Test
  @Order(3)
  void manyTablesKeepTheirOrder() {
    for (int table = 1; table <= 18; table++) {
      run.check(put("a", "in table " + table), put("key" + table, "kept"), FLUSH, RESTART);
    }
  }

  @Test
  @Order(4)
  void tableStoresAnyText() {
    run.check(unusualTexts());
    run.check(FLUSH, RESTART);
  }

  @Test
  @Order(5)
  void everyKeyOfEveryBlockIsFound() {
    run.perform(puts(KEYS.subList(0, 700), 1));
    run.check(FLUSH);
    run.perform(puts(KEYS.subList(500, 800), 2));
    run.perform(deletes(KEYS.subList(300, 550)));
    run.check(FLUSH, RESTART);
  }

  @Test
  @Order(6)
  void flushSurvivesAPowerLoss() {
    LsmPowerLoss.check(run, put("a", "1"), put("b", "2"), FLUSH, put("a", "3"), delete("b"), FLUSH);
    LsmPowerLoss.check(run, put("c", "long".repeat(2_500)), put("d", "4"), FLUSH, RESTART);
  }

  @Test
  @Order(7)
  void randomStepsAgreeWithATreeMap() {
    for (int seed = 1; seed <= 5; seed++) {
      LsmRun.start(Phase.TABLES, 50 * seed).check(randomSteps(Phase.TABLES, 100, seed));
    }
    LsmPowerLoss.check(LsmRun.start(Phase.TABLES, 60), randomSteps(Phase.TABLES, 40, 6));
  }

  @Test
  @Order(8)
  void readsTouchOnlyAFewBlocks() {
    run.perform(puts(KEYS, 1));
    run.perform(FLUSH);

    checkReadCosts(run);
  }

  @Test
  @Order(9)
  void flushWritesOnlyTheMemTable() {
    run.perform(puts(KEYS.subList(0, 2_000), 1));
    run.perform(FLUSH);

    // The cheapest flush counts, because a store may compact by itself now and then.
    long cheapest = Long.MAX_VALUE;
    for (String key : List.of("a", "b", "c")) {
      run.perform(put(key, "1"));
      cheapest = Math.min(cheapest, run.disk.bytesWrittenBy(() -> run.perform(FLUSH)));
    }
    run.requireAtMost(
        "Each flush of one small entry wrote at least",
        cheapest,
        MEGABYTE / 10,
        "Start an empty memtable after a flush, and leave the older tables as they are.");
  }

  @Test
  @Order(10)
  void fullMemTableIsFlushedByItself() {
    checkAutomaticFlushes(puts(KEYS.subList(0, 4_000), 1));
    checkAutomaticFlushes(deletes(KEYS));
  }

  /** The keys are short, and no single run of the store writes enough to fill the memtable. */
  @Test
  @Order(11)
  void valuesAndReplayedEntriesFillTheMemTableToo() {
    LsmRun small = LsmRun.start(Phase.TABLES, MEGABYTE / 40);
    for (int i = 0; i < 60; i++) {
      small.perform(List.of(put("k" + i, String.join("", keys(200, i))), RESTART));
    }

    small.requireAtMost(
        "Opening the store read",
        small.disk.bytesReadBy(() -> small.perform(RESTART)),
        MEGABYTE / 4,
        "The log keeps growing. The size of the memtable must include the values, and the entries"
            + " that a recovery has replayed.");
  }

  @Test
  @Order(12)
  void emptyMemTableMakesNoTable() {
    run.check(put("a", "1"), FLUSH);
    long kept = run.disk.bytesKept();

    run.check(FLUSH, FLUSH, FLUSH);

    run.requireAtMost(
        "The files have", run.disk.bytesKept(), kept, "A flush without entries has nothing to do.");
  }

  private static void checkAutomaticFlushes(List<LsmStep> writes) {
    LsmRun small = LsmRun.start(Phase.TABLES, MEGABYTE / 40);
    long logRecord = small.disk.bytesWrittenBy(() -> small.perform(writes.get(0)));
    for (int first = 0; first < writes.size(); first += WRITES_PER_ROUND) {
      long cheapest =
          writes.subList(first, first + WRITES_PER_ROUND).stream()
              .mapToLong(write -> small.disk.bytesWrittenBy(() -> small.perform(write)))
              .min()
              .orElseThrow();
      small.requireAtMost(
          "Each of the last " + WRITES_PER_ROUND + " calls wrote more than a log record: at least",
          cheapest,
          logRecord + ENTRY_BYTES,
          "Flush only when the memtable is full, and then count its size from zero again.");
    }

    // A power loss gives the store no chance to flush while it closes.
    LsmRun recovered =
        small.continueOn(small.disk.afterPowerLoss(CrashPolicy.LOSE_UNSYNCED, SeededRandom.of(1)));
    recovered.history.add("POWER LOSS, and open the store");
    recovered.requireAtMost(
        "The recovery read",
        recovered.disk.bytesReadBy(recovered::open),
        MEGABYTE / 4,
        "The log keeps growing. Both put and delete must flush once the memtable has"
            + " reached memTableBytes, and a tombstone counts too.");
  }

  /** Checks a store that has {@link #KEYS} in one table. */
  static void checkReadCosts(LsmRun run) {
    List<String> sorted = KEYS.stream().sorted().toList();

    long opening = run.disk.bytesReadBy(() -> run.perform(RESTART));
    run.requireAtMost(
        "Opening a store with 1 MB of flushed entries read",
        opening,
        MEGABYTE / 5,
        "A flush must move the entries out of the log and into a table, and then empty"
            + " the log. Store a sparse index in the table, with one key for each block, and"
            + " read no blocks when you open it.");
    for (int i = 0; i < sorted.size(); i += sorted.size() / 10) {
      String from = sorted.get(i);
      String to = sorted.get(i + 10);
      // A store may put off loading its index until the first read.
      run.requireAtMost(
          "A get in a table of 1 MB read",
          run.disk.bytesReadBy(() -> run.compareGet(from)),
          i == 0 ? MEGABYTE / 5 : MAX_LOOKUP_BYTES,
          "Keep the sparse index in memory, and read only the one block that can contain"
              + " the key.");
      run.requireAtMost(
          "A scan of ten entries in a table of 1 MB read",
          run.disk.bytesReadBy(() -> run.compareScan(from, to)),
          MAX_LOOKUP_BYTES,
          "Use the index to find the first block of a scan, and stop at its upper bound.");
    }
  }
}
