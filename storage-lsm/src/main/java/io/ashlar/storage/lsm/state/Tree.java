package io.ashlar.storage.lsm.state;

import io.ashlar.storage.log.file.StoreDirectory;
import io.ashlar.storage.lsm.memtable.MemoryRun;
import io.ashlar.storage.lsm.spi.KeyComparator;
import io.ashlar.storage.lsm.version.DeadRanges;
import io.ashlar.storage.lsm.version.FileMetadata;
import io.ashlar.storage.lsm.version.Manifest;
import io.ashlar.storage.lsm.version.ManifestState;
import io.ashlar.storage.lsm.version.Version;
import io.ashlar.storage.lsm.version.VersionEdit;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The store's current content. It holds the only reference to the current {@link ReadState}, and
 * replaces the state in two cases: when a full memtable is frozen and a new one takes its place,
 * and when tables are added or removed, which is written to the MANIFEST first.
 *
 * <p>Readers take no lock. Threads that replace the state hold a lock only for an instant. Writing
 * an edit to the disk happens under a separate lock, so no writer ever waits for it.
 */
public final class Tree implements AutoCloseable {

  private final Object name;
  private final KeyComparator order;
  private final Manifest manifest;
  private final TableFiles files;

  /** Ranges without live keys that readers have discovered. */
  public final DeadRanges deadRanges;

  /**
   * Held while an edit is made durable and takes effect, one at a time. Acquired before {@link
   * #exchange}.
   */
  private final ReentrantLock installing = new ReentrantLock();

  /** Guards writes of {@link #current}. No thread blocks while it holds this lock. */
  private final ReentrantLock exchange = new ReentrantLock();

  /** Outdated states that still have readers. */
  private final Set<ReadState> outdated = ConcurrentHashMap.newKeySet();

  /** Null once the store is closed. */
  private volatile @Nullable ReadState current;

  public Tree(
      Object name,
      KeyComparator order,
      Manifest manifest,
      TableFiles files,
      DeadRanges deadRanges,
      MemorySource active,
      List<FrozenMemTable> frozen) {
    this.name = name;
    this.order = order;
    this.manifest = manifest;
    this.files = files;
    this.deadRanges = deadRanges;
    try {
      current = state(active, frozen, files.open(manifest.current()));
    } catch (Throwable e) {
      files.closeAll();
      throw e;
    }
  }

  private ReadState state(MemorySource active, List<FrozenMemTable> frozen, TableSet tables) {
    return new ReadState(active, frozen, tables, outdated::remove);
  }

  /** Registers the caller as a reader of the current state, which the caller must leave. */
  public ReadState enter() {
    while (true) {
      ReadState state = current();
      if (state.enter()) {
        return state;
      }
    }
  }

  /** Returns the current state. Throws an exception if the store is closed. */
  public ReadState current() {
    return requireNotClosed(current);
  }

  /** Returns the current state, or null if the store is closed. */
  public @Nullable ReadState currentOrNull() {
    return current;
  }

  /** Throws an exception if the store is closed. */
  public void requireOpen() {
    requireNotClosed(current);
  }

  public boolean isOpen() {
    return current != null;
  }

  private ReadState requireNotClosed(@Nullable ReadState state) {
    if (state == null) {
      throw new IllegalStateException(name + " is closed");
    }
    return state;
  }

  /**
   * Freezes the active memtable and activates a new one. The tree owns both, and retires a memtable
   * once it is flushed.
   *
   * @param next the new memtable
   * @param lastSequence the last sequence number assigned to a write into the old one
   * @param nextLog the log segment in which the new memtable's writes begin
   */
  public void freeze(MemoryRun next, long lastSequence, long nextLog) {
    exchange.lock();
    try {
      ReadState old = requireNotClosed(current);
      List<FrozenMemTable> frozen = new ArrayList<>();
      frozen.add(new FrozenMemTable(old.active, lastSequence, nextLog));
      frozen.addAll(old.frozen);
      MemorySource active = new MemorySource(order, next, lastSequence);
      exchange(old, state(active, List.copyOf(frozen), old.tables));
    } finally {
      exchange.unlock();
    }
  }

  /**
   * Opens the tables that an edit adds. If one cannot be opened, deletes the new ones and throws an
   * exception: the store has not changed, and the work can be repeated.
   */
  public void prepare(VersionEdit edit) {
    try {
      edit.added().forEach(addition -> files.open(addition.file()));
    } catch (RuntimeException | Error e) {
      files.discard(created(edit).toList());
      throw e;
    }
  }

