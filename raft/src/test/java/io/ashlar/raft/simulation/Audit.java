package io.ashlar.raft.simulation;

import io.ashlar.raft.NodeStatus;
import io.ashlar.raft.core.LogRead;
import io.ashlar.raft.core.Output;
import io.ashlar.raft.core.Persist;
import io.ashlar.raft.core.RaftCore;
import io.ashlar.raft.core.Role;
import io.ashlar.raft.core.RoleChange;
import io.ashlar.raft.core.SnapshotMark;
import io.ashlar.raft.core.StoredState;
import io.ashlar.raft.protocol.AppendRequest;
import io.ashlar.raft.protocol.AppendResponse;
import io.ashlar.raft.protocol.Entry;
import io.ashlar.raft.protocol.Member;
import io.ashlar.raft.protocol.Membership;
import io.ashlar.raft.protocol.Message;
import io.ashlar.raft.protocol.VoteRequest;
import io.ashlar.raft.protocol.VoteResponse;
import io.ashlar.raft.simulation.TargetedCrashInjector.Moment;
import io.ashlar.testkit.simulation.Simulation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The view of the whole cluster that no member has. It checks each {@link Invariant} after every
 * event.
 *
 * <p>Members report what they do in the moment they do it. Logs are compared by {@link LogDigest},
 * so that each check takes constant time.
 */
final class Audit {
  /** Differs from every hash code. */
  private static final long NO_RESULT = Long.MIN_VALUE;

  private final Simulation simulation;
  private final List<AuditedMember> members = new ArrayList<>();

  /** All incarnations by their ids, including those whose disks are lost. */
  private final Map<Integer, Deque<AuditedMember>> incarnations = new HashMap<>();

  /** The newest membership that any member has applied. */
  private Membership membership = Membership.NONE;

  private final Set<Invariant> broken = EnumSet.noneOf(Invariant.class);
  private final Map<Long, Integer> leaders = new HashMap<>();

  /** The hash of the log up to each entry that was ever written, by index and term. */
  private final Map<Place, Long> written = new HashMap<>();

  /** The commit index at the time when each id became a learner. */
  private final Map<Integer, Long> admittedAt = new HashMap<>();

  private final LogDigest committed;
  private final long maxUnappliedBytes;
  private final ObjIntConsumer<Moment> onMoment;

  /** The term in which each entry was first known to be committed, from the start of the log on. */
  private long[] committedIn = new long[256];

  private long[] results = new long[256];
  private long[] commands = new long[256];
  private long lastResult;
  private long requests;
  private long requestBytes;

  private record Place(long index, long term) {}

  /**
   * Creates an audit.
   *
   * @param onMoment receives the moments after which a crash is most revealing, with the member
   */
  Audit(
      Simulation simulation,
      int members,
      StoredState initial,
      long maxUnappliedBytes,
      ObjIntConsumer<Moment> onMoment) {
    this.maxUnappliedBytes = maxUnappliedBytes;
    this.simulation = simulation;
    this.onMoment = onMoment;
    this.committed = new LogDigest(initial.snapshotIndex());
    this.lastResult = initial.snapshotIndex();
    for (int member = 1; member <= members; member++) {
      this.members.add(new AuditedMember(member, initial, committed));
    }
  }

  private AuditedMember member(int number) {
    return members.get(number - 1);
  }

  private void require(Invariant invariant, boolean holds, Supplier<String> otherwise) {
    if (!holds && broken.add(invariant)) {
      simulation.trace().note(otherwise.get());
      // The run ends after this event. A condition for each invariant would cost time in all runs.
      simulation.always(invariant.toString(), () -> false);
    }
  }

  /** A member has read its disk. */
  void started(int number, int id, StoredState stored) {
    if (member(number).id != 0 && member(number).id != id) {
      forgetDisk(number);
    }
    AuditedMember member = member(number);
    if (member.id < 0) {
      member.durableTerm = stored.term();
      member.durableVote = stored.vote();
    }
    require(
        Invariant.CAUGHT_UP_VOTERS,
        stored.term() > 0 || disksOf(id).stream().allMatch(disk -> disk.durableTerm == 0),
        () -> "member " + number + " has an empty disk and its old id");
    if (member.id != id) {
      register(member, id);
    }
    require(
        Invariant.DURABLE_PROMISES,
        member.recover(stored),
        () -> "member " + number + " has lost something that its disk had confirmed");
    require(
        Invariant.DURABLE_SNAPSHOTS,
        stored.snapshotIndex() >= member.acknowledgedSnapshot,
        () -> "member " + number + " has lost its snapshot " + member.acknowledgedSnapshot);
  }

