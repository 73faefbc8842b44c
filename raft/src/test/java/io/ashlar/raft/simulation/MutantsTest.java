package io.ashlar.raft.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Classic mistakes in consensus protocols, and the seeds that find them. The comment above each
 * mutant states its consequence, and cites the Raft paper or Ongaro's thesis where they apply.
 */
@Tag("long")
@Tag("generated")
public class MutantsTest {
  private static final String LEADER = "core/LeaderReplication";
  private static final String FOLLOWER = "core/FollowerReplication";
  private static final String ELECTIONS = "core/Elections";
  private static final String STATE = "core/MemberState";
  private static final String PEER = "core/PeerProgress";
  private static final String DISK = "engine/DiskWriter";
  private static final int SEEDS = 20;

  static List<Mutant> mutants() {
    return List.of(
        // A committed entry is lost if two machines lose power.
        new Mutant(
            "entries are acknowledged before they are durable",
            STATE,
            "outbox.send(message, disk.isStateDurable() && index <= disk.durableIndex());",
            "outbox.send(message, disk.isStateDurable());",
            "1"),
        // The candidate counts a vote that its voter can forget (paper, 5.1).
        new Mutant(
            "votes and new terms leave before they are durable",
            STATE,
            "outbox.send(message, disk.isStateDurable());",
            "outbox.send(message, true);",
            "1"),
        // After a power loss the member votes again, and two members lead one term (paper, 5.2).
        new Mutant(
            "a vote is not written",
            STATE,
            "      vote = candidate;\n      disk.onStateChange();",
            "      vote = candidate;",
            "20"),
        // The candidate can forget that it stood, and vote for another one in the same term.
        new Mutant(
            "a candidate asks for votes before its own is durable",
            ELECTIONS,
            "state.send(request);",
            "state.outbox.send(request, true);",
            "1"),
        // If the power fails within milliseconds, the member votes twice in one term.
        new Mutant(
            "a vote is written without an fsync",
            "storage/MemberStorage",
            "  public void sync() {\n",
            "  private long synced;\n  public void sync() {\n    long last = parts.getLast().greatestIndex;\n    if (last == synced && vote.term() > base.term()) return;\n    synced = last;\n",
            "1"),
        // A late candidate of the term gets the vote as well.
        new Mutant(
            "a vote is forgotten when a leader of the same term appears",
            STATE,
            "    if (newTerm > term) {\n      enter(newTerm, NO_MEMBER);",
            "    if (newTerm >= term) {\n      enter(newTerm, NO_MEMBER);",
            "1"),
        // After any restart, the member can vote twice in one term.
        new Mutant(
            "a vote is forgotten in a restart",
            STATE,
            "this.vote = stored.vote();",
            "vote = 0;",
            "2"),
        // A restarted member knows no voters.
        new Mutant(
            "a snapshot lacks the membership",
            "engine/ReplicatedState",
            "    membership = next;",
            "",
            "2"),
        // A member leads without a single vote (thesis, 9.6).
        new Mutant(
            "responses to pre-votes count as votes",
            ELECTIONS,
            "    } else if (response.preVote()",
            "    } else if (state.role() == Role.PRE_CANDIDATE",
            "5"),
        // A late request removes entries that were confirmed already (Figure 2).
        new Mutant(
            "every request cuts the log after its entries",
            FOLLOWER,
            "    if (known == entries.size()) {",
            "    if (known == entries.size()) {\n"
                + "      if (known > 0) {\n"
                + "        state.log.truncate(entries.get(known - 1).index() + 1);\n"
                + "      }",
            "1"),
        // The leader counts entries of an earlier leader as its own.
        new Mutant(
            "a follower acknowledges its whole log",
            FOLLOWER,
            "long matchIndex = Math.max(request.lastIndex(), state.commitIndex());",
            "long matchIndex = state.log.lastIndex();",
            "1"),
        // The follower applies entries that the leader does not have (Figure 2).
        new Mutant(
            "a follower commits entries after those of the request",
            FOLLOWER,
            "Math.min(request.commitIndex(), request.lastIndex())",
            "Math.min(request.commitIndex(), state.log.lastIndex())",
            "3"),
        // The follower applies entries that the leader does not have.
        new Mutant(
            "a heartbeat commits entries that were not compared",
            FOLLOWER,
            "Math.min(request.commitIndex(), request.lastIndex())",
            "Math.min(request.commitIndex(),"
                + " request.entries().isEmpty() ? state.log.lastIndex() : request.lastIndex())",
            "3"),
        // The follower never catches up.
        new Mutant(
            "lost entries are not sent again",
            PEER,
            "    phase = Phase.PROBE;\n    next = from;\n",
            "    phase = Phase.PROBE;\n    next = Math.max(next, from);\n",
            "1"),
        // From term 2^31 on, every request looks old.
        new Mutant(
            "a term overflows",
            ELECTIONS,
            "if (request.term() < state.term()) {",
            "if ((int) request.term() < (int) state.term()) {",
            "42"),
        // The log of a leader that is cut off fills its memory.
        new Mutant(
            "a leader accepts commands without limit",
            LEADER,
            "if (unappliedBytes > 0 && ",
            "if (unappliedBytes < 0 && ",
            "2"),
        // A member with one broken link deposes every leader (thesis, 4.2.3).
        new Mutant(
            "members that hear a leader vote for others",
            ELECTIONS,
            "    } else if (protectsLeader(request)) {",
            "    } else if (state.isLeader()) {",
            "2"),
        // The disk and the followers receive different entries.
        new Mutant(
            "a buffer is used again while the log reads it",
            "core/RaftLog",
            "Entry[] entries = new Entry[length];",
            "Entry[] entries = recent.size() == length ? recent.entries : new Entry[length];",
            "1"),
        // A power loss erases committed entries.
        new Mutant(
            "entries are acknowledged without an fsync", DISK, "        storage.sync();", "", "1"),
        // The member votes and acknowledges what its disk does not hold.
        new Mutant(
            "a failed fsync is ignored",
            DISK,
            "        storage.sync();",
            "try { storage.sync(); } catch (RuntimeException ignored) {}",
            "3"),
        // After a power loss the state machine was ahead of the log.
        new Mutant(
            "entries are applied before the own disk holds them",
            STATE,
            "return Math.min(commitIndex, disk.durableIndex());",
            "return commitIndex;",
            "1"),
        // The state machine has not seen the last writes yet (thesis, 6.4).
        new Mutant(
            "a read does not wait until its index is applied",
            "engine/Queries",
            "if (next.index <= handedOut) {",
            "if (next.index > 0) {",
            "19"),
        // Followers that are far behind never catch up (paper, 7).
        new Mutant(
            "the leader looks for entries that its snapshot has replaced",
            PEER,
            "return next <= log.startIndex();",
            "return next < 1;",
            "2"),
        // An append whose response was lost takes effect twice (thesis, 6.3).
        new Mutant(
            "a command that is sent again is executed again",
            "engine/Sessions",
            "return resultOf(session, command.sequence());",
            "return execute.apply(command.bytes());",
            "simulation.ClientHistoryTest.firstSeeds"),
        // Commands are missing in the state of this member.
        new Mutant(
            "a restart restores an older state than the log continues",
            "engine/Snapshots",
            "      applier.restore(stored);\n",
            "",
            "1"),
        // Commands are missing from the state of a member that was away.
        new Mutant(
            "entries after a received snapshot are applied to the old state",
            "engine/Snapshots",
            "    applier.restore(snapshot);\n",
            "",
            "2"),
        // The second restart loses the entries after the snapshot.
        new Mutant(
            "each restart repeats that a snapshot has replaced the log",
            "storage/MemberStorage",
            "recovery.base().term(), false);",
            "recovery.base().term(), recovery.base().isWholeLog());",
            "9"),
        // After a restart, the member applies commands that were never committed.
        new Mutant(
            "a read returns entries that a later leader has replaced",
            "storage/LogIndex",
            "    isLastExtentOpen = false;\n",
            "",
            "1"),
        // The download finishes, but the entries after its snapshot are gone by then.
        new Mutant(
            "the leader keeps no log for a member that downloads a snapshot",
            "engine/LogRetention",
            "      return downloaded;",
            "      return Long.MAX_VALUE;",
            "simulation.CatchUpSimulationTest.firstSeeds"),
        // A caller learns that its command is committed, although it is not.
        new Mutant(
            "a follower takes the result of another forwarded command",
            "client/PendingRequests",
            "    lastNumber++;\n",
            "    lastNumber = (lastNumber + 1) % 4;\n",
            "1"),
        // The leader does not know yet what earlier leaders have committed.
        new Mutant(
            "a leader serves reads before it has committed an entry",
            STATE,
            "return log.termAt(commitIndex) == term;",
            "return true;",
            "19"),
        // The task of the new leader acts on an outdated state.
        new Mutant(
            "a leadership is announced before earlier commands are applied",
            "engine/RoleReporter",
            "    if (next.role() == Role.CANDIDATE) {",
            "    if (next.role() == Role.LEADER) leadership.gained(next.term());\n"
                + "    if (next.role() == Role.CANDIDATE) {",
            "1"),
        // The task of a former leader runs at the same time as the new leader's task.
        new Mutant(
            "listeners do not learn that the leader has stepped down",
            "engine/LeaderListeners",
            "losses.publish(ended);",
            "",
            "8"),
        // After a power loss, the member starts from an older snapshot.
        new Mutant(
            "a snapshot is acknowledged before the log names it",
            "engine/Snapshots",
            "    SnapshotMark mark = snapshot.mark();\n",
            "    SnapshotMark mark = snapshot.mark();\n    maker.onRecorded(snapshot);\n",
            "simulation.RaftSimulationTest.snapshotIsNotAcknowledgedBeforeTheLogNamesIt"),
        // A call outlives its deadline.
        new Mutant(
            "an earlier deadline does not move the timer",
            "client/Timeouts",
            "timer == null || deadline - timerDeadline < -MIN_DELAY_NANOS",
            "timer == null",
            "1"));
  }

