package io.ashlar.raft.core;

import static io.ashlar.raft.protocol.Member.NO_MEMBER;

import io.ashlar.raft.protocol.ReadIndexRequest;
import io.ashlar.raft.protocol.ReadIndexResponse;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * Linearizable reads that write nothing to the log: ReadIndex (thesis, section 6.4).
 *
 * <p>A read must see every write that was committed before it began. The leader knows these writes
 * as soon as it has committed an entry of its own term. It notes its commit index, then asks a
 * majority whether it still leads: otherwise another leader could have committed more. This check
 * takes one round of heartbeats, which all reads of an iteration share. A follower asks its leader
 * for the index.
 */
final class Reads {
  private final MemberState state;

  /** The newest round that each follower has acknowledged. */
  private final Map<Integer, Long> confirmed = new HashMap<>();

  /** The reads of this iteration. */
  private long[] tickets = new long[16];

  private int ticketCount;

  /** Reads that wait for a round or, on a follower, for the leader; oldest first. */
  private final Deque<Batch> waiting = new ArrayDeque<>();

  /** Reads of the leader that have no round yet. */
  private final Deque<Batch> awaitingRound = new ArrayDeque<>();

  /** The newest round with reads. */
  private long lastReadRound;

  /**
   * The number of the latest batch. It starts at a random value, so that late responses from before
   * a restart match no batch.
   */
  private long lastBatch;

  /** Reads that share one ReadIndex round. */
  private static final class Batch {
    /** The member that requested the reads, which is this one or a follower. */
    final int member;

    final long number;
    final long[] tickets;
    final long term;

    /** The tick at which the batch was created. */
    final long since;

    long round;
    long index;

    Batch(int member, long number, long[] tickets, MemberState state) {
      this.member = member;
      this.number = number;
      this.tickets = tickets;
      this.term = state.term();
      this.since = state.now();
    }
  }

  Reads(MemberState state, RandomGenerator random) {
    this.state = state;

    this.lastBatch = random.nextLong();
  }

  void add(long ticket) {
    if (ticketCount == tickets.length) {
      tickets = Arrays.copyOf(tickets, 2 * ticketCount);
    }
    tickets[ticketCount++] = ticket;
  }

  /** Handles a follower's request for a read index. */
  void onRequest(ReadIndexRequest request) {
    Batch batch = new Batch(request.from(), request.batch(), new long[0], state);
    if (state.isLeader()) {
      awaitingRound.add(batch);
    } else {
      respond(batch, ReadReady.REJECTED);
    }
  }

  /** Completes the batch for which the leader has responded. */
  void onResponse(ReadIndexResponse response) {
    for (Batch batch : waiting) {
      if (batch.number == response.batch() && batch.member == state.self()) {
        waiting.remove(batch);
        respond(batch, response.index());
        return;
      }
    }
  }

  /** Records that a member still followed this leader in the given round. */
  void onConfirmed(int member, long newRound) {
    if (!waiting.isEmpty() && newRound > confirmed.getOrDefault(member, 0L)) {
      confirmed.put(member, newRound);
      serveConfirmed();
    }
  }

  private void serveConfirmed() {
    long agreed =
        state
            .quorum()
            .agreed(id -> id == state.self() ? state.round() : confirmed.getOrDefault(id, 0L));
    while (!waiting.isEmpty() && waiting.element().round <= agreed) {
      Batch batch = waiting.remove();
      respond(batch, batch.index);
    }
  }

  private void respond(Batch batch, long index) {
    if (batch.member != state.self()) {
      state.send(
          new ReadIndexResponse(state.self(), batch.member, state.term(), batch.number, index));
      return;
    }
    for (long ticket : batch.tickets) {
      state.outbox.serveRead(ticket, index);
    }
  }

  boolean hasOutput() {
    return ticketCount > 0 || (!awaitingRound.isEmpty() && state.hasCommittedInTerm());
  }

  void tick() {
    if (waiting.isEmpty()) {
      return;
    } else if (state.isLeader()) {
      serveConfirmed(); // The quorum may have become smaller.
    } else if (state.now() - waiting.element().since > state.options.maxElectionTicks()) {
      rejectAll(waiting); // The request or its response may be lost.
    }
  }

  /** Begins a term of leadership. */
  void begin() {
    confirmed.clear();
    lastReadRound = 0;
  }

  /**
   * Starts the reads of this iteration.
   *
   * @return the newest round with reads, which each follower must receive
   */
  long endIteration() {
    rejectAfterLeaderChange();
    if (ticketCount > 0) {
      Batch batch =
          new Batch(state.self(), ++lastBatch, Arrays.copyOf(tickets, ticketCount), state);
      ticketCount = 0;
      start(batch);
    }
    if (!awaitingRound.isEmpty() && state.hasCommittedInTerm()) {
      lastReadRound = state.nextRound();
      for (Batch batch : awaitingRound) {
        batch.round = lastReadRound;
        batch.index = state.commitIndex();
        waiting.add(batch);
      }
      awaitingRound.clear();
      serveConfirmed();
    }
    return lastReadRound;
  }

  private void start(Batch batch) {
    if (state.isLeader()) {
      awaitingRound.add(batch);
    } else if (state.leader() == NO_MEMBER) {
      respond(batch, ReadReady.REJECTED);
    } else {
      waiting.add(batch);
      state.send(new ReadIndexRequest(state.self(), state.leader(), state.term(), batch.number));
    }
  }

  /** Reads end with the term in which they began, or when the leader steps down. */
  private void rejectAfterLeaderChange() {
    if (!waiting.isEmpty() && hasLeaderChangedSince(waiting.element())) {
      rejectAll(waiting);
    }
    if (!awaitingRound.isEmpty() && hasLeaderChangedSince(awaitingRound.element())) {
      rejectAll(awaitingRound);
    }
  }

  private boolean hasLeaderChangedSince(Batch batch) {
    return batch.term != state.term() || state.leader() == NO_MEMBER;
  }

  private void rejectAll(Deque<Batch> batches) {
    while (!batches.isEmpty()) {
      respond(batches.remove(), ReadReady.REJECTED);
    }
  }
}