  /** Checks what a running member would find after a power loss at this moment. */
  void wouldRecover(int number, StoredState stored) {
    AuditedMember member = member(number);
    require(
        Invariant.DURABLE_PROMISES,
        member.isKeptBy(stored) && stored.snapshotIndex() >= member.acknowledgedSnapshot,
        () -> "a power loss would erase something that member " + number + " has confirmed");
  }

  /** A running member could not read its directory after a power loss at this moment. */
  void wouldBeCorrupt(int number, RuntimeException cause) {
    require(
        Invariant.DURABLE_PROMISES,
        false,
        () -> "a power loss would corrupt the directory of member " + number + ": " + cause);
  }

  /** The next start of a member need not find what its disk held. Its old id keeps its promises. */
  void forgetDisk(int number) {
    AuditedMember old = member(number);
    old.leads = 0;
    AuditedMember next =
        new AuditedMember(
            number, new StoredState(0, 0, committed.start(), 0, List.of()), committed);
    next.id = -1;
    members.set(number - 1, next);
  }

  /** A running member has taken a new id. */
  void reincarnated(int number, int id) {
    simulation.reached("a directory that was rolled back was detected");
    register(member(number), id);
  }

  private void register(AuditedMember member, int id) {
    member.id = id;
    incarnations.computeIfAbsent(id, key -> new ArrayDeque<>()).push(member);
  }

  private Deque<AuditedMember> disksOf(int id) {
    return incarnations.getOrDefault(id, new ArrayDeque<>());
  }

  /** Returns the newest committed membership. */
  Membership membership() {
    return membership;
  }

  /** Returns the present incarnation of a member. */
  int id(int number) {
    return member(number).id;
  }

  /** Counts disks without the classes of the algorithm. */
  private boolean hasQuorum(Membership voters, LogDigest log, long index, Predicate<Member> half) {
    List<Member> all = voters.members().stream().filter(half).toList();
    long holders =
        all.stream()
            .filter(voter ->
                disksOf(voter.id()).stream().anyMatch(disk -> disk.durableLog.agrees(log, index)))
            .count();
    return 2 * holders > all.size();
  }

  private void requireQuorum(Membership voters, long index, Predicate<Member> half) {
    require(
        Invariant.QUORUM,
        hasQuorum(voters, committed, index, half),
        () -> "no majority of " + voters + " holds entry " + index);
  }

  /** A member has finished a turn. */
  void drained(int number, RaftCore core, Output output) {
    AuditedMember member = member(number);
    Persist persist = output.persist();
    if (persist != null) {
      write(member, core, persist);
    }
    for (RoleChange change : output.roleChanges()) {
      if (change.role() == Role.LEADER) {
        elected(member, change.term());
      }
    }
    member.reads.addAll(output.logReads());

    member.membership = core.membership();
    member.leads = core.role() == Role.LEADER ? core.term() : 0;
    if (persist != null) {
      persist.entries().forEach(entry -> accepted(member, entry));
    }
    require(
        Invariant.MONOTONIC_COMMIT,
        core.commitIndex() >= member.commitIndex,
        () -> "the commit index of member " + number + " falls to " + core.commitIndex());
    if (core.commitIndex() > member.commitIndex) {
      member.commitIndex = core.commitIndex();
      boolean isNew = member.commitIndex > committed.last();
      commit(member, core.term());
      // Since the last output, the leader may have left the joint membership that decided.
      if (isNew && member.leads != 0) {
        requireQuorum(core.committedMembership(), member.commitIndex, Member::isNewVoter);
        if (core.membership().equals(core.committedMembership())) {
          requireQuorum(core.membership(), member.commitIndex, Member::isOldVoter);
        }
        membership = core.committedMembership();
      }
      if (member.leads > member.committedIn) {
        member.committedIn = member.leads;
        onMoment.accept(Moment.COMMITS, number);
      }
    }
  }