  @ParameterizedTest
  @MethodSource("mutants")
  void isFound(Mutant mutant) throws ReflectiveOperationException {
    String failure =
        mutant.finder().matches("\\d+")
            ? simulate(mutant, Long.parseLong(mutant.finder()))
            : runTest(mutant);

    System.out.println(mutant.trap() + " | " + failure.lines().findFirst().orElse("survives"));
    assertThat(failure).isNotEmpty();
  }

  /** Runs the recorded seed and, if the product has changed since, some others. */
  private static String simulate(Mutant mutant, long firstSeed)
      throws ReflectiveOperationException {
    @SuppressWarnings("unchecked")
    LongFunction<String> trial =
        (LongFunction<String>)
            mutant.load("simulation.MutantsTest$Trial").getDeclaredConstructor().newInstance();
    for (long seed = firstSeed; seed < firstSeed + SEEDS; seed++) {
      String failure = trial.apply(seed);
      if (!failure.isEmpty()) {
        return seed + " | " + failure;
      }
    }
    return "";
  }

  /** Runs a simulation that has its own test method. */
  private static String runTest(Mutant mutant) throws ReflectiveOperationException {
    int dot = mutant.finder().lastIndexOf('.');
    Class<?> tests = mutant.load(mutant.finder().substring(0, dot));
    Constructor<?> constructor = tests.getDeclaredConstructor();
    constructor.setAccessible(true);
    Object instance = constructor.newInstance();
    Method test = tests.getDeclaredMethod(mutant.finder().substring(dot + 1));
    test.setAccessible(true);
    try {
      test.invoke(instance);
      return "";
    } catch (InvocationTargetException e) {
      return mutant.finder() + " | " + e.getCause();
    }
  }

  /** Runs a seed and returns its failure, empty if there is none. */
  public static final class Trial implements LongFunction<String> {
    /** Called by reflection. */
    public Trial() {}

    @Override
    public String apply(long seed) {
      return failureOf(ChecksumStateMachine.simulation(), seed);
    }

    /** Returns how a seed fails, without a search for the faults that matter. */
    public static String failureOf(RaftSimulation simulation, long seed) {
      Throwable failure = simulation.runner().run(seed).failure();
      return failure == null ? "" : failure.toString();
    }
  }
}
