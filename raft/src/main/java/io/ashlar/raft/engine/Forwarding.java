package io.ashlar.raft.engine;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.raft.ProposalResult;
import io.ashlar.raft.wire.ForwardedCommand;
import io.ashlar.raft.wire.ForwardedResult;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;

/**
 * Passes the commands of a follower's callers to the leader, and brings back the results.
 *
 * <p>Confined to the event loop, except where a method says otherwise.
 */
final class Forwarding {
  /** The size of the largest command. */
  private static final int MAX_RESULT = 8 << 20;

  /** So many bytes of commands may wait for leaders. A leader accepts no more either. */
  private static final long MAX_PASSED = 64L << 20;

  private final Network network;

  /** Completes futures where their dependents cannot delay the event loop. */
  private final Executor responses;

  /** The commands that were passed to leaders and have no result yet, by their numbers. */
  private final Map<Long, Passed> passed = new HashMap<>();

  /** The size of these commands. */
  private long passedBytes;

  /** The results for other members, from any thread. */
  private final Queue<Response> results = new ConcurrentLinkedQueue<>();

  private long lastNumber;

  private record Passed(int leader, int bytes, CompletableFuture<ProposalResult> result) {}

  private record Response(int member, ForwardedResult result) {}

  /**
   * Creates the forwarding of one incarnation.
   *
   * @param firstNumber random: the leader may still send results for an earlier incarnation
   */
  Forwarding(Network network, Executor responses, long firstNumber) {
    this.lastNumber = firstNumber;
    this.network = network;
    this.responses = responses;
  }

  /**
   * Passes a command to the leader, or drops it if too many wait there.
   *
   * @return false if the leader cannot be reached
   */
  boolean pass(int leader, Proposal proposal) {
    if (!network.isConnected(leader)) {
      return false;
    }
    int bytes = proposal.command().length;
    if (passedBytes > 0 && passedBytes + bytes > MAX_PASSED) {
      respond(
          proposal.result(), new ProposalResult.Dropped("too many commands wait for the leader"));
      return true;
    }
    lastNumber++;
    passedBytes += bytes;
    passed.put(lastNumber, new Passed(leader, bytes, proposal.result()));
    network.send(leader, new ForwardedCommand(lastNumber, proposal.command()));
    return true;
  }

  /** Answers the caller of a command. */
  void answered(Member from, ForwardedResult result) {
    Passed caller = passed.get(result.number());
    if (caller != null && caller.leader == from.id()) {
      passed.remove(result.number());
      passedBytes -= caller.bytes;
      respond(caller.result, decode(result));
    }
  }

  private void respond(CompletableFuture<ProposalResult> caller, ProposalResult result) {
    responses.execute(() -> caller.complete(result));
  }

  /** Gives up the commands that were passed to a member, or to any member. */
  void lost(int member, String reason) {
    List<Passed> lost = new ArrayList<>();
    passed
        .values()
        .removeIf(next -> {
          boolean isLost = member == 0 || next.leader == member;
          return isLost && lost.add(next);
        });
    ProposalResult result = new ProposalResult.Unknown(reason);
    for (Passed next : lost) {
      passedBytes -= next.bytes;
      respond(next.result, result);
    }
  }

  /** Adds a result for another member, to be sent by {@link #flush}. Called by any thread. */
  void respond(Member to, long number, ProposalResult result) {
    results.add(new Response(to.id(), encode(number, result)));
  }

  /** Sends the results of this turn. */
  void flush() {
    for (Response next = results.poll(); next != null; next = results.poll()) {
      network.send(next.member, next.result);
    }
  }

  static ForwardedResult encode(long number, ProposalResult result) {
    if (result instanceof ProposalResult.Committed committed) {
      int bytes = committed.result().length;
      if (bytes > MAX_RESULT) {
        return text(
            number,
            ForwardedResult.UNKNOWN,
            "the command was applied, but its result has "
                + bytes
                + " bytes, and another member gets at most "
                + MAX_RESULT);
      }
      return new ForwardedResult(
          number, ForwardedResult.COMMITTED, committed.index(), committed.result());
    } else if (result instanceof ProposalResult.NotLeader rejection) {
      return text(number, ForwardedResult.NOT_LEADER, rejection.leader().orElse(""));
    } else if (result instanceof ProposalResult.Dropped dropped) {
      return text(number, ForwardedResult.DROPPED, dropped.reason());
    } else if (result instanceof ProposalResult.Unknown unknown) {
      return text(number, ForwardedResult.UNKNOWN, unknown.reason());
    }
    throw new AssertionError(result);
  }

  private static ForwardedResult text(long number, byte outcome, String text) {
    return new ForwardedResult(number, outcome, 0, text.getBytes(UTF_8));
  }

  static ProposalResult decode(ForwardedResult result) {
    String text = new String(result.bytes(), UTF_8);
    return switch (result.outcome()) {
      case ForwardedResult.COMMITTED ->
          new ProposalResult.Committed(result.index(), result.bytes());
      case ForwardedResult.NOT_LEADER ->
          new ProposalResult.NotLeader(text.isEmpty() ? Optional.empty() : Optional.of(text));
      case ForwardedResult.DROPPED -> new ProposalResult.Dropped(text);
      default -> new ProposalResult.Unknown(text);
    };
  }
}