  private void write(AuditedMember member, RaftCore core, Persist persist) {
    require(
        Invariant.SINGLE_VOTE,
        persist.term() > member.term || member.vote == 0 || persist.vote() == member.vote,
        () -> "member " + member.number + " changes its vote in term " + member.term);
    member.term = persist.term();
    member.vote = persist.vote();
    List<Entry> entries = persist.entries();
    if (!entries.isEmpty()) {
      long first = entries.get(0).index();
      if (first <= member.log.last()) {
        simulation.reached("a follower replaced entries");
        noteChange(member);
        onMoment.accept(Moment.REPLACES, member.number);
        require(
            Invariant.LEADER_APPEND_ONLY,
            member.leads == 0 || member.leads != core.term(),
            () -> "leader " + member.number + " replaces its entry " + first);
      }
    }
    SnapshotMark snapshot = persist.snapshot();
    if (snapshot != null) {
      install(member, snapshot);
    }
    member.log = member.changed(member.log, persist);
    for (Entry entry : entries) {
      long hash = member.log.at(entry.index());
      Long known = written.putIfAbsent(new Place(entry.index(), entry.term()), hash);
      require(
          Invariant.LOG_MATCHING,
          known == null || known == hash,
          () -> "member " + member.number + " has another log up to entry " + entry);
      if (known == null && entry.type() == Entry.Type.MEMBERSHIP) {
        Membership.decode(entry.command()).members().forEach(next -> listed(member, next));
      }
    }
    member.unconfirmed.add(persist);
  }

  private void noteChange(AuditedMember member) {
    if (!member.reads.isEmpty()) {
      simulation.reached("a log changed during a read");
    }
  }

  /** A member has tried to read entries that had left its heap. */
  void readEntries(int number, LogRead read, boolean isSuccessful) {
    AuditedMember member = member(number);
    member.reads.remove(read);
    if (read.firstIndex() > member.applied) {
      simulation.reached("a member read entries that it had not applied");
    } else if (isSuccessful) {
      simulation.reached("a leader read old entries");
    } else {
      simulation.reached("a leader could not read old entries");
    }
  }

  /** A leader has appended a membership that lists a member. */
  private void listed(AuditedMember leader, Member member) {
    if (!member.isVoter()) {
      admittedAt.putIfAbsent(member.id(), leader.commitIndex);
    } else if (member.status() == Member.Status.INCOMING) {
      long goal = admittedAt.getOrDefault(member.id(), Long.MAX_VALUE);
      require(
          Invariant.CAUGHT_UP_VOTERS,
          disksOf(member.id()).stream().anyMatch(disk -> disk.durableLog.agrees(committed, goal)),
          () -> member + " is promoted without entry " + goal);
    }
  }

  private void install(AuditedMember member, SnapshotMark snapshot) {
    simulation.reached("a snapshot replaced a log");
    noteChange(member);
    Long known = written.get(new Place(snapshot.index(), snapshot.term()));
    require(
        Invariant.STATE_MACHINE_SAFETY,
        snapshot.index() > member.commitIndex
            && snapshot.index() <= committed.last()
            && (known == null || known == committed.at(snapshot.index())),
        () -> "member " + member.number + " replaces its log by " + snapshot);
  }

  private void elected(AuditedMember member, long term) {
    Integer other = leaders.putIfAbsent(term, member.number);
    require(
        Invariant.ELECTION_SAFETY,
        other == null || other == member.number,
        () -> "members " + other + " and " + member.number + " lead term " + term);
    require(
        Invariant.INCREASING_TOKENS,
        term > member.lastToken,
        () -> "member " + member.number + " leads term " + term + " after " + member.lastToken);
    member.lastToken = term;
    member.unappliedBytes = 0;
    onMoment.accept(Moment.LEADS, member.number);
    if (member.log.last() > committed.last()) {
      simulation.reached("a leader was elected while entries were not committed");
    }
    requireCommitted(member, term, committedBefore(term));
  }

  /** Returns the last entry that was committed in an earlier term. */
  private long committedBefore(long term) {
    long last = committed.last();
    while (last > committed.start() && committedIn[position(last)] >= term) {
      last--;
    }
    return last;
  }

