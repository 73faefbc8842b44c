package io.ashlar.storage.lsm;

import io.ashlar.storage.log.Durability;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.log.Timing;
import io.ashlar.storage.log.file.SpaceReserve;
import io.ashlar.storage.log.segment.SegmentedLog;
import io.ashlar.storage.lsm.background.Compactions;
import io.ashlar.storage.lsm.background.DiskReserve;
import io.ashlar.storage.lsm.background.Flushes;
import io.ashlar.storage.lsm.background.Maintenance;
import io.ashlar.storage.lsm.background.MemTableQuota;
import io.ashlar.storage.lsm.background.Pressure;
import io.ashlar.storage.lsm.background.Reclamation;
import io.ashlar.storage.lsm.background.WorkLog;
import io.ashlar.storage.lsm.compaction.CompactionJob;
import io.ashlar.storage.lsm.compaction.CompactionReason;
import io.ashlar.storage.lsm.compaction.CompactionStrategy;
import io.ashlar.storage.lsm.compaction.Leveled;
import io.ashlar.storage.lsm.compaction.SizeTiered;
import io.ashlar.storage.lsm.compaction.StepwiseCompaction;
import io.ashlar.storage.lsm.compaction.TunedStrategy;
import io.ashlar.storage.lsm.compaction.WriteLimiter;
import io.ashlar.storage.lsm.memtable.MemTable;
import io.ashlar.storage.lsm.state.FrozenMemTable;
import io.ashlar.storage.lsm.state.MemTables;
import io.ashlar.storage.lsm.state.ReadState;
import io.ashlar.storage.lsm.state.Tree;
import io.ashlar.storage.lsm.version.KeyRange;
import io.ashlar.storage.lsm.version.Version;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The components of a store that change it: the write path, flushes and compactions, and the
 * throttling that keeps them in balance.
 */
