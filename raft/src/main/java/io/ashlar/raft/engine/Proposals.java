package io.ashlar.raft.engine;

import io.ashlar.raft.ProposalResult;
import io.ashlar.raft.core.RaftCore;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * The commands that callers of this member have proposed and that are not applied yet.
 *
 * <p>Confined to the event loop, except for {@link #add} and {@link #rejectNew}.
 */
final class Proposals {
  /**
   * So many new ones are handled in one turn. Callers that try again without a pause add others as
   * fast as they are rejected, and an event loop that waited for the last one would never tick.
   */
  private static final int MAX_PER_TURN = 4_096;

  /** Completes futures where their dependents cannot delay the event loop. */
  private final Executor responses;

  /** New ones, from any thread. */
  private final Queue<Proposal> added = new ConcurrentLinkedQueue<>();

  /** Those with a place in the log, in its order. */
  private final ArrayDeque<Proposal.Appended> appended = new ArrayDeque<>();

  private final Forwarding forwarding;
  private final Timeouts timeouts;

  Proposals(Executor responses, Forwarding forwarding, Timeouts timeouts) {
    this.timeouts = timeouts;
    this.responses = responses;
    this.forwarding = forwarding;
  }

  /** Adds a command of a caller of this member. Called by any thread. */
  CompletableFuture<ProposalResult> add(byte[] command, long timeoutNanos) {
    return add(new Proposal(command, false, timeoutNanos, new CompletableFuture<>()));
  }

  /** Adds a command that another member has passed to this one. */
  CompletableFuture<ProposalResult> addForwarded(byte[] command) {
    return add(new Proposal(command, true, 0, new CompletableFuture<>()));
  }

  private CompletableFuture<ProposalResult> add(Proposal proposal) {
    added.add(proposal);
    return proposal.result();
  }

  /**
   * Drops all that have no place in the log. Called by any thread, once this member has stopped.
   */
  void rejectNew(String reason) {
    for (Proposal next = added.poll(); next != null; next = added.poll()) {
      next.result().complete(new ProposalResult.Dropped(reason));
    }
  }

  /**
   * Rejects new ones, because this member does not take part yet.
   *
   * @return whether some may be left for another turn
   */
  boolean rejectNewUntilJoined() {
    return handleNew(
        next -> respond(next.result(), new ProposalResult.NotLeader(Optional.empty())));
  }

  /**
   * Gives new ones a place in the log, if this member leads, or passes them to the leader.
   *
   * @return whether some may be left for another turn
   */
  boolean append(RaftCore core, Optional<String> leader) {
    return handleNew(next -> append(core, leader, next));
  }

  private boolean handleNew(Consumer<Proposal> handler) {
    for (int count = 0; count < MAX_PER_TURN; count++) {
      Proposal next = added.poll();
      if (next == null) {
        return false;
      }
      handler.accept(next);
    }
    return true;
  }

  private void append(RaftCore core, Optional<String> leader, Proposal next) {
    if (!next.isForwarded()) {
      timeouts.add(next);
    }
    long index = core.propose(next.command());
    if (index == RaftCore.NOT_LEADER) {
      int known = next.isForwarded() ? 0 : core.leader();
      if (known == 0 || !forwarding.pass(known, next)) {
        respond(next.result(), new ProposalResult.NotLeader(leader));
      }
    } else if (index == RaftCore.OVERLOADED) {
      respond(
          next.result(),
          new ProposalResult.Dropped("too many commands wait for the state machine"));
    } else {
      appended.add(new Proposal.Appended(index, core.term(), next.result()));
    }
  }

  /** Removes and returns those with a place up to an index, which are about to be applied. */
  List<Proposal.Appended> takeUpTo(long index) {
    List<Proposal.Appended> taken = new ArrayList<>();
    while (!appended.isEmpty() && appended.getFirst().index() <= index) {
      taken.add(appended.removeFirst());
    }
    return taken;
  }

  /** Fails all appended, uncommitted proposals: other members decide about them from now on. */
  void abandon(String reason) {
    for (Proposal.Appended caller : appended) {
      respond(caller.result(), new ProposalResult.Unknown(reason));
    }
    appended.clear();
  }

  private void respond(CompletableFuture<ProposalResult> caller, ProposalResult result) {
    responses.execute(() -> caller.complete(result));
  }
}
