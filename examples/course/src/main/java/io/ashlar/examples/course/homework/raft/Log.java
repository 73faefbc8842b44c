package io.ashlar.examples.course.homework.raft;

import java.util.ArrayList;
import java.util.List;

/**
 * A member's log in memory: a snapshot and the entries that follow it. Indexes start at 1, as in
 * the paper. Until phase 4 of the lab, the snapshot is {@link Snapshot#EMPTY} and you can ignore
 * it.
 *
 * <p>Methods throw {@link IndexOutOfBoundsException} if they need an entry that is beyond the end
 * of the log, or that the snapshot has replaced.
 */
public final class Log {
  private final List<Entry> entries;
  private Snapshot snapshot;

  /** Creates an empty log. */
  public Log() {
    this(Snapshot.EMPTY, List.of());
  }

  /** Creates a log with a copy of the entries, which follow the snapshot. */
  public Log(Snapshot snapshot, List<Entry> entries) {
    this.snapshot = snapshot;
    this.entries = new ArrayList<>(entries);
  }

  /** Returns the index of the last entry, or 0 if there has never been one. */
  public int lastIndex() {
    return snapshot.index() + entries.size();
  }

  /** Returns the term of the last entry, or 0 if there has never been one. */
  public long lastTerm() {
    return termAt(lastIndex());
  }

  /** Returns the term of an entry. It also accepts the snapshot's index, which is 0 at first. */
  public long termAt(int index) {
    return index == snapshot.index() ? snapshot.term() : get(index).term();
  }

  /** Returns the entry at an index. */
  public Entry get(int index) {
    return entries.get(position(index, lastIndex()));
  }

  /** Returns a copy of the entries from an index on, which is empty for {@code lastIndex() + 1}. */
  public List<Entry> entriesFrom(int index) {
    return List.copyOf(entries.subList(position(index, lastIndex() + 1), entries.size()));
  }

  /** Adds an entry at the end. */
  public void append(Entry entry) {
    entries.add(entry);
  }

  /** Removes the entries from an index on, which are none for {@code lastIndex() + 1}. */
  public void removeFrom(int index) {
    entries.subList(position(index, lastIndex() + 1), entries.size()).clear();
  }

  /** Returns the snapshot that precedes the entries. */
  public Snapshot snapshot() {
    return snapshot;
  }

  /** Replaces the entries up to a newer snapshot's index with it, and keeps the later entries. */
  public void compact(Snapshot newer) {
    entries.subList(0, position(newer.index(), lastIndex()) + 1).clear();
    snapshot = newer;
  }

  private int position(int index, int maxIndex) {
    if (index <= snapshot.index() || index > maxIndex) {
      throw new IndexOutOfBoundsException("There is no entry " + index + " in " + this);
    }
    return index - snapshot.index() - 1;
  }

  @Override
  public String toString() {
    String prefix = snapshot.index() == 0 ? "" : "a snapshot up to " + snapshot.index() + " and ";
    String range = "entries " + (snapshot.index() + 1) + " to " + lastIndex();
    return "a log with " + prefix + (entries.isEmpty() ? "no entries" : range);
  }
}