final class WriteSide implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LsmStore.class);

  /** With more files than this in level 0, compactions have fallen behind and reads slow down. */
  private static final int MANY_LEVEL0_FILES = 2 * TunedStrategy.COMPACTION_TRIGGER;

  /**
   * The {@linkplain CompactionStrategy#debtBytes compaction debt} at which writers are throttled
   * most, as a multiple of the initial size of the base level.
   */
  private static final int MAX_DEBT_FACTOR = 25;

  /** The maximum time that {@link #reclaimBeforeClosing} waits for compactions. */
  private static final long CLOSING_RECLAMATION_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final Engine engine;
  private final SegmentedLog log;
  private final WriteThrottle throttle;
  private final WriteStalls stalls;
  private final WorkLog workLog;
  private final Flushes flushes;
  private final Maintenance maintenance;
  private final CommitPipeline pipeline;
  private final Compactions compactions;
  private final Reclamation reclamation;
  private final MemTableQuota.Account account;

  /** The memory of the active memtable when the account last read it. */
  private volatile long accountedBytes;

  /** Null for the default comparator, which accepts every key. */
  private final @Nullable KeyCheck keyCheck;

  private final TunedStrategy strategy;
  private final DiskReserve reserve;
  private final Pressure pressure;

  /** Whether level 0 has so many files that reads are affected. */
  private volatile boolean isBehind;

  /** At least the writes up to this sequence number are in tables. */
  private volatile long flushedSequence;

  /** Filled by the constructor, with a counter for every reason. */
  private final Map<CompactionReason, LongAdder> tableBytesWritten =
      new EnumMap<>(CompactionReason.class);

  /**
   * The total bytes written when {@link #runPeriodicCheck} last ran, or -1 before its first run.
   */
  private volatile long writtenAtLastCheck = -1;

  /**
   * Creates the write side from the components that the engine has opened, and flushes what was
   * left in the log.
   *
   * @param background one executor, or one for flushes and one for compactions
   */
  WriteSide(
      Engine engine,
      SegmentedLog log,
      MemTables memTables,
      MemTable active,
      List<Executor> background) {
    this.engine = engine;
    this.log = log;
    for (CompactionReason reason : CompactionReason.values()) {
      tableBytesWritten.put(reason, new LongAdder());
    }
    LsmOptions options = engine.options;
    throttle = new WriteThrottle(options.ticker, LockSupport::parkNanos);
    stalls = new WriteStalls(engine.directory, options.ticker);
    reserve =
        new DiskReserve(
            new SpaceReserve(engine.directory),
            log,
            engine.health,
            engine.tree,
            options.reserveBytes,
            options.memTableBytes,
            this::tableBytes,
            options.ticker);
    strategy =
        new TunedStrategy(
            switch (options.compactionStyle) {
              case LEVELED -> Leveled::new;
              case SIZE_TIERED -> SizeTiered::new;
            },
            options.baseLevelBytes,
            options.memTableBytes,
            options.levelRatio,
            options.tableBytes);
    pressure =
        new Pressure(
            strategy, LsmOptions.MEMTABLES, MAX_DEBT_FACTOR * strategy.get().shape().baseBytes());

    WriteLimiter limiter =
        new WriteLimiter(options.compactionBytesPerSecond, options.ticker, this::pause);
    CompactionJob flush = job(options, limiter::count); // Not delayed: writers wait for flushes.
    CompactionJob compaction = job(options, limiter::await);
    reclamation = engine.reclamation;
    workLog = new WorkLog(engine.directory, options.ticker);
    compactions =
        new Compactions(
            engine.tree,
            engine.files,
            strategy,
            compaction,
            engine.clock::confirmedMillis,
            options.ticker,
            reserve,
            options.compactionThreads,
            reclamation,
            workLog);
    flushes =
        new Flushes(
            engine.tree,
            flush,
            engine.publication,
            log,
            options.ticker,
            reserve,
            workLog,
            this::onFlushed);
    maintenance =
        new Maintenance(background, engine.health, measured(flushWork()), measured(compactions));
    account = engine.memory.quota().new Account(this::usage, maintenance::wake);
    pipeline =
        new CommitPipeline(
            engine.tree,
            log,
            engine.publication,
            engine.health,
            memTables,
            active,
            options,
            maintenance,
            flushes,
            reserve,
            stalls,
            engine.notes,
            this::onMemTableFrozen,
            this::flushUnlogged);
    keyCheck =
        options.comparator instanceof GuardedComparator order ? new KeyCheck(order.order()) : null;
    engine.closeWithStore(account);
    account.open();
    onTreeChanged();
  }

  /** Adds the flushes that the budget requests to those of full memtables. */
  private Maintenance.Work flushWork() {
    return new Maintenance.Work() {
      @Override
      public String name() {
        return flushes.name();
      }

      @Override
      public Maintenance.@Nullable Job next() {
        Maintenance.Job job =
            account.isFlushRequested() ? flushes.early(pipeline::tryFreeze) : flushes.next();
        return job == null
            ? null
            : cancelled -> {
              job.run(cancelled);
              account.flushEnded();
            };
      }
    };
  }

  private MemTableQuota.Usage usage() {
    ReadState state = engine.tree.currentOrNull();
    if (state == null) {
      return MemTableQuota.Usage.NONE;
    }
    long activeBytes = state.active.entries.allocatedBytes();
    accountedBytes = activeBytes;
    long bytes = activeBytes;
    for (FrozenMemTable table : state.frozen) {
      bytes += table.source().entries.allocatedBytes();
    }
    boolean canFlush = isWritable() && !pipeline.isClosed() && !flushes.isPaused();
    boolean isFlushable =
        canFlush && state.frozen.isEmpty() && engine.publication.visible() > state.active.since;
    return new MemTableQuota.Usage(bytes, isFlushable ? activeBytes : 0, canFlush);
  }

  private void pause(long nanos) {
    maintenance.pause(nanos);
  }

  private long tableBytes() {
    return strategy.get().shape().fileBytesFor(engine.tree.version().bytes());
  }

  private CompactionJob job(LsmOptions options, LongConsumer limiter) {
    return new CompactionJob(
        options.comparator,
        engine.files,
        engine.snapshots::sequences,
        engine.clock::confirmedMillis,
        options.mergeOperator,
        (reason, bytes) -> {
          bytesWrittenFor(reason).add(bytes);
          limiter.accept(bytes);
        });
  }

  private LongAdder bytesWrittenFor(CompactionReason reason) {
    return Objects.requireNonNull(tableBytesWritten.get(reason));
  }

  private void onFlushed(long memoryBytes, long tableBytes) {
    throttle.flushed(memoryBytes);
    // Among many busy stores, the budget flushes memtables long before they are full.
    long fairBytes = Math.max(memoryBytes, engine.memory.quota().fairBytes());
    strategy.onFlushed(memoryBytes, tableBytes, Math.min(engine.options.memTableBytes, fairBytes));
  }

  /**
   * Wraps work to measure its duration for the throttling, and to adapt the throttling to its
   * result.
   */
  private Maintenance.Work measured(Maintenance.Work work) {
    return new Maintenance.Work() {
      @Override
      public String name() {
        return work.name();
      }

      @Override
      public int maxConcurrentJobs() {
        return work.maxConcurrentJobs();
      }

      @Override
      public Maintenance.@Nullable Job next() {
        Maintenance.Job job = work.next();
        return job == null
            ? null
            : cancelled -> {
              throttle.begin();
              try {
                job.run(() -> {
                  yieldToForeground();
                  return cancelled.getAsBoolean();
                });
              } finally {
                throttle.end();
              }
              updateLimits();
            };
      }
    };
  }

  /**
   * Yields the processor to other threads. If there are fewer processors than busy threads, the
   * operating system makes a writer wait for a whole time slice, which is several milliseconds or
   * hundreds of writes. On a busy machine yielding makes background work fall behind. It therefore
   * stops once readers have to search more files than usual, or writers are waiting for this very
   * work.
   */
  @SuppressWarnings("ThreadPriorityCheck") // Only a hint: nothing depends on it.
  private void yieldToForeground() {
    if (!isBehind && !throttle.isDelaying()) {
      Thread.yield();
    }
  }

  /** Adapts the disk reserve, the throttling and the size of the cache to the current tree. */
  private void updateLimits() {
    reserve.tryHold(/* addedBytes= */ 0);
    updatePressure();
    engine.divideMemory();
  }

  private void updatePressure() {
    ReadState state = engine.tree.enter();
    try {
      throttle.setPressure(pressure.of(state));
      isBehind = state.tables.version.level(0).size() > MANY_LEVEL0_FILES;
    } finally {
      state.leave();
    }
  }

  /** Called by writers, so it must be quick. */
  private void onMemTableFrozen() {
    updatePressure();
    account.update();
    maintenance.wake();
  }

  private void onTreeChanged() {
    account.update();
    updateLimits();
    maintenance.wake();
  }

  /**
   * Checks whether there were any writes since the last call. If not, compactions may also do work
   * that is only worthwhile on an idle store. Also accounts for the memory of iterators, which are
   * created and closed without notification.
   */
  void runPeriodicCheck() {
    long written = pipeline.writtenBytes();
    compactions.setIdle(written == writtenAtLastCheck);
    writtenAtLastCheck = written;
    reclamation.requestSurvey();
    if (engine.tree.needsEarlyFlush() || reclamation.needsFlush(engine.options.memTableBytes)) {
      pipeline.freeze();
    }
    onTreeChanged();
  }

  /** Writes a batch. */
  void write(WriteBatch batch, WriteOptions options) {
    write(batch, options, null);
  }

  /** Writes a batch if a condition is fulfilled: see {@link CommitPipeline#commit}. */
  boolean write(WriteBatch batch, WriteOptions options, @Nullable BooleanSupplier condition) {
    if (options.durability() != Durability.NONE) {
      flushUnlogged();
    }
    if (batch.count() == 0) {
      if (options.durability() == Durability.SYNC) {
        pipeline.sync();
      }
      return condition == null || condition.getAsBoolean();
    }
    if (keyCheck != null) {
      keyCheck.check(batch);
    }
    try {
      throttle.await(batch.sizeBytes(), options.onStall());
    } catch (WriteStallException e) {
      // With an executor, only writes retry the failed work that causes the pressure.
      onMemTableFrozen();
      throw e;
    }
    // On a full disk, only deletions can end the wait of the other stores.
    if (!account.hasRoom() && !(reserve.isShort() && batch.onlyDeletes())) {
      awaitBudget(options.onStall());
    }
    try {
      return pipeline.commit(batch, options, condition);
    } catch (StorageException e) {
      if (batch.onlyDeletes() && reserve.tryFreeAfter(e)) {
        return pipeline.commit(batch, options, condition);
      }
      throw e;
    } finally {
      ReadState state = engine.tree.currentOrNull();
      if (state != null && state.active.entries.allocatedBytes() != accountedBytes) {
        account.update();
      }
    }
  }

  private void awaitBudget(StallPolicy policy) {
    Runnable requireUsable =
        () -> {
          pipeline.requireUsable();
          flushes.requireNotStuck();
        };

    stalls.await(
        "the memtables of the stores in the memory budget are waiting to be flushed",
        policy.longestWaitNanos(),
        nanos -> account.awaitRoom(requireUsable, nanos));
  }

  /**
   * Flushes the writes that have bypassed the log. This precedes each logged write, because a crash
   * could otherwise keep the logged write and lose an earlier one.
   */
  private void flushUnlogged() {
    if (pipeline.hasUnloggedAfter(flushedSequence)) {
      Runnable flush =
          () ->
              flush(timedWait ->
                  stalls.await(
                      "earlier writes of Durability.NONE are waiting to be flushed",
                      Long.MAX_VALUE,
                      timedWait));
      reserve.runWithFallback(flush, flush);
    }
  }

  /** Waits until everything written before the call is in tables. */
  void flush() {
    flush(timedWait -> {
      boolean _ = timedWait.test(Long.MAX_VALUE);
    });
  }

  /**
   * Starts a flush, and passes the waiter a function that waits for its end. That function takes a
   * timeout in nanoseconds and returns whether the flush has ended, as {@link WriteStalls#await}
   * expects.
   */
  private void flush(Consumer<LongPredicate> waiter) {
    flushes.endPause();
    long last = pipeline.freeze();
    Tree tree = engine.tree;
    BooleanSupplier isFlushed =
        flushes.unlessStuck(
            () -> tree.frozen().stream().noneMatch(table -> table.lastSequence() <= last));
    waiter.accept(nanos -> maintenance.await(isFlushed, nanos));
    flushedSequence = last;
  }

  /**
   * Waits until everything written before the call, within a range, is in the last level. Also
   * frees the log's unused files, which would otherwise keep the size of the largest batches.
   */
  void compact(@Nullable KeyRange range) {
    try {
      pipeline.deleteSpareSegments(); // The flush must not continue the log in a large file.
      flushUsingReserve();
      reserve.runWithFallback(() -> await(compactions.request(range)), this::compactStepwise);
      pipeline.deleteSpareSegments();
    } finally {
      reserve.endPause();
    }
  }

  /** Flushes, at the expense of the reserve if the disk is full. */
  void flushUsingReserve() {
    reserve.runWithFallback(this::flush, this::flush);
  }

  private void compactStepwise() {
    StepwiseCompaction steps = new StepwiseCompaction(engine.tree.version(), tableBytes());
    Runnable step = () -> await(compactions.requestStep(steps));
    while (!steps.next(engine.tree.version()).inputs().isEmpty()) {
      reserve.runWithFallback(step, step); // The reserve may have taken its space back meanwhile.
    }
  }

  private void await(Compactions.Request request) {
    maintenance.wake();
    maintenance.await(request::isDone, Long.MAX_VALUE);
    engine.disposal.finish();
    request.requireSuccess();
  }

  boolean isWritable() {
    return engine.health.failure() == null && log.isWritable();
  }

  /** The statistics that the write side contributes to {@link LsmStats}. */
  record Counts(
      long writtenBytes,
      Map<String, Long> tableBytesByReason,
      long debtBytes,
      int backgroundTasks,
      long delayedWrites,
      long delayedNanos,
      List<String> corruption,
      Timing flushTiming,
      Timing compactionTiming,
      Timing fsyncTiming) {
    /** The counts of a read-only store, which has no write side: all are zero or empty. */
    static final Counts NONE =
        new Counts(
            0, byReason(reason -> 0), 0, 0, 0, 0, List.of(), Timing.ZERO, Timing.ZERO, Timing.ZERO);
  }

  private static Map<String, Long> byReason(ToLongFunction<CompactionReason> bytes) {
    Map<String, Long> byLabel = new LinkedHashMap<>();
    for (CompactionReason reason : CompactionReason.values()) {
      byLabel.put(reason.label(), bytes.applyAsLong(reason));
    }
    return byLabel;
  }

  Counts counts(ReadState state) {
    return new Counts(
        pipeline.writtenBytes(),
        byReason(reason -> bytesWrittenFor(reason).sum()),
        strategy.get().debtBytes(state.tables.version),
        maintenance.tasks(),
        throttle.delayedWrites() + stalls.stalledWrites(),
        throttle.delayedNanos() + stalls.stalledNanos(),
        compactions.corruption(),
        workLog.flushTiming(),
        workLog.compactionTiming(),
        log.fsyncTiming());
  }

  /**
   * Returns whether level 0 has many files that are small enough to be merged quickly. Closing
   * waits for that merge. Otherwise the files would pile up if a program always closes its store
   * soon after opening it.
   */
  private boolean hasManySmallTables() {
    Version version = engine.tree.version();
    return version.level(0).size() > MANY_LEVEL0_FILES
        && version.bytes(0) < engine.options.memTableBytes;
  }

  /**
   * Gives compactions some time to free dead data if no periodic check has seen a write yet.
   * Otherwise a store that is always closed soon after its writes would never free any.
   */
  private void reclaimBeforeClosing(long maxWaitNanos) {
    if (writtenAtLastCheck <= 0 && pipeline.writtenBytes() > 0 && engine.options.executor == null) {
      reclamation.discardEstimate();
      maintenance.wake();
      try {
        maintenance.await(
            () -> maintenance.tasks() == 0 || !reclamation.isBehind(strategy.get()), maxWaitNanos);
      } catch (StorageException e) {
        LOG.debug("closing does not wait for compactions; all writes are durable", e);
      }
    }
  }

  /**
   * Rejects further writes and makes all previous ones durable. Waits for background work in
   * progress, up to a time limit.
   */
  @Override
  public void close() {
    long maxWaitNanos = engine.options.closeTimeout.toNanos();
    try {
      pipeline.close();
      if (pipeline.hasUnloggedAfter(/* sequence= */ 0)) {
        if (engine.health.failure() != null) {
          throw new StorageException(
              engine.directory
                  + " was read-only after an error, so writes of Durability.NONE may be lost",
              engine.health.failure());
        }
        flushes.endPause();
        maintenance.wake();
        BooleanSupplier done = flushes.unlessStuck(() -> engine.tree.frozen().isEmpty());
        if (!maintenance.await(done, maxWaitNanos)) {
          throw new StorageException(
              engine.directory + " was closed before all writes of Durability.NONE were flushed",
              null);
        }
      }
      reclaimBeforeClosing(Math.min(maxWaitNanos, CLOSING_RECLAMATION_NANOS));
    } finally {
      if (!maintenance.stop(this::hasManySmallTables, maxWaitNanos)) {
        LOG.warn("{} was closed while a flush or compaction was still running", engine.directory);
      }
      throttle.setPressure(0); // Wakes delayed writers, which then find the store closed.
    }
  }
}
