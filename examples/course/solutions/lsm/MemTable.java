package io.ashlar.examples.course.homework.lsm;

import java.util.Iterator;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The writes since the last flush, sorted in memory. */
final class MemTable {
  private final NavigableMap<String, Entry> entries = new TreeMap<>();
  private long bytes;

  void add(Entry entry) {
    entries.put(entry.key(), entry);
    bytes += entry.key().length() + (entry.isTombstone() ? 0 : entry.value().length());
  }

  /** Returns the entry of a key, which may be a tombstone, or null. */
  Entry get(String key) {
    return entries.get(key);
  }

  Cursor cursor(String from) {
    Iterator<Entry> rest = entries.tailMap(from, true).values().iterator();
    return () -> rest.hasNext() ? rest.next() : null;
  }

  boolean isEmpty() {
    return entries.isEmpty();
  }

  /** Estimates the size of all writes. Overwritten ones count, because the log still has them. */
  long bytes() {
    return bytes;
  }
}
