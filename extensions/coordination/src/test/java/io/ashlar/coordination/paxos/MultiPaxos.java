package io.ashlar.coordination.paxos;

import io.ashlar.coordination.paxos.Message.Kind;
import io.ashlar.coordination.paxos.Message.Vote;
import io.ashlar.testkit.simulation.NodeProgram;
import io.ashlar.testkit.simulation.SimulatedNode;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * Three nodes agree on a log (Lamport, <i>Paxos Made Simple</i>, 2001, section 3).
 *
 * <p>Each slot is an instance of {@link BasicPaxos}, but one prepare covers all slots from some
 * position on. The proposer that completes it is the <i>leader</i>. It first proposes again what
 * the acceptors have reported, and fills gaps with no-ops. From then on, a command needs only phase
 * 2. Safety does not depend on there being one leader; progress does.
 *
 * <p>In Raft's terms, the ballot is the term, prepare is the request for a vote, and accept appends
 * an entry. Raft elects only a node that has all committed entries. Here any node can lead, and
 * fetches those entries with the promises.
 */
final class MultiPaxos implements NodeProgram {
  static final long NO_OP = -1;

  private static final int HEARTBEAT_MILLIS = 50;
  private static final int ELECTION_MILLIS = 150;

  private final int id;
  private final Audit audit;
  private Node node;

  // The acceptor; durable.
  private long promised;
  private final NavigableMap<Integer, Vote> votes = new TreeMap<>();

  // The proposer. The highest round that it has used or heard of is durable.
  private long round;
  private Term term;
  private boolean heardLeader;

  // The learner; durable, which only saves messages. All slots below chosenBelow are learned.
  private final NavigableMap<Integer, Vote> learned = new TreeMap<>();
  private int chosenBelow;

  /** One ballot of this proposer, as a candidate and then as the leader. */
  private static final class Term {
    final long ballot;
    final Set<Integer> promises = new HashSet<>();
    final NavigableMap<Integer, Vote> reported = new TreeMap<>();

    /** The proposals that have no majority yet, with their voters. */
    final Map<Vote, Set<Integer>> open = new LinkedHashMap<>();

    int nextSlot;
    boolean isLeading;

    Term(long ballot, int firstSlot) {
      this.ballot = ballot;
      this.nextSlot = firstSlot;
    }
  }

  MultiPaxos(int id, Audit audit) {
    this.id = id;
    this.audit = audit;
  }

  @Override
  public void start(SimulatedNode simulated) {
    node = new Node(id, simulated, audit);
    node.onMessage(this::receive);
    term = null; // lost in a crash
    heardLeader = true;
    watchLeader();
    sendHeartbeats();
  }

  boolean isLeader() {
    return term != null && term.isLeading;
  }

  /** Proposes a command in the next slot. Only for the leader; another may replace the command. */
  void propose(long command) {
    Vote proposal = new Vote(term.nextSlot++, term.ballot, command);
    term.open.put(proposal, new HashSet<>());
    sendAccept(proposal);
  }

  /** Returns the values that can be applied: those before the first gap. */
  List<Long> log() {
    return learned.headMap(chosenBelow).values().stream().map(Vote::value).toList();
  }

  private void receive(int from, Message message) {
    switch (message.kind()) {
      case PREPARE -> onPrepare(from, message);
      case PROMISE -> onPromise(from, message);
      case ACCEPT, HEARTBEAT -> onAccept(from, message);
      case ACCEPTED -> onAccepted(from, message.vote());
      case REJECTED -> notice(message.ballot());
      case MISSING ->
          node.send(from, new Message(Kind.CHOSEN, 0, 0, from(learned, message.slot()), 0));
      case CHOSEN -> message.votes().forEach(this::learn);
    }
  }

  private static List<Vote> from(NavigableMap<Integer, Vote> slots, int first) {
    return List.copyOf(slots.tailMap(first).values());
  }

  // The proposer.

  /** Random timeouts make it likely that one candidate finishes before another one begins. */
  private void watchLeader() {
    if (!heardLeader && !isLeader()) {
      round++;
      term = new Term(round * Node.COUNT + id, chosenBelow);
      audit.ballots++;
      node.broadcast(Message.of(Kind.PREPARE, term.ballot, chosenBelow));
    }
    heardLeader = false;
    node.after(ELECTION_MILLIS + node.random(ELECTION_MILLIS), this::watchLeader);
  }

  private void onPromise(int from, Message promise) {
    if (term == null || promise.ballot() != term.ballot || term.isLeading) {
      return;
    }
    for (Vote vote : promise.votes()) {
      term.reported.merge(
          vote.slot(), vote, (one, other) -> one.ballot() > other.ballot() ? one : other);
    }
    term.promises.add(from);
    if (term.promises.size() >= Node.MAJORITY) {
      term.isLeading = true;
      while (term.reported.ceilingKey(term.nextSlot) != null) {
        Vote highest = term.reported.get(term.nextSlot);
        propose(highest != null ? highest.value() : NO_OP);
      }
    }
  }

  private void sendAccept(Vote proposal) {
    node.broadcast(
        new Message(Kind.ACCEPT, term.ballot, proposal.slot(), List.of(proposal), chosenBelow));
  }

  private void onAccepted(int from, Vote proposal) {
    Set<Integer> voters = term == null ? null : term.open.get(proposal);
    if (voters != null && voters.add(from) && voters.size() >= Node.MAJORITY) {
      term.open.remove(proposal);
      learn(proposal);
    }
  }

  private void sendHeartbeats() {
    if (isLeader()) {
      node.broadcast(new Message(Kind.HEARTBEAT, term.ballot, 0, List.of(), chosenBelow));
      term.open.keySet().forEach(this::sendAccept); // in case a message was lost
    }
    node.after(HEARTBEAT_MILLIS, this::sendHeartbeats);
  }

  /** Steps down if another node has a higher ballot. */
  private void notice(long ballot) {
    round = Math.max(round, ballot / Node.COUNT);
    if (term != null && ballot > term.ballot) {
      term = null;
    }
  }

  // The acceptor.

  private void onPrepare(int from, Message prepare) {
    if (admit(from, prepare.ballot())) {
      node.send(from, new Message(Kind.PROMISE, promised, 0, from(votes, prepare.slot()), 0));
    }
  }

  private void onAccept(int from, Message accept) {
    if (admit(from, accept.ballot())) {
      for (Vote vote : accept.votes()) {
        votes.put(vote.slot(), vote);
        audit.voted(id, vote);
        node.send(from, Message.of(Kind.ACCEPTED, vote));
      }
      catchUp(from, accept);
    }
  }

  /** One promise covers all slots. */
  private boolean admit(int from, long ballot) {
    if (ballot < promised) {
      node.send(from, Message.of(Kind.REJECTED, promised, 0));
      return false;
    }
    promised = ballot;
    heardLeader |= from != id;
    notice(ballot);
    return true;
  }

  // The learner.

  /** A vote in the leader's ballot is the leader's value, so no further message is needed. */
  private void catchUp(int leader, Message message) {
    while (chosenBelow < message.chosenBelow()) {
      Vote vote = votes.get(chosenBelow);
      if (vote == null || vote.ballot() != message.ballot()) {
        node.send(leader, Message.of(Kind.MISSING, 0, chosenBelow));
        return;
      }
      learn(vote);
    }
  }

  private void learn(Vote vote) {
    audit.learned(vote.slot(), vote.value());
    // A leader that learns of another's choice must not announce its own proposal as chosen.
    notice(vote.ballot());
    learned.put(vote.slot(), vote);
    while (learned.containsKey(chosenBelow)) {
      chosenBelow++;
    }
  }
}
