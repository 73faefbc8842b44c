package io.ashlar.raft.engine;

import io.ashlar.raft.core.SnapshotMark;
import io.ashlar.raft.protocol.Entry;
import io.ashlar.raft.snapshot.Snapshot;
import io.ashlar.raft.wire.Reply;
import io.ashlar.raft.wire.Request;
import io.ashlar.raft.wire.SessionCommand;
import io.ashlar.storage.log.Timing;
import io.ashlar.storage.log.timing.TimingCounter;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the state machine on a dedicated thread. It applies commands, runs queries and starts
 * snapshots in the order in which the event loop submitted them.
 *
 * <p>A state machine that has thrown an exception is never used again. Its state lacks a command,
 * so every later result, query and snapshot would be wrong.
 *
 * <p>Many callers propose their next command from the callback of the previous one. Waking the
 * event loop for each would send every command separately. These proposals therefore wait until all
 * callers in the batch have their responses, and then share one iteration: one message to each
 * follower and one disk write.
 */
final class Applier {
  /** The {@link #progress} of a state machine that has no work. */
  static final long IDLE = -1;

  private static final Logger LOG = LoggerFactory.getLogger(Applier.class);

  private final ReplicatedState state;
  private final LongSupplier ticker;
  private final Polls polls = new Polls();
  private final TimingCounter timing = new TimingCounter();
  private final Executor stateThread;
  private final Executor loop;
  private final Consumer<SnapshotMark> onApplied;
  private final Consumer<Throwable> onFailure;
  private final Runnable wakeLoop;
  private final EngineObserver observer;

  /**
   * The tasks that are not finished, whose callers {@link #close} fails. Accessed by any thread.
   */
  private final Queue<Task> unfinishedTasks = new ConcurrentLinkedQueue<>();

  /** Why the state machine has been stopped, or null while it runs. Accessed by any thread. */
  private volatile @Nullable String stopReason;

  /** The thread that is running a task, or null between tasks. Read by any thread. */
  private volatile @Nullable Thread runningThread;

  /**
   * Whether callbacks have made new calls during the current task. Confined to the state machine
   * thread.
   */
  private boolean isWakeUpDeferred;

  /** Counts finished tasks. Written by the state machine thread. */
  private volatile long finishedTasks;

  /** The last entry that was applied. Confined to the state machine thread. */
  private SnapshotMark applied = new SnapshotMark(/* index= */ 0, /* term= */ 0);

  /** Work for the state machine thread. */
  @FunctionalInterface
  interface Task {
    /** Does the work. */
    void run();

    /**
     * Fails the callers that wait for abandoned work. Can be called after {@link #run} has begun,
     * and by any thread.
     *
     * @param reason describes the state machine's failure, or says that this member is closed
     */
    default void reject(String reason) {}
  }

  /** Begins a snapshot of the state as it is after some entry. */
  interface SnapshotStart {
    /**
     * Called in the state machine thread.
     *
     * @param state the state
     * @param applied the last entry that was applied to it
     */
    void begin(ReplicatedState state, SnapshotMark applied);
  }

  /**
   * Creates an applier.
   *
   * @param stateThread runs one task at a time
   * @param loop the event loop
   * @param onApplied is called in the event loop with the last entry that was applied
   * @param onFailure is called in the event loop if the state machine fails
   * @param wakeLoop is called in the state machine thread after a task whose callbacks have made
   *     new calls
   */
  Applier(
      ReplicatedState state,
      LongSupplier ticker,
      Executor stateThread,
      Executor loop,
      Consumer<SnapshotMark> onApplied,
      Consumer<Throwable> onFailure,
      Runnable wakeLoop,
      EngineObserver observer) {
    this.observer = observer;
    this.state = state;
    this.ticker = ticker;
    this.stateThread = stateThread;
    this.loop = loop;
    this.onApplied = onApplied;
    this.onFailure = onFailure;
    this.wakeLoop = wakeLoop;
  }

  /** Runs {@link #wakeLoop} after the current task. Called in the state machine thread. */
  void deferWakeUp() {
    isWakeUpDeferred = true;
  }

  /** Returns whether the calling thread is running the state machine or its callbacks. */
  boolean isCurrent() {
    return Thread.currentThread() == runningThread;
  }

