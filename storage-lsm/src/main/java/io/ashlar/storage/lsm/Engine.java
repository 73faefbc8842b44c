package io.ashlar.storage.lsm;

import io.ashlar.storage.log.Durability;
import io.ashlar.storage.log.LogOptions;
import io.ashlar.storage.log.LogPosition;
import io.ashlar.storage.log.RecoveryMode;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.log.file.OpenFiles;
import io.ashlar.storage.log.file.SpaceReserve;
import io.ashlar.storage.log.file.StoreDirectory;
import io.ashlar.storage.log.file.StoreKind;
import io.ashlar.storage.log.segment.SegmentedLog;
import io.ashlar.storage.lsm.background.BackgroundThreads;
import io.ashlar.storage.lsm.background.CleanupExecutor;
import io.ashlar.storage.lsm.background.MemTableQuota;
import io.ashlar.storage.lsm.background.Reclamation;
import io.ashlar.storage.lsm.memtable.MemTable;
import io.ashlar.storage.lsm.memtable.MemTableAllocator;
import io.ashlar.storage.lsm.spi.MergeOperator;
import io.ashlar.storage.lsm.state.ExpiryClock;
import io.ashlar.storage.lsm.state.FrozenMemTable;
import io.ashlar.storage.lsm.state.Health;
import io.ashlar.storage.lsm.state.MemTables;
import io.ashlar.storage.lsm.state.MemorySource;
import io.ashlar.storage.lsm.state.OpenTable;
import io.ashlar.storage.lsm.state.ReadState;
import io.ashlar.storage.lsm.state.Replay;
import io.ashlar.storage.lsm.state.ResourceStack;
import io.ashlar.storage.lsm.state.SequencePublisher;
import io.ashlar.storage.lsm.state.SnapshotList;
import io.ashlar.storage.lsm.state.TableFiles;
import io.ashlar.storage.lsm.state.TableSet;
import io.ashlar.storage.lsm.state.Tree;
import io.ashlar.storage.lsm.table.TableOptions;
import io.ashlar.storage.lsm.version.Manifest;
import io.ashlar.storage.lsm.version.ManifestState;
import io.ashlar.storage.lsm.version.VersionEdit;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Creates and connects the components of an open store.
 *
 * <pre>
 * put -> WriteSide: WriteThrottle -> CommitPipeline -> log, memtable -> SequencePublisher
 *                                          | when full
 *                                          v
 * get -> Reads -> Tree: ReadState (memtables, TableSet) &lt;- Flushes, Compactions &lt;- Maintenance
 * </pre>
 */
final class Engine implements AutoCloseable {
  /**
   * The limits for the step by which a log segment grows. The space after its records is filled
   * with zeros.
   */
  private static final int MIN_LOG_STEP = 4 << 10;

  private static final int MAX_LOG_STEP = 1 << 20;

  /** The interval at which the store checks whether it is idle. */
  private static final long CHECK_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

  final LsmOptions options;
  final StoreDirectory directory;
  final Health health;
  final ExpiryClock clock;
  final SnapshotList snapshots = new SnapshotList();
  final SequencePublisher publication;
  final MemoryBudget.Share memory;
  final TableFiles files;
  final CleanupExecutor disposal;
  final Tree tree;
  final Reads reads;
  final ViewNotes notes;
  final Reclamation reclamation;

  /** Null if the store is read-only. */
  private final @Nullable WriteSide writeSide;

  private final ResourceStack parts = new ResourceStack();

  /** Guards {@link #parts} once the store is open. */
  private final ReentrantLock closing = new ReentrantLock();

