package io.ashlar.examples.course.homework.lsm;

import java.io.IOException;

/** Yields entries one at a time in the order of their keys, so they need not fit into memory. */
interface Cursor {
  /** Returns the next entry, or null after the last one. */
  Entry next() throws IOException;

  default Cursor withoutTombstones() {
    return () -> {
      Entry entry = next();
      while (entry != null && entry.isTombstone()) {
        entry = next();
      }
      return entry;
    };
  }
}
