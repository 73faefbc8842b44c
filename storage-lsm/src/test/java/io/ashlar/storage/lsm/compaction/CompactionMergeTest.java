package io.ashlar.storage.lsm.compaction;

import static io.ashlar.storage.lsm.entry.Entry.delete;
import static io.ashlar.storage.lsm.entry.Entry.deleteRange;
import static io.ashlar.storage.lsm.entry.Entry.merge;
import static io.ashlar.storage.lsm.entry.Entry.put;
import static io.ashlar.storage.lsm.entry.Entry.putUntil;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.storage.lsm.entry.Entry;
import io.ashlar.storage.lsm.entry.ListCursor;
import io.ashlar.storage.lsm.entry.RangeTombstone;
import io.ashlar.storage.lsm.spi.MergeOperator;
import io.ashlar.storage.lsm.version.RangeTombstones;
import io.ashlar.storage.lsm.version.SomeFiles;
import io.ashlar.storage.lsm.version.SortedRun;
import io.ashlar.storage.lsm.version.Version;
import io.ashlar.storage.lsm.version.VersionEdit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** What a merge keeps, rule by rule. {@link CompactionModelTest} mixes them at random. */
class CompactionMergeTest {
  /** Appends operands to a list. */
  static final MergeOperator LIST =
      new MergeOperator() {
        @Override
        public String name() {
          return "list";
        }

        @Override
        public byte[] merge(byte[] key, byte @Nullable [] older, byte[] newer) {
          String tail = Entry.text(newer, 0, newer.length);
          return Entry.bytes(
              older == null ? tail : Entry.text(older, 0, older.length) + "," + tail);
        }
      };

  /** The settings of a merge, and what it does to entries. */
  private static final class Merge {
    private long[] snapshots = {};
    private OlderEntries older = nothingOlder();
    private long nowMillis;
    private List<RangeTombstone> deletions = List.of();

    Merge snapshots(long... sequences) {
      snapshots = sequences;
      return this;
    }

    Merge olderEverywhere() {
      older = OlderEntries.everywhere(Entry.ORDER);
      return this;
    }

    Merge at(long millis) {
      nowMillis = millis;
      return this;
    }

    Merge deletions(RangeTombstone... ranges) {
      deletions = List.of(ranges);
      return this;
    }

    private CompactionMerge.Rules rules() {
      return new CompactionMerge.Rules(snapshots, older, nowMillis, LIST);
    }

    List<Entry> of(Entry... entries) {
      List<Entry> left = new ArrayList<>();
      new CompactionMerge(
              Entry.ORDER, RangeTombstones.of(Entry.ORDER, deletions), rules(), new Collector(left))
          .run(new ListCursor(List.of(entries)), () -> false);
      return left;
    }

    List<String> remainingDeletions() {
      return CompactionMerge.remainingDeletions(RangeTombstones.of(Entry.ORDER, deletions), rules())
          .stream()
          .map(d -> text(d.from()) + "-" + text(d.to()) + "@" + d.sequence())
          .toList();
    }

    private static String text(byte[] key) {
      return Entry.text(key, 0, key.length);
    }
  }

  private record Collector(List<Entry> entries) implements CompactionMerge.Output, EntrySink {
    @Override
    public EntrySink startKey(byte[] key, int offset, int length) {
      String text = Entry.text(key, offset, length);
      assertThat(entries).noneMatch(entry -> entry.key().equals(text));
      return this;
    }

    @Override
    public void add(
        byte[] key,
        int keyOffset,
        int keyLength,
        long trailer,
        byte[] value,
        int valueOffset,
        int valueLength) {
      entries.add(
          new Entry(
              Entry.text(key, keyOffset, keyLength),
              trailer,
              Entry.text(value, valueOffset, valueLength)));
    }
  }

  /** A merge of everything there is. */
  private static OlderEntries nothingOlder() {
    Version version =
        Version.empty(2, Entry.ORDER)
            .apply(VersionEdit.builder().added(1, SomeFiles.file(1, "a", "z")).build());
    return OlderEntries.outside(everything(version), version);
  }

