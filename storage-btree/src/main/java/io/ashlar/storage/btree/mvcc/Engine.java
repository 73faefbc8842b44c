package io.ashlar.storage.btree.mvcc;

import io.ashlar.storage.btree.BTreeOptions;
import io.ashlar.storage.btree.BTreeStats;
import io.ashlar.storage.btree.ConflictException;
import io.ashlar.storage.btree.VerificationReport;
import io.ashlar.storage.btree.cow.CompactionPass;
import io.ashlar.storage.btree.cow.PageBuilder;
import io.ashlar.storage.btree.cow.PageTree;
import io.ashlar.storage.btree.cow.TreeCheck;
import io.ashlar.storage.btree.page.FreeSpace;
import io.ashlar.storage.btree.page.MetaPage;
import io.ashlar.storage.btree.page.Page;
import io.ashlar.storage.btree.page.PageFile;
import io.ashlar.storage.btree.page.Pager;
import io.ashlar.storage.btree.page.SpaceMapFormat;
import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.Durability;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.log.Timing;
import io.ashlar.storage.log.codec.CodecNotes;
import io.ashlar.storage.log.file.SpaceReserve;
import io.ashlar.storage.log.file.StoreDirectory;
import io.ashlar.storage.log.file.StoreKind;
import io.ashlar.storage.log.timing.TimingCounter;
import java.nio.file.Path;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the commits of a store. Thread-safe.
 *
 * <h2>A commit</h2>
 *
 * Transactions run concurrently on snapshots, and buffer their writes privately. Under the commit
 * lock, a commit validates its reads, builds the next version in memory, reserves disk space for
 * its pages, and appends one log record. Until that append nothing has changed, so any failure
 * leaves the store as it was. The commit then releases the lock, waits for an fsync that it shares
 * with others, and only then publishes its version to readers. The next commit is validated against
 * the unpublished version, so the lock is never held during the fsync.
 *
 * <h2>Threads</h2>
 *
 * Checkpoints run on an executor while commits continue: see {@link CheckpointScheduler}.
 *
 * <h2>A full disk</h2>
 *
 * A commit that grows the store needs the {@link SpaceReserve} to be in place. A commit that
 * shrinks it may release the reserve, whose space then serves both the log and the copied pages.
 */
