package io.ashlar.storage.lsm.compaction;

import static io.ashlar.storage.lsm.version.SomeFiles.file;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.storage.lsm.entry.Entry;
import io.ashlar.storage.lsm.version.FileMetadata;
import io.ashlar.storage.lsm.version.SomeFiles;
import io.ashlar.storage.lsm.version.SortedRun;
import io.ashlar.storage.lsm.version.Version;
import io.ashlar.storage.lsm.version.VersionEdit;
import io.ashlar.testkit.random.SeededRandom;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What strategies promise, on trees of metadata alone: 500,000 writes of 100,000 keys, with
 * memtables of 3,500: the proportions of a store of 116 MB with memtables of 4 MiB.
 */
@Tag("long")
class StrategyTest {
  private static final int KEYS = 100_000;
  private static final int MEMTABLE = 3_500;
  private static final long FLUSH = (long) MEMTABLE * SimulatedTree.ENTRY_BYTES;
  private static final TreeShape SHAPE = new TreeShape(4, 10 * FLUSH, 10, FLUSH);

  /** Has levels between that may hold a tenth of the next one only, however little that is. */
  private static final TreeShape STRICT = new TreeShape(4, FLUSH / 10, 10, FLUSH);

  private static CompactionStrategy strategy(String name) {
    return switch (name) {
      case "leveled" -> new Leveled(SHAPE);
      default -> new SizeTiered(SHAPE);
    };
  }

  private static SimulatedTree overwrite(CompactionStrategy strategy, int keys, int writes) {
    SeededRandom random = SeededRandom.of(7);
    SimulatedTree tree = new SimulatedTree(strategy);
    for (int written = 0; written < writes; written += MEMTABLE) {
      int[] memtable = new int[MEMTABLE];
      for (int i = 0; i < MEMTABLE; i++) {
        memtable[i] = random.nextInt(keys);
      }
      tree.flush(memtable);
    }
    return tree;
  }

  /** Dead data are at most a tenth when nothing is left to do. */
  @Test
  void leveledHasLowSpaceAmplification() {
    SimulatedTree tree = overwrite(new Leveled(SHAPE), KEYS, 5 * KEYS);

    tree.idle();

    assertThat(tree.spaceAmplification()).isLessThan(1.11);
  }

  @Test
  void leveledReducesWritesByOmittingSmallLevels() {
    SimulatedTree tree = overwrite(new Leveled(SHAPE), 4 * KEYS, 20 * KEYS);
    SimulatedTree strict = overwrite(new Leveled(STRICT), 4 * KEYS, 20 * KEYS);

    assertThat(tree.writeAmplification()).isLessThan(0.75 * strict.writeAmplification());
  }

  /** Of a small store up to a third may be dead in between, and a few flushes. */
  @Test
  void leveledTradesSpaceForFewerWritesInSmallStores() {
    SimulatedTree tree = overwrite(new Leveled(SHAPE), KEYS, 10 * KEYS);

    assertThat(tree.writeAmplification()).isLessThan(5);
    assertThat(tree.spaceAmplification()).isLessThan(1.4);
  }

  /** At rest there is an end to compactions, also if a corrupted file is in the way of some. */
  @ParameterizedTest
  @ValueSource(strings = {"leveled", "tiered"})
  void idleCompactionsTerminate(String name) {
    for (int keys = KEYS / 8; keys <= 4 * KEYS; keys *= 2) {
      SimulatedTree tree = overwrite(strategy(name), keys, 2 * KEYS);
      List<FileMetadata> files = tree.version().files();
      FileMetadata corrupted = files.get(files.size() / 2);

      tree.idle(corrupted::equals);
      tree.idle();

      assertThat(tree.version().level(0)).hasSizeLessThan(SHAPE.runs());
    }
  }

  @Test
  void sizeTieredWritesTheLeast() {
    SimulatedTree leveled = overwrite(new Leveled(SHAPE), KEYS, 5 * KEYS);
    SimulatedTree tiered = overwrite(new SizeTiered(SHAPE), KEYS, 5 * KEYS);

    assertThat(tiered.writeAmplification()).isLessThan(leveled.writeAmplification());
    assertThat(tiered.spaceAmplification()).isLessThan(3.2);
  }

  @Test
  void ascendingKeysOfASmallStoreAreWrittenOnce() {
    SimulatedTree tree = new SimulatedTree(new Leveled(SHAPE));

    for (int key = 0; key < 5 * KEYS; key += MEMTABLE) {
      tree.flush(IntStream.range(key, key + MEMTABLE).toArray());
    }

    assertThat(tree.writeAmplification()).isEqualTo(1);
    assertThat(tree.version().level(0)).hasSizeLessThan(SHAPE.runs());
  }

