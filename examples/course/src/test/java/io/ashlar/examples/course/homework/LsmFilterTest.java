package io.ashlar.examples.course.homework;

import static io.ashlar.examples.course.homework.LsmStep.COMPACT;
import static io.ashlar.examples.course.homework.LsmStep.FLUSH;
import static io.ashlar.examples.course.homework.LsmStep.RESTART;
import static io.ashlar.examples.course.homework.LsmWorkloads.ENTRY_BYTES;
import static io.ashlar.examples.course.homework.LsmWorkloads.keys;
import static io.ashlar.examples.course.homework.LsmWorkloads.puts;

import io.ashlar.examples.course.homework.LsmRun.Phase;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Phase 4 of the LSM lab. The earlier phases have checked that the filters hide no entry. */
@DisplayName("Phase 4 (Bloom filters)")
class LsmFilterTest {
  private static final int TABLES = 4;
  private static final int KEYS_PER_TABLE = 2_000;
  private static final int LOOKUPS = 400;
  private static final List<String> KEYS = similarKeys(TABLES * KEYS_PER_TABLE, 1);
  private static final List<String> ABSENT = similarKeys(LOOKUPS, 2);
  private static final List<String> PRESENT =
      KEYS.stream().sorted(Comparator.comparing(String::hashCode)).limit(LOOKUPS).toList();

  private final LsmRun run = LsmRun.start(Phase.COMPACTION);

  @Test
  void absentKeysNeedAlmostNoReads() {
    writeTables(1);
    requireFewReads(
        "Give each table a Bloom filter, keep it in memory, and consult it before you"
            + " read a block. It needs about ten bits for each key, and seven different"
            + " hashes"
            + " of the whole key.");
    run.perform(RESTART);
    requireFewReads("Store each filter with its table, and load it when the store opens.");
    writeTables(2);
    long keptBefore = run.disk.bytesKept();
    long readBefore = bytesPerGet(PRESENT);
    run.perform(COMPACT);
    requireFewReads("The output of a compaction needs a filter too, sized for its number of keys.");
    run.perform(RESTART);
    requireFewReads("Store the filter of a compaction's output, too.");

    double live = KEYS.size() * ENTRY_BYTES;
    System.out.println("After writing 1 MB of entries twice, with eight flushes and a compaction:");
    System.out.printf(
        Locale.ROOT, "  write amplification %.1f%n", run.disk.bytesWritten / (2 * live));
    printChange(
        "read", (double) readBefore / ENTRY_BYTES, (double) bytesPerGet(PRESENT) / ENTRY_BYTES);
    printChange("space", keptBefore / live, run.disk.bytesKept() / live);
  }

  /** Like real keys, these begin and end alike, so a hash of only a part cannot tell them apart. */
  private static List<String> similarKeys(int count, long seed) {
    String prefix = "shop/customers/id/";
    String suffix = "/address";
    return keys(count, seed).stream()
        .map(key -> prefix + key.substring(prefix.length() + suffix.length()) + suffix)
        .toList();
  }

  private void writeTables(int version) {
    for (int first = 0; first < KEYS.size(); first += KEYS_PER_TABLE) {
      run.perform(puts(KEYS.subList(first, first + KEYS_PER_TABLE), version));
      run.perform(FLUSH);
    }
  }

  /** The cost of a key that exists is the measure, because the learner chooses the block size. */
  private void requireFewReads(String advice) {
    run.compareGet("absent"); // A store may put off loading its filters until the first read.
    long absent = bytesPerGet(ABSENT);
    run.requireAtMost(
        "On average, a get of an absent key read", absent, bytesPerGet(PRESENT) / 4, advice);
  }

  private long bytesPerGet(List<String> keys) {
    return run.disk.bytesReadBy(() -> keys.forEach(run::compareGet)) / keys.size();
  }

  private static void printChange(String kind, double before, double after) {
    System.out.printf(
        Locale.ROOT,
        "  %s amplification %.1f before the compaction, and %.1f after it%n",
        kind,
        before,
        after);
  }
}
