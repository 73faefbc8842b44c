package io.ashlar.storage.lsm.background;

import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.lsm.compaction.CompactionJob;
import io.ashlar.storage.lsm.compaction.CompactionPlan;
import io.ashlar.storage.lsm.compaction.CompactionReason;
import io.ashlar.storage.lsm.compaction.CompactionStrategy;
import io.ashlar.storage.lsm.compaction.StepwiseCompaction;
import io.ashlar.storage.lsm.spi.KeyComparator;
import io.ashlar.storage.lsm.state.TableFiles;
import io.ashlar.storage.lsm.state.TableSet;
import io.ashlar.storage.lsm.state.Tree;
import io.ashlar.storage.lsm.version.FileMetadata;
import io.ashlar.storage.lsm.version.KeyRange;
import io.ashlar.storage.lsm.version.SortedRun;
import io.ashlar.storage.lsm.version.Version;
import io.ashlar.storage.lsm.version.VersionEdit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the compactions that users request and those that the strategy picks.
 *
 * <p><b>Concurrent compactions.</b> A plan stays valid while it waits and while others run,
 * provided that no file belongs to two plans:
 *
 * <ul>
 *   <li>Flushes only add newer files, and no other compaction removes the plan's files.
 *   <li>The plan's output fits into its level. The plan includes all files of the output level that
 *       overlap its input, and a plan that would write to an overlapping key range of the same
 *       level has to wait. Usually such a plan needs one of the same files anyway, but not if its
 *       keys lie in a gap between two files that are merged into one.
 *   <li>The plan drops a tombstone only if no file outside the plan, in the version for which it
 *       was made, may contain an older entry. Other compactions only rewrite entries from such
 *       files, so no older entry appears later either.
 * </ul>
 *
 * <p><b>Corruption.</b> Once a table is found to be corrupted, compactions leave it alone and work
 * around it, and its intact entries stay readable. Retrying the compaction would never end (Basho's
 * leveldb, issue 33). Leaving the table out could bring deleted keys back.
 *
 * <p><b>Transient errors.</b> A compaction needs space before it frees any. If there is none, or if
 * file descriptors or memory are short, nothing changes, and the compaction is retried after a
 * pause. Writes continue in the meantime.
 */
public final class Compactions implements Maintenance.Work {
  private static final Logger LOG = LoggerFactory.getLogger(Compactions.class);
  private static final long PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** A request to compact a range, or the whole store, into the bottommost level. */
  public static final class Request {
    private final @Nullable KeyRange range;

    /** The stepwise compaction whose next step is requested, or null for an ordinary request. */
    private final @Nullable StepwiseCompaction steps;

    /**
     * The uppermost level that may still contain keys of the range. Accessed only by the request's
     * current step, of which there is one at a time.
     */
    private int level;

    /** Set before {@link #done}, by the same compaction. */
    private @Nullable StorageException failure;

    /** Set by the compaction that completes the request or finds that it cannot be completed. */
    private volatile boolean done;

    private Request(@Nullable KeyRange range, @Nullable StepwiseCompaction steps) {
      this.range = range;
      this.steps = steps;
    }

    public boolean isDone() {
      return done;
    }

    private void end(@Nullable StorageException error) {
      failure = error;
      done = true;
    }

    /** Throws an exception if a corrupted table or an I/O error prevented the compaction. */
    public void requireSuccess() {
      StorageException error = failure;
      if (error != null) {
        String message = "cannot compact: " + error.getMessage();
        throw error instanceof CorruptionException
            ? new CorruptionException(message, error)
            : new StorageException(message, error);
      }
    }
  }

  private final Tree tree;
  private final TableFiles files;
  private final Supplier<CompactionStrategy> strategies;
  private final CompactionJob job;
  private final Runnable sampleClock;
  private final int maxConcurrentJobs;
  private final Reclamation reclamation;
  private final WorkLog workLog;
  private final Queue<Request> requests = new ConcurrentLinkedQueue<>();

  /** The plans in progress. Only {@link #next} adds to it. */
  private final Set<CompactionPlan> running = ConcurrentHashMap.newKeySet();