  /** A thousand budgets are 16,000 flushes, which must not each remain as a file. */
  @ParameterizedTest
  @Tag("long")
  @CsvSource({"1, false, 2.2", "-1, false, 2.2", "1, true, 8"})
  void filesGrowWithAStoreOfOrderedKeys(int step, boolean hasHotKey, double maxWrites) {
    int entries = 20;
    long flush = entries * SimulatedTree.ENTRY_BYTES;
    SimulatedTree tree = new SimulatedTree(new Leveled(new TreeShape(4, 10 * flush, 10, flush)));

    for (int first = 0; first < 16_000 * entries; first += entries) {
      int[] keys = IntStream.range(first, first + entries).map(i -> 1_000_000 + step * i).toArray();
      keys[0] = hasHotKey ? 0 : keys[0];
      tree.flush(keys);
    }

    assertThat(tree.version().files().size()).isLessThan(600);
    assertThat(tree.writeAmplification()).isLessThan(maxWrites);
  }

  /**
   * With files of a fixed size, this takes 13.8 writes. The files of an upper level must not be
   * concatenated and split again without end.
   */
  @Test
  void growingFilesCostRandomKeysFewAdditionalWrites() {
    long flush = 40 * SimulatedTree.ENTRY_BYTES;
    SimulatedTree tree = new SimulatedTree(new Leveled(new TreeShape(4, 10 * flush, 10, flush)));
    SeededRandom random = SeededRandom.of(1);

    for (int i = 0; i < 2_000; i++) {
      tree.flush(random.ints(40, 0, Integer.MAX_VALUE).toArray());
    }

    assertThat(tree.writeAmplification()).isLessThan(1.15 * 13.8);
    assertThat(tree.version().files().size()).isLessThan(300);
  }

  @Test
  void leveledMergesSmallNeighboursWithinALevel() {
    VersionEdit.Builder edit = VersionEdit.builder();
    for (int number = 1; number <= 60; number++) {
      String key = "%03d".formatted(number);
      edit.added(3, file(number, 300, key, key));
    }
    Version version = Version.empty(4, Entry.ORDER).apply(edit.build());

    CompactionPlan plan = new Leveled(SHAPE).pick(version, file -> false);

    assertThat(plan.action()).isEqualTo(CompactionPlan.Action.MERGE);
    assertThat(plan.outputLevel()).isEqualTo(3);
    assertThat(plan.files()).hasSize(60);
    assertThat(new Leveled(SHAPE).pick(version, file -> file.number() % 4 == 0)).isNull();
  }

  /** While compactions lag behind and levels come and go. */
  @ParameterizedTest
  @ValueSource(strings = {"leveled", "tiered"})
  void pendingBytesDoNotJump(String name) {
    CompactionStrategy strategy = strategy(name);
    SeededRandom random = SeededRandom.of(3);
    SimulatedTree tree = new SimulatedTree(strategy);

    for (int i = 0; i < 300; i++) {
      int[] memtable = IntStream.range(0, MEMTABLE).map(j -> random.nextInt(10 * KEYS)).toArray();
      tree.flush(i % 20 == 0 ? 3 : 0, memtable);
    }

    assertThat(tree.largestDebtStep()).isPositive().isLessThanOrEqualTo(FLUSH);
  }

  /**
   * Writes as fast as it may while two threads compact, each as much as one flush writes in the
   * time that a flush takes, times a speed. Returns the most that was stored for each byte alive.
   */
  private static double overwriteUnderPressure(CompactionStrategy strategy, double speed) {
    SeededRandom random = SeededRandom.of(5);
    SimulatedTree tree = new SimulatedTree(strategy);
    CompactionPlan[] plans = new CompactionPlan[2];
    double[] ends = new double[2];
    double mostSpace = 0;
    for (int time = 0; time < 1000; time++) {
      if (tree.version().level(0).size() < 24) {
        tree.flush(0, IntStream.range(0, 1000).map(j -> random.nextInt(KEYS)).toArray());
      }
      for (int i = 0; i < plans.length; i++) {
        if (plans[i] != null && ends[i] <= time) {
          tree.end(plans[i]);
          plans[i] = null;
        }
        if (plans[i] == null) {
          plans[i] = tree.begin();
          ends[i] = plans[i] == null ? 0 : time + plans[i].bytes() / (speed * 1000 * 100);
        }
      }
      checkAge(tree.version());
      if (time >= 500 && time % 10 == 0) {
        mostSpace = Math.max(mostSpace, tree.spaceAmplification());
      }
    }
    return mostSpace;
  }