public final class Engine implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Engine.class);

  /**
   * The number of compaction passes that move pages to the front of the file. One is not enough,
   * because moving a page copies its parents, and the copies can land near the end again.
   */
  private static final int MOVING_PASSES = 3;

  /** If less disk space than this is free, opening releases the reserve to begin a log segment. */
  private static final int MIN_BYTES_TO_OPEN = 64 << 10;

  /** A recovery applies its commits in batches that take this fraction of the memory. */
  private static final int REPLAY_BATCHES_PER_MEMORY = 8;

  /** A commit that cannot be written is retried once, after a checkpoint has freed space. */
  private enum Attempt {
    FIRST,
    LAST
  }

  final Versions versions;

  /** Changed under the commit lock. */
  public final CodecNotes notes = new CodecNotes();

  private final StoreDirectory directory;
  private final BTreeOptions options;
  private final Pager pager;
  private final Checkpoints checkpoints;
  private final RedoLog log;
  private final CheckpointScheduler scheduler;
  private final SpaceReserve reserve;
  private final CommitLock commitLock;
  private final long recoveredCommits;
  private final LongAdder readers = new LongAdder();
  private final TimingCounter commits = new TimingCounter();
  private final LongAdder conflicts = new LongAdder();
  private final LongAdder exclusiveRuns = new LongAdder();
  private volatile boolean closed;

  /**
   * Whether the reserve is missing, or a commit has failed for lack of space. Guarded by the commit
   * lock.
   */
  private boolean isShortOfSpace;

  /**
   * The failure of a commit that was neither completed nor undone, and may be in the log. Only
   * recovery can reconcile the files with the memory, so the store writes nothing more. Recording
   * it must not allocate, because it may be an {@link OutOfMemoryError}.
   */
  private volatile @Nullable Throwable commitFailure;

  /** The log position after the last commit that did not wait for an fsync, or 0. */
  private volatile long bufferedPosition;

  private Engine(StoreDirectory directory, PageFile file, BTreeOptions options) {
    this.directory = directory;
    this.options = options;
    commitLock = new CommitLock(options.maxWait());
    reserve = new SpaceReserve(directory);
    if (!options.readOnly() && reserve.usableBytes() < MIN_BYTES_TO_OPEN) {
      reserve.release();
    }
    MetaPage meta = file.meta().committed();
    SpaceMapFormat.SpaceMap map = SpaceMapFormat.read(file, meta.spaceMap());
    pager = new Pager(file, map.used(), options.memoryBytes());
    versions =
        new Versions(
            new Version(meta.version(), new PageTree(pager, meta.root()), /* syncPosition= */ 0));
    checkpoints = new Checkpoints(versions, map, options.memoryBytes());
    Replay replay = new Replay(options.memoryBytes() / REPLAY_BATCHES_PER_MEMORY, this::redo);
    log = new RedoLog(directory.resolve(StoreFiles.LOG), file.meta(), options, replay);
    scheduler =
        new CheckpointScheduler(options, pager.cache(), log, checkpoints, this::checkpointIf);
    if (!options.readOnly()) {
      setShortOfSpace(reserve.usableBytes() <= options.reserveBytes());
    }
    recoveredCommits = versions.visibleNumber() - meta.version();
  }

  /** Opens or creates a store, and replays the commits after its last checkpoint. */
  public static Engine open(Path path, BTreeOptions options) {
    StoreDirectory directory =
        options.readOnly()
            ? StoreDirectory.lockToRead(path, StoreKind.BTREE)
            : StoreDirectory.lock(path, StoreKind.BTREE, options.createIfMissing());
    PageFile file = null;
    try {
      file = StoreFiles.open(directory, options);
      Engine engine = new Engine(directory, file, options);
      if (engine.recoveredCommits > 0) {
        LOG.info("Recovered {} commits from the log of {}", engine.recoveredCommits, path);
      }
      return engine;
    } catch (Throwable e) {
      try (directory) {
        if (file != null) {
          file.close();
        }
      }
      if (e instanceof OutOfMemoryError) {
        throw new StorageException(
            "the heap is too small to replay the log of %s, which needs memoryBytes=%d plus about four times its largest transaction. Nothing is lost: open the store for writing once with a larger heap, and close it"
                .formatted(path, options.memoryBytes()),
            e);
      }
      throw e;
    }
  }

  private void redo(WriteSet writes, long commits) {
    PageBuilder builder = builderOf(versions.latest().number + commits);
    Page root = writes.applyTo(builder, versions.latest().tree.root());
    versions.publish(add(builder, root, /* syncPosition= */ 0));
  }

  private PageBuilder builderOf(long version) {
    return new PageBuilder(pager, version, options.readOnly() ? page -> {} : checkpoints::spill);
  }

  private Version add(PageBuilder builder, Page root, long syncPosition) {
    Version next = new Version(builder.version(), new PageTree(pager, root), syncPosition);
    versions.add(next, builder.replaced());
    return next;
  }

  Version openReader() {
    requireOpen();
    readers.increment();
    return versions.retainVisible();
  }

  void closeReader(Version version) {
    versions.release(version);
    readers.decrement();
  }

  /**
   * Commits writes, and returns the number of their version.
   *
   * @param preparation validates them against the latest version, and may add to them
   */
  long commit(WriteSet writes, Consumer<Version> preparation, Durability durability) {
    long beginNanos = System.nanoTime();
    requireWritable();
    if (durability == Durability.SYNC) {
      requireFiles();
    }
    checkpointIfDue();
    Version version;
    try {
      version =
          commitLock.call(() -> {
            requireWritable();
            preparation.accept(versions.latest());
            return append(writes, durability, writes::applyTo);
          });
    } catch (ConflictException e) {
      conflicts.increment();
      publish(versions.retainLatest()); // A retry must see the commit that has won.
      throw e;
    }
    publish(version);
    commits.add(System.nanoTime() - beginNanos);
    return version.number;
  }

  /**
   * Fsyncs earlier buffered commits on behalf of a durable commit that changes nothing. The
   * transaction's caller relies on the state that the transaction has read, so that state must be
   * durable too.
   */
  void syncEarlierCommits(Durability durability) {
    if (durability == Durability.SYNC && bufferedPosition != 0) {
      log.sync(bufferedPosition);
    }
  }

  private Version append(
      WriteSet writes, Durability durability, BiFunction<PageBuilder, Page, Page> change) {
    try {
      return appendOnce(writes, durability, change, Attempt.FIRST);
    } catch (CorruptionException e) {
      throw e;
    } catch (StorageException first) {
      try {
        requireWritable();
        setShortOfSpace(true);
        checkpoints.take(log, () -> {}); // It frees log segments and the pages of old versions.
        return appendOnce(writes, durability, change, Attempt.LAST);
      } catch (StorageException e) {
        e.addSuppressed(first);
        throw new StorageException(
            "the commit has failed: %s (%s). If the disk is full, free space, or delete entries in small transactions and call compact()"
                .formatted(e.getMessage(), e.getCause()),
            e);
      }
    }
  }

  /** Returns the new version, or the retained latest one if the change returns the same root. */
  private Version appendOnce(
      WriteSet writes,
      Durability durability,
      BiFunction<PageBuilder, Page, Page> change,
      Attempt attempt) {
    versions.reclaim();
    Version latest = versions.latest();
    PageBuilder builder = builderOf(latest.number + 1);
    Page root;
    long position;
    try {
      root = change.apply(builder, latest.tree.root());
      if (root.equals(latest.tree.root())) {
        syncEarlierCommits(durability);
        return versions.retainLatest();
      }
      boolean shrinks =
          (root.entries() < latest.tree.root().entries() && !builder.addsPages())
              || writes.onlyDeletes();
      long pages = checkpointPages() - builder.replacedDirtyPages();
      if (shrinks) {
        reserveToShrink(pages, attempt);
      } else {
        reserveToGrow(pages);
      }
      position = appendToLog(latest.number + 1, writes);
    } catch (Throwable e) {
      discard(builder);
      throw e;
    }
    try {
      if (durability != Durability.SYNC) {
        bufferedPosition = position;
      }
      return add(builder, root, durability == Durability.SYNC ? position : latest.syncPosition);
    } catch (Throwable e) {
      commitFailure = e;
      throw e;
    }
  }

  private void reserveToGrow(long pages) {
    if (!reserve.hold(options.reserveBytes())) {
      throw new StorageException(
          "there is no space for reserveBytes=" + options.reserveBytes(), null);
    }
    pager.space().reserve(pages);
    setShortOfSpace(false);
  }

  /** Deletions and compaction may use the reserve, because they are the way out of a full disk. */
  private void reserveToShrink(long pages, Attempt attempt) {
    if (attempt == Attempt.LAST) {
      reserve.release();
    } else if (isShortOfSpace && pager.space().freePages() < pages) {
      // Otherwise dirty pages would take all of the reserve's space, and leave none for the log.
      throw new StorageException(
          "a checkpoint must free pages before the data file may grow", null);
    }
    pager.space().reserve(pages);
  }

  private void setShortOfSpace(boolean isShort) {
    if (isShortOfSpace != isShort) {
      isShortOfSpace = isShort;
      log.setConservingSpace(isShort);
    }
  }

  private void discard(PageBuilder builder) {
    try {
      builder.discard();
    } catch (Throwable e) {
      commitFailure = e;
      throw e;
    }
  }

  private long appendToLog(long number, WriteSet writes) {
    try {
      return log.append(number, writes);
    } catch (Error e) { // The log handles its own I/O failures, but an error can strike anywhere.
      commitFailure = e;
      throw e;
    }
  }

  private long checkpointPages() {
    return pager.cache().dirtyPages()
        + SpaceMapFormat.maxPages(pager.space().filePages(), pager.file().pageBytes());
  }

  private void publish(Version version) {
    try {
      log.sync(version.syncPosition);
    } catch (StorageException e) {
      throw new StorageException(
          "the log's fsync has failed, so the outcome of the last commits is unknown; reopen the store in "
              + directory,
          e);
    }
    versions.publish(version);
  }

  /**
   * Keeps other threads from committing until {@link #endExclusive}, so that a transaction which
   * this thread begins meanwhile sees the latest version and cannot conflict.
   */
  public void beginExclusive() {
    commitLock.lock();
    try {
      requireWritable();
      exclusiveRuns.increment();
      publish(versions.retainLatest());
    } catch (Throwable e) {
      commitLock.unlock();
      throw e;
    }
  }

  /** Lets other threads commit again. */
  public void endExclusive() {
    commitLock.unlock();
  }

  private void checkpointIfDue() {
    if (commitLock.isHeldByCurrentThread()) {
      scheduler.checkpointHereIfOverdue(); // No other thread could get the lock.
    } else {
      scheduler.beforeCommit();
    }
  }

  /** Makes all commits durable in the data file, and frees the log. */
  public void checkpoint() {
    scheduler.checkpointWhenIdle(() -> true);
  }

  /**
   * Takes a checkpoint if a condition holds under the commit lock. In that case the checkpoint
   * releases the lock, as soon as commits may continue.
   */
  private void checkpointIf(BooleanSupplier isNeeded) {
    commitLock.lock();
    boolean takesCheckpoint = false;
    try {
      requireWritable();
      requireFiles();
      versions.reclaim();
      takesCheckpoint = isNeeded.getAsBoolean();
    } finally {
      if (!takesCheckpoint) {
        commitLock.unlock();
      }
    }
    if (takesCheckpoint) {
      checkpoints.take(log, commitLock::unlock);
    }
  }

  /** Repacks sparse leaves, moves pages to the front of the file, and truncates it. */
  public void compact() {
    requireWritable();
    run(CompactionPass.repacking());
    for (int pass = 0; pass < MOVING_PASSES; pass++) {
      run(CompactionPass.moving(pager.space().usedPages()));
    }
    commitLock.run(() -> {
      requireWritable();
      pager.space().truncate(checkpointPages());
    });
  }

  /**
   * Runs a compaction pass. Each step is a commit without writes, so that the log has a record for
   * each version.
   */
  private void run(CompactionPass pass) {
    while (!pass.isDone()) {
      checkpointIfDue();
      publish(
          commitLock.call(() -> {
            requireWritable();
            return append(new WriteSet(), Durability.OS_BUFFERED, pass::step);
          }));
      pass.advance();
      commitLock.yieldToWaiters();
    }
    checkpoint();
  }

  /** Writes the visible version to a directory, and returns its number. */
  public long backup(Path target) {
    Version version = openReader();
    try {
      StoreFiles.backup(version, target);
      return version.number;
    } finally {
      closeReader(version);
    }
  }

  /** Writes a checkpoint, unless the store is read-only, and verifies the data file. */
  public VerificationReport verify() {
    if (!options.readOnly()) {
      checkpoint();
      return checkpoints.verify();
    }
    requireOpen();
    VerificationReport stored = checkpoints.verify();
    return new VerificationReport(
        TreeCheck.userEntries(versions.latest().tree),
        stored.height(),
        stored.treePages(),
        stored.metadataPages(),
        stored.snapshotPages(),
        stored.freePages());
  }

  /** Returns the current statistics. */
  public BTreeStats stats() {
    versions.reclaim();
    long pageBytes = pager.file().pageBytes();
    FreeSpace space = pager.space();
    Timing commitTiming = commits.get();
    return new BTreeStats(
        commitTiming.count(),
        conflicts.sum(),
        exclusiveRuns.sum(),
        checkpoints.count(),
        recoveredCommits,
        readers.sum(),
        pager.cache().cleanBytes(),
        pager.cache().dirtyBytes(),
        pageBytes * space.filePages(),
        pageBytes * space.freePages(),
        pageBytes * versions.garbagePages(),
        log.bytes(),
        pager.file().reads(),
        pager.file().writes(),
        !closed && !options.readOnly() && failure() == null,
        commitTiming,
        checkpoints.timing(),
        log.fsyncTiming());
  }

  /** Returns the options with which the store was opened. */
  public BTreeOptions options() {
    return options;
  }

  /** Returns the maximum key length, which lets three separators fit into an inner page. */
  int maxKeyBytes() {
    return pager.file().pageBytes() / 4;
  }

  /** Throws an exception if the store is closed. */
  public void requireOpen() {
    if (closed) {
      throw new IllegalStateException("the store in " + directory + " is closed");
    }
  }

  private void requireWritable() {
    requireOpen();
    if (options.readOnly()) {
      throw new UnsupportedOperationException(
          "the store in " + directory + " was opened with readOnly");
    }
    Throwable failure = failure();
    if (failure != null) {
      throw new StorageException(
          "the store in %s is read-only, because a commit, an fsync or a checkpoint has failed; reopen it"
              .formatted(directory),
          failure);
    }
  }

  /**
   * Throws an exception if the data file was deleted or moved. Writes would not reveal that,
   * because an open file still accepts writes and fsyncs.
   */
  private void requireFiles() {
    try {
      pager.file().verifyIdentity();
    } catch (StorageException e) {
      throw new StorageException(
          "the files in %s were deleted or moved while the store was open; move them back, or rescue the data with backup()"
              .formatted(directory),
          e);
    }
  }

  private @Nullable Throwable failure() {
    if (commitFailure != null) {
      return commitFailure;
    }
    if (versions.failure() != null) {
      return versions.failure();
    }
    return log.failure() != null ? log.failure() : checkpoints.failure();
  }

  @Override
  public void close() {
    commitLock.run(() -> {
      if (closed) {
        return;
      }
      closed = true;
      PageFile file = pager.file();
      try (directory;
          file;
          log) {
        checkpoints.awaitIdle();
        if (commitFailure == null && !options.readOnly()) {
          requireFiles();
          try {
            log.setConservingSpace(true); // The last segment gets no record, and must stay small.
          } finally { // A spare that cannot be deleted must not cost the buffered commits.
            checkpoints.take(log, () -> {});
            log.seal();
          }
        }
      } catch (StorageException e) {
        LOG.warn("The store in {} was not closed cleanly, and will replay its log", directory, e);
      }
    });
  }
}
