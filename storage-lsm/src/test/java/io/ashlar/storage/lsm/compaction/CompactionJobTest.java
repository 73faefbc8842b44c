package io.ashlar.storage.lsm.compaction;

import static io.ashlar.storage.lsm.entry.Entry.delete;
import static io.ashlar.storage.lsm.entry.Entry.deleteRange;
import static io.ashlar.storage.lsm.entry.Entry.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.storage.lsm.entry.Entry;
import io.ashlar.storage.lsm.entry.ListCursor;
import io.ashlar.storage.lsm.version.FileMetadata;
import io.ashlar.storage.lsm.version.Version;
import io.ashlar.storage.lsm.version.VersionEdit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CompactionJobTest {
  private final MemoryTables tables = new MemoryTables();
  private final List<Long> snapshots = new ArrayList<>();
  private final List<Long> reported = new ArrayList<>();
  private Version version = Version.empty(4, Entry.ORDER);

  private final CompactionJob job =
      new CompactionJob(
          Entry.ORDER,
          tables,
          () -> snapshots.stream().mapToLong(Long::longValue).toArray(),
          () -> 7,
          null,
          (reason, bytes) -> reported.add(bytes));

  private void add(int level, FileMetadata... files) {
    VersionEdit.Builder edit = VersionEdit.builder();
    for (FileMetadata file : files) {
      edit.added(level, file);
    }
    version = version.apply(edit.build());
  }

  private void merge(int fromRun, int toRun, int outputLevel, long fileBytes) {
    CompactionPlan plan =
        new CompactionPlan(
            CompactionReason.MANUAL,
            CompactionPlan.Action.MERGE,
            version.runs().subList(fromRun, toRun),
            outputLevel,
            fileBytes);
    version = version.apply(job.compact(version, plan, () -> false).build());
  }

  private List<Entry> entries(int level, int file) {
    return tables.table(version.level(level).get(file)).entries();
  }

  @Test
  void flushesMemtablesIntoOneFileOfLevelZero() {
    VersionEdit edit =
        job.flush(
                List.of(
                    new ListCursor(List.of(put("a", 3, "new"), delete("b", 4))),
                    new ListCursor(List.of(put("a", 1, "old")))),
                List.of(deleteRange("x", "y", 2)),
                () -> false)
            .build();
    version = version.apply(edit);

    assertThat(entries(0, 0)).containsExactly(put("a", 3, "new"), delete("b", 4));
    FileMetadata file = version.level(0).get(0);
    assertThat(file.rangeTombstones()).isEqualTo(1);
    assertThat(job.flush(List.of(), List.of(), () -> false).build().added()).isEmpty();
  }

  @Test
  void oneUserKeyIsNeverSplitOverTwoFiles() {
    snapshots.addAll(IntStream.range(0, 20).mapToObj(Long::valueOf).toList());
    List<Entry> versions = IntStream.range(0, 20).mapToObj(i -> put("b", i, "")).toList();
    add(0, tables.add(versions), tables.add(List.of(put("a", 20, ""), put("c", 21, ""))));

    merge(0, 2, 1, 50);

    assertThat(version.level(1)).hasSize(2);
    assertThat(entries(1, 0)).hasSize(21);
    assertThat(entries(1, 1)).containsExactly(put("c", 21, ""));
  }

  @Test
  void rangeTombstoneIsTruncatedToFileBounds() {
    add(2, tables.add(List.of(put("b", 1, ""), put("n", 2, ""), put("y", 3, ""))));
    add(
        0,
        tables.add(
            List.of(put("c", 10, ""), put("m", 11, ""), put("t", 12, "")),
            deleteRange("a", "z", 5)));

    merge(0, 1, 1, 10);

    assertThat(version.level(1)).hasSize(3);
    assertThat(version.level(1))
        .extracting(file -> text(file.smallest()) + "-" + text(file.largest()))
        .containsExactly("a-m", "m-t", "t-z");
    version.check();
  }

  private static String text(byte[] key) {
    return Entry.text(key, 0, key.length);
  }

  @Test
  void snapshotsAreReadAfterTheInputIsFixed() {
    add(0, tables.add(List.of(put("a", 1, ""))), tables.add(List.of(put("a", 9, ""))));
    snapshots.add(5L);

    merge(0, 2, 3, 100);

    assertThat(entries(3, 0)).containsExactly(put("a", 9, ""), put("a", 1, ""));
  }

  /**
   * LevelDB's issue 178 in small: fails if tombstones are dropped above files that are not merged.
   */
  @Test
  void tombstonesStayAboveOlderDataOfAPartialCompaction() {
    List<Entry> old =
        IntStream.range(0, 1000).mapToObj(i -> put("%04d".formatted(i), i, "")).toList();
    List<Entry> deletes =
        IntStream.range(0, 1000).mapToObj(i -> delete("%04d".formatted(i), 1000 + i)).toList();
    add(3, tables.add(old));
    add(1, tables.add(deletes));

    merge(0, 1, 2, 1000);
    assertThat(version.level(2)).hasSize(10).allMatch(file -> file.tombstones() == 100);

    merge(0, 2, 3, 1000);
    assertThat(version.files()).isEmpty();
  }

  @Test
  void doesNotReadAFileThatWasDeletedAsAWhole() {
    FileMetadata deleted = tables.add(List.of(put("b", 1, ""), put("m", 2, "")));
    FileMetadata partly = tables.add(List.of(put("n", 3, ""), put("z", 4, "")));
    add(3, deleted, partly);
    add(1, tables.add(List.of(put("a", 5, "")), deleteRange("b", "o", 6)));
    tables.tables.get(deleted.number()).entries().clear();
    tables.tables.get(deleted.number()).entries().add(put("b", 99, "was read"));

    merge(0, 2, 3, 1000);

    assertThat(entries(3, 0)).containsExactly(put("a", 5, ""), put("z", 4, ""));
  }

  @Test
  void readsADeletedFileThatASnapshotSees() {
    snapshots.add(1L);
    add(3, tables.add(List.of(put("b", 1, ""), put("m", 2, ""))));
    add(1, tables.add(List.of(), deleteRange("a", "o", 6)));

    merge(0, 2, 3, 1000);

    assertThat(entries(3, 0)).containsExactly(put("b", 1, ""));
    assertThat(version.level(3).get(0).rangeTombstones()).isEqualTo(1);
  }

  @Test
  void leavesNothingBehindWhenItIsCancelledOrFails() {
    List<Entry> many =
        IntStream.range(0, 5000).mapToObj(i -> put("%04d".formatted(i), i, "")).toList();
    add(0, tables.add(many));
    CompactionPlan plan =
        new CompactionPlan(
            CompactionReason.MANUAL, CompactionPlan.Action.MERGE, version.runs(), 1, 1000);

    assertThatThrownBy(() -> job.compact(version, plan, () -> true))
        .isInstanceOf(CancellationException.class);

    assertThat(tables.tables).hasSize(1);
  }

  @Test
  void reportsEveryWrittenByteForThrottling() {
    List<Entry> many =
        IntStream.range(0, 20_000).mapToObj(i -> put("%05d".formatted(i), i, "")).toList();
    add(0, tables.add(many));

    merge(0, 1, 1, 150_000);

    assertThat(reported).hasSize(4);
    assertThat(reported.stream().mapToLong(Long::longValue).sum()).isEqualTo(version.bytes());
  }

  @Test
  void readsNothingToMoveOrDropFiles() {
    FileMetadata file = tables.add(List.of(put("a", 1, "")));
    add(0, file);
    tables.tables.clear();
    CompactionPlan move =
        new CompactionPlan(
            CompactionReason.MANUAL, CompactionPlan.Action.TRIVIAL_MOVE, version.runs(), 2, 1);
    version = version.apply(job.compact(version, move, () -> false).build());

    assertThat(version.level(2)).containsExactly(file);
  }
}
