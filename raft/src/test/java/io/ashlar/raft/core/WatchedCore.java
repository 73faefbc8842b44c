package io.ashlar.raft.core;

import io.ashlar.raft.protocol.AppendRequest;
import io.ashlar.raft.protocol.AppendResponse;
import io.ashlar.raft.protocol.Entry;
import io.ashlar.raft.protocol.Member;
import io.ashlar.raft.protocol.Membership;
import io.ashlar.raft.protocol.Message;
import io.ashlar.raft.protocol.SnapshotRequest;
import io.ashlar.raft.protocol.VoteRequest;
import io.ashlar.raft.protocol.VoteResponse;
import io.ashlar.testkit.random.SeededRandom;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntToLongFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A core with a disk, whose every decision is compared with the rule that permits it. A broken rule
 * fails immediately, although it would lose data only after several further accidents.
 */
final class WatchedCore {
  /**
   * A message in flight.
   *
   * @param askedAt for a request, the step at which it was created; for a response, that of the
   *     newest request that its sender had received
   */
  record Letter(Message message, long askedAt) {}

  /** What all members have done so far. */
  static final class History {
    final Link empty;
    final Map<String, Integer> counts;
    final Map<List<Long>, Link> entries = new HashMap<>();

    /** The log of the leader of each term. */
    final Map<Long, Link> leaderLogs = new HashMap<>();

    final Map<Long, Integer> leaders = new HashMap<>();

    /** The candidate that got each vote, by voter and term. */
    final Map<List<Long>, Integer> votes = new HashMap<>();

    Link committed;

    /** The newest term in which an entry was first committed. */
    long committedIn;

    /** The last step after which a majority has confirmed a leader. */
    long confirmedAt;

    long step;

    History(Membership first, Map<String, Integer> counts) {
      this.counts = counts;
      empty = new Link(first);
      committed = empty;
    }

    void count(String situation) {
      counts.merge(situation, 1, Integer::sum);
    }
  }

  private record Disk(long term, int vote, Link snapshot, Link log) {}

  private record Write(Disk disk, List<Letter> letters, Consumer<RaftCore> onDurable) {}

  private record Read(long begunAt, long committed) {}

  private final int id;
  private final CoreOptions options;
  private final History history;
  private final SeededRandom random;
  private final Consumer<Letter> network;
  private final Deque<Write> writes = new ArrayDeque<>();
  private final Map<Long, Read> reads = new HashMap<>();
  private final List<LogRead> logReads = new ArrayList<>();
  private final long heapBytes;

  // What the member has received in its present term, by sender.
  private final Set<Integer> voters = new HashSet<>();
  private final Map<Integer, Long> acknowledged = new HashMap<>();
  private final Map<Integer, Long> confirmed = new HashMap<>();
  private long askedAt;

  private RaftCore core;
  private Disk durable;

  /** The disk after all writes that have begun. */
  private Disk written;

  private long handedOut;
  private long applied;
  private long lastTicket;
  private int servedReads;

  WatchedCore(CoreOptions options, History history, SeededRandom random, Consumer<Letter> network) {
    this.id = options.self();
    this.options = options;
    this.history = history;
    this.random = random;
    this.network = network;
    this.heapBytes = 1L << random.nextInt(5, 14);
    durable = new Disk(0, 0, history.empty, history.empty);
    restart();
  }

  RaftCore core() {
    return core;
  }

  long applied() {
    return applied;
  }

  int servedReads() {
    return servedReads;
  }

  /** Loses power. Some of the writes in progress survive. */
  void restart() {
    for (int left = random.nextInt(writes.size() + 1); left > 0; left--) {
      durable = writes.remove().disk;
    }
    writes.clear();
    reads.clear();
    logReads.clear();
    forgetTerm();
    written = durable;
    Link base = durable.snapshot;
    handedOut = base.index();
    applied = 0;
    StoredState stored =
        new StoredState(
            durable.term, durable.vote, base.index(), base.term(), durable.log.after(base.index()));
    core = new RaftCore(options, base.membership, stored, random);
  }

  private void forgetTerm() {
    voters.clear();
    acknowledged.clear();
    confirmed.clear();
  }

  private void require(boolean holds, String rule) {
    if (!holds) {
      throw new AssertionError("member " + id + " breaks the rule: " + rule + "; " + core.status());
    }
  }