  private void requireCommitted(AuditedMember leader, long term, long index) {
    require(
        Invariant.LEADER_COMPLETENESS,
        leader.log.agrees(committed, index),
        () -> "leader " + leader.number + " of term " + term + " lacks committed entry " + index);
  }

  private void commit(AuditedMember member, long term) {
    long first = committed.last() + 1;
    long last = member.commitIndex;
    for (long index = first; index <= last && index <= member.log.last(); index++) {
      committed.set(index, member.log.at(index));
      committedIn = withRoom(committedIn, position(index));
      committedIn[position(index)] = term;
    }
    require(
        Invariant.STATE_MACHINE_SAFETY,
        member.log.agrees(committed, last),
        () -> "member " + member.number + " commits another entry " + last + " than others before");
    if (last >= first) {
      for (AuditedMember other : members) {
        if (other.leads > term) {
          requireCommitted(other, other.leads, last);
        }
      }
    }
  }

  private int position(long index) {
    return (int) (index - committed.start());
  }

  private static long[] withRoom(long[] numbers, int position) {
    return position < numbers.length ? numbers : Arrays.copyOf(numbers, 2 * position);
  }

  /** A member's disk has finished its oldest write. */
  void persisted(int number) {
    member(number).confirm();
  }

  /** A member sends a message, which may say only what its disk holds. */
  void sent(int number, Message message, int bytes) {
    if (message instanceof AppendRequest || message instanceof VoteRequest) {
      requests++;
      requestBytes += bytes;
    }
    AuditedMember member = member(number);
    boolean durable = message.term() <= member.durableTerm;
    if (message instanceof VoteRequest vote) {
      durable = vote.preVote() || member.hasVoted(vote.term(), vote.from());
    } else if (message instanceof VoteResponse vote && vote.granted()) {
      durable = vote.preVote() || member.hasVoted(vote.term(), vote.to());
      onMoment.accept(Moment.VOTES, number);
    } else if (message instanceof AppendRequest request && member.leads == request.term()) {
      request.entries().forEach(entry -> requireInLog(member, entry));
    } else if (message instanceof AppendResponse response && response.accepted()) {
      AuditedMember leader = disksOf(response.to()).element();
      durable &=
          leader.leads != response.term() || member.durableLog.agrees(leader.log, response.index());
    }
    require(
        Invariant.DURABLE_PROMISES,
        durable,
        () -> "member " + number + " is not sure of what it says: " + message);
  }

  private void requireInLog(AuditedMember leader, Entry entry) {
    require(
        Invariant.LOG_MATCHING,
        entry.index() <= leader.log.last()
            && leader.log.with(entry) == leader.log.at(entry.index()),
        () -> "leader " + leader.number + " sends " + entry + ", which is not in its log");
  }

  /** A member has applied an entry. It has no result if its durable state contained the entry. */
  void applied(int number, Entry entry, byte @Nullable [] result) {
    long index = entry.index();
    require(
        Invariant.STATE_MACHINE_SAFETY,
        index == member(number).applied + 1
            && index <= committed.last()
            && committed.with(entry) == committed.at(index),
        () -> "member " + number + " applies " + entry + " after " + member(number).applied);
    require(
        Invariant.DURABLE_PROMISES,
        index <= member(number).durableLog.last(),
        () -> "member " + number + " applies entry " + entry + ", which its disk does not hold");
    member(number).applied = index;
    if (entry.hasCommand() && entry.term() == member(number).leads) {
      member(number).unappliedBytes -= entry.bytes();
    }
    results = withRoom(results, position(index));
    commands = withRoom(commands, position(index));
    if (index > lastResult) {
      lastResult = index;
      results[position(index)] = NO_RESULT;
      commands[position(index)] = Arrays.hashCode(entry.command());
    }
    if (result == null) {
      simulation.reached("a member passed an entry without its result");
      return;
    } else if (results[position(index)] == NO_RESULT) {
      results[position(index)] = Arrays.hashCode(result);
    }
    require(
        Invariant.EQUAL_RESULTS,
        results[position(index)] == Arrays.hashCode(result),
        () ->
            "member "
                + number
                + " returns another result for "
                + entry
                + " than others before. "
                + MachineCheck.ORDER);
  }

  /** A member has restored a snapshot. */
  void restored(int number, SnapshotMark snapshot) {
    member(number).applied = snapshot.index();
  }