  /** Runs a task after all earlier tasks. Called by any thread. */
  void execute(Task task) {
    unfinishedTasks.add(task);
    try {
      stateThread.execute(() -> run(task));
    } catch (RejectedExecutionException e) {
      unfinishedTasks.remove(task);
      task.reject("this member is closed");
    }
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // one writer
  private void run(Task task) {
    runningThread = Thread.currentThread();
    try {
      String reason = stopReason;
      if (reason == null) {
        polls.beginTask();
        task.run();
      } else {
        task.reject(reason);
      }
    } finally {
      runningThread = null;
      finishedTasks++;
      unfinishedTasks.remove(task);
    }
    if (isWakeUpDeferred) {
      isWakeUpDeferred = false;
      wakeLoop.run();
    }
  }

  /**
   * Responds to a caller in the state machine thread, where its dependent stages cannot delay the
   * event loop. Called by any thread.
   */
  void respond(Runnable response) {
    execute(
        new Task() {
          @Override
          public void run() {
            response.run();
          }

          @Override
          public void reject(String reason) {
            response.run(); // does not need the state machine
          }
        });
  }

  /**
   * Stops using the state machine, and fails all callers that still wait. Called by the thread that
   * closes this member, when the state machine thread has ended or hangs.
   */
  void close(String reason) {
    stopReason = reason;
    for (Task task = unfinishedTasks.poll(); task != null; task = unfinishedTasks.poll()) {
      task.reject(reason);
    }
  }

  /** Returns a number that grows while the state machine works, or {@link #IDLE} if it is idle. */
  long progress() {
    return unfinishedTasks.isEmpty() ? IDLE : finishedTasks + state.commands();
  }

  /** Returns the timing of the commands. Called by any thread. */
  Timing timing() {
    return timing.get();
  }

  /** Returns the stack of the state machine thread. Called by any thread. */
  String stack() {
    Thread thread = runningThread;
    return thread == null
        ? ""
        : Stream.of(thread.getStackTrace())
            .map(frame -> "\n\tat " + frame)
            .collect(Collectors.joining());
  }

  /** Starts a client's query. Called in the state machine thread. */
  void poll(Request.Kind kind, byte[] query, Consumer<Reply> onReply) {
    polls.start(state.machine(), kind, query, onReply);
  }

  /** Ends long polls that have waited long enough. Called at regular intervals. */
  void expirePolls() {
    if (!polls.isEmpty()) {
      execute(polls::check);
    }
  }

  /**
   * Applies entries.
   *
   * @param callers the proposals that wait for some of these entries, in log order
   */
  void apply(List<Entry> entries, List<Proposal> callers) {
    execute(new Batch(entries, callers));
  }

  private final class Batch implements Task {
    private final List<Entry> entries;
    private final List<Proposal> callers;
    private final long queuedAt = ticker.getAsLong();

    Batch(List<Entry> entries, List<Proposal> callers) {
      this.entries = entries;
      this.callers = callers;
    }

    @Override
    public void run() {
      long beginNanos = ticker.getAsLong();
      long commandsBefore = state.commands();
      Entry last = entries.getLast();
      int nextCaller = 0;
      for (Entry entry : entries) {
        if (stopReason != null) {
          return; // The member was closed, which has failed the callers.
        }
        Reply result;
        try {
          result = state.apply(entry);
        } catch (Throwable e) { // also an undeclared checked exception
          fail(e);
          LOG.error(
              "The state machine has thrown {} for the command at index {}. If that command is the"
                  + " cause, every member stops, and stops again after each restart. Restart them"
                  + " with corrected code, which recovers all committed commands",
              e.getClass().getName(),
              entry.index());
          reject("the state machine has failed: " + e);
          return;
        }
        if (entry.index() == last.index()) { // The batch's last caller already sees its timing.
          timing.add(state.commands() - commandsBefore, ticker.getAsLong() - beginNanos);
        }
        observer.applied(entry, result.status() == Reply.Status.LOST ? null : result.bytes());
        if (nextCaller < callers.size() && callers.get(nextCaller).index == entry.index()) {
          Proposal caller = callers.get(nextCaller++);
          respond(caller, entry, markedIfCongested(caller, result));
        }
      }
      advanceAppliedTo(new SnapshotMark(last.index(), last.term()));
    }

    private Reply markedIfCongested(Proposal caller, Reply result) {
      long queueingNanos = caller.kind == Request.Kind.SESSION ? ticker.getAsLong() - queuedAt : 0;
      // The index of the reply that opens a session is its id.
      return queueingNanos > Reply.MAX_QUEUEING_NANOS
              && SessionCommand.decode(caller.command).session() != SessionCommand.NO_SESSION
          ? result.congested(queueingNanos)
          : result;
    }

    @Override
    public void reject(String reason) {
      callers.forEach(caller -> caller.complete(Reply.of(Reply.Status.UNKNOWN, reason)));
    }
  }

  private static void respond(Proposal caller, Entry entry, Reply result) {
    caller.complete(
        caller.term == entry.term()
            ? result
            : Reply.of(Reply.Status.BUSY, "another leader has replaced the command"));
  }

  private void advanceAppliedTo(SnapshotMark last) {
    try {
      state.publish();
    } catch (Throwable e) {
      fail(e);
      return;
    }
    polls.evaluate();
    applied = last;
    inLoop(() -> onApplied.accept(last));
  }

  private void fail(Throwable cause) {
    stopReason = "the state machine has failed: " + cause;
    inLoop(() -> onFailure.accept(cause));
  }

  private void inLoop(Runnable report) {
    try {
      loop.execute(report);
    } catch (RejectedExecutionException e) {
      // The member was closed while the state machine was busy.
    }
  }

  /** Restores the state from a snapshot. */
  void restore(Snapshot snapshot) {
    execute(() -> {
      try {
        state.restore(snapshot);
      } catch (Throwable e) {
        fail(e);
        return;
      }
      observer.restored(snapshot.mark());
      advanceAppliedTo(snapshot.mark());
    });
  }

  /** Begins a snapshot after all earlier tasks. */
  void snapshot(SnapshotStart start) {
    execute(() -> start.begin(state, applied));
  }
}
