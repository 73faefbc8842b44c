package io.ashlar.examples.course.homework;

import static io.ashlar.examples.course.homework.LsmStep.COMPACT;
import static io.ashlar.examples.course.homework.LsmStep.FLUSH;
import static io.ashlar.examples.course.homework.LsmStep.RESTART;
import static io.ashlar.examples.course.homework.LsmStep.delete;
import static io.ashlar.examples.course.homework.LsmStep.put;
import static io.ashlar.examples.course.homework.LsmWorkloads.deletes;
import static io.ashlar.examples.course.homework.LsmWorkloads.keys;
import static io.ashlar.examples.course.homework.LsmWorkloads.puts;
import static io.ashlar.examples.course.homework.LsmWorkloads.randomSteps;
import static io.ashlar.examples.course.homework.LsmWorkloads.unusualTexts;

import io.ashlar.examples.course.homework.LsmOutages.Moment;
import io.ashlar.examples.course.homework.LsmOutages.Outage;
import io.ashlar.examples.course.homework.LsmRun.Phase;
import io.ashlar.testkit.files.CrashPolicy;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;

/** Phase 3 of the LSM lab. */
@TestMethodOrder(OrderAnnotation.class)
@ExtendWith(StopAtFirstFailure.class)
@DisplayName("Phase 3 (compaction)")
class LsmCompactionTest {
  private static final List<String> KEYS = keys(1_000, 1);

  /** Space for a manifest that has grown, and for other small files. */
  private static final int SLACK_BYTES = 8_192;

  private static final String DROP_TOMBSTONES =
      "Flush first, and leave the tombstones out of the output, even if there is only"
          + " one input. After a merge of all tables, they have nothing left to hide.";

  private final LsmRun run = LsmRun.start(Phase.COMPACTION);

  @Test
  @Order(1)
  void compactionKeepsTheNewestEntries() {
    run.check(put("a", "1"), put("b", "2"), put("c", "3"), FLUSH);
    run.check(put("a", "4"), delete("b"), FLUSH, COMPACT, RESTART);
    run.check(put("a", "5"), delete("c"), COMPACT, put("a", "6"), FLUSH, RESTART);
  }

  @Test
  @Order(2)
  void tablesAfterACompactionAndARestartAreTheNewest() {
    run.check(put("a", "1"), FLUSH, put("b", "2"), FLUSH, put("c", "3"), FLUSH, COMPACT, RESTART);
    for (int table = 1; table <= 8; table++) {
      run.check(put("a", "in table " + table), FLUSH, RESTART);
    }
  }

  @Test
  @Order(3)
  void compactionMayLeaveNothing() {
    run.check(COMPACT, put("a", "1"), FLUSH, delete("a"), FLUSH, COMPACT, RESTART, COMPACT);
    run.check(unusualTexts());
    run.check(FLUSH, RESTART, COMPACT, RESTART);
  }

  @Test
  @Order(4)
  void compactionSurvivesAPowerLoss() {
    run.check(put("a", "1"), put("b", "2"), put("c", "long".repeat(300)), FLUSH);
    run.check(delete("a"), FLUSH, put("b", "3"), FLUSH);
    LsmPowerLoss.check(run, COMPACT, delete("b"), put("d", "4"), COMPACT);
    LsmPowerLoss.check(run, delete("c"), delete("d"), FLUSH, COMPACT);
  }

  @Test
  @Order(5)
  void randomStepsAgreeWithATreeMap() {
    for (int seed = 1; seed <= 5; seed++) {
      LsmRun.start(Phase.COMPACTION, 50 * seed).check(randomSteps(Phase.COMPACTION, 100, seed));
    }
    LsmPowerLoss.check(LsmRun.start(Phase.COMPACTION, 60), randomSteps(Phase.COMPACTION, 40, 6));
  }

  @Test
  @Order(6)
  void compactionDropsOldVersionsAndTombstones() {
    for (int version = 1; version <= 3; version++) {
      run.perform(puts(KEYS, version));
      run.perform(FLUSH);
    }
    run.check(COMPACT);
    requireSpace(
        run, spaceFor(KEYS), "Write only the newest entry of each key, and delete the inputs.");

    run.perform(deletes(KEYS.subList(50, KEYS.size())));
    run.check(COMPACT);
    requireSpace(run, spaceFor(KEYS.subList(0, 50)), DROP_TOMBSTONES);
    run.check(RESTART);
  }

  @Test
  @Order(7)
  void singleTableIsCompactedToo() {
    run.perform(puts(KEYS, 1));
    run.perform(deletes(KEYS.subList(1, KEYS.size())));
    run.check(FLUSH, COMPACT);

    requireSpace(run, spaceFor(KEYS.subList(0, 1)), DROP_TOMBSTONES);
  }

  @Test
  @Order(8)
  void interruptedCompactionLeavesNoGarbage() {
    List<String> keys = KEYS.subList(0, 200);
    for (int version = 1; version <= 2; version++) {
      run.perform(puts(keys, version));
      run.perform(FLUSH);
    }
    run.perform(puts(keys, 3)); // The compaction begins with a flush, which is interrupted too.
    long needed = spaceFor(keys);

    for (Outage outage : LsmOutages.during(run.disk, () -> run.perform(COMPACT))) {
      if (outage.policy() == CrashPolicy.PROCESS_KILL
          && outage.moment() == Moment.BETWEEN_OPERATIONS) {
        LsmRun recovered = run.continueOn(outage.disk());
        recovered.history.add(outage.describe(COMPACT));
        recovered.open();
        recovered.perform(COMPACT);
        requireSpace(
            recovered,
            needed,
            "Delete unfinished and obsolete files when the store opens, or in every compaction.");
      }
    }
  }

  @Test
  @Order(9)
  void outputIsAsCheapToReadAsAFlushedTable() {
    run.perform(puts(LsmTablesTest.KEYS, 1));
    run.perform(List.of(FLUSH, put("a", "1"), FLUSH, COMPACT));

    LsmTablesTest.checkReadCosts(run);
  }

  /**
   * Returns the size of these entries in the learner's own format, if each is written only once.
   */
  private static long spaceFor(List<String> keys) {
    LsmRun fresh = LsmRun.start(Phase.COMPACTION);
    fresh.perform(puts(keys, 1));
    fresh.perform(List.of(FLUSH, COMPACT));
    return fresh.disk.bytesKept();
  }

  private static void requireSpace(LsmRun compacted, long needed, String advice) {
    compacted.requireAtMost(
        "After a compaction, the files have",
        compacted.disk.bytesKept(),
        needed + needed / 4 + SLACK_BYTES,
        advice);
  }
}
