package io.ashlar.storage.lsm.version;

import static io.ashlar.storage.lsm.entry.Entry.deleteRange;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.lsm.entry.Entry;
import io.ashlar.storage.lsm.entry.RangeTombstone;
import io.ashlar.storage.lsm.entry.Trailer;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class RangeTombstonesTest {
  private static long newest(RangeTombstones tombstones, String key, long snapshot) {
    byte[] bytes = Entry.bytes(key);
    return tombstones.newestCovering(bytes, 0, bytes.length, snapshot);
  }

  private static @Nullable String text(byte @Nullable [] key) {
    return key == null ? null : Entry.text(key, 0, key.length);
  }

  @Test
  void knowsTheNewestDeletionThatAReaderSees() {
    RangeTombstones tombstones =
        RangeTombstones.of(
            Entry.ORDER, List.of(deleteRange("b", "f", 5), deleteRange("d", "h", 9)));

    assertThat(newest(tombstones, "a", 10)).isEqualTo(-1);
    assertThat(newest(tombstones, "b", 10)).isEqualTo(5);
    assertThat(newest(tombstones, "d", 10)).isEqualTo(9);
    assertThat(newest(tombstones, "d", 8)).isEqualTo(5);
    assertThat(newest(tombstones, "d", 4)).isEqualTo(-1);
    assertThat(newest(tombstones, "h", 10)).as("the end is not deleted").isEqualTo(-1);
  }

  @Test
  void isEmptyWithoutRangesOrWithEmptyOnes() {
    assertThat(RangeTombstones.of(Entry.ORDER, List.of()).isEmpty()).isTrue();
    RangeTombstones reversed =
        RangeTombstones.of(
            Entry.ORDER, List.of(deleteRange("b", "b", 1), deleteRange("c", "a", 1)));
    assertThat(reversed.isEmpty()).isTrue();
    assertThat(newest(reversed, "b", 10)).isEqualTo(-1);
    assertThat(reversed).hasToString("RangeTombstones[]");
  }

  @Test
  void knowsWhetherAllKeysOfARangeAreDeleted() {
    RangeTombstones tombstones =
        RangeTombstones.of(
            Entry.ORDER,
            List.of(deleteRange("b", "f", 5), deleteRange("f", "h", 9), deleteRange("m", "p", 7)));

    assertThat(coveringAll(tombstones, "b", "g")).isEqualTo(5);
    assertThat(coveringAll(tombstones, "f", "g")).isEqualTo(9);
    assertThat(coveringAll(tombstones, "b", "h")).as("h is not").isEqualTo(-1);
    assertThat(coveringAll(tombstones, "b", "n")).as("i is not").isEqualTo(-1);
    assertThat(coveringAll(tombstones, "a", "c")).isEqualTo(-1);
    assertThat(coveringAll(tombstones, "n", "z")).isEqualTo(-1);
    assertThat(coveringAll(tombstones, "x", "z")).isEqualTo(-1);
    KeyRange open = new KeyRange(Entry.bytes("b"), Entry.bytes("h"), true);
    assertThat(tombstones.newestCoveringAll(open)).isEqualTo(5);
  }

  private static long coveringAll(RangeTombstones tombstones, String from, String to) {
    return tombstones.newestCoveringAll(KeyRange.closed(Entry.bytes(from), Entry.bytes(to)));
  }

  @Tag("generated")
  @Seeds(50)
  void agreesWithAScanOfAllTombstones(SeededRandom random) {
    List<RangeTombstone> all = new ArrayList<>();
    for (int i = random.nextInt(12); i > 0; i--) {
      all.add(deleteRange(key(random), key(random), random.nextInt(20)));
    }
    long snapshot = random.nextInt(3) == 0 ? Trailer.MAX_SEQUENCE : random.nextInt(20);

    RangeTombstones tombstones = RangeTombstones.of(Entry.ORDER, all);

    RangeTombstones seen = tombstones.asOf(snapshot);
    String start = null;
    for (char c = 'a'; c <= 'z'; c++) {
      String key = String.valueOf(c);
      long expected =
          all.stream()
              .filter(t -> text(t.from()).compareTo(key) <= 0 && key.compareTo(text(t.to())) < 0)
              .mapToLong(RangeTombstone::sequence)
              .filter(sequence -> sequence <= snapshot)
              .max()
              .orElse(-1);
      assertThat(newest(tombstones, key, snapshot)).as(key).isEqualTo(expected);

      byte[] bytes = Entry.bytes(key);
      start = expected < 0 ? null : start == null ? key : start;
      assertThat(text(seen.startOfCovered(bytes, 0, 1))).isEqualTo(start);
      String end = text(seen.endOfCovered(bytes, 0, 1));
      assertThat(end == null).isEqualTo(start == null);
      if (end != null) {
        assertThat(newest(tombstones, end, snapshot)).isEqualTo(-1);
      }
    }
    assertThat(RangeTombstones.of(Entry.ORDER, tombstones.fragments()).fragments())
        .usingRecursiveComparison()
        .isEqualTo(tombstones.fragments());
  }

  @Tag("generated")
  @Seeds(50)
  void incrementalConstructionMatchesBulkConstruction(SeededRandom random) {
    List<RangeTombstone> all = new ArrayList<>();
    RangeTombstones grown = RangeTombstones.of(Entry.ORDER, List.of());
    for (int i = 0; i < 20; i++) {
      for (int more = random.nextInt(i == 10 ? 40 : 3); more >= 0; more--) {
        all.add(deleteRange(key(random), key(random), random.nextInt(100)));
      }

      grown = grown.grownTo(List.copyOf(all));

      assertThat(grown.fragments())
          .usingRecursiveComparison()
          .isEqualTo(RangeTombstones.of(Entry.ORDER, all).fragments());
      assertThat(grown.all()).hasSameSizeAs(all);
    }
  }

  /**
   * A log that is cut off at its beginning time and again. Does not end, or runs out of memory,
   * when all deletions over a key are kept for it.
   */
  @Test
  void nestedTombstonesNeedNoExtraSpace() {
    List<RangeTombstone> all = new ArrayList<>();
    for (int i = 0; i < 50_000; i++) {
      all.add(deleteRange("k00000", String.format("k%05d", i + 1), i));
    }

    assertThat(RangeTombstones.of(Entry.ORDER, all).fragments()).hasSize(1);
  }

  private static String key(SeededRandom random) {
    return String.valueOf((char) ('a' + random.nextInt(26)));
  }
}
