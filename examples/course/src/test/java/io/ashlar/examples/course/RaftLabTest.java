package io.ashlar.examples.course;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Named.named;

import io.ashlar.examples.course.Grader.Grade;
import io.ashlar.examples.course.Grader.Status;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that the Raft lab catches the classic mistakes, and explains them. */
@Tag("long")
class RaftLabTest {
  private static final Mistake TOO_FEW_VOTES =
      new Mistake(
          "wins without a majority",
          "votes.size() > members / 2",
          "votes.size() >= members / 2",
          "Election Safety");

  @TempDir Path folder;

  /** A change to the solutions, and words that the resulting failure must contain. */
  private record Mistake(String name, String right, String wrong, String message) {
    @Override
    public String toString() {
      return name;
    }
  }

  static List<Mistake> classicMistakes() {
    return List.of(
        new Mistake(
            "uses a fixed election timeout",
            "host.random().nextInt(MIN_ELECTION_MILLIS, MAX_ELECTION_MILLIS)",
            "MIN_ELECTION_MILLIS",
            "Choose a new random timeout"),
        new Mistake(
            "keeps the election timer running after a heartbeat",
            "role = Role.FOLLOWER;\n    resetElectionTimer();",
            "role = Role.FOLLOWER;",
            "Heartbeats must reset each follower's election timer"),
        new Mistake(
            "ignores a higher term in a reply",
            "observeTerm(message.term());",
            "if (!(message instanceof AppendReply)) observeTerm(message.term());",
            "A higher term in any request or reply"),
        new Mistake(
            "keeps sending heartbeats after it has stepped down",
            "if (role == Role.LEADER) {\n      host.peers()",
            "if (true) { host.peers()",
            "after a leader has stepped down"),
        new Mistake(
            "stays a candidate after it has heard from the winner",
            "role = Role.FOLLOWER;\n    resetElectionTimer();",
            "resetElectionTimer();",
            "makes a candidate a follower"),
        new Mistake(
            "keeps its vote in a new term",
            "new Voter(term, null)",
            "new Voter(term, voter.votedFor)",
            "A higher term clears votedFor"),
        new Mistake(
            "counts a vote of an earlier term",
            "reply.term() != currentTerm() || !reply.voteGranted()",
            "!reply.voteGranted()",
            "granted votes of its current term"),
        new Mistake(
            "counts a duplicated vote twice",
            "Set<String> votes = new HashSet<>()",
            "List<String> votes = new java.util.ArrayList<>()",
            "a majority of different members"),
        new Mistake(
            "forgets its vote when it follows a leader",
            "void followLeader() {",
            "void followLeader() { voter.votedFor = null;",
            "Only a higher term clears votedFor"),
        new Mistake(
            "follows the leader of an older term",
            "request.term() < currentTerm()",
            "false",
            "AppendEntries, rule 1"),
        new Mistake(
            "votes for a candidate with an outdated log",
            " || !isUpToDate",
            "",
            "Leader Completeness"),
        new Mistake(
            "skips the term in the consistency check",
            " || log.termAt(previousIndex) != previousTerm",
            "",
            "the consistency check"),
        new Mistake(
            "truncates the log without a conflict",
            " && log.termAt(index) != entry.term()",
            "",
            "Delete entries only at a conflict"),
        new Mistake(
            "takes a reply as an acknowledgement of the whole log",
            "reply.matchIndex(), Math::max",
            "log().lastIndex(), Math::max",
            "raise it only to the index in a successful reply"),
        new Mistake(
            "commits an entry of an earlier term by counting replicas",
            " && log.termAt(index) == currentTerm",
            "",
            "Figure 8"),
        new Mistake(
            "does not save its vote",
            "if (isGranted) {\n      save();",
            "if (isGranted) {",
            "Save the term and the vote before you send"),
        new Mistake(
            "acknowledges entries before it saves them",
            "save();\n    host.send(leader, new AppendReply(currentTerm(), true, index));",
            "host.send(leader, new AppendReply(currentTerm(), true, index)); save();",
            "Save the term and the log before you reply"),
        new Mistake(
            "installs an outdated snapshot",
            "snapshot.index() > commitIndex()",
            "snapshot.index() > log().snapshot().index()",
            "InstallSnapshot can arrive late"),
        new Mistake(
            "counts an AppendReply of an earlier term",
            "role != Role.LEADER || reply.term() != currentTerm()",
            "role != Role.LEADER",
            "Ignore an AppendReply of an older term"),
        new Mistake(
            "keeps matchIndex when it is elected again",
            "matchIndex.put(peer, 0)",
            "matchIndex.putIfAbsent(peer, 0)",
            "Reset matchIndex after each election"),
        new Mistake(
            "resets its timer when it refuses a vote",
            "if (isGranted) {",
            "resetElectionTimer(); if (isGranted) {",
            "only when it grants a vote"),
        new Mistake(
            "resets its timer for the leader of an older term",
            "void reject(String leader) {",
            "void reject(String leader) { resetElectionTimer();",
            "hears from the current leader"),
        new Mistake(
            "wins with half of the votes",
            "votes.size() > members / 2",
            "votes.size() >= (members + 1) / 2",
            "Half of them are not a majority"),
        new Mistake(
            "commits with half of the members",
            "stored.size() / 2 + 1",
            "(stored.size() + 1) / 2",
            "more than half of the members"),
        new Mistake(
            "keeps the entries after a conflicting snapshot",
            "log().termAt(snapshot.index()) == snapshot.term()",
            "true",
            "Otherwise discard the whole log"),
        new Mistake(
            "gives a snapshot the current term",
            "log().termAt(index), state",
            "currentTerm(), state",
            "the term of its last entry"));
  }

