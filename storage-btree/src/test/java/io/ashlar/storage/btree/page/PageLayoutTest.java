package io.ashlar.storage.btree.page;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableSet;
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
      assertThat(PageLayout.withSeparators(source, cells(added), PAGE_BYTES))
          .isEqualTo(isPossible ? after : null);
      spliced += isPossible ? 1 : 0;
    }
    assertThat(spliced).isBetween(100, 490);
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