  /** Gives the core an input, and checks the decisions that it takes. */
  void input(Consumer<RaftCore> input) {
    history.step++;
    long term = core.term();
    Role role = core.role();
    long commit = core.commitIndex();
    long changedAt = core.membershipIndex();
    Membership membership = core.membership();
    noteConfirmations();
    input.accept(core);
    require(core.term() >= term && core.commitIndex() >= commit, "term and commit index only rise");
    if (core.term() > term) {
      forgetTerm();
    }
    if (core.role() == Role.CANDIDATE && core.term() > term) {
      require(membership.isVoter(id) || changedAt > commit, "only voters campaign");
    } else if (core.role() == Role.LEADER) {
      if (role != Role.LEADER) {
        checkElection(membership);
      }
      if (core.membershipIndex() != changedAt) {
        checkChange(membership, changedAt);
      }
    }
    if (role == Role.LEADER && core.term() == term && core.commitIndex() > commit) {
      checkCommit(membership);
    }
  }

  /** Returns the greatest value that a majority of both halves has reached. */
  private static long agreed(Membership membership, IntToLongFunction reached) {
    return Math.min(
        agreed(membership, reached, status -> status == Member.Status.OUTGOING),
        agreed(membership, reached, status -> status == Member.Status.INCOMING));
  }

  private static long agreed(
      Membership membership, IntToLongFunction reached, Predicate<Member.Status> alsoVotes) {
    List<Long> values = new ArrayList<>();
    for (Member member : membership.members()) {
      if (member.status() == Member.Status.VOTER || alsoVotes.test(member.status())) {
        values.add(reached.applyAsLong(member.id()));
      }
    }
    values.sort(null);
    return values.get((values.size() - 1) / 2);
  }

  private void checkElection(Membership membership) {
    history.count(membership.isJoint() ? "an election in a joint membership" : "an election");
    if (durable.term == core.term() && durable.vote == id) {
      voters.add(id);
    }
    require(
        agreed(membership, voter -> voters.contains(voter) ? 1 : 0) == 1,
        "a leader has the durable votes of a majority of both halves");
    require(history.leaders.putIfAbsent(core.term(), id) == null, "a term has one leader");
    require(
        history.committedIn >= core.term()
            || history.committed.index() < written.snapshot.index()
            || core.commitIndex() >= history.committed.index()
            || core.termAt(history.committed.index()) == history.committed.term(),
        "a leader has all committed entries");
  }

  private void checkCommit(Membership membership) {
    history.count(membership.isJoint() ? "a commit in a joint membership" : "a commit");
    long own = durable.log.term() == core.term() ? durable.log.index() : 0;
    require(
        agreed(membership, voter -> voter == id ? own : acknowledged.getOrDefault(voter, 0L))
            >= core.commitIndex(),
        "a committed entry is on a majority of the disks of both halves");
    require(
        core.termAt(core.commitIndex()) == core.term(),
        "only an entry of the leader's term is committed by counting");
  }

  private void checkChange(Membership before, long changedAt) {
    require(
        changedAt <= core.commitIndex() && core.termAt(core.commitIndex()) == core.term(),
        "a change follows a committed membership, and a committed entry of the leader's term");
    Membership next = core.membership();
    require(
        ids(before, Member::isNewVoter).equals(ids(next, Member::isOldVoter))
            && !(before.isJoint() && next.isJoint()),
        "the voters change through one joint membership");
  }

  private static List<Integer> ids(Membership membership, Predicate<Member> half) {
    return membership.members().stream().filter(half).map(Member::id).sorted().toList();
  }

  private void noteConfirmations() {
    if (core.role() == Role.LEADER) {
      long at =
          agreed(
              core.membership(),
              voter -> voter == id ? history.step : confirmed.getOrDefault(voter, 0L));
      history.confirmedAt = Math.max(history.confirmedAt, at);
    }
  }

