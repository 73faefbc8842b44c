package io.ashlar.storage.btree.page;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;

class PageLayoutTest {
  private static final int PAGE_BYTES = 512;
  private static final Page CHILD = new Page(1, 1, new byte[0]);

  /** Keys of few different bytes often share a prefix, or are prefixes of each other. */
  @Seeds(value = 200, longTier = 10, quick = 3)
  void addingSeparatorsGivesTheSameBytesAsEncodingAllOfThem(SeededRandom random) {
    int spliced = 0;
    for (int round = 0; round < 500; round++) {
      NavigableSet<byte[]> keys = keys(random, 1 + random.nextInt(12));
      NavigableSet<byte[]> added = keys(random, 1 + random.nextInt(4));
      added.removeAll(keys);
      byte[] before = innerPage(keys);
      int prefix = PageLayout.commonPrefix(keys.first(), keys.last());
      keys.addAll(added);
      byte[] after = innerPage(keys);
      boolean isPossible =
          after.length <= PAGE_BYTES
              && PageLayout.commonPrefix(keys.first(), keys.last()) == prefix;

      // A page that was read from the file is padded.
      byte[] source = random.nextBoolean() ? before : Arrays.copyOf(before, PAGE_BYTES);
      assertThat(PageLayout.splice(source, cells(added), PAGE_BYTES, none -> {}))
          .isEqualTo(isPossible ? after : null);
      spliced += isPossible ? 1 : 0;
    }
    assertThat(spliced).isBetween(100, 490);
  }

  @Seeds(value = 200, longTier = 10, quick = 3)
  void splicingALeafGivesTheSameBytesAsEncodingItsEntries(SeededRandom random) {
    int spliced = 0;
    for (int round = 0; round < 500; round++) {
      NavigableMap<byte[], Cell> entries = new TreeMap<>(Arrays::compareUnsigned);
      keys(random, random.nextInt(12)).forEach(key -> entries.put(key, entry(key, random)));
      byte[] before = PageLayout.encode(0, List.copyOf(entries.values()));
      byte[] prefix = prefixOf(entries.navigableKeySet());
      NavigableSet<byte[]> edited = keys(random, random.nextInt(5));
      entries.keySet().stream().filter(key -> random.nextInt(4) == 0).forEach(edited::add);
      List<Cell> edits = new ArrayList<>();
      List<byte[]> lostPointers = new ArrayList<>();
      for (byte[] key : edited) {
        Cell edit = random.nextInt(3) == 0 ? Cell.of(key, null) : entry(key, random);
        edits.add(edit);
        Cell old = edit.isDeletion() ? entries.remove(key) : entries.put(key, edit);
        if (old != null && old.overflow()) {
          lostPointers.add(key);
        }
      }
      byte[] after = PageLayout.encode(0, List.copyOf(entries.values()));
      int pageBytes = after.length + random.nextInt(-1, 5);
      boolean isPossible =
          !entries.isEmpty()
              && after.length <= pageBytes
              && Arrays.equals(prefixOf(entries.navigableKeySet()), prefix);

      byte[] source = Arrays.copyOf(before, before.length + random.nextInt(3));
      List<byte[]> reported = new ArrayList<>();
      assertThat(PageLayout.splice(source, edits, pageBytes, cell -> reported.add(cell.key())))
          .isEqualTo(isPossible ? after : null);
      assertThat(reported).containsExactlyElementsOf(isPossible ? lostPointers : List.of());
      assertThat(source).as("the array that readers hold").startsWith(before);
      assertThat(PageLayout.uncompressedBytes(after))
          .isEqualTo(entries.values().stream().mapToInt(Cell::bytes).sum());
      spliced += isPossible ? 1 : 0;
    }
    assertThat(spliced).isBetween(100, 490);
  }

  private static Cell entry(byte[] key, SeededRandom random) {
    byte[] value = new byte[random.nextInt(6)];
    random.nextBytes(value);
    return new Cell(key, value, 0, value.length, random.nextInt(5) == 0, null);
  }

  private static byte[] prefixOf(NavigableSet<byte[]> keys) {
    return keys.isEmpty()
        ? new byte[0]
        : Arrays.copyOf(keys.first(), PageLayout.commonPrefix(keys.first(), keys.last()));
  }

  private static NavigableSet<byte[]> keys(SeededRandom random, int count) {
    NavigableSet<byte[]> keys = new TreeSet<>(Arrays::compareUnsigned);
    while (keys.size() < count) {
      byte[] key = new byte[1 + random.nextInt(8)];
      for (int i = 2; i < key.length; i++) {
        key[i] = (byte) random.nextInt(-1, 2);
      }
      keys.add(key);
    }
    return keys;
  }

  private static List<Cell> cells(NavigableSet<byte[]> keys) {
    return keys.stream().map(key -> Cell.ofChild(key, CHILD)).toList();
  }

  private static byte[] innerPage(NavigableSet<byte[]> separators) {
    List<Cell> cells = new ArrayList<>(cells(separators));
    cells.add(0, Cell.ofChild(new byte[0], CHILD));
    return PageLayout.encode(1, cells);
  }
}
