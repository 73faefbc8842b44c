package io.ashlar.storage.lsm.memtable;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.lsm.entry.Cursor;
import java.util.HashSet;
import java.util.Set;

/** What must hold of a skip list whenever no thread is adding to it. */
final class SkipListInvariants {
  private SkipListInvariants() {}

  /** Checks every level and returns the number of entries. */
  static int check(SkipList list) {
    Towers towers = list.towers();
    Set<Integer> below = new HashSet<>();
    int entries = 0;
    for (int level = 0; level < SkipList.MAXIMUM_HEIGHT; level++) {
      Set<Integer> here = new HashSet<>();
      long link = towers.link(list.root(), level);
      while (link != Towers.END) {
        int tower = Towers.tower(link);
        assertThat(here.add(tower)).as("level %d has no circle", level).isTrue();
        long[] words = towers.chunk(tower);
        assertThat(link)
            .as("a link begins as the key it leads to")
            .isEqualTo(Towers.linkTo(tower, Towers.partialKey(words, Towers.base(tower))));
        link = towers.link(tower, level);
      }
      if (level == 0) {
        entries = here.size();
      } else {
        assertThat(below).as("level %d has all towers of the next", level - 1).containsAll(here);
      }
      below = here;
    }
    checkOrder(list);
    return entries;
  }

  private static void checkOrder(SkipList list) {
    Cursor left = new SkipListCursor(list);
    Cursor right = new SkipListCursor(list);
    left.seekToFirst();
    right.seekToFirst();
    if (right.isValid()) {
      for (right.next(); right.isValid(); left.next(), right.next()) {
        assertThat(left.compareTo(right, list.order())).as("entries ascend").isNegative();
      }
    }
  }
}
