package io.ashlar.storage.lsm.version;

import static io.ashlar.storage.lsm.version.SomeFiles.file;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.storage.lsm.entry.Entry;
import io.ashlar.storage.lsm.spi.KeyComparator;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class VersionTest {
  private static final Version EMPTY = Version.empty(4, Entry.ORDER);

  private static KeyRange halfOpen(String from, String to) {
    return new KeyRange(Entry.bytes(from), Entry.bytes(to), true);
  }

  private static int find(Version version, int level, String key) {
    byte[] bytes = Entry.bytes(key);
    return version.find(
        level, bytes, 0, bytes.length, version.order().head(bytes, 0, bytes.length));
  }

  @Test
  void changesByEditsAndNeverInPlace() {
    Version first = EMPTY.apply(VersionEdit.builder().added(0, file(1, "a", "z")).build());

    Version second =
        first.apply(VersionEdit.builder().removed(0, 1).added(1, file(2, "a", "z")).build());

    assertThat(first.level(0)).containsExactly(file(1, "a", "z"));
    assertThat(second.level(0)).isEmpty();
    assertThat(second.level(1)).containsExactly(file(2, "a", "z"));
    assertThat(second.bytes()).isEqualTo(second.bytes(1)).isEqualTo(1 << 20);
    assertThat(second.files()).hasSize(1);
  }

  @Test
  void hasTheNewestFileOfLevelZeroFirstAndOtherLevelsByKey() {
    Version version =
        EMPTY.apply(
            VersionEdit.builder()
                .added(0, file(2, "a", "b"))
                .added(0, file(3, "a", "z"))
                .added(0, file(1, "c", "z"))
                .added(2, file(5, "m", "p"))
                .added(2, file(4, "q", "r"))
                .added(2, file(6, "b", "d"))
                .build());

    assertThat(version.level(0)).extracting(FileMetadata::number).containsExactly(3L, 2L, 1L);
    assertThat(version.level(2)).extracting(FileMetadata::number).containsExactly(6L, 5L, 4L);
    assertThat(version.runs()).extracting(SortedRun::level).containsExactly(0, 0, 0, 2);
  }

  @Test
  void rejectsFilesOfOneLevelThatOverlap() {
    VersionEdit edit =
        VersionEdit.builder().added(1, file(1, "a", "m")).added(1, file(2, "m", "z")).build();

    assertThatThrownBy(() -> EMPTY.apply(edit)).hasMessage("files 1 and 2 of level 1 overlap");
  }

  @Test
  void letsADeletedRangeEndWhereTheNextFileBegins() {
    VersionEdit edit =
        VersionEdit.builder()
            .added(1, file(1, 1, halfOpen("a", "m"), 0, 1))
            .added(1, file(2, "m", "z"))
            .build();

    Version version = EMPTY.apply(edit);

    assertThat(find(version, 1, "lzz")).isZero();
    assertThat(find(version, 1, "m")).isEqualTo(1);
    assertThat(version.overlapping(1, KeyRange.closed(Entry.bytes("m"), Entry.bytes("n"))))
        .containsExactly(file(2, "m", "z"));
  }

  @Test
  void rejectsRemovalOfAnUnknownFile() {
    VersionEdit edit = VersionEdit.builder().removed(2, 7).build();

    assertThatThrownBy(() -> EMPTY.apply(edit)).hasMessage("files [7] are not in level 2");
  }

  @Test
  void rejectsNumbersOfLevelsOutOfRange() {
    assertThatThrownBy(() -> Version.empty(1, Entry.ORDER)).hasMessageContaining("levels=1");
    assertThatThrownBy(() -> Version.empty(128, Entry.ORDER)).hasMessageContaining("levels=128");
  }

  @Test
  void checksThatNumbersAndBoundsAreRight() {
    Version twice =
        EMPTY.apply(
            VersionEdit.builder().added(0, file(1, "a", "b")).added(1, file(1, "a", "b")).build());
    Version reversed = EMPTY.apply(VersionEdit.builder().added(0, file(1, "b", "a")).build());

    assertThatThrownBy(twice::check).hasMessage("file 1 is a duplicate");
    assertThatThrownBy(reversed::check).hasMessage("file 1 ends before it begins");
    EMPTY.check();
  }

  /** Heads are equal for long common beginnings, and for all keys where the order knows none. */
  @Tag("generated")
  @Seeds(20)
  void findsTheOnlyFileThatMayContainAKey(SeededRandom random) {
    KeyComparator order = random.nextInt(2) == 0 ? Entry.ORDER : new Headless();
    String beginning = random.nextInt(2) == 0 ? "" : "common-beginning-";
    List<FileMetadata> files = new ArrayList<>();
    for (int i = 0, key = 0; i < 20; i++) {
      int from = key + 1 + random.nextInt(3);
      key = from + random.nextInt(4);
      boolean excluded = key > from && random.nextInt(3) == 0;
      KeyRange keys =
          new KeyRange(
              Entry.bytes(name(beginning, from)), Entry.bytes(name(beginning, key)), excluded);
      files.add(file(i + 1, 1, keys, 0, 0));
      key -= excluded ? 1 : 0;
    }
    VersionEdit.Builder edit = VersionEdit.builder();
    files.forEach(file -> edit.added(1, file));

    Version version = Version.empty(2, order).apply(edit.build());

    version.check();
    for (int i = 0; i < 140; i++) {
      byte[] key = Entry.bytes(name(beginning, i));
      KeyRange point = KeyRange.closed(key, key);
      List<FileMetadata> expected =
          files.stream().filter(file -> file.keys().overlaps(point, order)).toList();
      int index = find(version, 1, name(beginning, i));
      assertThat(index < 0 ? List.of() : List.of(version.level(1).get(index)))
          .as(name(beginning, i))
          .isEqualTo(expected);
      KeyRange range =
          new KeyRange(
              key, Entry.bytes(name(beginning, i + random.nextInt(20))), random.nextBoolean());
      if (!range.isBefore(range, order)) {
        assertThat(version.overlapping(1, range))
            .isEqualTo(files.stream().filter(f -> f.keys().overlaps(range, order)).toList());
      }
    }
  }

  private static String name(String beginning, int key) {
    return beginning + "%03d".formatted(key);
  }

  /** The same order without heads. */
  private static final class Headless implements KeyComparator {
    @Override
    public String name() {
      return "headless";
    }

    @Override
    public int compare(byte[] a, int aOffset, int aLength, byte[] b, int bOffset, int bLength) {
      return Entry.ORDER.compare(a, aOffset, aLength, b, bOffset, bLength);
    }
  }
}
