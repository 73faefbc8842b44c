package io.ashlar.examples.course.homework;

import io.ashlar.examples.course.homework.RaftCluster.Phase;
import io.ashlar.examples.course.homework.RaftHost.Saved;
import io.ashlar.examples.course.homework.raft.Entry;
import io.ashlar.examples.course.homework.raft.Log;
import io.ashlar.examples.course.homework.raft.Message;
import io.ashlar.examples.course.homework.raft.Message.AppendEntries;
import io.ashlar.examples.course.homework.raft.Message.AppendReply;
import io.ashlar.examples.course.homework.raft.Message.InstallSnapshot;
import io.ashlar.examples.course.homework.raft.Message.RequestVote;
import io.ashlar.examples.course.homework.raft.Message.VoteReply;
import io.ashlar.examples.course.homework.raft.Role;
import io.ashlar.examples.course.homework.raft.Snapshot;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks the five properties of the paper's Figure 3 after every event. A mistake can take very
 * many runs to break a property, so this class also checks those rules of Figure 2 that are visible
 * from outside. Each method throws a {@link RaftViolation}.
 */
final class RaftRules {
  static final String TWO_LEADERS = "were both elected leader";
  private static final String ELECTION_SAFETY = "Election Safety (Figure 3)";
  private static final String STATE_MACHINE_SAFETY = "State Machine Safety (Figure 3)";
  private static final String PERSISTENT_STATE = "Persistent state (Figure 2)";
  private static final String ALL_SERVERS = "Rules for all servers (Figure 2)";
  private static final String COUNT_VOTES =
      "A candidate needs granted votes of its current term from a majority of different members."
          + " Half of them are not a majority.";
  private static final String COUNT_REPLICAS =
      "A commit needs more than half of the members. Reset matchIndex after each election, and"
          + " raise it only to the index in a successful reply of the current term.";

  private record MemberInTerm(RaftHost host, long term) {}

  private record Position(int index, long term) {}

  /** An entry's command, and the term of the entry before it. */
  private record Link(String command, long previousTerm) {}

  /** An entry, and the term of the leader that committed it. */
  private record Commit(Entry entry, long term) {}

  /** A successful reply from a follower. */
  private record Acknowledgement(String follower, long term) {}

  private final RaftCluster cluster;
  private final Map<Long, RaftHost> leaders = new HashMap<>();
  private final Map<MemberInTerm, String> votes = new HashMap<>();
  private final Map<MemberInTerm, Integer> acknowledged = new HashMap<>();
  private final Map<Long, Position> leaderLogEnds = new HashMap<>();
  private final Map<Position, Link> links = new HashMap<>();
  private final List<Commit> commits = new ArrayList<>();
  private final List<String> applied = new ArrayList<>();

  /** The highest index in the successful replies that have reached the leader of their term. */
  private final Map<Acknowledgement, Integer> delivered = new HashMap<>();

  /** The highest index in the replies of older terms that have reached a leader. */
  private final Map<MemberInTerm, Integer> deliveredLate = new HashMap<>();

  private boolean isHandlingOldTerm;

  RaftRules(RaftCluster cluster) {
    this.cluster = cluster;
  }

  /** Returns the commands that any member has applied, in the order of the log. */
  List<String> applied() {
    return applied;
  }

  /** Runs the delivery of a message, and checks how the member treats the message's term. */
  void checkDelivery(RaftHost host, String sender, Message message, Runnable delivery) {
    Role roleBefore = host.member.role();
    int timerResetsBefore = host.electionTimerResets;
    boolean hasConflict =
        message instanceof InstallSnapshot request
            && conflicts(host.member.log(), request.snapshot());
    if (message instanceof AppendReply reply && reply.success()) {
      recordDelivery(host, sender, reply);
    }
    long termBefore = host.member.currentTerm();
    isHandlingOldTerm = message.term() < termBefore;
    delivery.run();
    isHandlingOldTerm = false;
    long term = host.member.currentTerm();
    if (term != Math.max(termBefore, message.term())
        || (term > termBefore && host.member.role() != Role.FOLLOWER)) {
      throw new RaftViolation(
          ALL_SERVERS,
          "%s was in term %s, received a message of term %s, and is now %s in term %s"
              .formatted(host, termBefore, message.term(), host.member.role(), term),
          "A higher term in any request or reply makes a member a follower in that term. No other"
              + " message changes the term.");
    }
    if (message instanceof RequestVote request && term > termBefore) {
      checkFirstVote(host, request);
    }
    if (message instanceof AppendEntries
        && message.term() == term
        && host.member.role() == Role.CANDIDATE) {
      throw new RaftViolation(
          "Rules for candidates (Figure 2)",
          "%s is still a candidate after it heard from the leader of term %s".formatted(host, term),
          "AppendEntries of the current term makes a candidate a follower.");
    }
    // A member that steps down may need a new timer, and a leader may use it as it likes.
    if (host.electionTimerResets > timerResetsBefore
        && host.member.role() == roleBefore
        && !host.isLeader()) {
      checkTimerReset(host, sender, message);
    }
    if (hasConflict) {
      checkConflictIsDiscarded(host, ((InstallSnapshot) message).snapshot());
    }
  }

