package io.ashlar.storage.lsm.entry;

import java.util.Arrays;
import java.util.List;

/**
 * A cursor over a list. It spoils its arrays whenever it moves, so that a caller that keeps them
 * longer than allowed is found out.
 */
public final class ListCursor extends Cursor {
  private final List<Entry> entries;
  private int index;

  public ListCursor(List<Entry> entries) {
    this.entries = entries.stream().sorted(Entry.IN_ORDER).toList();
  }

  @Override
  public void seekToFirst() {
    moveTo(0);
  }

  @Override
  public void seekToLast() {
    moveTo(entries.size() - 1);
  }

  @Override
  public void seek(byte[] key, int offset, int length, long trailer) {
    Entry target = new Entry(Entry.text(key, offset, length), trailer, "");
    int first = 0;
    while (first < entries.size() && Entry.IN_ORDER.compare(entries.get(first), target) < 0) {
      first++;
    }
    moveTo(first);
  }

  @Override
  public void next() {
    requireValid();
    moveTo(index + 1);
  }

  @Override
  public void previous() {
    requireValid();
    moveTo(index - 1);
  }

  private void requireValid() {
    if (!valid) {
      throw new IllegalStateException("moved from nowhere");
    }
  }

  private void moveTo(int target) {
    Arrays.fill(key, (byte) '!');
    Arrays.fill(value, (byte) '!');
    index = target;
    if (index < 0 || index >= entries.size()) {
      end();
      return;
    }
    Entry entry = entries.get(index);
    key = Entry.bytes("<" + entry.key() + ">");
    keyOffset = 1;
    keyLength = key.length - 2;
    head = Entry.ORDER.head(key, keyOffset, keyLength);
    trailer = entry.trailer();
    value = Entry.bytes("<" + entry.value() + ">");
    valueOffset = 1;
    valueLength = value.length - 2;
    valid = true;
  }
}
