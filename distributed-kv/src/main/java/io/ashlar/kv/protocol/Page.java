package io.ashlar.kv.protocol;

import java.util.List;

/** Some cells of a partition, in the order of their keys. */
public final class Page {
  /** The end of a partition. */
  public static final byte[] END = {};

  public final List<Entry> entries;

  /** The last key that was looked at, after which the next page begins; empty at the end. */
  public final byte[] next;

  public Page(List<Entry> entries, byte[] next) {
    this.entries = entries;
    this.next = next;
  }

  /** A cell with its key. */
  public static final class Entry {
    public final byte[] key;
    public final byte[] cell;

    public Entry(byte[] key, byte[] cell) {
      this.key = key;
      this.cell = cell;
    }
  }

  public boolean isLast() {
    return next.length == 0;
  }
}
