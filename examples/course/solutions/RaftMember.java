package io.ashlar.examples.course.homework;

import io.ashlar.examples.course.homework.Voter.LogEnd;
import io.ashlar.examples.course.homework.raft.Entry;
import io.ashlar.examples.course.homework.raft.Host;
import io.ashlar.examples.course.homework.raft.Log;
import io.ashlar.examples.course.homework.raft.Message;
import io.ashlar.examples.course.homework.raft.Message.AppendEntries;
import io.ashlar.examples.course.homework.raft.Message.AppendReply;
import io.ashlar.examples.course.homework.raft.Message.InstallSnapshot;
import io.ashlar.examples.course.homework.raft.Message.RequestVote;
import io.ashlar.examples.course.homework.raft.Message.VoteReply;
import io.ashlar.examples.course.homework.raft.Role;
import io.ashlar.examples.course.homework.raft.Snapshot;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Week 8: one member of a Raft cluster, from Figure 2 of the paper at
 * https://raft.github.io/raft.pdf. It acts only through its {@link Host}.
 *
 * <p>The term and the vote are in your {@link Voter}, and the log and the commit index are in your
 * {@link Replica}, so finish those two first. Then work through the phases in order. The checks of
 * a phase never call the methods of a later one, but a later phase extends the earlier methods.
 */
public final class RaftMember {
  private static final int MIN_ELECTION_MILLIS = 150;
  private static final int MAX_ELECTION_MILLIS = 300;
  private static final int HEARTBEAT_MILLIS = 50;

  private final Host host;
  private Voter voter = new Voter(0, null);
  private Replica replica = new Replica(new Log(), 0);
  private Role role = Role.FOLLOWER;
  private int lastApplied;
  private final Set<String> votes = new HashSet<>();
  private final Map<String, Integer> nextIndex = new HashMap<>();
  private final Map<String, Integer> matchIndex = new HashMap<>();

  public RaftMember(Host host) {
    this.host = host;
  }

  // The checks read these four values after every event.

  public Role role() {
    return role;
  }

  public long currentTerm() {
    return voter.currentTerm;
  }

  public Log log() {
    return replica.log;
  }

  public int commitIndex() {
    return replica.commitIndex();
  }

  /** Handles a message from another member. */
  public void receive(String sender, Message message) {
    observeTerm(message.term());
    switch (message) {
      case RequestVote request -> onRequestVote(sender, request);
      case VoteReply reply -> onVoteReply(sender, reply);
      case AppendEntries request -> onAppendEntries(sender, request);
      case AppendReply reply -> onAppendReply(sender, reply);
      case InstallSnapshot request -> onInstallSnapshot(sender, request);
    }
  }

  // Phase 1: elections (section 5.2). All logs stay empty, so every index and every term of an
  // entry in a message is 0.

  /** Starts this member as a follower, at first and after each crash. */
  public void start() {
    resetElectionTimer();
  }

  /** Starts an election, unless this member is the leader. */
  public void onElectionTimeout() {
    // The timer keeps running in a leader, so that it is set when the leader steps down.
    resetElectionTimer();
    if (role == Role.LEADER) {
      return;
    }
    role = Role.CANDIDATE;
    voter = new Voter(currentTerm() + 1, host.name());
    votes.clear();
    votes.add(host.name());
    save();
    for (String peer : host.peers()) {
      host.send(peer, new RequestVote(currentTerm(), log().lastIndex(), log().lastTerm()));
    }
  }

  /**
   * Applies the rule for all servers to the term of a message, before the message is handled. A
   * leader that steps down here needs a running election timer, but a follower must not reset its
   * timer.
   */
  private void observeTerm(long term) {
    if (term > currentTerm()) {
      role = Role.FOLLOWER;
      voter = new Voter(term, null);
      save();
    }
  }

  /** Replies with the decision of the {@link Voter}. */
  private void onRequestVote(String candidate, RequestVote request) {
    LogEnd candidateLog = new LogEnd(request.lastLogIndex(), request.lastLogTerm());
    LogEnd ownLog = new LogEnd(log().lastIndex(), log().lastTerm());
    boolean isGranted = voter.vote(candidate, request.term(), candidateLog, ownLog);
    if (isGranted) {
      save();
      resetElectionTimer();
    }
    host.send(candidate, new VoteReply(currentTerm(), isGranted));
  }

  /** Counts a vote, and makes this member the leader once it has a majority. */
  private void onVoteReply(String peer, VoteReply reply) {
    if (role != Role.CANDIDATE || reply.term() != currentTerm() || !reply.voteGranted()) {
      return;
    }
    votes.add(peer);
    int members = host.peers().size() + 1;
    if (votes.size() > members / 2) {
      becomeLeader();
    }
  }

  /** Sends AppendEntries to all peers if this member is the leader. Phase 2 adds their entries. */
  public void onHeartbeatTimeout() {
    if (role == Role.LEADER) {
      host.peers().forEach(this::replicateTo);
      host.resetHeartbeatTimer(HEARTBEAT_MILLIS);
    }
  }

  /**
   * Follows the sender unless its term is over, and replies. Phase 2 passes the request to the
   * {@link Replica}, and applies the entries that become committed.
   */
  private void onAppendEntries(String leader, AppendEntries request) {
    if (request.term() < currentTerm()) {
      reject(leader);
      return;
    }
    followLeader();
    if (request.prevLogIndex() < log().snapshot().index()) {
      // A snapshot contains only committed entries, which the leader has too.
      acknowledge(leader, log().snapshot().index());
    } else if (replica.appendEntries(
        request.prevLogIndex(), request.prevLogTerm(), request.entries(), request.leaderCommit())) {
      acknowledge(leader, request.prevLogIndex() + request.entries().size());
      applyCommitted();
    } else {
      reject(leader);
    }
  }