  /** All that a run holds must be newer than all of the next one. */
  private static void checkAge(Version version) {
    long oldestOfNewer = Long.MAX_VALUE;
    for (SortedRun run : version.runs()) {
      for (FileMetadata file : run.files()) {
        assertThat(file.largestSequence()).isLessThan(oldestOfNewer);
      }
      oldestOfNewer =
          run.files().stream().mapToLong(FileMetadata::smallestSequence).min().getAsLong();
    }
  }

  @Test
  void sizeTieredKeepsRunsInOrderDuringConcurrentMerges() {
    assertThat(overwriteUnderPressure(new SizeTiered(SHAPE), 1.5)).isLessThan(4);
  }

  private static Version version(int level, FileMetadata... files) {
    VersionEdit.Builder edit = VersionEdit.builder();
    for (FileMetadata file : files) {
      edit.added(level, file);
    }
    return Version.empty(4, Entry.ORDER).apply(edit.build());
  }

  /**
   * Without this rule, each deletion of an old window would make a store of Kafka Streams copy all
   * its other windows.
   */
  @ParameterizedTest
  @CsvSource({"a, 0, 3", "a, 1, 2", "n, 0, 2"})
  void aLargeMergeSkipsALevelOnlyIfItsKeysAreSpreadEvenly(
      String smallest, int rangeTombstones, int outputLevel) {
    VersionEdit.Builder edit =
        VersionEdit.builder()
            .added(3, file(1, 5 * FLUSH, "a", "m"))
            .added(3, file(2, 20 * FLUSH, "n", "z"))
            .added(2, file(3, 8 * FLUSH, smallest, "z"));
    for (int number = 4; number < 4 + SHAPE.runs(); number++) {
      edit.added(0, file(number, FLUSH, file(number, smallest, "z").keys(), 0, rangeTombstones));
    }
    Version version = Version.empty(4, Entry.ORDER).apply(edit.build());

    assertThat(new Leveled(SHAPE).pick(version, file -> false).outputLevel())
        .isEqualTo(outputLevel);
  }

  @Test
  void skipsBusyFiles() {
    Version version =
        version(0, file(1, "a", "z"), file(2, "a", "z"), file(3, "a", "z"), file(4, "a", "z"));

    for (CompactionStrategy strategy : List.of(new Leveled(SHAPE), new SizeTiered(SHAPE))) {
      assertThat(strategy.pick(version, file -> false)).isNotNull();
      assertThat(strategy.pick(version, file -> file.number() == 2)).isNull();
    }
  }

  /** As below a corrupted table, which stays busy: the next portions go down from there. */
  @Test
  void leveledMergesLevel0AboveBusyFiles() {
    VersionEdit.Builder edit = VersionEdit.builder().added(3, file(1, "a", "z"));
    for (int number = 2; number < 2 + 2 * SHAPE.runs(); number++) {
      edit.added(0, file(number, "a", "z"));
    }
    Version version = Version.empty(4, Entry.ORDER).apply(edit.build());

    CompactionPlan plan = new Leveled(SHAPE).pick(version, file -> file.number() == 1);

    assertThat(plan.outputLevel()).isEqualTo(2);
    assertThat(plan.files()).hasSize(2 * SHAPE.runs());
    assertThat(new Leveled(SHAPE).pick(version, file -> file.number() == 3)).isNull();
  }

  @Test
  void filesWithTombstonesAreNotTriviallyMovedToTheLastLevel() {
    FileMetadata deletes = SomeFiles.file(1, 1, file(1, "a", "b").keys(), 100, 0);
    Leveled leveled = new Leveled(SHAPE);

    CompactionPlan plan = leveled.pickIdle(version(0, deletes), file -> false);

    assertThat(plan.action()).isEqualTo(CompactionPlan.Action.MERGE);
    assertThat(leveled.pickIdle(version(2, deletes), file -> false).action())
        .isEqualTo(CompactionPlan.Action.MERGE);
    assertThat(leveled.pickIdle(version(1, deletes), file -> false).action())
        .isEqualTo(CompactionPlan.Action.TRIVIAL_MOVE);
    assertThat(leveled.pickIdle(version(3, deletes), file -> false)).isNull();
  }

  @Test
  void rejectsInvalidSizes() {
    assertThatThrownBy(() -> new TreeShape(1, 1, 2, 1)).hasMessage("runs=1, must be at least 2");
    assertThatThrownBy(() -> new TreeShape(2, 0, 2, 1)).hasMessageContaining("baseBytes=0");
    assertThatThrownBy(() -> new TreeShape(2, 1, 1, 1)).hasMessageContaining("ratio=1");
    assertThatThrownBy(() -> new TreeShape(2, 1, 2, 0)).hasMessageContaining("fileBytes=0");
  }
}