  private void recordDelivery(RaftHost leader, String follower, AppendReply reply) {
    long term = leader.member.currentTerm();
    if (reply.term() == term) {
      delivered.merge(new Acknowledgement(follower, term), reply.matchIndex(), Math::max);
    } else {
      deliveredLate.merge(new MemberInTerm(leader, term), reply.matchIndex(), Math::max);
    }
  }

  private void checkTimerReset(RaftHost host, String sender, Message message) {
    long term = host.member.currentTerm();
    boolean isRefusedVote =
        message instanceof RequestVote && !sender.equals(votes.get(new MemberInTerm(host, term)));
    if (isRefusedVote || message.term() < term) {
      throw new RaftViolation(
          "Rules for followers (Figure 2)",
          "%s reset its election timer although it %s %s"
              .formatted(
                  host,
                  isRefusedVote ? "refused its vote to" : "got only an outdated message from",
                  sender),
          "A follower resets the timer only when it grants a vote or hears from the current leader,"
              + " and not for a higher term alone. Otherwise a member that cannot win keeps"
              + " postponing the election of one that can.");
    }
  }

  /** Returns whether a log has another entry in the place of a snapshot's last one. */
  private static boolean conflicts(Log log, Snapshot snapshot) {
    return snapshot.index() > log.snapshot().index()
        && snapshot.index() <= log.lastIndex()
        && log.termAt(snapshot.index()) != snapshot.term();
  }

  private static void checkConflictIsDiscarded(RaftHost host, Snapshot snapshot) {
    Log log = host.member.log();
    if (log.snapshot().index() == snapshot.index() && log.lastIndex() > snapshot.index()) {
      throw new RaftViolation(
          "InstallSnapshot, rules 6 and 7 (Figure 13)",
          "%s installed a snapshot that conflicts with its entry %s, but kept the entries after it"
              .formatted(host, snapshot.index()),
          "Keep later entries only if your entry at the snapshot's index has the snapshot's term."
              + " Otherwise discard the whole log.");
    }
  }

  private void checkSnapshotTerm(RaftHost host, Snapshot snapshot) {
    if (snapshot.index() == 0 || snapshot.index() > commits.size()) {
      return;
    }
    long entryTerm = commits.get(snapshot.index() - 1).entry().term();
    if (snapshot.term() != entryTerm) {
      throw new RaftViolation(
          "Log compaction (section 7)",
          "%s has a snapshot up to entry %s with term %s, but that entry has term %s"
              .formatted(host, snapshot.index(), snapshot.term(), entryTerm),
          "A snapshot carries the term of its last entry, not the current term. The consistency"
              + " check and elections use it in place of that entry.");
    }
  }

  /** Checks the response to the request from which a member has learned of a new term. */
  private void checkFirstVote(RaftHost host, RequestVote request) {
    Log log = host.member.log();
    boolean isUpToDate =
        request.lastLogTerm() == log.lastTerm()
            ? request.lastLogIndex() >= log.lastIndex()
            : request.lastLogTerm() > log.lastTerm();
    if (isUpToDate && !votes.containsKey(new MemberInTerm(host, request.term()))) {
      throw new RaftViolation(
          "RequestVote, rule 2 (Figure 2)",
          "%s did not grant its unused vote of term %s to a candidate whose log is up to date"
              .formatted(host, request.term()),
          "A higher term clears votedFor. Send the Voter's decision in a VoteReply.");
    }
  }

