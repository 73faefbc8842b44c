package io.ashlar.storage.lsm.memtable;

import io.ashlar.storage.lsm.entry.Cursor;

/**
 * Iterates over a skip list: forward along the links, backward by one search per step. Entries
 * added ahead of the cursor during the iteration are included, those added behind it are not.
 * Entries are never removed, so the current one always remains.
 *
 * <p><b>Prefetching.</b> Adjacent entries are scattered in memory, so a flush would wait for a
 * cache miss at each step. Each step therefore also reads some bytes of the next entry and the
 * tower after it, without using them. The processor fetches them while the current entry is
 * processed.
 */
final class SkipListCursor extends Cursor {
  private static final int CACHE_LINE = 64;

  private final SkipList list;
  private final int[] path = new int[SkipList.MAXIMUM_HEIGHT];
  private int tower;

  /**
   * The prefetched data. It is never used, but without this field the JIT would eliminate the
   * loads.
   */
  @SuppressWarnings("UnusedVariable")
  private long touched;

  SkipListCursor(SkipList list) {
    this.list = list;
  }

  @Override
  public void seekToFirst() {
    follow(list.towers().link(list.root(), 0));
  }

  @Override
  public void seekToLast() {
    follow(list.last());
  }

  @Override
  public void seek(byte[] key, int offset, int length, long trailer) {
    follow(list.search(null, key, offset, length, trailer));
  }

  @Override
  public void next() {
    follow(list.towers().link(tower, 0));
  }

  @Override
  public void previous() {
    list.search(path, key, keyOffset, keyLength, trailer);
    if (path[0] == list.root()) {
      end();
    } else {
      moveTo(path[0]);
    }
  }

  private void follow(long link) {
    if (link == Towers.END) {
      end();
    } else {
      moveTo(Towers.tower(link));
    }
  }

  private void moveTo(int next) {
    long[] words = list.towers().chunk(next);
    int base = Towers.base(next);
    int entry = Towers.entry(words, base);
    byte[] chunk = list.entries().chunk(entry);
    tower = next;
    trailer = Towers.trailer(words, base);
    key = chunk;
    keyOffset = EntryBytes.keyOffset(entry);
    keyLength = Towers.keyLength(words, base);
    head = list.order().head(chunk, keyOffset, keyLength);
    value = chunk;
    valueOffset = keyOffset + keyLength;
    valueLength = EntryBytes.valueLength(chunk, keyOffset);
    valid = true;
    prefetchNext(words, base);
  }

  private void prefetchNext(long[] words, int base) {
    long next = Towers.link(words, base, 0);
    if (next == Towers.END) {
      return;
    }
    Towers towers = list.towers();
    long[] nextWords = towers.chunk(Towers.tower(next));
    int nextBase = Towers.base(Towers.tower(next));
    int entry = Towers.entry(nextWords, nextBase);
    byte[] chunk = list.entries().chunk(entry);
    int at = EntryBytes.keyOffset(entry) - 1;
    touched = chunk[at] ^ chunk[Math.min(at + CACHE_LINE, chunk.length - 1)];
    long afterNext = Towers.link(nextWords, nextBase, 0);
    if (afterNext != Towers.END) {
      int ahead = Towers.tower(afterNext);
      touched ^= towers.chunk(ahead)[Towers.base(ahead)];
    }
  }
}