  @ParameterizedTest
  @MethodSource("classicMistakes")
  void classicMistakeIsExplained(Mistake mistake) throws Exception {
    assertThat(failureOf(Exercise.RAFT_LAB, mistake))
        .contains(mistake.message(), "with seed ", "The last events were", "picture: ");
  }

  @Test
  void failureShowsHowTwoLeadersCameAbout() throws Exception {
    assertThat(failureOf(Exercise.RAFT_LAB, TOO_FEW_VOTES))
        .contains(TOO_FEW_VOTES.message(), "were both elected leader", "is now LEADER");
  }

  @Test
  void persistenceIsToDoAfterTheFirstTwoPhases() throws Exception {
    Grade grade =
        gradeWith(Exercise.RAFT_LAB, "host.save(currentTerm(), voter.votedFor, log());", "");

    assertThat(grade.status()).as(grade.details()).isEqualTo(Status.TO_DO);
    assertThat(grade.details()).contains("Phase 2 (replication) passed.", "Phase 3 needs");
  }

  /** Such a snapshot breaks no rule about logs, so only the clients can notice it. */
  @Test
  void snapshotWithoutItsStateIsNotLinearizable() throws Exception {
    Mistake mistake =
        new Mistake(
            "loses the state",
            "termAt(index), state)",
            "termAt(index), Map.of())",
            "Linearizability");

    assertThat(failureOf(Exercise.select("RaftChaosTest").get(0), mistake))
        .contains(mistake.message());
  }

  @Test
  void lessonShowsTheDrawingOfTheSolution() throws Exception {
    Grade grade = Grader.grade(Exercise.RAFT_DRAWING, Exercise.RAFT_DRAWING.solution());

    assertThat(grade.details()).contains("target/raft/elections.svg");
    assertThat(CoursePageTest.week(8).resolveSibling("raft-elections.svg"))
        .hasSameTextualContentAs(Path.of("target/raft/elections.svg"));
  }

  /** Each variation maps pieces of the solution to their replacements. */
  static List<Named<Map<String, String>>> correctVariations() {
    return List.of(
        named(
            "a no-op on election",
            Map.of(
                "void becomeLeader() {",
                "void becomeLeader() { log().append(new Entry(currentTerm(), \"no-op\")); save();")),
        named("retries only on heartbeats", Map.of("replicateTo(follower);", "")),
        named(
            "batches of up to eight entries, on heartbeats",
            Map.of(
                "host.peers().forEach(this::replicateTo);\n    return true;",
                "return true;",
                "entriesFrom(previous + 1)",
                "entriesFrom(previous + 1).stream().limit(8).toList()")),
        named(
            "fast backtracking",
            Map.of(
                "false, 0)",
                "false, commitIndex())",
                "nextIndex.get(follower) - 1);",
                "Math.max(matchIndex.get(follower), reply.matchIndex()) + 1);")),
        named(
            "check-quorum, and a new timer when a member steps down",
            Map.of(
                "private int lastApplied;",
                    "private int lastApplied; private final Set<String> active = new HashSet<>();",
                "void becomeLeader() {",
                    "void becomeLeader() { active.clear(); resetElectionTimer();",
                "if (reply.success()) {", "active.add(follower); if (reply.success()) {",
                "if (term > currentTerm()) {",
                    "if (term > currentTerm()) { if (role != Role.FOLLOWER) resetElectionTimer();",
                "if (role == Role.LEADER) {\n      return;",
                    """
                    if (role == Role.LEADER) {
                      if (active.size() + 1 <= (host.peers().size() + 1) / 2) role = Role.FOLLOWER;
                      active.clear();
                      return;
                    """)));
  }

  /** The checks demand the paper's rules, and not the choices of our solution. */
  @ParameterizedTest
  @MethodSource("correctVariations")
  void correctVariationPasses(Map<String, String> changes) throws Exception {
    Grade grade = ChangedSolution.grade(Exercise.RAFT_LAB, changes, folder);

    assertThat(grade.status()).as(grade.details()).isEqualTo(Status.PASSED);
  }

  private String failureOf(Exercise exercise, Mistake mistake) throws Exception {
    Grade grade = gradeWith(exercise, mistake.right(), mistake.wrong());
    assertThat(grade.status()).as(grade.details()).isEqualTo(Status.FAILED);
    return grade.details();
  }

  private Grade gradeWith(Exercise exercise, String target, String replacement) throws Exception {
    return ChangedSolution.grade(exercise, Map.of(target, replacement), folder);
  }
}
