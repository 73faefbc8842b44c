package io.ashlar.storage.lsm.state;

import io.ashlar.storage.lsm.memtable.MemoryRun;
import io.ashlar.storage.lsm.memtable.ReaderCount;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * All sources that a reader must search, from newest to oldest: the active memtable, the frozen
 * memtables, the tables. Immutable: each change creates a new state. A reader enters the current
 * state and leaves it when done. Until then the state's memtables are not recycled and its tables
 * not deleted.
 */
public final class ReadState {
  public final MemorySource active;

  /** Newest first. */
  public final List<FrozenMemTable> frozen;

  public final TableSet tables;

  /** Lookups that are idle between two calls. */
  public final IdleLookups lookups = new IdleLookups();

  private final ReaderCount readers = new ReaderCount(this::releaseSources);
  private final Consumer<ReadState> whenUnused;

  /**
   * Creates a state, which becomes the current one.
   *
   * @param whenUnused called when the state is outdated and its last reader has left
   */
  ReadState(
      MemorySource active,
      List<FrozenMemTable> frozen,
      TableSet tables,
      Consumer<ReadState> whenUnused) {
    this.active = active;
    this.frozen = frozen;
    this.tables = tables;
    this.whenUnused = whenUnused;
    hold(active.entries);
    frozen.forEach(table -> hold(table.source().entries));
    tables.retain();
  }

  private static void hold(MemoryRun run) {
    if (!run.acquire()) {
      throw new AssertionError("a memtable of the current state was released");
    }
  }

  /** Returns all memtables, newest first. */
  public Stream<MemorySource> memTables() {
    return Stream.concat(Stream.of(active), frozen.stream().map(FrozenMemTable::source));
  }

  /** Returns whether any source has range tombstones. */
  boolean hasRangeTombstones() {
    if (!active.rangeTombstones().isEmpty()) {
      return true;
    }
    for (FrozenMemTable table : frozen) {
      if (!table.source().rangeTombstones().isEmpty()) {
        return true;
      }
    }
    for (OpenTable table : tables.level(0)) {
      if (!table.rangeTombstones.isEmpty()) {
        return true;
      }
    }
    for (int level : tables.sortedRuns) {
      if (!tables.rangeTombstones(level).isEmpty()) {
        return true;
      }
    }
    return false;
  }

  /** Registers a reader. Returns false if the state is outdated. */
  public boolean enter() {
    return readers.acquire();
  }

  /** Unregisters a reader. */
  public void leave() {
    readers.release();
  }

  /** Marks the state as outdated, because another one has replaced it. */
  void retire() {
    readers.retire();
    lookups.leave();
  }

  /** Returns whether another state has replaced this one. */
  boolean isRetired() {
    return readers.isRetired();
  }

  private void releaseSources() {
    active.entries.release();
    frozen.forEach(table -> table.source().entries.release());
    tables.release();
    whenUnused.accept(this);
  }
}
