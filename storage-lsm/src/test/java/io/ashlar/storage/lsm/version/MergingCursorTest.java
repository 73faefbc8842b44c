package io.ashlar.storage.lsm.version;

import static io.ashlar.storage.lsm.entry.Entry.deleteRange;
import static io.ashlar.storage.lsm.entry.Entry.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.lsm.entry.Cursor;
import io.ashlar.storage.lsm.entry.Entry;
import io.ashlar.storage.lsm.entry.ListCursor;
import io.ashlar.storage.lsm.entry.RangeTombstone;
import io.ashlar.storage.lsm.entry.Trailer;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import io.ashlar.testkit.random.Weight;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class MergingCursorTest {
  private static List<Entry> all(Cursor cursor) {
    List<Entry> all = new ArrayList<>();
    for (cursor.seekToFirst(); cursor.isValid(); cursor.next()) {
      all.add(Entry.at(cursor));
    }
    return all;
  }

  @Test
  void mergesSeveralSources() {
    Cursor newer = new ListCursor(List.of(put("a", 7, "new"), put("c", 6, "")));
    Cursor older = new ListCursor(List.of(put("a", 1, "old"), put("b", 2, "")));

    Cursor merged = new MergingCursor(Entry.ORDER, List.of(newer, older));

    assertThat(all(merged))
        .containsExactly(put("a", 7, "new"), put("a", 1, "old"), put("b", 2, ""), put("c", 6, ""));
  }

  @Test
  void isInvalidWithoutSources() {
    Cursor merged = new MergingCursor(Entry.ORDER, List.of());

    assertThat(all(merged)).isEmpty();
    merged.seekToLast();
    assertThat(merged.isValid()).isFalse();
  }

  @Test
  void iteratorDirectionSwitchShowsNoOtherVersion() {
    Cursor newer = new ListCursor(List.of(put("b", 9, "new"), put("d", 8, "")));
    Cursor older = new ListCursor(List.of(put("a", 1, ""), put("b", 2, "old"), put("c", 3, "")));
    Cursor merged = new MergingCursor(Entry.ORDER, List.of(newer, older));

    merged.seek(Entry.bytes("c"), 0, 1, Trailer.seek(Trailer.MAX_SEQUENCE));
    merged.previous();
    assertThat(Entry.at(merged)).isEqualTo(put("b", 2, "old"));
    merged.previous();
    assertThat(Entry.at(merged)).isEqualTo(put("b", 9, "new"));
    merged.next();

    assertThat(Entry.at(merged)).isEqualTo(put("b", 2, "old"));
  }

  /** A memtable into which others write as soon as the cursor has sought. */
  private static final class Growing extends Cursor {
    private final Cursor before;
    private final Cursor after;

    Growing(List<Entry> before, List<Entry> after) {
      this.before = new ListCursor(before);
      this.after = new ListCursor(after);
    }

    @Override
    public void seek(byte[] key, int offset, int length, long trailer) {
      before.seek(key, offset, length, trailer);
      show(before);
    }

    @Override
    public void previous() {
      after.seek(key, keyOffset, keyLength, trailer);
      after.previous();
      show(after);
    }

    @Override
    public void seekToLast() {
      after.seekToLast();
      show(after);
    }

    @Override
    public void seekToFirst() {
      throw new UnsupportedOperationException();
    }

    @Override
    public void next() {
      throw new UnsupportedOperationException();
    }
  }

  @Test
  void seeksBackwardCorrectlyDuringConcurrentWrites() {
    List<Entry> before = List.of(put("b", 1, ""), put("e", 2, ""));
    List<Entry> after = List.of(put("b", 1, ""), put("d", 3, ""), put("e", 2, ""), put("h", 4, ""));
    MergingCursor merged = new MergingCursor(Entry.ORDER, List.of(new Growing(before, after)));

    merged.seekBefore(Entry.bytes("c"), 0, 1, Trailer.seek(Trailer.MAX_SEQUENCE));
    assertThat(Entry.at(merged)).isEqualTo(put("b", 1, ""));
    merged.seekBefore(Entry.bytes("g"), 0, 1, Trailer.seek(Trailer.MAX_SEQUENCE));
    assertThat(Entry.at(merged)).isEqualTo(put("e", 2, ""));
  }

  @Test
  void skipsADeletedRangeWithoutReadingItsEntries() {
    List<Entry> many = new ArrayList<>();
    for (int i = 0; i < 1000; i++) {
      many.add(put("k%04d".formatted(i), i, ""));
    }
    Counting older = new Counting(new ListCursor(many));
    Cursor newer = new ListCursor(List.of(put("k0500", 2000, "back")));

    Cursor merged =
        new MergingCursor(
            Entry.ORDER,
            List.of(newer, older),
            List.of(
                RangeTombstones.of(Entry.ORDER, List.of(deleteRange("k0001", "k0999", 1500))),
                RangeTombstones.of(Entry.ORDER, List.of())),
            Trailer.MAX_SEQUENCE);

    assertThat(all(merged))
        .containsExactly(put("k0000", 0, ""), put("k0500", 2000, "back"), put("k0999", 999, ""));
    assertThat(older.moves).isLessThan(10);
  }

  private record Source(List<Entry> entries, List<RangeTombstone> deletions) {}

  /**
   * Sources from new to old, as the store has them: no older source has anything newer of a key.
   */
  private static List<Source> sources(SeededRandom random) {
    List<Source> sources = new ArrayList<>();
    int count = 1 + random.nextInt(6);
    long sequence = 100L * count;
    for (int i = 0; i < count; i++) {
      List<Entry> entries = new ArrayList<>();
      List<RangeTombstone> deletions = new ArrayList<>();
      for (int j = random.nextInt(30); j > 0; j--) {
        sequence--;
        if (random.nextInt(12) == 0) {
          deletions.add(deleteRange(key(random), key(random), sequence));
        } else {
          entries.add(put(key(random), sequence, ""));
        }
      }
      sources.add(new Source(entries, deletions));
    }
    return sources;
  }

  private static String key(SeededRandom random) {
    return "key-%02d".formatted(random.nextInt(40));
  }

  private static List<Cursor> cursors(List<Source> sources, SeededRandom random) {
    List<Cursor> cursors = new ArrayList<>();
    for (Source source : sources) {
      cursors.add(
          random.nextBoolean() ? new ListCursor(source.entries()) : asLevel(source.entries()));
    }
    return cursors;
  }

  /** The same entries in files of few keys, some files without any. */
  private static Cursor asLevel(List<Entry> entries) {
    List<FileMetadata> files = new ArrayList<>();
    Map<Long, List<Entry>> contents = new HashMap<>();
    for (int i = 0; i < 40; i += 5) {
      String from = "key-%02d".formatted(i);
      String to = "key-%02d".formatted(i + 4);
      files.add(SomeFiles.file(i, from, to));
      contents.put(
          (long) i,
          entries.stream()
              .filter(e -> e.key().compareTo(from) >= 0 && e.key().compareTo(to) <= 0)
              .toList());
    }
    return new LevelCursor(Entry.ORDER, files, file -> new ListCursor(contents.get(file.number())));
  }

  @Tag("generated")
  @Seeds(100)
  void walksLikeASortedListInBothDirections(SeededRandom random) {
    List<Source> sources = sources(random);
    List<Entry> model =
        sources.stream().flatMap(s -> s.entries().stream()).sorted(Entry.IN_ORDER).toList();

    Cursor merged = new MergingCursor(Entry.ORDER, cursors(sources, random));

    walk(merged, model, random);
  }

  @Tag("generated")
  @Seeds(200)
  void hidesEntriesCoveredByVisibleRangeTombstones(SeededRandom random) {
    List<Source> sources = sources(random);
    long snapshot = random.nextInt(2) == 0 ? Trailer.MAX_SEQUENCE : random.nextInt(600);
    RangeTombstones deleted =
        RangeTombstones.of(
            Entry.ORDER, sources.stream().flatMap(s -> s.deletions().stream()).toList());
    List<Entry> model =
        sources.stream()
            .flatMap(s -> s.entries().stream())
            .filter(e -> deleted.newestCovering(e.keyBytes(), 0, 6, snapshot) < e.sequence())
            .sorted(Entry.IN_ORDER)
            .toList();

    Cursor merged =
        new MergingCursor(
            Entry.ORDER,
            cursors(sources, random),
            sources.stream().map(s -> RangeTombstones.of(Entry.ORDER, s.deletions())).toList(),
            snapshot);

    walk(merged, model, random);
  }

  private enum Move {
    SEEK_TO_FIRST,
    SEEK_TO_LAST,
    SEEK,
    @Weight(5)
    NEXT,
    @Weight(4)
    PREVIOUS
  }

  private static void walk(Cursor cursor, List<Entry> model, SeededRandom random) {
    int index = -1;
    for (int step = 0; step < 200; step++) {
      Move choice = Choices.sample(random, Move.class);
      if (choice == Move.SEEK_TO_FIRST) {
        cursor.seekToFirst();
        index = 0;
      } else if (choice == Move.SEEK_TO_LAST) {
        cursor.seekToLast();
        index = model.size() - 1;
      } else if (choice == Move.SEEK || index < 0 || index >= model.size()) {
        Entry target = new Entry(key(random), Trailer.seek(random.nextInt(700)), "");
        cursor.seek(target.keyBytes(), 0, 6, target.trailer());
        index = (int) model.stream().filter(e -> Entry.IN_ORDER.compare(e, target) < 0).count();
      } else if (choice == Move.NEXT) {
        cursor.next();
        index++;
      } else {
        cursor.previous();
        index--;
      }
      boolean isThere = index >= 0 && index < model.size();
      assertThat(cursor.isValid()).as("step %d", step).isEqualTo(isThere);
      if (isThere) {
        assertThat(Entry.at(cursor)).as("step %d", step).isEqualTo(model.get(index));
      }
    }
  }

  /** Counts how often a cursor moves. */
  private static final class Counting extends Cursor {
    private final Cursor cursor;
    private int moves;

    Counting(Cursor cursor) {
      this.cursor = cursor;
    }

    private void moved() {
      moves++;
      show(cursor);
    }

    @Override
    public void seekToFirst() {
      cursor.seekToFirst();
      moved();
    }

    @Override
    public void seekToLast() {
      cursor.seekToLast();
      moved();
    }

    @Override
    public void seek(byte[] key, int offset, int length, long trailer) {
      cursor.seek(key, offset, length, trailer);
      moved();
    }

    @Override
    public void next() {
      cursor.next();
      moved();
    }

    @Override
    public void previous() {
      cursor.previous();
      moved();
    }
  }
}
