package io.ashlar.raft.core;

import static io.ashlar.raft.protocol.Member.NO_MEMBER;

import io.ashlar.raft.protocol.Entry;
import io.ashlar.raft.protocol.Membership;
import io.ashlar.raft.protocol.Message;
import io.ashlar.raft.protocol.Quorum;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The state of a member that does not depend on its role: the upper half of "State" in the paper's
 * Figure 2.
 *
 * <p>Term, vote and log survive a crash. A message that another member could rely on is therefore
 * sent only after the state behind it is durable. {@link #send} and {@link #promise} enforce this
 * rule.
 */
final class MemberState {
  final CoreOptions options;
  final RaftLog log;
  final DiskProgress disk;
  final ElectionTimer timer;
  final Outbox outbox = new Outbox();
  final CommittedEntries committed;

  /** The tick at which the last message from each member arrived, by member id. */
  private final Map<Integer, Long> heardAt = new HashMap<>();

  private int self;

  /**
   * The members of a group that this member is bootstrapping. They serve as the membership until
   * the log contains one.
   */
  private Membership founders = Membership.NONE;

  /** The membership for which {@link #quorum} was computed. */
  private Membership quorumMembership = Membership.NONE;

  private Quorum quorum = new Quorum(Membership.NONE);

  /** The logical time, in ticks since this core was created. */
  private long now;

  private long term;
  private int vote;
  private Role role = Role.FOLLOWER;
  private int leader;
  private long commitIndex;
  private long round;

  private HeapLimit heapLimit = HeapLimit.NONE;

  /** A snapshot that replaces the log and is not written yet. */
  private @Nullable SnapshotMark received;

  MemberState(CoreOptions options, Membership first, StoredState stored, RandomGenerator random) {
    this.options = options;
    this.self = options.self();
    this.log = new RaftLog(stored.snapshotIndex(), stored.snapshotTerm(), first);
    for (Entry entry : stored.entries()) {
      log.skipTo(entry.index() - 1);
      log.append(entry);
    }
    log.skipTo(stored.lastIndex());
    this.disk = new DiskProgress(log.lastIndex());
    this.timer = new ElectionTimer(options, random);

    this.term = stored.term();
    this.vote = stored.vote();
    this.commitIndex = stored.snapshotIndex();
    this.committed = new CommittedEntries(log, outbox);
  }

  int self() {
    return self;
  }

  void setSelf(int id) {
    self = id;
  }

  /** Returns the membership in effect. */
  Membership membership() {
    return isBootstrapping() ? founders : log.memberships.latest();
  }

  boolean isBootstrapping() {
    return log.memberships.latest().members().isEmpty();
  }

  void setFounders(Membership next) {
    founders = next;
  }

  boolean isMembershipCommitted() {
    return log.memberships.latestIndex() <= commitIndex;
  }

  @SuppressWarnings("ReferenceEquality") // detects a change without comparing all members
  Quorum quorum() {
    if (quorumMembership != membership()) {
      quorumMembership = membership();
      quorum = new Quorum(quorumMembership);
    }
    return quorum;
  }

  /**
   * Returns whether this member may campaign. A voter whose removal is not committed still may: it
   * can have the only log that wins an election (thesis, section 4.2.2).
   */
  boolean mayCampaign() {
    return membership().isVoter(self)
        || (!isMembershipCommitted()
            && log.memberships.at(log.memberships.latestIndex() - 1).isVoter(self));
  }

  long now() {
    return now;
  }

  void tick() {
    now++;
  }

  /** Records a message from a member. A new sender also evicts the records of non-members. */
  void hear(int member) {
    if (heardAt.put(member, now) == null) {
      heardAt.keySet().removeIf(other -> other != member && membership().find(other) == null);
    }
  }

  /** Returns the ticks since the last message from a member, or -1 if none has arrived. */
  long silentTicks(int member) {
    return now - heardAt.getOrDefault(member, now + 1);
  }

  long term() {
    return term;
  }

  int vote() {
    return vote;
  }

  Role role() {
    return role;
  }

  boolean isLeader() {
    return role == Role.LEADER;
  }

  int leader() {
    return leader;
  }

  /**
   * Returns whether this member heard from a leader within the shortest election timeout, so that
   * no election can be necessary (thesis, section 4.2.3).
   */
  boolean hearsLeader() {
    return isLeader() || (leader != NO_MEMBER && timer.elapsed() < options.minElectionTicks());
  }

  /**
   * Becomes a follower, and enters the given term if it is newer (paper, section 5.1).
   *
   * @param newLeader {@code NO_MEMBER} if unknown
   */
  void becomeFollower(long newTerm, int newLeader, String reason) {
    if (role == Role.FOLLOWER && newTerm == term && newLeader == leader) {
      return;
    }
    if (newTerm > term) {
      enter(newTerm, NO_MEMBER);
    }
    if (isLeader()) {
      timer.restart();
    }
    change(Role.FOLLOWER, newLeader, reason);
    timer.randomizeTimeout(newLeader != NO_MEMBER);
  }

  /** Gives this member's vote of the current term, at most once (paper, section 5.2). */
  void voteFor(int candidate) {
    if (vote != candidate) {
      vote = candidate;
      disk.onStateChange();
    }
    timer.restart();
    if (role != Role.FOLLOWER) {
      change(Role.FOLLOWER, NO_MEMBER, "it voted for member " + candidate);
    }
  }

  void becomePreCandidate(String reason) {
    restartTimer();
    change(Role.PRE_CANDIDATE, NO_MEMBER, reason);
  }

  /** Begins a new term with a vote for itself (paper, section 5.2). */
  void becomeCandidate(String reason) {
    enter(term + 1, self());
    restartTimer();
    change(Role.CANDIDATE, NO_MEMBER, reason);
  }

  void becomeLeader(String reason) {
    change(Role.LEADER, self(), reason);
  }

  private void restartTimer() {
    timer.restart();
    timer.randomizeTimeout(/* hasLeader= */ false);
  }

  private void enter(long newTerm, int newVote) {
    term = newTerm;
    vote = newVote;
    timer.onNewTerm();
    disk.onStateChange();
  }

  private void change(Role newRole, int newLeader, String reason) {
    role = newRole;
    leader = newLeader;
    if (newLeader != NO_MEMBER) {
      timer.onLeader();
    }
    outbox.report(new RoleChange(role, term, leader, reason));
  }

  /** Sends a message that relies on nothing but this member's term and vote. */
  void send(Message message) {
    outbox.send(message, disk.isStateDurable());
  }

  /** Sends a message that promises that this member holds its log up to an index. */
  void promise(Message message, long index) {
    outbox.send(message, disk.isStateDurable() && index <= disk.durableIndex());
  }

  /** Returns the current round, which this leader's requests carry and their responses echo. */
  long round() {
    return round;
  }

  /**
   * Starts a new round, so that responses to later requests can be distinguished from older
   * responses.
   */
  long nextRound() {
    return ++round;
  }

  long commitIndex() {
    return commitIndex;
  }

  /** Returns whether an entry of the current term is committed, so that all before it are known. */
  boolean hasCommittedInTerm() {
    return log.termAt(commitIndex) == term;
  }

  void commit(long index) {
    commitIndex = Math.max(commitIndex, index);
  }

  /** Replaces the whole log with a snapshot (paper, section 7). */
  void restore(SnapshotMark snapshot, Membership membership) {
    disk.onLogChange(commitIndex + 1);
    log.restart(snapshot.index(), snapshot.term(), membership);
    commitIndex = snapshot.index();
    committed.restart(snapshot.index());
    received = snapshot;
  }

  HeapLimit heapLimit() {
    return heapLimit;
  }

  /**
   * Evicts the entries that neither the state machine nor a follower is about to need, and then the
   * oldest ones beyond the limit. An entry that is not durable always stays.
   *
   * @param replicated the last entry that no follower is about to need
   * @param replicationBytes the size of the entries that are on their way to followers
   */
  void limitHeap(HeapLimit limit, long replicated, long replicationBytes) {
    heapLimit = limit;
    log.evict(Math.min(replicated, committed.handedOut()));
    log.evictBeyond(limit.tailBytes(replicationBytes), disk.durableIndex());
  }

  boolean hasOutput() {
    return disk.hasUnwritten()
        || committed.hasOutput(lastToHandOut(), heapLimit)
        || !outbox.isEmpty();
  }

  /** Returns everything that is not written yet, null if there is nothing. */
  @Nullable Persist takeUnwritten() {
    if (!disk.hasUnwritten()) {
      return null;
    }
    long first = Math.max(disk.firstUnwritten(), log.startIndex() + 1);
    List<Entry> entries = log.slice(first, log.lastIndex());
    SnapshotMark snapshot = received;
    received = null;
    return new Persist(disk.begin(log.lastIndex(), now), term, vote, snapshot, entries);
  }

  /**
   * Returns the entries that the state machine may apply now. They are on this member's disk, too:
   * otherwise its state could be ahead of its log after a crash.
   */
  List<Entry> takeCommitted() {
    return committed.take(lastToHandOut(), heapLimit);
  }

  private long lastToHandOut() {
    return Math.min(commitIndex, disk.durableIndex());
  }
}