  /** The corruption found, by file. */
  private final Map<FileMetadata, CorruptionException> corrupted = new ConcurrentHashMap<>();

  private final RetryDelay pause;

  /** Whether the store has not been written to for a while. */
  private volatile boolean idle;

  /**
   * Creates the compactions of a store.
   *
   * @param maxConcurrentJobs the maximum number of concurrent compactions
   */
  public Compactions(
      Tree tree,
      TableFiles files,
      Supplier<CompactionStrategy> strategies,
      CompactionJob job,
      Runnable sampleClock,
      LongSupplier nanoTime,
      DiskReserve reserve,
      int maxConcurrentJobs,
      Reclamation reclamation,
      WorkLog workLog) {
    this.tree = tree;
    this.files = files;
    this.strategies = strategies;
    this.job = job;
    this.sampleClock = sampleClock;
    this.maxConcurrentJobs = maxConcurrentJobs;
    this.reclamation = reclamation;
    this.workLog = workLog;
    pause = new RetryDelay("a compaction", PAUSE_NANOS, nanoTime, reserve);
  }

  /** Requests the compaction of a range, or of the whole store if the range is null. */
  public Request request(@Nullable KeyRange range) {
    Request request = new Request(range, null);
    requests.add(request);
    return request;
  }

  /**
   * Requests one step, which waits for all other compactions because it may need all the free
   * space.
   */
  public Request requestStep(StepwiseCompaction steps) {
    Request request = new Request(null, steps);
    requests.add(request);
    return request;
  }

  public void setIdle(boolean isIdle) {
    idle = isIdle;
  }

  /** Returns a description of the corruption for each corrupted table. */
  public List<String> corruption() {
    return corrupted.values().stream()
        .map(corruption -> String.valueOf(corruption.getMessage()))
        .toList();
  }

  @Override
  public String name() {
    return "a compaction";
  }

  @Override
  public int maxConcurrentJobs() {
    return maxConcurrentJobs;
  }

  @Override
  public Maintenance.@Nullable Job next() {
    // Read before the version: if a compaction ends in between, the version already includes its
    // result.
    Set<FileMetadata> busy = new HashSet<>();
    running.forEach(plan -> busy.addAll(plan.files()));
    Version version = tree.version();
    Request request = requests.peek();
    if (request != null) {
      return next(version, request, busy);
    }
    if (pause.isActive()) {
      return null;
    }
    busy.addAll(corrupted.keySet());
    // The expiry clock needs regular samples to distinguish a permanent clock jump from two brief
    // glitches.
    sampleClock.run();
    CompactionPlan picked = pick(version, busy::contains);
    if (picked == null || conflictsWithRunningPlan(version, picked)) {
      return reclamation.nextSurvey(version);
    }
    running.add(picked);
    return cancelled -> {
      compact(version, picked, cancelled);
      reclamation.survey(cancelled); // A busy store would never get to a separate job for it.
    };
  }

  private @Nullable CompactionPlan pick(Version version, Predicate<FileMetadata> busy) {
    CompactionStrategy strategy = strategies.get();
    CompactionPlan plan = reclamation.pick(version, strategy, busy);
    if (plan == null && idle) {
      return reclamation.pickIdle(version, strategy, busy);
    }
    return plan;
  }

  /** Returns whether a plan would write to a key range to which a running plan also writes. */
  private boolean conflictsWithRunningPlan(Version version, CompactionPlan plan) {
    KeyComparator order = version.order();
    KeyRange keys = KeyRange.of(plan.files(), order);
    return plan.outputLevel() > 0
        && running.stream()
            .filter(other -> other.outputLevel() == plan.outputLevel())
            .anyMatch(other -> KeyRange.of(other.files(), order).overlaps(keys, order));
  }