  private static CompactionPlan everything(Version version) {
    return new CompactionPlan(
        CompactionReason.MANUAL, CompactionPlan.Action.MERGE, version.runs(), 1, 1);
  }

  private static Merge merging() {
    return new Merge();
  }

  @Test
  void keepsTheNewestVersionOfEachKey() {
    assertThat(merging().of(put("a", 3, "new"), put("a", 1, "old"), put("b", 2, "")))
        .containsExactly(put("a", 3, "new"), put("b", 2, ""));
    assertThat(merging().of()).isEmpty();
  }

  @Test
  void keepsWhatEachSnapshotSees() {
    assertThat(
            merging()
                .snapshots(2, 5)
                .of(put("a", 7, ""), put("a", 5, ""), put("a", 4, ""), put("a", 2, "")))
        .containsExactly(put("a", 7, ""), put("a", 5, ""), put("a", 2, ""));
  }

  @Test
  void tombstoneIsNotDroppedAboveOlderData() {
    assertThat(merging().olderEverywhere().of(delete("a", 3), put("a", 1, "")))
        .containsExactly(delete("a", 3));
    assertThat(merging().of(delete("a", 3), put("a", 1, ""))).isEmpty();
  }

  @Test
  void keepsATombstoneOnlyAsLongAsASnapshotSeesWhatItHides() {
    assertThat(merging().snapshots(1).of(delete("a", 3), put("a", 1, "")))
        .containsExactly(delete("a", 3), put("a", 1, ""));
    assertThat(merging().snapshots(1).of(delete("a", 3), put("a", 2, ""))).isEmpty();
    assertThat(merging().snapshots(1, 2).of(delete("a", 3), delete("a", 2), put("a", 1, "")))
        .as("the oldest of several does for all")
        .containsExactly(delete("a", 2), put("a", 1, ""));
  }

  @Test
  void dropsEntriesCoveredByARangeTombstone() {
    Merge merge = merging().deletions(deleteRange("a", "c", 5)).snapshots(2);

    assertThat(
            merge.of(
                put("a", 6, ""),
                put("a", 4, ""),
                put("b", 3, ""),
                put("b", 2, ""),
                put("c", 1, "")))
        .containsExactly(put("a", 6, ""), put("b", 2, ""), put("c", 1, ""));
  }

  @Test
  void keepsRangeTombstonesThatStillHideEntries() {
    RangeTombstone[] deletions = {
      deleteRange("a", "m", 5), deleteRange("c", "p", 3), deleteRange("m", "z", 5)
    };

    assertThat(merging().deletions(deletions).remainingDeletions()).isEmpty();
    assertThat(merging().deletions(deletions).olderEverywhere().remainingDeletions())
        .as("neighbours are joined again")
        .containsExactly("a-z@5");
    assertThat(merging().deletions(deletions).snapshots(4).remainingDeletions())
        .containsExactly("a-z@5");
    assertThat(merging().deletions(deletions).snapshots(4).olderEverywhere().remainingDeletions())
        .containsExactly("a-z@5", "c-p@3");
  }

  @Test
  void expiredValueDoesNotResurrectAnOlderValue() {
    assertThat(merging().olderEverywhere().at(100).of(putUntil("a", 3, 100, "short")))
        .containsExactly(delete("a", 3));
    assertThat(merging().at(100).of(putUntil("a", 3, 100, "short"), put("a", 1, "for ever")))
        .isEmpty();
    assertThat(merging().at(99).of(putUntil("a", 3, 100, "short"), put("a", 1, "")))
        .containsExactly(putUntil("a", 3, 100, "short"));
  }

  @Test
  void clockGoingBackResurrectsNothing() {
    Entry[] onceEnded =
        merging()
            .olderEverywhere()
            .at(100)
            .of(putUntil("a", 3, 100, "short"))
            .toArray(new Entry[0]);

    assertThat(merging().olderEverywhere().at(50).of(onceEnded)).containsExactly(delete("a", 3));
  }