  /** Returns the tables that an edit adds, without those that only move to another level. */
  private static Stream<FileMetadata> created(VersionEdit edit) {
    Set<Long> old = new HashSet<>();
    edit.removed().forEach(removal -> old.add(removal.number()));
    return edit.added().stream()
        .map(VersionEdit.Addition::file)
        .filter(file -> !old.contains(file.number()));
  }

  /**
   * Makes an edit durable, and then visible to readers. A failure leaves it unknown whether the
   * edit is on the disk.
   *
   * @param edit the tables to add and remove, which has been {@linkplain #prepare prepared}
   * @param flushed the memtables that the new tables replace
   */
  public void install(VersionEdit edit, List<FrozenMemTable> flushed) {
    installing.lock();
    try {
      List<OpenTable> replaced = replaced(edit);
      try {
        manifest.commit(edit);
      } catch (RuntimeException | Error e) {
        created(edit).forEach(files::close); // Not deleted: the manifest on the disk may name them.
        throw e;
      }
      TableSet tables = files.open(manifest.current());
      replaced.forEach(OpenTable::markObsolete);
      exchange.lock();
      try {
        ReadState old = requireNotClosed(current);
        List<FrozenMemTable> frozen = new ArrayList<>(old.frozen);
        frozen.removeAll(flushed);
        exchange(old, state(old.active, List.copyOf(frozen), tables));
      } finally {
        exchange.unlock();
      }
      flushed.forEach(table -> table.source().entries.retire());
    } finally {
      installing.unlock();
    }
  }

  /**
   * Returns the tables that an edit removes. A table that only moves to another level is not
   * included.
   */
  private List<OpenTable> replaced(VersionEdit edit) {
    Set<Long> kept = new HashSet<>();
    edit.added().forEach(addition -> kept.add(addition.file().number()));
    return edit.removed().stream()
        .map(VersionEdit.Removal::number)
        .filter(number -> !kept.contains(number))
        .map(files::table)
        .toList();
  }

  private void exchange(ReadState old, ReadState next) {
    current = next;
    outdated.add(old);
    old.retire();
  }

  /**
   * Returns the current tables and retains them until the caller releases them, even if the store
   * is closed. Unlike entering a state, this retains no memtable.
   */
  public TableSet retainTables() {
    ReadState state = enter();
    try {
      state.tables.retain();
      return state.tables;
    } finally {
      state.leave();
    }
  }

  /**
   * Returns the memory that is retained only for readers of outdated states: flushed memtables, and
   * the indexes of replaced tables.
   *
   * @param currentState the current state, which the caller has entered
   */
  public long outdatedBytes(ReadState currentState) {
    Set<MemorySource> memTables = new HashSet<>();
    Set<OpenTable> tables = new HashSet<>();
    for (ReadState state : outdated) {
      state.memTables().forEach(memTables::add);
      tables.addAll(state.tables.all());
    }
    currentState.memTables().forEach(memTables::remove);
    currentState.tables.all().forEach(tables::remove);
    return memTables.stream().mapToLong(table -> table.entries.bytes()).sum()
        + tables.stream().mapToLong(OpenTable::memoryBytes).sum();
  }

  /** Returns the newest version. Its tables may be deleted at any time. */
  public Version version() {
    return requireNotClosed(current).tables.version;
  }

  /** Returns whether a memtable is the active one. */
  public boolean isActive(MemorySource source) {
    ReadState state = current;
    return state != null && state.active == source;
  }

  /** Returns whether the active memtable should be flushed although it is not full. */
  public boolean needsEarlyFlush() {
    ReadState state = current;
    return state != null && state.active.needsEarlyFlush();
  }

  /** Returns the memtables that wait to be flushed, newest first. */
  public List<FrozenMemTable> frozen() {
    return requireNotClosed(current).frozen;
  }

  /**
   * Copies the store's tables into another directory. Flushes and compactions continue meanwhile.
   */
  public void backup(StoreDirectory from, Path to) {
    ReadState state;
    ManifestState manifestState;
    installing.lock();
    try {
      state = enter(); // Retains the tables that the manifest lists.
      manifestState = manifest.state();
    } finally {
      installing.unlock();
    }
    try {
      Backup.write(from, manifestState, to);
    } finally {
      state.leave();
    }
  }

  /** Rejects new readers. Resources in use are released when their readers leave. Idempotent. */
  @Override
  public void close() {
    exchange.lock();
    try {
      ReadState old = current;
      current = null;
      if (old != null) {
        old.retire();
        old.active.entries.retire();
        old.frozen.forEach(table -> table.source().entries.retire());
      }
    } finally {
      exchange.unlock();
    }
  }

  /** See {@link Manifest#logSynced}. */
  public void logSynced(long position) {
    manifest.logSynced(position);
  }
}