  /**
   * Returns the next step of a user's request. Requests have priority: until their files are free,
   * no other compaction begins.
   */
  private Maintenance.@Nullable Job next(Version version, Request request, Set<FileMetadata> busy) {
    CompactionPlan plan = planOf(version, request);
    List<FileMetadata> files = plan.files();
    if (files.stream().anyMatch(busy::contains)
        || (request.steps != null && !busy.isEmpty())
        || (!files.isEmpty() && conflictsWithRunningPlan(version, plan))) {
      return null;
    }
    requests.remove();
    for (FileMetadata file : files) {
      CorruptionException corruption = corrupted.get(file);
      if (corruption != null) {
        return cancelled -> request.end(corruption);
      }
    }
    if (files.isEmpty()) {
      return cancelled -> request.end(null);
    }
    running.add(plan);
    return cancelled -> {
      StorageException failure = compact(version, plan, cancelled);
      if (failure != null
          || request.steps != null
          || plan.outputLevel() == version.bottommostLevel()) {
        request.end(failure);
      } else {
        request.level = plan.outputLevel();
        requests.add(request);
      }
    };
  }

  /** Executes a plan. Returns the exception that prevented it, or null. */
  private @Nullable StorageException compact(
      Version version, CompactionPlan plan, BooleanSupplier cancelled) {
    long beginNanos = workLog.now();
    TableSet input = tree.retainTables(); // Keeps them open even if the store is closed.
    try {
      VersionEdit edit;
      try {
        edit = job.compact(version, plan, cancelled).build();
        tree.prepare(edit);
      } catch (StorageException e) {
        return handleFailure(plan, e);
      } catch (OutOfMemoryError e) {
        return pause.begin(e);
      }
      tree.install(edit, List.of());
      workLog.compacted(plan, edit, beginNanos);
      return null;
    } finally {
      running.remove(plan);
      input.release();
    }
  }

  /**
   * Quarantines the corrupted input tables of a failed plan or, if there are none, delays the next
   * attempt. Returns the error to report. The failed plan has not changed the tree.
   */
  private StorageException handleFailure(CompactionPlan plan, StorageException error) {
    CorruptionException first = null;
    for (FileMetadata file : plan.files()) {
      CorruptionException corruption = files.corruptionOf(file);
      if (corruption != null) {
        corrupted.put(file, corruption);
        LOG.error("a table is corrupted, and compactions skip it from now on", corruption);
        first = first == null ? corruption : first;
      }
    }
    if (first != null) {
      return first;
    }
    return pause.begin(error);
  }

  /**
   * Returns a plan for the whole store, or for the next step of a range. A range is not merged from
   * top to bottom at once, because that would involve the whole store: a file in level 0 contains
   * keys from everywhere, and so overlaps all files of the levels below.
   */
  private CompactionPlan planOf(Version version, Request request) {
    if (request.steps != null) {
      return request.steps.next(version);
    }
    int bottommost = version.bottommostLevel();
    KeyRange range = request.range;
    return range == null
        ? merge(version.runs(), bottommost)
        : nextStep(version, range, request.level, bottommost);
  }

  /**
   * Plans the next step of a range compaction: it merges the range's files in the uppermost level
   * that overlaps the range into the next level that overlaps them.
   */
  private CompactionPlan nextStep(Version version, KeyRange range, int uppermost, int bottommost) {
    KeyRange keys = range;
    List<SortedRun> inputs = new ArrayList<>();
    for (SortedRun run : version.runs()) {
      KeyRange above = keys;
      List<FileMetadata> part =
          run.files().stream().filter(f -> f.keys().overlaps(above, version.order())).toList();
      if (run.level() >= uppermost && !part.isEmpty()) {
        inputs.add(SortedRun.of(run.level(), part));
        keys = keys.span(KeyRange.of(part, version.order()), version.order());
        if (run.level() > inputs.get(0).level()) {
          return merge(inputs, run.level());
        }
      }
    }
    return merge(inputs, bottommost);
  }

  private CompactionPlan merge(List<SortedRun> inputs, int level) {
    long tableBytes = strategies.get().shape().fileBytesFor(tree.version().bytes());
    return new CompactionPlan(
        CompactionReason.MANUAL, CompactionPlan.Action.MERGE, inputs, level, tableBytes);
  }
}
