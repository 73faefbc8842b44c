package io.ashlar.coordination.paxos;

import io.ashlar.coordination.paxos.Message.Kind;
import io.ashlar.coordination.paxos.Message.Vote;
import io.ashlar.testkit.simulation.NodeProgram;
import io.ashlar.testkit.simulation.SimulatedNode;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Three nodes agree on one value (Lamport, <i>Paxos Made Simple</i>, 2001, section 2). Each node is
 * a proposer, an acceptor and a learner.
 *
 * <ol>
 *   <li><b>Prepare.</b> A proposer picks a ballot that no other uses. Each acceptor promises to
 *       ignore lower ballots, and reports its last vote.
 *   <li><b>Accept.</b> With promises from a majority, the proposer asks for votes: for the value of
 *       the highest reported vote, or for its own if there is none.
 * </ol>
 *
 * <p>Why no second value can be chosen: suppose that a majority votes for v in ballot b. A higher
 * ballot needs promises from a majority, and two majorities share an acceptor. That acceptor has
 * voted in b before it promised, or it would not have voted at all. So the proposer hears of a vote
 * in b or later, and by induction all of those are for v.
 *
 * <p>The fields that are marked as durable survive a crash. A real node must fsync them before it
 * sends its reply.
 */
final class BasicPaxos implements NodeProgram {
  /** What a proposer does when a higher ballot has pre-empted it. */
  enum Retry {
    /** Prepares a higher ballot immediately, which can pre-empt the other proposer in turn. */
    IMMEDIATELY,
    /** Waits for a random time first, so that one of the two can finish. */
    AFTER_RANDOM_BACKOFF
  }

  private static final int TIMEOUT_MILLIS = 100;

  private final int id;
  private final Audit audit;
  private final Retry retry;
  private Node node;

  // The acceptor; durable.
  private long promised;
  private Vote lastVote;

  // The proposer. The highest round that it has used or heard of is durable.
  private long round;
  private Long ownValue;
  private Attempt attempt;

  // The learner.
  private Long learned;

  /** One ballot of this proposer. */
  private static final class Attempt {
    final long ballot;
    final Set<Integer> promises = new HashSet<>();
    final Set<Integer> votes = new HashSet<>();
    Vote highestReported;
    Vote proposal;

    Attempt(long ballot) {
      this.ballot = ballot;
    }
  }

  BasicPaxos(int id, Audit audit, Retry retry) {
    this.id = id;
    this.audit = audit;
    this.retry = retry;
  }

  @Override
  public void start(SimulatedNode simulated) {
    node = new Node(id, simulated, audit);
    node.onMessage(this::receive);
    attempt = null; // lost in a crash
    learned = null;
  }

  /** Tries until some value is chosen, which need not be this one. */
  void propose(long value) {
    ownValue = value;
    prepare();
  }

  Long learned() {
    return learned;
  }

  private void receive(int from, Message message) {
    boolean isForAttempt = attempt != null && message.ballot() == attempt.ballot;
    switch (message.kind()) {
      case PREPARE -> onPrepare(from, message.ballot());
      case ACCEPT -> onAccept(from, message.vote());
      case PROMISE -> {
        if (isForAttempt) {
          onPromise(from, message.votes());
        }
      }
      case ACCEPTED -> {
        if (isForAttempt) {
          onAccepted(from);
        }
      }
      case REJECTED -> onRejected(message.ballot());
      case CHOSEN -> learn(message.vote().value());
      default -> throw new AssertionError(message);
    }
  }

  // The proposer.

  private void prepare() {
    if (learned != null) {
      return;
    }
    round++;
    Attempt begun = new Attempt(round * Node.COUNT + id); // no other node has this remainder
    attempt = begun;
    audit.ballots++;
    node.broadcast(Message.of(Kind.PREPARE, begun.ballot, 0));
    node.after(
        TIMEOUT_MILLIS,
        () -> {
          if (attempt == begun) {
            giveUp();
          }
        });
  }

  private void onPromise(int from, List<Vote> reported) {
    for (Vote vote : reported) {
      if (attempt.highestReported == null || vote.ballot() > attempt.highestReported.ballot()) {
        attempt.highestReported = vote;
      }
    }
    attempt.promises.add(from);
    if (attempt.proposal == null && attempt.promises.size() >= Node.MAJORITY) {
      // The reported value may be chosen already. The proposer cannot know, so it must adopt it.
      long value = attempt.highestReported != null ? attempt.highestReported.value() : ownValue;
      attempt.proposal = new Vote(0, attempt.ballot, value);
      node.broadcast(Message.of(Kind.ACCEPT, attempt.proposal));
    }
  }

  private void onAccepted(int from) {
    attempt.votes.add(from);
    if (attempt.proposal != null && attempt.votes.size() >= Node.MAJORITY) {
      node.broadcast(Message.of(Kind.CHOSEN, attempt.proposal));
      learn(attempt.proposal.value());
    }
  }

  private void onRejected(long higher) {
    round = Math.max(round, higher / Node.COUNT);
    if (attempt != null && higher > attempt.ballot) {
      giveUp();
    }
  }

  private void giveUp() {
    attempt = null;
    if (retry == Retry.IMMEDIATELY) {
      prepare();
    } else {
      node.after(node.random(TIMEOUT_MILLIS), this::prepare);
    }
  }

  // The acceptor.

  private void onPrepare(int from, long ballot) {
    if (admit(from, ballot)) {
      List<Vote> votes = lastVote == null ? List.of() : List.of(lastVote);
      node.send(from, new Message(Kind.PROMISE, ballot, 0, votes, 0));
    }
  }

  private void onAccept(int from, Vote vote) {
    if (admit(from, vote.ballot())) {
      lastVote = vote;
      audit.voted(id, vote);
      node.send(from, Message.of(Kind.ACCEPTED, vote.ballot(), 0));
    }
  }

  /** Keeps the promise, and extends it to this ballot. An equal one is a duplicate or phase 2. */
  private boolean admit(int from, long ballot) {
    if (ballot < promised) {
      node.send(from, Message.of(Kind.REJECTED, promised, 0));
      return false;
    }
    promised = ballot;
    return true;
  }

  // The learner.

  private void learn(long value) {
    audit.learned(0, value);
    learned = value;
    attempt = null;
  }
}