  @Test
  void foldsOperandsIntoTheValueBelow() {
    assertThat(merging().of(merge("a", 4, "3"), merge("a", 3, "2"), put("a", 1, "1")))
        .containsExactly(put("a", 4, "1,2,3"));
    assertThat(merging().of(merge("a", 4, "3"), delete("a", 3), put("a", 1, "1")))
        .containsExactly(put("a", 4, "3"));
    assertThat(merging().of(merge("a", 4, "3"), merge("a", 3, "2")))
        .containsExactly(put("a", 4, "2,3"));
    assertThat(
            merging()
                .deletions(deleteRange("a", "b", 3))
                .of(merge("a", 4, "3"), merge("a", 2, "2")))
        .containsExactly(put("a", 4, "3"));
  }

  @Test
  void doesNotFoldOperandsAcrossSnapshots() {
    assertThat(merging().olderEverywhere().of(merge("a", 4, "3"), merge("a", 3, "2")))
        .containsExactly(merge("a", 4, "2,3"));
    assertThat(
            merging().snapshots(3).of(merge("a", 5, "4"), merge("a", 4, "3"), merge("a", 3, "2")))
        .containsExactly(merge("a", 5, "3,4"), put("a", 3, "2"));
    assertThat(merging().at(1).of(merge("a", 5, "2"), putUntil("a", 4, 9, "1")))
        .as("the value will end, the operand will not")
        .containsExactly(merge("a", 5, "2"), putUntil("a", 4, 9, "1"));
    assertThat(merging().at(9).of(merge("a", 5, "2"), putUntil("a", 4, 9, "1")))
        .containsExactly(put("a", 5, "2"));
  }

  @Test
  void needsAnOperatorToFold() {
    CompactionMerge.Rules rules = new CompactionMerge.Rules(new long[0], nothingOlder(), 0, null);
    CompactionMerge merge =
        new CompactionMerge(
            Entry.ORDER,
            RangeTombstones.of(Entry.ORDER, List.of()),
            rules,
            new Collector(new ArrayList<>()));

    assertThatThrownBy(() -> merge.run(new ListCursor(List.of(merge("a", 1, ""))), () -> false))
        .hasMessageContaining("no merge operator");
  }

  @Test
  void stopsWhenItIsCancelled() {
    List<Entry> entries = new ArrayList<>();
    for (int i = 0; i < 5000; i++) {
      entries.add(put("%04d".formatted(i), i, ""));
    }
    List<Entry> left = new ArrayList<>();
    CompactionMerge merge =
        new CompactionMerge(
            Entry.ORDER,
            RangeTombstones.of(Entry.ORDER, List.of()),
            merging().rules(),
            new Collector(Collections.synchronizedList(left)));

    assertThatThrownBy(() -> merge.run(new ListCursor(entries), () -> true))
        .isInstanceOf(CancellationException.class);

    assertThat(left).hasSizeLessThan(2000);
  }

  @Test
  void olderEntriesMayLieInTheSameLevelAndInLevelZero() {
    Version version =
        Version.empty(4, Entry.ORDER)
            .apply(
                VersionEdit.builder()
                    .added(0, SomeFiles.file(9, "a", "z"))
                    .added(0, SomeFiles.file(8, "a", "k"))
                    .added(0, SomeFiles.file(7, "a", "c"))
                    .added(2, SomeFiles.file(3, "m", "n"))
                    .added(2, SomeFiles.file(2, "q", "r"))
                    .build());
    List<SortedRun> runs = version.runs();
    OlderEntries older =
        OlderEntries.outside(
            new CompactionPlan(
                CompactionReason.MANUAL, CompactionPlan.Action.MERGE, runs.subList(1, 2), 0, 1),
            version);

    assertThat(older.mayLieIn(SomeFiles.file(0, "b", "b").keys())).isTrue();
    assertThat(older.mayLieIn(SomeFiles.file(0, "d", "l").keys())).isFalse();
    assertThat(older.mayLieIn(SomeFiles.file(0, "l", "m").keys())).isTrue();
    assertThat(older.mayLieIn(SomeFiles.file(0, "o", "p").keys())).isFalse();
    assertThat(older.mayLieIn(SomeFiles.file(0, "s", "z").keys())).isFalse();
  }
}