  void checkSent(RaftHost host, String peer, Message message) {
    if (message instanceof RequestVote) {
      checkVote(host, message.term(), host.name());
    } else if (message instanceof VoteReply reply && reply.voteGranted()) {
      checkVote(host, message.term(), peer);
    } else if (message instanceof AppendReply reply && reply.success()) {
      checkAcknowledgement(host, reply);
    } else if (message instanceof InstallSnapshot request) {
      checkSnapshotTerm(host, request.snapshot());
    } else if (message instanceof AppendEntries && !host.isLeader()) {
      throw new RaftViolation(
          "Rules for leaders (Figure 2)",
          "%s sent AppendEntries as a %s".formatted(host, host.member.role()),
          "Check the role first. A heartbeat timeout or a reply can arrive after a leader has"
              + " stepped down.");
    }
  }

  private void checkVote(RaftHost host, long term, String candidate) {
    Saved disk = host.disk;
    if (cluster.includes(Phase.PERSISTENCE) && !host.hasSaved) {
      throw new Todo("Phase 3 needs calls of host.save. Begin with the term and the vote.");
    }
    if (cluster.includes(Phase.PERSISTENCE)
        && (disk.term() != term || !candidate.equals(disk.votedFor()))) {
      throw new RaftViolation(
          PERSISTENT_STATE,
          "%s voted for %s in term %s, but its disk has term %s and votedFor %s"
              .formatted(host, candidate, term, disk.term(), disk.votedFor()),
          "Save the term and the vote before you send. After a crash, the member could vote"
              + " again.");
    }
    String earlier = votes.putIfAbsent(new MemberInTerm(host, term), candidate);
    if (earlier != null && !earlier.equals(candidate)) {
      cluster.failLater(
          new RaftViolation(
              ELECTION_SAFETY,
              "%s voted for both %s and %s in term %s".formatted(host, earlier, candidate, term),
              "A member votes once in a term, and a candidate votes for itself. Only a higher term"
                  + " clears votedFor, and a restart must restore it."));
    }
  }

  private void checkAcknowledgement(RaftHost host, AppendReply reply) {
    if (isHandlingOldTerm) {
      throw new RaftViolation(
          "AppendEntries, rule 1 (Figure 2)",
          host + " accepted a request from the leader of an older term",
          "Reply false if the request's term is lower than currentTerm. That leader has been"
              + " replaced.");
    }
    Log log = host.member.log();
    int index = reply.matchIndex();
    RaftHost leader = leaders.get(reply.term());
    Position leaderEnd = leaderLogEnds.get(reply.term());
    if (index > log.lastIndex() || (leaderEnd != null && index > leaderEnd.index())) {
      throw new RaftViolation(
          "Log Matching (Figure 3)",
          "%s told %s that their logs match up to entry %s, which one of them lacks"
              .formatted(host, leader, index),
          "Acknowledge prevLogIndex plus the number of entries, after the consistency check.");
    }
    boolean isSaved =
        index <= log.snapshot().index()
            ? index <= host.disk.log().lastIndex()
            : contains(host.disk.log(), index, log.get(index));
    if (cluster.includes(Phase.PERSISTENCE) && (!isSaved || host.disk.term() != reply.term())) {
      throw new RaftViolation(
          PERSISTENT_STATE,
          "%s acknowledged entry %s in term %s, but its disk has term %s and %s"
              .formatted(host, index, reply.term(), host.disk.term(), host.disk.log()),
          "Save the term and the log before you reply. A crash could otherwise lose a committed"
              + " entry.");
    }
    acknowledged.merge(new MemberInTerm(host, reply.term()), index, Math::max);
  }

  void checkState(RaftHost host) {
    checkSnapshotTerm(host, host.member.log().snapshot());
    checkLogMatching(host);
    if (host.isLeader()) {
      checkLeader(host);
    }
    checkCommitted(host);
    int index = acknowledged.getOrDefault(new MemberInTerm(host, host.member.currentTerm()), 0);
    if (host.member.log().lastIndex() < index) {
      throw new RaftViolation(
          "AppendEntries, rule 3 (Figure 2)",
          "%s has deleted entry %s, which it had acknowledged to the current leader"
              .formatted(host, index),
          "Delete entries only at a conflict. A late request or snapshot must not shorten the"
              + " log.");
    }
  }

  private void checkLogMatching(RaftHost host) {
    Log log = host.member.log();
    for (int index = log.snapshot().index() + 1; index <= log.lastIndex(); index++) {
      Link link = new Link(log.get(index).command(), log.termAt(index - 1));
      Link known = links.putIfAbsent(new Position(index, log.termAt(index)), link);
      if (known != null && !known.equals(link)) {
        throw new RaftViolation(
            "Log Matching (Figure 3)",
            "%s has an entry %s of term %s, as another log had, but the two logs differ up to there"
                .formatted(host, index, log.termAt(index)),
            "Append only if the entry at prevLogIndex has prevLogTerm. A leader must also save its"
                + " own entries.");
      }
    }
  }

