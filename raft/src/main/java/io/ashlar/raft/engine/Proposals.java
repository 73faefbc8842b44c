package io.ashlar.raft.engine;

import static io.ashlar.raft.protocol.Member.NO_MEMBER;

import io.ashlar.raft.ProposalResult;
import io.ashlar.raft.StateMachine;
import io.ashlar.raft.client.Timeouts;
import io.ashlar.raft.core.RaftCore;
import io.ashlar.raft.core.Role;
import io.ashlar.raft.protocol.Entry;
import io.ashlar.raft.wire.Reply;
import io.ashlar.raft.wire.Request;
import io.ashlar.raft.wire.SessionCommand;
import io.ashlar.storage.log.Timing;
import io.ashlar.storage.log.timing.TimingCounter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The proposals that are not applied yet. A leader validates and appends them, and a follower
 * forwards them.
 *
 * <p>Confined to the event loop, except for {@link #add} and {@link #rejectNew}.
 */
final class Proposals {
  /** Bounds an iteration, so that the event loop still ticks under any load. */
  private static final int MAX_PER_ITERATION = 4_096;

  private static final long MAX_WAITING_BYTES = 64L << 20;

  /** The estimated heap size of a waiting call, excluding its command. */
  private static final long CALL_OVERHEAD_BYTES = 128;

  private final RaftCore core;
  private final StateMachine machine;

  /** Completes futures where their dependents cannot delay the event loop. */
  private final Executor responses;

  private final Forwarding forwarding;
  private final Timeouts timeouts;
  private final Admission admission;
  private final LongSupplier ticker;
  private final TimingCounter commits = new TimingCounter();

  /**
   * Whether a proposal was appended in this iteration. The others share its reading of the clock.
   */
  private boolean hasBatch;

  private long batchNanos;

  /** Whether any member is known to have a state machine. */
  private final BooleanSupplier expectsState;

  private final PeerSchemas schemas;

  /** The calls that the event loop has not seen yet. Any thread adds to this queue. */
  private final Queue<Proposal.Call> added = new ConcurrentLinkedQueue<>();

  /** Calls that wait for a leader. */
  private final Queue<Proposal.Call> waiting = new ArrayDeque<>();

  private long waitingBytes;

  /** The proposals that this leader has appended, in log order. */
  private final Deque<Proposal> appended = new ArrayDeque<>();

  Proposals(
      RaftCore core,
      StateMachine machine,
      Executor responses,
      Forwarding forwarding,
      Timeouts timeouts,
      Admission admission,
      LongSupplier ticker,
      BooleanSupplier expectsState,
      PeerSchemas schemas) {
    this.schemas = schemas;
    this.ticker = ticker;
    this.expectsState = expectsState;
    this.admission = admission;
    this.core = core;
    this.machine = machine;
    this.timeouts = timeouts;
    this.responses = responses;
    this.forwarding = forwarding;
  }

  /** Adds a local caller's command. Called by any thread. */
  CompletableFuture<ProposalResult> add(byte[] command, long timeoutNanos) {
    Proposal.Call call = new Proposal.Call(command, timeoutNanos);
    added.add(call);
    return call.result;
  }

  /**
   * Rejects the calls that were not submitted yet. Called by any thread, once this member has
   * stopped.
   */
  void rejectNew(String reason) {
    for (Proposal proposal = added.poll(); proposal != null; proposal = added.poll()) {
      proposal.complete(Reply.of(Reply.Status.BUSY, reason));
    }
  }

  /** Submits the new calls, and returns whether some may be left for another iteration. */
  boolean submitNew() {
    for (int count = 0; count < MAX_PER_ITERATION; count++) {
      Proposal.Call proposal = added.poll();
      if (proposal == null) {
        return false;
      }
      timeouts.add(proposal);
      if (waiting.isEmpty()) {
        submit(proposal);
      } else {
        park(proposal);
      }
    }
    return true;
  }

  /** Retries the calls that wait for a leader. Called at each tick. */
  void retry() {
    while (!waiting.isEmpty() && waiting.element().isExpired) {
      waitingBytes -= size(waiting.remove());
    }
    // A retried call can be queued again, so the number of retries is fixed in advance.
    int retries = core.leader() == NO_MEMBER ? 0 : waiting.size();
    for (int left = retries; left > 0; left--) {
      Proposal.Call proposal = waiting.remove();
      waitingBytes -= size(proposal);
      if (!proposal.isExpired) {
        proposal.isWaiting = false;
        submit(proposal);
      }
    }
  }

  boolean hasWaiting() {
    return !waiting.isEmpty();
  }

  private static long size(Proposal call) {
    return call.command.length + CALL_OVERHEAD_BYTES;
  }

  void submit(Proposal proposal) {
    if (core.role() != Role.LEADER) {
      if (proposal instanceof Proposal.Attempt attempt && !attempt.mayForward) {
        respond(proposal, Forwarding.NO_LEADER);
      } else {
        forwarding.forward(proposal.kind, proposal.command, reply -> respond(proposal, reply));
      }
    } else if (proposal.kind == Request.Kind.SESSION) {
      // A rejected command still consumes its number, or the session would wait for it.
      SessionCommand command = SessionCommand.decode(proposal.command);
      String reason =
          command.isVoid() ? null : rejectionReason(command.bytes(), /* hasSession= */ true);
      append(
          proposal,
          Entry.Type.SESSION,
          reason == null ? proposal.command : command.voided(reason).encode());
    } else {
      String reason = rejectionReason(proposal.command, /* hasSession= */ false);
      if (reason == null) {
        append(proposal, Entry.Type.COMMAND, proposal.command);
      } else {
        respond(proposal, Reply.of(Reply.Status.REJECTED, reason));
      }
    }
  }

  private @Nullable String rejectionReason(byte[] command, boolean hasSession) {
    int version = core.membership().version();
    if (version == NoState.VERSION && (hasSession || expectsState.getAsBoolean())) {
      return "at least one member " + NoState.MISSING;
    }
    try {
      int needed = machine.versionOf(command);
      return needed <= version && command.length > 0
          ? schemas.objectionTo(command, core.membership())
          : "the command needs version "
              + needed
              + ", and the group has version "
              + version
              + " until all members are upgraded";
    } catch (OutOfMemoryError e) {
      return "the leader is out of memory: enlarge its heap, or lower maxLogBytes";
    } catch (Throwable e) {
      return "the state machine rejects the command: " + e;
    }
  }

  private void append(Proposal proposal, Entry.Type type, byte[] content) {
    Reply rejection = admission.rejection(appended.size());
    if (rejection != null) {
      respond(proposal, rejection);
      return;
    }
    long index = core.propose(type, content);
    if (index == RaftCore.NOT_LEADER) {
      respond(proposal, Reply.of(Reply.Status.RETRY, "the leadership is being transferred"));
    } else if (index == RaftCore.OVERLOADED) {
      respond(
          proposal,
          Reply.of(Reply.Status.BUSY, "too many commands are waiting for the state machine"));
    } else {
      proposal.index = index;
      proposal.term = core.term();
      proposal.appendedAtNanos = batchNanos();
      appended.add(proposal);
    }
  }

  private long batchNanos() {
    if (!hasBatch) {
      hasBatch = true;
      batchNanos = ticker.getAsLong();
    }
    return batchNanos;
  }

  /** Makes the next proposal read the clock again. Called at the end of each iteration. */
  void endBatch() {
    hasBatch = false;
  }

  /** Removes and returns the proposals up to an index, which are about to be applied. */
  List<Proposal> takeUpTo(long index) {
    List<Proposal> taken = new ArrayList<>();
    while (!appended.isEmpty() && appended.getFirst().index <= index) {
      taken.add(appended.removeFirst());
    }
    if (!taken.isEmpty()) {
      recordCommit(taken);
    }
    return taken;
  }

  private void recordCommit(List<Proposal> committed) {
    long now = ticker.getAsLong();
    long totalNanos = 0;
    for (Proposal proposal : committed) {
      totalNanos += now - proposal.appendedAtNanos;
    }
    commits.add(committed.size(), totalNanos);
  }

  /** Returns the time from the append of proposals to their commit. Called by any thread. */
  Timing commitTiming() {
    return commits.get();
  }

  /** Fails all appended, uncommitted proposals, whose outcome now depends on the next leader. */
  void abandon(String reason) {
    appended.forEach(proposal -> respond(proposal, Reply.of(Reply.Status.UNKNOWN, reason)));
    appended.clear();
  }

  /** Fails all proposals, because this member has stopped. */
  void stop(String reason) {
    abandon(reason);
    waiting.forEach(proposal -> respond(proposal, Reply.of(Reply.Status.BUSY, reason)));
    waiting.clear();
    rejectNew(reason);
  }

  private void respond(Proposal proposal, Reply reply) {
    if (!(proposal instanceof Proposal.Call call)) {
      proposal.complete(reply);
    } else if (reply.status() == Reply.Status.RETRY) {
      park(call);
    } else {
      responses.execute(() -> call.complete(reply));
    }
  }

  private void park(Proposal.Call call) {
    if (waitingBytes + size(call) > MAX_WAITING_BYTES) {
      respond(call, Reply.of(Reply.Status.BUSY, "too many commands are waiting for a leader"));
    } else {
      call.isWaiting = true;
      waiting.add(call);
      waitingBytes += size(call);
    }
  }
}