  /**
   * Does nothing in phase 1. In phase 2, a leader updates the follower's nextIndex and matchIndex,
   * retries after a rejection, and applies the entries that become committed. A late reply must not
   * lower matchIndex, or lower nextIndex below matchIndex + 1.
   */
  private void onAppendReply(String follower, AppendReply reply) {
    if (role != Role.LEADER || reply.term() != currentTerm()) {
      return;
    }
    if (reply.success()) {
      matchIndex.merge(follower, reply.matchIndex(), Math::max);
      nextIndex.put(follower, matchIndex.get(follower) + 1);
      replica.advanceCommit(currentTerm(), List.copyOf(matchIndex.values()));
      applyCommitted();
    } else if (nextIndex.get(follower) > matchIndex.get(follower) + 1) {
      nextIndex.put(follower, nextIndex.get(follower) - 1);
      replicateTo(follower);
    }
  }

  // Phase 2: replication (sections 5.3 and 5.4). Also extend the methods above. A new leader resets
  // nextIndex and matchIndex. Every member keeps lastApplied, and calls host.apply for each further
  // entry up to its commit index.

  /**
   * Appends a client's command to the log as an {@link Entry} and starts to replicate it, without
   * waiting for the commit. Returns false, and does nothing, if this member is not the leader.
   */
  public boolean propose(String command) {
    if (role != Role.LEADER) {
      return false;
    }
    log().append(new Entry(currentTerm(), command));
    save();
    host.peers().forEach(this::replicateTo);
    return true;
  }

  // Phase 3: persistence. Call host.save after each change to the term, the vote or the log, and
  // before you send a message that depends on the change.

  /**
   * Restores the values of the last {@link Host#save} after a crash, before {@link #start}. In
   * phase 4, the log can have a snapshot, which is committed and must be loaded.
   */
  public void restore(long currentTerm, String votedFor, Log log) {
    voter = new Voter(currentTerm, votedFor);
    resumeFromSnapshot(log);
  }

  // Phase 4: snapshots (section 7 and Figure 13). A leader sends InstallSnapshot to a follower
  // whose next entry it has discarded. A follower can receive an AppendEntries whose prevLogIndex
  // precedes its own snapshot, and may then just acknowledge the snapshot's index.

  /**
   * Compacts the log with a {@link Snapshot} of the state, which includes the entry at this index.
   */
  public void takeSnapshot(int index, Map<String, String> state) {
    log().compact(new Snapshot(index, log().termAt(index), state));
    save();
  }

  /** Follows the sender unless its term is over, installs a snapshot that is new, and replies. */
  private void onInstallSnapshot(String leader, InstallSnapshot request) {
    if (request.term() < currentTerm()) {
      reject(leader);
      return;
    }
    followLeader();
    Snapshot snapshot = request.snapshot();
    if (snapshot.index() > commitIndex()) {
      boolean hasLastEntry =
          snapshot.index() <= log().lastIndex()
              && log().termAt(snapshot.index()) == snapshot.term();
      // This member may have acknowledged the entries that follow a matching snapshot.
      List<Entry> kept = hasLastEntry ? log().entriesFrom(snapshot.index() + 1) : List.of();
      resumeFromSnapshot(new Log(snapshot, kept));
    }
    acknowledge(leader, snapshot.index());
  }

  private void becomeLeader() {
    role = Role.LEADER;
    for (String peer : host.peers()) {
      nextIndex.put(peer, log().lastIndex() + 1);
      matchIndex.put(peer, 0);
    }
    onHeartbeatTimeout();
  }

  /** Accepts the leader of the current term. The vote stays, because the term is the same. */
  private void followLeader() {
    role = Role.FOLLOWER;
    resetElectionTimer();
  }

  private void replicateTo(String follower) {
    int previous = nextIndex.get(follower) - 1;
    if (previous < log().snapshot().index()) {
      host.send(follower, new InstallSnapshot(currentTerm(), log().snapshot()));
      return;
    }
    List<Entry> entries = log().entriesFrom(previous + 1);
    host.send(
        follower,
        new AppendEntries(currentTerm(), previous, log().termAt(previous), entries, commitIndex()));
  }

  /** Saves first, because the leader counts an acknowledged entry as durable. */
  private void acknowledge(String leader, int index) {
    save();
    host.send(leader, new AppendReply(currentTerm(), true, index));
  }

  private void reject(String leader) {
    host.send(leader, new AppendReply(currentTerm(), false, 0));
  }

  private void applyCommitted() {
    while (lastApplied < commitIndex()) {
      lastApplied++;
      host.apply(lastApplied, log().get(lastApplied).command());
    }
  }

  private void resumeFromSnapshot(Log log) {
    lastApplied = log.snapshot().index();
    replica = new Replica(log, lastApplied);
    host.loadSnapshot(log.snapshot());
  }

  private void resetElectionTimer() {
    host.resetElectionTimer(host.random().nextInt(MIN_ELECTION_MILLIS, MAX_ELECTION_MILLIS));
  }

  private void save() {
    host.save(currentTerm(), voter.votedFor, log());
  }
}