  private void checkLeader(RaftHost host) {
    long term = host.member.currentTerm();
    RaftHost earlier = leaders.putIfAbsent(term, host);
    if (earlier == null) {
      checkElected(host, term);
    } else if (earlier != host) {
      throw new RaftViolation(
          ELECTION_SAFETY,
          "%s and %s %s of term %s".formatted(earlier, host, TWO_LEADERS, term),
          COUNT_VOTES);
    }
    Log log = host.member.log();
    Position end = leaderLogEnds.put(term, new Position(log.lastIndex(), log.lastTerm()));
    if (end != null
        && end.index() > log.snapshot().index()
        && (end.index() > log.lastIndex() || log.termAt(end.index()) != end.term())) {
      throw new RaftViolation(
          "Leader Append-Only (Figure 3)",
          "%s lost its entry %s while it was the leader".formatted(host, end.index()),
          "A leader never deletes or overwrites its entries.");
    }
  }

  private void checkElected(RaftHost host, long term) {
    List<RaftHost> voters =
        cluster.all().stream()
            .filter(each -> host.name().equals(votes.get(new MemberInTerm(each, term))))
            .toList();
    if (!isMajority(voters)) {
      cluster.failLater(
          new RaftViolation(
              ELECTION_SAFETY,
              "%s became leader of term %s with only the votes of %s".formatted(host, term, voters),
              COUNT_VOTES));
      return;
    }
    for (int index = 1; index <= commits.size(); index++) {
      Commit commit = commits.get(index - 1);
      if (commit.term() < term && !contains(host.member.log(), index, commit.entry())) {
        throw new RaftViolation(
            "Leader Completeness (Figure 3)",
            "%s became leader of term %s without the committed entry %s, %s"
                .formatted(host, term, index, commit.entry()),
            "Vote only for a candidate whose log is at least as up to date as yours (section"
                + " 5.4.1).");
      }
    }
  }

  private void checkCommitted(RaftHost host) {
    Log log = host.member.log();
    int commitIndex = host.member.commitIndex();
    for (int index = log.snapshot().index() + 1; index <= commitIndex; index++) {
      if (index > log.lastIndex()
          || (index <= commits.size() && !contains(log, index, commits.get(index - 1).entry()))) {
        throw new RaftViolation(
            STATE_MACHINE_SAFETY,
            "%s has the commit index %s, but lacks the committed entry %s"
                .formatted(host, commitIndex, index),
            "A follower commits only up to the last entry of a request that passed the consistency"
                + " check, and never deletes a committed entry.");
      }
      if (index > commits.size()) {
        checkNewCommit(host, index);
      }
    }
  }

  private void checkNewCommit(RaftHost host, int index) {
    RaftMember member = host.member;
    Entry entry = member.log().get(index);
    if (host.isLeader()) {
      checkAcknowledgedByMajority(host, index);
    }
    boolean usesDisks = cluster.includes(Phase.PERSISTENCE);
    List<RaftHost> holders =
        cluster.all().stream()
            .filter(each -> contains(usesDisks ? each.disk.log() : each.member.log(), index, entry))
            .toList();
    if (!isMajority(holders)) {
      throw new RaftViolation(
          "Rules for leaders (Figure 2)",
          "%s committed entry %s, which only %s have %s"
              .formatted(host, index, holders, usesDisks ? "saved" : "stored"),
          usesDisks && host.isLeader()
              ? "The leader must save its own entries too."
              : COUNT_REPLICAS);
    }
    if (index == member.commitIndex() && entry.term() != member.currentTerm()) {
      throw new RaftViolation(
          "Committing entries from previous terms (section 5.4.2)",
          "%s, in term %s, committed entry %s of term %s by counting replicas"
              .formatted(host, member.currentTerm(), index, entry.term()),
          "Count replicas only for an entry of the current term. Figure 8 shows how an older one"
              + " can still be overwritten.");
    }
    commits.add(new Commit(entry, member.currentTerm()));
  }

