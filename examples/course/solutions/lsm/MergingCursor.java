package io.ashlar.examples.course.homework.lsm;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/** Merges sorted sources, and keeps the newest entry of each key. Scans and compactions use it. */
final class MergingCursor implements Cursor {
  /** The next entry of a source. The newest source has the age 0. */
  private record Head(Entry entry, int age) {
    String key() {
      return entry.key();
    }
  }

  private final List<Cursor> sources;
  private final PriorityQueue<Head> heads =
      new PriorityQueue<>(Comparator.comparing(Head::key).thenComparing(Head::age));

  MergingCursor(List<Cursor> newestFirst) throws IOException {
    sources = newestFirst;
    for (int age = 0; age < sources.size(); age++) {
      advance(age);
    }
  }

  @Override
  public Entry next() throws IOException {
    if (heads.isEmpty()) {
      return null;
    }
    Head newest = heads.peek();
    while (!heads.isEmpty() && heads.peek().key().equals(newest.key())) {
      advance(heads.remove().age());
    }
    return newest.entry();
  }

  private void advance(int age) throws IOException {
    Entry entry = sources.get(age).next();
    if (entry != null) {
      heads.add(new Head(entry, age));
    }
  }
}