  /** Opens a store: its tables, and the writes in its log that are not in tables yet. */
  Engine(Path path, LsmOptions options) {
    this.options = options;
    if (options.readOnly) {
      StoreKind.LSM.requireNoOtherIn(path);
    }
    try {
      memory = parts.add(memoryBudget().take(options.readOnly ? 0 : options.memTableBytes));
      directory =
          parts.add(
              options.readOnly
                  ? StoreDirectory.readOnly(path)
                  : StoreDirectory.lock(path, StoreKind.LSM, options.createIfMissing));
      health = new Health(directory);
      clock = new ExpiryClock(options.clock, options.ticker);

      MemTableQuota quota = memory.quota();
      MemTables memTables =
          new MemTables(
              options.comparator,
              options.prefixRule,
              new MemTableAllocator(quota.pool, options.memTableBytes, quota::fairBytes));
      // Opening the manifest deletes the tables that it does not list. Replay the log first, which
      // fails if the log shows that the manifest has lost its last edits.
      Replay replay = replayLog(memTables);
      Manifest manifest = parts.add(openManifest());
      publication = new SequencePublisher(replay.lastSequence(), health);

      BackgroundThreads.Lease threads = null;
      List<Executor> background;
      Executor executor = options.readOnly ? Runnable::run : options.executor;
      if (executor != null) {
        background = List.of(executor);
        disposal = new CleanupExecutor(executor);
      } else {
        threads =
            parts.add(
                memory.threads().lease(options.compactionThreads, options.closeTimeout.toNanos()));
        background = List.of(threads.flushes(), threads.compactions());
        disposal = new CleanupExecutor(threads.shortTasks());
      }
      files =
          new TableFiles(
              directory,
              new OpenFiles(options.maxOpenTables),
              tableOptions(),
              memory.cache(),
              memory.buffers(),
              options.random,
              disposal,
              manifest::newFileNumber);

      SegmentedLog log = options.readOnly ? null : parts.add(openLog(manifest));
      long nextLog = 0;
      if (log != null) {
        nextLog = log.segment();
        parts.add((AutoCloseable) () -> recordLogEnd(log, manifest));
      }
      List<FrozenMemTable> replayed = replay.frozen(options.comparator, nextLog);
      if (log != null && replayed.isEmpty()) {
        releaseEmptySegments(log, manifest);
      }
      MemTable active = memTables.create();
      tree =
          parts.add(
              new Tree(
                  directory,
                  options.comparator,
                  manifest,
                  files,
                  memory.newDeadRanges(options.comparator),
                  new MemorySource(options.comparator, active, replay.lastSequence()),
                  replayed));
      parts.add(disposal); // Closed before the tree, whose resources are then released immediately.
      reads = new Reads(tree, options, clock, publication::visible);
      notes = new ViewNotes(reads, publication::visible);
      reclamation = new Reclamation(tree, snapshots, surveyClock());
      writeSide =
          log == null ? null : parts.add(new WriteSide(this, log, memTables, active, background));
      if (writeSide == null) {
        divideMemory();
      } else if (threads != null) {
        threads.repeat(writeSide::runPeriodicCheck, CHECK_INTERVAL_NANOS);
      }
      if (writeSide != null && options.recoveryMode == RecoveryMode.SKIP_CORRUPT) {
        writeSide.flush(); // Releases the corrupt segments, which other modes would reject.
      }
    } catch (Throwable e) {
      closeAfter(e);
      throw e;
    }
  }

  /**
   * Returns the clock by which surveys find expired values. Clocks are most often wrong just after
   * a boot, so merely opening a store must not drop its tables. Until the first write, or until the
   * confirmation period has passed, it therefore returns a time at which no value has expired.
   */
  private LongSupplier surveyClock() {
    LongSupplier ticker = options.ticker;
    long trustedAt = ticker.getAsLong() + ExpiryClock.CONFIRMATION_NANOS;
    long lastRecovered = publication.visible();
    return () ->
        publication.visible() > lastRecovered || ticker.getAsLong() - trustedAt >= 0
            ? clock.confirmedMillis()
            : Long.MIN_VALUE;
  }

  private void closeAfter(Throwable reason) {
    try {
      parts.close();
    } catch (RuntimeException | Error e) {
      if (!e.equals(reason)) {
        reason.addSuppressed(e);
      }
    }
  }

  /** Reads and verifies a store's manifest without changing a file. */
  static ManifestState readManifest(Path path, LsmOptions options) {
    return Manifest.recover(StoreDirectory.readOnly(path), options.comparator, mergeName(options))
        .state();
  }

  private static @Nullable String mergeName(LsmOptions options) {
    MergeOperator merge = options.mergeOperator;
    return merge == null ? null : merge.name();
  }

  private Replay replayLog(MemTables memTables) {
    if (!Manifest.exists(directory)) {
      return new Replay(memTables, options.memTableBytes, /* lastSequence= */ 0);
    }
    ManifestState found = readManifest(directory.path(), options);
    Replay replay = new Replay(memTables, options.memTableBytes, found.lastSequence());
    replay.read(directory, found, options.recoveryMode);
    return replay;
  }

  private Manifest openManifest() {
    if (!options.readOnly) {
      new SpaceReserve(directory).release(); // Opening needs some space, too.
    }
    String mergeName = mergeName(options);
    if (Manifest.exists(directory)) {
      return Manifest.recover(directory, options.comparator, mergeName);
    }
    if (options.readOnly || !options.createIfMissing) {
      throw new StorageException("there is no store in " + directory, null);
    }
    return Manifest.create(directory, options.comparator, mergeName);
  }

  private MemoryBudget memoryBudget() {
    MemoryBudget shared = options.memory;
    return shared != null ? shared : MemoryBudget.ofBytes(options.memoryBytes);
  }

  /** Adds a component while the store is being opened. It is closed even if opening fails. */
  void closeWithStore(AutoCloseable part) {
    parts.add(part);
  }

  private TableOptions tableOptions() {
    return TableOptions.of(options.comparator)
        .withBlockBytes(options.blockBytes)
        .withCodec(options.compression)
        .withPrefixRule(options.prefixRule)
        .withFilterBitsPerKey(options.filterBitsPerKey);
  }