  void receive(Letter letter) {
    Message message = letter.message;
    long last = core.lastIndex();
    long lastTerm = core.termAt(last);
    boolean isKnown = false;
    if (message instanceof AppendRequest request) {
      askedAt = Math.max(askedAt, letter.askedAt);
      List<Entry> entries = request.entries();
      isKnown =
          entries.isEmpty()
              || core.termAt(request.lastIndex()) == entries.get(entries.size() - 1).term();
    } else if (message instanceof SnapshotRequest request) {
      isKnown = core.termAt(request.index()) == request.indexTerm();
    } else if (message.term() == core.term()) {
      noteResponse(letter);
    }
    int vote = message instanceof VoteRequest && message.term() == core.term() ? vote() : 0;
    input(core -> core.step(message));
    require(!isKnown || core.lastIndex() == last, "a request with known entries removes none");
    if (message instanceof VoteRequest request
        && core.term() == request.term()
        && vote() == request.from()
        && vote != request.from()) {
      require(
          !request.preVote()
              && (request.lastTerm() == lastTerm
                  ? request.lastIndex() >= last
                  : request.lastTerm() > lastTerm),
          "a vote goes to a candidate whose log is at least as new");
    }
  }

  private int vote() {
    return core.status().vote();
  }

  private void noteResponse(Letter letter) {
    if (letter.message instanceof VoteResponse vote && vote.granted() && !vote.preVote()) {
      voters.add(vote.from());
    } else if (letter.message instanceof AppendResponse response) {
      confirmed.merge(response.from(), letter.askedAt, Math::max);
      acknowledged.merge(response.from(), response.accepted() ? response.index() : 0, Math::max);
    }
  }

  void read() {
    reads.put(++lastTicket, new Read(history.step + 1, history.committed.index()));
    input(core -> core.readIndex(lastTicket));
  }

  /** Carries out the output of the core. */
  void turn() {
    core.limitHeap(heapBytes);
    while (core.hasOutput()) {
      history.step++;
      noteConfirmations();
      Output output = core.drain();
      Persist persist = output.persist();
      if (persist != null) {
        write(persist);
      }
      checkLog();
      output.messages().forEach(message -> send(letter(message)));
      List<Letter> later = output.messagesAfterPersist().stream().map(this::letter).toList();
      if (persist != null) {
        writes.add(new Write(written, later, core -> core.onPersisted(persist.number())));
      } else if (!later.isEmpty()) {
        writes.add(new Write(written, later, core -> {}));
      }
      output.committed().forEach(this::handOut);
      logReads.addAll(output.logReads());
      output.reads().forEach(this::checkRead);
    }
  }

  private Letter letter(Message message) {
    if (message instanceof VoteRequest request) {
      Link last = history.entries.get(List.of(request.lastIndex(), request.lastTerm()));
      require(
          request.preVote()
              || request.term() != core.term()
              || core.role() != Role.CANDIDATE
              || last == (request.lastIndex() == 0 ? null : written.log),
          "a candidate names its last entry");
    }
    return new Letter(message, message instanceof AppendResponse ? askedAt : history.step);
  }

  private void write(Persist persist) {
    boolean replacesEntries =
        !persist.entries().isEmpty() && persist.entries().get(0).index() <= written.log.index();
    if (!logReads.isEmpty() && (replacesEntries || persist.snapshot() != null)) {
      history.count("a log changed during a read");
    }
    Link snapshot = written.snapshot;
    Link log = written.log;
    if (persist.snapshot() != null) {
      history.count("a snapshot replaced a log");
      snapshot = history.committed.upTo(persist.snapshot().index());
      require(
          persist.snapshot().equals(new SnapshotMark(snapshot.index(), snapshot.term()))
              && snapshot.index() > handedOut,
          "a snapshot has committed entries that the member lacks");
      log = snapshot;
      handedOut = snapshot.index();
    }
    for (Entry entry : persist.entries()) {
      if (entry.index() <= log.index()) {

        history.count(
            log.membership == log.upTo(entry.index() - 1).membership
                ? "entries were replaced"
                : "a membership was replaced");
      }
      Link previous = log.upTo(entry.index() - 1);
      log =
          history.entries.computeIfAbsent(
              List.of(entry.index(), entry.term()),
              key -> {
                history.leaderLogs.put(entry.term(), new Link(previous, entry));
                return history.leaderLogs.get(entry.term());
              });
      require(
          log.previous == previous
              && previous.index() == entry.index() - 1
              && log.entry.equals(entry),
          "logs that share an entry share all before it");
    }
    written = new Disk(persist.term(), persist.vote(), snapshot, log);
  }

