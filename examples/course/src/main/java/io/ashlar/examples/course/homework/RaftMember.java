package io.ashlar.examples.course.homework;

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
import java.util.Map;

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
    throw new Todo("Set the election timer to a random time in the range of the constants.");
  }

  /** Starts an election, unless this member is the leader. */
  public void onElectionTimeout() {
    throw new Todo("Follow the rules for candidates in Figure 2. A new Voter holds your own vote.");
  }

  /**
   * Applies the rule for all servers to the term of a message, before the message is handled. A
   * leader that steps down here needs a running election timer, but a follower must not reset its
   * timer.
   */
  private void observeTerm(long term) {
    throw new Todo("A higher term makes you a follower that has not voted in it.");
  }

  /** Replies with the decision of the {@link Voter}. */
  private void onRequestVote(String candidate, RequestVote request) {
    throw new Todo(
        "Ask the Voter, and reply. Reset the election timer only if you grant the vote.");
  }

  /** Counts a vote, and makes this member the leader once it has a majority. */
  private void onVoteReply(String peer, VoteReply reply) {
    throw new Todo("Count each peer once, and only in this term. A new leader sends heartbeats.");
  }

  /** Sends AppendEntries to all peers if this member is the leader. Phase 2 adds their entries. */
  public void onHeartbeatTimeout() {
    throw new Todo("Send AppendEntries to each peer, and set the heartbeat timer again.");
  }

  /**
   * Follows the sender unless its term is over, and replies. Phase 2 passes the request to the
   * {@link Replica}, and applies the entries that become committed.
   */
  private void onAppendEntries(String leader, AppendEntries request) {
    throw new Todo(
        "Reject an older term. Otherwise become a follower and reset the election timer.");
  }

  /**
   * Does nothing in phase 1. In phase 2, a leader updates the follower's nextIndex and matchIndex,
   * retries after a rejection, and applies the entries that become committed. A late reply must not
   * lower matchIndex, or lower nextIndex below matchIndex + 1.
   */
  private void onAppendReply(String follower, AppendReply reply) {
    throw new Todo("Leave this method empty in phase 1. From phase 2 on, ignore older terms.");
  }

  // Phase 2: replication (sections 5.3 and 5.4). Also extend the methods above. A new leader resets
  // nextIndex and matchIndex. Every member keeps lastApplied, and calls host.apply for each further
  // entry up to its commit index.

  /**
   * Appends a client's command to the log as an {@link Entry} and starts to replicate it, without
   * waiting for the commit. Returns false, and does nothing, if this member is not the leader.
   */
  public boolean propose(String command) {
    throw new Todo("Append an Entry. Send each follower the entries from its nextIndex on.");
  }

  // Phase 3: persistence. Call host.save after each change to the term, the vote or the log, and
  // before you send a message that depends on the change.

  /**
   * Restores the values of the last {@link Host#save} after a crash, before {@link #start}. In
   * phase 4, the log can have a snapshot, which is committed and must be loaded.
   */
  public void restore(long currentTerm, String votedFor, Log log) {
    throw new Todo("Create a Voter and a Replica from the saved values.");
  }

  // Phase 4: snapshots (section 7 and Figure 13). A leader sends InstallSnapshot to a follower
  // whose next entry it has discarded. A follower can receive an AppendEntries whose prevLogIndex
  // precedes its own snapshot, and may then just acknowledge the snapshot's index.

  /**
   * Compacts the log with a {@link Snapshot} of the state, which includes the entry at this index.
   */
  public void takeSnapshot(int index, Map<String, String> state) {
    throw new Todo("Pass a Snapshot to Log.compact, and save.");
  }

  /** Follows the sender unless its term is over, installs a snapshot that is new, and replies. */
  private void onInstallSnapshot(String leader, InstallSnapshot request) {
    throw new Todo("Install only beyond your commit index. Keep what follows a matching entry.");
  }
}