  private SegmentedLog openLog(Manifest manifest) {
    boolean mapped = options.writeOptions.durability() != Durability.SYNC;
    int stepBytes = Math.clamp(options.memTableBytes, MIN_LOG_STEP, MAX_LOG_STEP);
    return SegmentedLog.createEmbedded(
        directory,
        Math.max(manifest.logNumber(), LogPosition.segment(manifest.logEnd()) + 1),
        (mapped ? LogOptions.buffered() : LogOptions.synced())
            .withSegmentBytes(LogOptions.NO_ROLLING)
            .withStepBytes(stepBytes)
            .withSpares(LsmOptions.MEMTABLES));
  }

  /**
   * Names the new log segment in the manifest, and deletes the segments of earlier runs, which
   * contain no writes. Each opening of the store begins a segment. If nothing is written, no flush
   * would ever release that segment.
   */
  private void releaseEmptySegments(SegmentedLog log, Manifest manifest) {
    manifest.commit(VersionEdit.builder().logNumber(log.segment()).build());
    log.release(log.segment());
  }

  private static void recordLogEnd(SegmentedLog log, Manifest manifest) {
    long synced = log.synced();
    if (LogPosition.offset(synced) > 0) { // Otherwise not even the segment's name is durable.
      manifest.endLog(synced);
    }
  }

  /** Returns the write side. Throws an exception if the store is closed or read-only. */
  WriteSide writeSide() {
    if (writeSide == null) {
      throw new UnsupportedOperationException("the store in " + directory + " is read-only");
    }
    tree.requireOpen();
    return writeSide;
  }

  /** Waits until the visible writes are fsynced, if that is the store's durability. */
  void syncVisibleWrites() {
    if (writeSide != null && options.writeOptions.durability() == Durability.SYNC) {
      writeSide.write(new WriteBatch(), options.writeOptions);
    }
  }

  /** Gives the cache the memory that open tables and iterators do not need now. */
  void divideMemory() {
    ReadState state = tree.enter();
    try {

      // A read-only store cannot flush what it has replayed, so that is not part of the quota.
      long replayedBytes =
          options.readOnly
              ? state.memTables().mapToLong(table -> table.entries.allocatedBytes()).sum()
              : 0;
      memory.divide(indexBytes(state) + iteratorBytes(state) + replayedBytes);
    } finally {
      state.leave();
    }
  }

  private static long indexBytes(ReadState state) {
    return state.tables.all().stream().mapToLong(OpenTable::memoryBytes).sum();
  }

  private long iteratorBytes(ReadState state) {
    return reads.bufferBytes() + tree.outdatedBytes(state) + tree.deadRanges.memoryBytes();
  }

  /** Returns the store's statistics: see {@link LsmStore#stats}. */
  LsmStats stats() {
    ReadState state = tree.enter();
    try {
      state.lookups.leave(); // Idle lookups report their filter counts when they leave.
      WriteSide.Counts counts = writeSide == null ? WriteSide.Counts.NONE : writeSide.counts(state);
      return new LsmStats(
          levels(state.tables),
          state.frozen.size() + 1,
          state.memTables().mapToLong(table -> table.entries.bytes()).sum(),
          indexBytes(state),
          iteratorBytes(state),
          memory.cache().usedBytes(),
          memory.cacheCapacityBytes(),
          memory.cache().hits(),
          memory.cache().misses(),
          reads.filters.negatives(),
          reads.filters.falsePositives(),
          counts.writtenBytes(),
          counts.tableBytesByReason(),
          reclamation.deadBytes(state, clock.millis()),
          counts.debtBytes(),
          counts.backgroundTasks(),
          counts.delayedWrites(),
          counts.delayedNanos(),
          snapshots.size(),
          counts.corruption(),
          writeSide != null && writeSide.isWritable(),
          counts.flushTiming(),
          counts.compactionTiming(),
          counts.fsyncTiming());
    } finally {
      state.leave();
    }
  }

  private List<LsmStats.Level> levels(TableSet set) {
    List<LsmStats.Level> levels = new ArrayList<>();
    for (int level = 0; level < set.version.levels(); level++) {
      long entries = 0;
      long tombstones = 0;
      for (OpenTable table : set.level(level)) {
        OpenTable.Notes hidden = table.notes(options.comparator);
        entries += table.file.entries() - hidden.entries();
        tombstones += table.file.tombstones() - hidden.tombstones();
      }
      levels.add(
          new LsmStats.Level(
              set.level(level).length, set.version.bytes(level), entries, tombstones));
    }
    return levels;
  }

  /** Closes all components in reverse order, or waits until another thread has done so. */
  @Override
  public void close() {
    boolean interrupted = Thread.interrupted(); // Otherwise close would not wait for flushes.
    closing.lock();
    try {
      parts.close();
    } finally {
      closing.unlock();
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