  /** A majority may have an entry by luck, so this counts only what the leader can know. */
  private void checkAcknowledgedByMajority(RaftHost leader, int index) {
    long term = leader.member.currentTerm();
    List<RaftHost> known =
        cluster.all().stream()
            .filter(each ->
                each == leader
                    || delivered.getOrDefault(new Acknowledgement(each.name(), term), 0) >= index)
            .toList();
    if (isMajority(known)) {
      return;
    }
    boolean hasLateReply = deliveredLate.getOrDefault(new MemberInTerm(leader, term), 0) >= index;
    throw new RaftViolation(
        "Rules for leaders (Figure 2)",
        "%s committed entry %s, which only %s of %s members have acknowledged in term %s"
            .formatted(leader, index, known, cluster.all().size(), term),
        hasLateReply
            ? "Ignore an AppendReply of an older term. The entries that it acknowledges may have"
                + " been overwritten since."
            : COUNT_REPLICAS);
  }

  void checkTimers(RaftHost host, boolean hasElectionTimer, boolean hasHeartbeatTimer) {
    if (host.isLeader() && !hasHeartbeatTimer) {
      throw new RaftViolation(
          "Rules for leaders (Figure 2)",
          host + " is the leader, but its heartbeat timer is not set",
          "Set the timer when you win the election, and again each time that it fires.");
    }
    if (!host.isLeader() && !hasElectionTimer) {
      throw new RaftViolation(
          "Rules for followers and candidates (Figure 2)",
          "%s is a %s without an election timer, so it could wait forever"
              .formatted(host, host.member.role()),
          "A timer fires only once. It must be set after the start, in each election, and when a"
              + " leader steps down.");
    }
  }

  void checkProposal(RaftHost host, boolean isLeader, boolean isAccepted) {
    if (isAccepted != isLeader) {
      throw new RaftViolation(
          "Log replication (section 5.3)",
          "propose returned %s on the %s %s".formatted(isAccepted, host.member.role(), host),
          "The leader accepts every command, and the other members accept none.");
    }
  }

  void checkApplied(RaftHost host, int index, String command) {
    if (index != host.lastApplied + 1 || index > host.member.commitIndex()) {
      throw new RaftViolation(
          ALL_SERVERS,
          "%s applied entry %s, but its state machine is at entry %s and its commit index is %s"
              .formatted(host, index, host.lastApplied, host.member.commitIndex()),
          "Apply each committed entry once, in order. A restart empties the state machine, and a"
              + " snapshot must be loaded into it.");
    }
    if (index > applied.size()) {
      applied.add(command);
    } else if (!applied.get(index - 1).equals(command)) {
      throw new RaftViolation(
          STATE_MACHINE_SAFETY,
          "%s applied '%s' as entry %s, but '%s' has been applied at that index"
              .formatted(host, command, index, applied.get(index - 1)),
          "Apply only committed entries, and commit only after the consistency check: the entry at"
              + " prevLogIndex must have prevLogTerm.");
    }
  }

  void checkRestored(RaftHost host) {
    RaftMember member = host.member;
    Saved disk = host.disk;
    if (member.currentTerm() != disk.term() || member.log().lastIndex() != disk.log().lastIndex()) {
      throw new RaftViolation(
          PERSISTENT_STATE,
          "%s restarted with term %s and %s, but had saved term %s and %s"
              .formatted(host, member.currentTerm(), member.log(), disk.term(), disk.log()),
          "Restore the term, the vote and the log.");
    }
  }

  void checkCompacted(RaftHost host) {
    checkSnapshotTerm(host, host.member.log().snapshot());
    if (host.member.log().snapshot().index() != host.lastApplied) {
      throw new RaftViolation(
          "Log compaction (section 7)",
          "%s has %s after takeSnapshot(%s)".formatted(host, host.member.log(), host.lastApplied),
          "Replace the entries up to that index with the snapshot.");
    }
  }

  void checkLoaded(RaftHost host, Snapshot snapshot) {
    if (snapshot.index() < host.lastApplied) {
      throw new RaftViolation(
          STATE_MACHINE_SAFETY,
          "%s went back from entry %s to a snapshot up to entry %s"
              .formatted(host, host.lastApplied, snapshot.index()),
          "InstallSnapshot can arrive late. Install only a snapshot beyond your commit index.");
    }
  }

  private boolean isMajority(List<RaftHost> hosts) {
    return hosts.size() > cluster.all().size() / 2;
  }

  /** Returns whether a log has an entry, or a snapshot in its place. */
  private static boolean contains(Log log, int index, Entry entry) {
    return index <= log.snapshot().index()
        || (index <= log.lastIndex() && log.get(index).equals(entry));
  }
}
