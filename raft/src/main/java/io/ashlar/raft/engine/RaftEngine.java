package io.ashlar.raft.engine;

import io.ashlar.network.peer.Peers;
import io.ashlar.raft.NodeStatus;
import io.ashlar.raft.ProposalResult;
import io.ashlar.raft.core.CoreOptions;
import io.ashlar.raft.core.Entry;
import io.ashlar.raft.core.Message;
import io.ashlar.raft.core.Output;
import io.ashlar.raft.core.Persist;
import io.ashlar.raft.core.RaftCore;
import io.ashlar.raft.core.RoleChange;
import io.ashlar.raft.core.SnapshotMark;
import io.ashlar.raft.core.SnapshotRequest;
import io.ashlar.raft.core.StoredState;
import io.ashlar.raft.snapshot.Snapshot;
import io.ashlar.raft.snapshot.SnapshotStore;
import io.ashlar.raft.storage.MemberRecord;
import io.ashlar.raft.storage.MemberStorage;
import io.ashlar.raft.wire.EncodedEntries;
import io.ashlar.raft.wire.EngineMessage;
import io.ashlar.raft.wire.ForwardedCommand;
import io.ashlar.raft.wire.ForwardedResult;
import io.ashlar.raft.wire.SnapshotFetch;
import io.ashlar.raft.wire.SnapshotPiece;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drives {@link RaftCore}: persists entries, sends messages and delivers ticks.
 *
 * <p>The {@link RaftCore} decides everything and does nothing. Messages, ticks and proposals are
 * its inputs. After each batch of them a {@linkplain #turn turn} carries out what it has decided:
 *
 * <pre>
 *   event loop     inputs > core > output > messages to other members
 *                                       \ votes and entries       \ committed entries
 *   disk thread                          write, force               |
 *   event loop                           messages that had to wait  |
 *   state thread                                                    apply, answer the caller
 * </pre>
 *
 * <p>The event loop is the thread of the transport, so a message is read, decided on and answered
 * without a thread hand-off. The two other threads take work in order and report back to the loop.
 * A leader sends entries to the others while it writes them itself, so that a command takes one
 * force and one round trip, not the sum of two forces (thesis, section 10.2.1).
 *
 * <p>Everything is confined to the event loop, except where a field or method says otherwise.
 */
final class RaftEngine implements Network.Inputs {
  private static final Logger LOG = LoggerFactory.getLogger(RaftEngine.class);

  /** The interval of housekeeping. */
  private static final long CHECK_MILLIS = 500;

  /**
   * So many bytes of entries may wait for the state machine of a follower. A leader accepts as many
   * before its own has applied them.
   */
  private static final long MAX_BACKLOG = 64L << 20;

  private static final String NO_LOOP = "has lost its transport, which was closed";

  private final Members members;
  private final Member self;
  private final ScheduledExecutorService loop;
  private final RandomGenerator random;
  private final long tickNanos;
  private final Tuning tuning;
  private final EngineObserver observer;
  private final Timeouts timeouts;
  private final DiskWriter disk;
  private final Enrolment enrolment;
  private final Network network;
  private final Roles roles;
  private final Proposals proposals;
  private final Forwarding forwarding;
  private final Queries queries;
  private final Applier applier;
  private final Snapshots snapshots;
  private final Backlog backlog;

  /** The log and the snapshot with which this member starts. Null afterwards, to free memory. */
  private @Nullable StoredState stored;

  private @Nullable Snapshot first;

  /** Whether a turn for new proposals is due. For any thread. */
  private final AtomicBoolean turnDue = new AtomicBoolean();

  private @Nullable RaftCore core;
  private @Nullable Future<?> ticks;
  private @Nullable Future<?> checks;

  /** The last entry that the state machine was given. */
  private long handedOut;

  /** The last entry that the state machine has applied. */
  private long appliedIndex;

  /** Why this member takes no further part: it was closed, or it has failed. For any thread. */
  private volatile @Nullable String end;

  private final AtomicBoolean ending = new AtomicBoolean();
  private volatile @Nullable Throwable failure;

  RaftEngine(
      RaftSettings settings,
      Members members,
      MemberRecord record,
      MemberStorage storage,
      SnapshotStore store,
      @Nullable Snapshot first,
      Peers peers,
      NodeThreads threads,
      LeaderListeners leadership) {
    this.members = members;
    this.self = members.get(members.names().indexOf(record.name()) + 1);
    this.loop = peers.executor();
    StoredState start = storage.takeStored();
    this.stored = start;
    this.backlog = new Backlog(MAX_BACKLOG, start.snapshotIndex() + start.entries().size());
    this.random = settings.random();
    this.tickNanos = settings.tickNanos();
    this.tuning = settings.tuning();
    this.observer = settings.observer();
    this.roles = new Roles(members, self, leadership);
    this.applier =
        new Applier(
            settings.stateMachine(),
            threads.executor("state"),
            loop,
            this::applied,
            this::fail,
            this::turnSoon,
            observer);
    Executor responses = applier::respond;
    this.timeouts = new Timeouts(loop, settings.ticker(), threads.executor("timeouts"));
    this.queries = new Queries(applier, timeouts);
    this.first = first;
    this.disk =
        new DiskWriter(storage, threads.executor(NodeThreads.DISK), loop, this::turn, this::fail);
    this.enrolment = new Enrolment(members, record, disk, this::join);
    this.network = new Network(members, self, peers, enrolment, this, observer);
    this.forwarding = new Forwarding(network, responses, random.nextLong());
    this.proposals = new Proposals(responses, forwarding, timeouts);
    this.snapshots =
        new Snapshots(
            self.name(),
            applier,
            disk,
            network,
            loop,
            threads.executor("snapshots"),
            store,
            random,
            settings.maxLogBytes(),
            tuning,
            this::arrived);
  }

  /** Begins to look for the other members. */
  void begin() {
    if (end == null) {
      guarded(network::open);
    }
    if (end == null) {
      checks =
          loop.scheduleWithFixedDelay(
              () -> guarded(this::check), CHECK_MILLIS, CHECK_MILLIS, TimeUnit.MILLISECONDS);
      enrolment.begin();
    }
  }

  /** Starts the algorithm, as soon as this member can take part. */
  private void join() {
    StoredState start = stored;
    if (end == null && start != null) {
      observer.joined(start);
      CoreOptions options = tuning.core().apply(CoreOptions.of(self.id(), members.size()));
      RaftCore started = new RaftCore(options, start, random);
      core = started;
      handedOut = start.snapshotIndex();
      snapshots.begin(started, first);
      stored = null;
      first = null;
      // With a fixed delay, a process that was suspended does not count the time that it missed.
      // It first reads what has arrived meanwhile.
      ticks = loop.scheduleWithFixedDelay(this::tick, tickNanos, tickNanos, TimeUnit.NANOSECONDS);
      turn();
    }
  }

  private void tick() {
    RaftCore current = core;
    if (current != null) {
      guarded(current::tick);
      turn();
    }
  }

  private void check() {
    timeouts.removeDone();
    snapshots.check();
    if (roles.lacksLeader()) {
      LOG.warn("{}", describe());
    }
  }

  /** Called by any thread. */
  CompletableFuture<ProposalResult> propose(byte[] command, long timeoutNanos) {
    CompletableFuture<ProposalResult> result = proposals.add(command, timeoutNanos);
    turnSoon();
    return result;
  }

  /** Called by any thread. */
  <T> CompletableFuture<T> read(Supplier<T> query, long timeoutNanos) {
    CompletableFuture<T> result = queries.add(query, timeoutNanos);
    turnSoon();
    return result;
  }

  /** Called by any thread. */
  CompletableFuture<Long> snapshot() {
    try {
      CompletableFuture<CompletableFuture<Long>> begun = new CompletableFuture<>();
      loop.execute(() -> begun.complete(snapshots.make()));
      return begun.thenCompose(made -> made);
    } catch (RejectedExecutionException e) {
      return CompletableFuture.failedFuture(
          new IllegalStateException(self.name() + " " + NO_LOOP, e));
    }
  }

  /** Schedules a turn for new calls, or rejects them if this member has stopped. */
  private void turnSoon() {
    boolean isDue = applier.gathersCalls() || schedulesTurn();
    String reason = isDue ? end : NO_LOOP;
    if (reason != null) {
      proposals.rejectNew(self.name() + " " + reason);
      queries.rejectNew(self.name() + " " + reason);
    }
  }

  /** Returns whether a turn follows. */
  private boolean schedulesTurn() {
    if (!turnDue.getAndSet(true)) {
      try {
        loop.execute(this::turn);
      } catch (RejectedExecutionException e) {
        turnDue.set(false);
        return false;
      }
    }
    return true;
  }

  // Turns

  /** Carries out what the core has decided since the last turn. */
  private void turn() {
    turnDue.set(false);
    if (end == null) {
      guarded(() -> {
        RaftCore current = core;
        if (current == null) {
          rejectCalls();
        } else {
          handleCalls(current);
          while (current.hasOutput()) {
            carryOut(current, current.drain());
          }
          roles.publish(current, appliedIndex);
        }
        forwarding.flush();
        network.flush();
      });
    }
  }

  private void rejectCalls() {
    queries.rejectNewUntilJoined(self.name() + " has not joined yet");
    if (proposals.rejectNewUntilJoined()) {
      turnSoon();
    }
  }

  private void handleCalls(RaftCore current) {
    timeouts.beginTurn();
    if (proposals.append(current, roles.leader())) {
      turnSoon();
    }
    queries.ask(current);
  }

  private void carryOut(RaftCore current, Output output) {
    observer.drained(current, output);
    Persist persist = output.persist();
    EncodedEntries entries = network.encode(persist == null ? List.of() : persist.entries());
    output.messages().forEach(network::send);
    List<Message> later = output.messagesAfterPersist();
    SnapshotMark restored = persist == null ? null : persist.snapshot();
    if (persist != null) {
      disk.add(
          written -> written.write(persist, entries),
          () -> {
            observer.persisted();
            later.forEach(network::send);
            current.onPersisted(persist.number());
          });
    } else if (!later.isEmpty()) {
      disk.afterEarlier(() -> later.forEach(network::send));
    }
    if (restored != null) {
      handedOut = restored.index();
      snapshots.restore(restored);
    }
    List<Entry> committed = output.committed();
    if (!committed.isEmpty()) {
      handedOut = committed.get(committed.size() - 1).index();
      applier.apply(committed, proposals.takeUpTo(handedOut));
      backlog.add(handedOut, snapshots.count(committed));
    }
    output.reads().forEach(response -> queries.answered(response, handedOut, self.name()));
    queries.runUpTo(handedOut);
    for (RoleChange change : output.roleChanges()) {
      if (roles.change(change)) {
        proposals.abandon("the leader was replaced before a majority had confirmed the command");
      }
    }
  }

  private void applied(SnapshotMark last) {
    appliedIndex = last.index();
    backlog.remove(appliedIndex);
    RaftCore current = core;
    if (current == null || end != null) {
      return;
    }
    current.onApplied(last.index());
    roles.applied(last, current.term());
    turn();
  }

  // Inputs from the network

  @Override
  public void received(Message message) {
    RaftCore current = core;
    if (current == null || end != null) {
      return;
    }
    guarded(() -> {
      Message taken = backlog.limit(message);
      if (!(taken instanceof SnapshotRequest offer && snapshots.takes(offer, current))) {
        current.step(taken);
      }
    });
  }

  @Override
  public void received(Member from, EngineMessage message) {
    if (end != null) {
      return;
    } else if (message instanceof SnapshotFetch fetch) {
      snapshots.received(from, fetch);
    } else if (message instanceof SnapshotPiece piece) {
      snapshots.received(from, piece);
    } else if (message instanceof ForwardedResult result) {
      forwarding.answered(from, result);
    } else if (message instanceof ForwardedCommand command) {
      CompletableFuture<?> unused =
          proposals
              .addForwarded(command.command())
              .thenAccept(result -> {
                forwarding.respond(from, command.number(), result);
                turnSoon();
              });
    }
  }

  private void arrived(SnapshotRequest request, RaftCore current) {
    if (end == null) {
      guarded(() -> current.step(request));
      turn();
    }
  }

  @Override
  public void receivedAll() {
    turn();
  }

  @Override
  public void lost(Member peer) {
    forwarding.lost(peer.id(), "the connection to " + peer.name() + " was lost");
    RaftCore current = core;
    if (current != null && end == null) {
      guarded(() -> current.reportUnreachable(peer.id()));
      turn();
    }
  }

  @Override
  public void closed() {
    if (end == null) {
      failure = new IllegalStateException(self.name() + " " + NO_LOOP);
      LOG.warn("{} {}. Close a member before its Peers and their transport", self.name(), NO_LOOP);
      end(NO_LOOP);
    }
  }

  // The end

  private void guarded(Runnable action) {
    try {
      action.run();
    } catch (RuntimeException | Error e) {
      fail(e);
    }
  }

  /** Stops this member, because its disk or its state can no longer be trusted. */
  private void fail(Throwable cause) {
    if (end == null) {
      failure = cause;
      observer.failed(cause);
      LOG.error("{} stops and must be restarted", self.name(), cause);
      end("has failed: " + cause);
    }
  }

  /** Ends this member's part in the cluster. Called by any thread if the event loop has ended. */
  void end(String reason) {
    if (ending.getAndSet(true)) {
      return;
    }
    end = reason;
    if (ticks != null) {
      ticks.cancel(false);
    }
    if (checks != null) {
      checks.cancel(false);
    }
    roles.end(reason);
    proposals.abandon(self.name() + " " + reason);
    proposals.rejectNew(self.name() + " " + reason);
    queries.rejectAll(self.name() + " " + reason);
    forwarding.lost(0, self.name() + " " + reason);
    if (core != null) {
      roles.publish(core, appliedIndex);
    }
    snapshots.end(self.name() + " " + reason);
    timeouts.close();
    network.close();
  }

  /** Closes the log after all writes. Called by any thread, after {@link #end}. */
  CompletableFuture<?> closeFiles() {
    return disk.close();
  }

  /** Answers all callers that still wait. Called by any thread, once the others have ended. */
  void answerAll(String reason) {
    applier.close(reason);
  }

  // For people. All but describe() are called by any thread

  /** Explains the state of this member. */
  String describe() {
    if (end != null) {
      return self.name() + " " + end;
    }
    return new Description(self, members, network.status())
        .of(core == null ? null : core.status(), enrolment.needed());
  }

  NodeStatus status() {
    return roles.status();
  }

  int membersReached() {
    return network.reached();
  }

  long candidacies() {
    return roles.candidacies();
  }

  long commandsApplied() {
    return applier.commands();
  }

  /** Returns whether the calling thread is one that calls of this member need. */
  boolean isStateThread() {
    return applier.isCurrent();
  }

  @Nullable Throwable failure() {
    return failure;
  }
}