  /** A caller has learned that its command was committed. */
  void acknowledged(byte[] command, long index, byte[] result) {
    require(
        Invariant.HONEST_OUTCOMES,
        index <= lastResult
            && commands[position(index)] == Arrays.hashCode(command)
            && results[position(index)] == Arrays.hashCode(result),
        () -> "a caller was told that entry " + index + " is its command");
  }

  /** Counts an entry if its leader has just accepted it. */
  private void accepted(AuditedMember member, Entry entry) {
    if (entry.hasCommand() && entry.term() == member.leads) {
      member.unappliedBytes += entry.bytes();
      require(
          Invariant.BOUNDED_LOG,
          member.unappliedBytes <= Math.max(maxUnappliedBytes, entry.bytes()),
          () -> "leader " + member.number + " has " + member.unappliedBytes + " B not applied");
    }
  }

  /** A read is served by a state machine that has applied the log up to an index. */
  void read(int number, long committedBefore, long index) {
    require(
        Invariant.FRESH_READS,
        index >= committedBefore,
        () ->
            "member "
                + number
                + " reads at "
                + index
                + ", but "
                + committedBefore
                + " was committed");
  }

  /** A caller has learned that the snapshot that it requested is durable. */
  void snapshotted(int number, long index) {
    AuditedMember member = member(number);
    require(
        Invariant.DURABLE_SNAPSHOTS,
        index <= member.applied,
        () -> "member " + number + " has a snapshot of entry " + index + " before applying it");
    member.acknowledgedSnapshot = Math.max(member.acknowledgedSnapshot, index);
  }

  /**
   * A listener has learned that its member leads.
   *
   * @param held the token that the listener had until now, or 0
   */
  void gained(int number, long held, long token) {
    require(
        Invariant.ANNOUNCED_LEADERSHIP,
        held == 0 && isLeader(number, token) && applied(number) >= committedBefore(token),
        () -> "member " + number + " announces term " + token + " at entry " + applied(number));
  }

  /** A listener has learned that its member no longer leads. */
  void lost(int number, long held, long token) {
    require(
        Invariant.ANNOUNCED_LEADERSHIP,
        held == token,
        () -> "member " + number + " revokes the token " + token + " instead of " + held);
  }

  /** A member has returned its status. */
  void reported(int number, NodeStatus status) {
    // A commit causes no output while the entry waits for the disk or for the state machine.
    AuditedMember member = member(number);
    long index = status.commitIndex();
    boolean isCommitted =
        index <= committed.last()
            || (status.isLeader()
                && hasQuorum(member.membership, member.log, index, Member::isNewVoter)
                && hasQuorum(member.membership, member.log, index, Member::isOldVoter));
    require(
        Invariant.TRUTHFUL_STATUS,
        (!status.isLeader() || isLeader(number, status.term()))
            && status.appliedIndex() <= status.commitIndex()
            && status.commitIndex() <= status.lastIndex()
            && isCommitted,
        () -> "member " + number + " reports " + status);
  }

  /** A member has named the leader of a term. */
  void named(int number, int leader, long term) {
    require(
        Invariant.TRUTHFUL_STATUS,
        isLeader(leader, term),
        () -> "member " + number + " names member " + leader + " as the leader of term " + term);
  }

  boolean isLeader(int number, long term) {
    return leaders.getOrDefault(term, 0) == number;
  }

  /** Returns how many requests the members have sent. Responses do not count. */
  long requests() {
    return requests;
  }

  /** Returns the size of these requests. */
  long requestBytes() {
    return requestBytes;
  }

  /** Returns the last entry that any member has known to be committed. */
  long committed() {
    return committed.last();
  }

  /** Returns the last entry that a member has applied. */
  long applied(int number) {
    return member(number).applied;
  }

  /** Returns the last entry in the log of a member. */
  long lastIndex(int number) {
    return member(number).log.last();
  }

  /** Returns whether the group has been founded. */
  boolean haveJoined() {
    return !membership.members().isEmpty();
  }

  /** Returns the member that was elected in the newest term, 0 if there was no election. */
  int newestLeader() {
    int newest = 0;
    long term = 0;
    for (AuditedMember member : members) {
      if (member.lastToken > term) {
        term = member.lastToken;
        newest = member.number;
      }
    }
    return newest;
  }
}