  private void checkLog() {
    Link log = written.log;
    require(
        log.index() == core.lastIndex()
            && log.term() == core.termAt(log.index())
            && written.term == core.term(),
        "every change is written");
    require(log.membership.equals(core.membership()), "the newest membership is in effect");
    Link committed = log.upTo(core.commitIndex());
    require(
        committed.membership.equals(core.committedMembership()),
        "the committed membership is the one at the commit index");
    if (committed.contains(history.committed) && committed != history.committed) {
      history.committed = committed;
      history.committedIn = Math.max(history.committedIn, core.term());
    }
    require(
        committed.index() == core.commitIndex() && history.committed.contains(committed),
        "all members commit the same entries");
  }

  private void handOut(Entry entry) {
    Link link = history.committed.upTo(++handedOut);
    require(link.entry.equals(entry), "all members apply the same entries in the same order");
    require(durable.log.contains(link), "an entry is applied once it is on the member's disk");
  }

  private void checkRead(ReadReady ready) {
    Read read = reads.remove(ready.ticket());
    require(read != null, "a read has one response");
    if (ready.isConfirmed()) {
      servedReads++;
      history.count(core.role() == Role.LEADER ? "a read on a leader" : "a read on a follower");
      require(ready.index() >= read.committed, "a read sees all that was committed before it");
      require(
          history.confirmedAt >= read.begunAt,
          "a majority confirms the leader after a read has begun");
    }
  }

  private void send(Letter letter) {
    Message message = letter.message;
    if (message instanceof VoteRequest request) {
      checkVote(request.preVote() ? null : id, request.term());
    } else if (message instanceof VoteResponse response) {
      checkVote(response.granted() && !response.preVote() ? response.to() : null, response.term());
    } else if (message instanceof AppendResponse response && response.accepted()) {
      Link promised = history.leaderLogs.get(response.term()).upTo(response.index());
      require(
          durable.term > response.term()
              || (durable.term == response.term()
                  && promised.index() == response.index()
                  && durable.log.contains(promised)),
          "an acknowledgement covers only durable entries of the leader");
    } else if (message instanceof AppendRequest request) {
      Link log = history.leaderLogs.get(request.term());
      require(
          request.entries().stream().allMatch(entry -> entry.equals(log.upTo(entry.index()).entry)),
          "a leader sends only entries of its log");
    } else if (message instanceof SnapshotRequest request) {
      Link last = history.committed.upTo(request.index());
      require(
          last.term() == request.indexTerm() && last.membership.equals(request.membership()),
          "a snapshot has the term and the membership of its last entry");
    }
    network.accept(letter);
  }

  private void checkVote(@Nullable Integer candidate, long term) {
    if (candidate != null) {
      require(
          durable.term > term || (durable.term == term && durable.vote == candidate),
          "a vote is durable before it is sent");
      Integer other = history.votes.putIfAbsent(List.of((long) id, term), candidate);
      require(other == null || other.equals(candidate), "a member votes once in a term");
    }
  }

  /** Completes the oldest write, and returns whether there was one. */
  boolean finishWrite() {
    Write write = writes.poll();
    if (write != null) {
      durable = write.disk;
      write.letters.forEach(this::send);
      input(write.onDurable);
    }
    return write != null;
  }

  /**
   * Completes any read of the log with what the disk holds now, and returns whether there was one.
   */
  boolean finishRead() {
    if (logReads.isEmpty()) {
      return false;
    }
    LogRead read = logReads.remove(random.nextInt(logReads.size()));
    long last = Math.min(read.lastIndex(), read.firstIndex() + random.nextInt(8));
    List<Entry> entries = durable.log.upTo(last).after(read.firstIndex() - 1);
    boolean isForFollower = read.firstIndex() <= handedOut;
    if (entries.isEmpty() || (isForFollower && random.nextInt(10) == 0)) {
      input(core ->
          require(
              !core.onReadFailed(read) || !entries.isEmpty(), "only durable entries are evicted"));
    } else {
      history.count(isForFollower ? "a read of old entries" : "a read of entries to apply");
      input(core -> core.onRead(read, entries));
    }
    return true;
  }

  void apply() {
    applied = handedOut;
    input(core -> core.onApplied(applied));
  }

  void snapshot() {
    turn();
    if (applied > written.snapshot.index()) {
      long index = applied;
      written = new Disk(written.term, written.vote, written.log.upTo(index), written.log);
      writes.add(new Write(written, List.of(), core -> core.compact(index - random.nextInt(4))));
    }
  }
}
