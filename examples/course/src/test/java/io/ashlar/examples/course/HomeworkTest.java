package io.ashlar.examples.course;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.ashlar.examples.course.Grader.Grade;
import io.ashlar.examples.course.Grader.Status;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks the homework itself. It runs only in CI, because learners change the skeletons. */
@Tag("long")
class HomeworkTest {
  private static final String ATOMIC_APPEND = "values.merge(key, text, String::concat);";

  /** Giving up the processor between the read and the write makes the lost update certain. */
  private static final Mistake LOST_UPDATE =
      new Mistake(
          ATOMIC_APPEND,
          """
          String old = values.getOrDefault(key, "");
          java.util.concurrent.locks.LockSupport.parkNanos(100_000);
          values.put(key, old + text);
          """,
          "was lost, which happens when two threads");

  /** The appends exclude each other, but a reader can see the gap between the two steps. */
  private static final Mistake HALF_WRITTEN_VALUE =
      new Mistake(
          ATOMIC_APPEND,
          """
          synchronized (key.intern()) {
            String old = values.remove(key);
            java.util.concurrent.locks.LockSupport.parkNanos(100_000);
            values.put(key, old == null ? text : old + text);
          }
          """,
          "stale or half-written value");

  @TempDir Path folder;

  /** A change to a solution, and words that the resulting failure must contain. */
  private record Mistake(String right, String wrong, String message) {}

  static List<Exercise> exercises() {
    return Exercise.ALL;
  }

  static List<Mistake> races() {
    return List.of(LOST_UPDATE, HALF_WRITTEN_VALUE);
  }

  static List<EmptyAnswer> emptyAnswers() throws IOException {
    List<EmptyAnswer> answers = new ArrayList<>();
    for (Exercise exercise : Exercise.ALL) {
      answers.addAll(EmptyAnswer.allOf(exercise));
    }
    return answers;
  }

  private static Mistake typicalMistake(Exercise exercise) {
    return switch (exercise.name()) {
      case "SimpleRing" -> new Mistake("ring.values()", "new int[0]", "beyond the last point");
      case "LeastBusy" -> new Mistake("fewestCalls = calls;", "", "Your P99");
      case "PhotoService" -> new Mistake("Fleet.withSpareZone(needed, 3)", "needed", "two zones");
      case "BPlusTree" -> new Mistake("next = right;", "", "old leaf links to the new one");
      case "SimpleLog" -> new Mistake("file.force(true);", "", "PowerLoss");
      case "LsmStore" -> new Mistake("log.sync();", "", "Sync the log before");
      case "QuorumNode" -> new Mistake(">= settings.w()", ">= 1", "have this write, and W is");
      case "FrameDecoder" -> new Mistake("length < 0 || ", "", "The length -1");
      case "SimpleLru" -> new Mistake("if (entries.remove(id))", "", "evicted a different key");
      case "SnowflakeIds" -> new Mistake("> lastMillis", "!= lastMillis", "clock went back");
      case "IdempotentConsumer" ->
          new Mistake("database.credit(", "database.commit(); database.credit(", "before call 3");
      case "SimpleBreaker" -> new Mistake("== State.CLOSED", "!= State.OPEN", "Only one probe");
      case "Voter" -> new Mistake("candidateLog.term() == ownLog.term()", "true", "older term");
      case "Replica" -> new Mistake(" && log.termAt(index) == currentTerm", "", "Figure 8");
      case "RaftMember" -> new Mistake(" || !reply.voteGranted()", "", "Election Safety");
      case "SimpleStore" -> LOST_UPDATE;
      case "LatencyHistogram" -> new Mistake("100 < total", "100 <= total", "P98 is still fast");
      case "ReplayGuard" ->
          new Mistake("(nonce, sentAtSeconds)", "(nonce, nowSeconds)", "again at 1301");
      case "GeoHash" -> new Mistake("bit % 2", "bit % 5 % 2", "second character");
      case "TimelineMerge" -> new Mistake("previous = newest.id();", "", "both pushed and pulled");
      default -> throw new AssertionError("Add a typical mistake for " + exercise.name());
    };
  }

  @ParameterizedTest
  @MethodSource("exercises")
  void skeletonFailsWithAHint(Exercise exercise) throws Exception {
    assertThat(check(exercise.name(), 1)).contains("to do", "Hint: ");
  }

  @ParameterizedTest
  @MethodSource("exercises")
  void solutionPassesAndIsShort(Exercise exercise) throws Exception {
    Grade grade = Grader.grade(exercise, exercise.solution());

    assertThat(grade.status()).as(grade.details()).isEqualTo(Status.PASSED);
    assertThat(Files.readAllLines(exercise.solution()))
        .hasSizeLessThan(exercise.isLab() ? 350 : 100);
  }

  @ParameterizedTest
  @MethodSource("exercises")
  void typicalMistakeIsExplained(Exercise exercise) throws Exception {
    Mistake mistake = typicalMistake(exercise);

    Grade grade =
        grade(
            exercise,
            Files.readString(exercise.solution()).replace(mistake.right(), mistake.wrong()));

    assertThat(grade.status()).as(grade.details()).isEqualTo(Status.FAILED);
    assertThat(grade.details()).contains(mistake.message());
  }

  /** Each of these breaks a rule that its exercise's Javadoc states. */
  static List<Arguments> brokenRules() {
    return List.of(
        arguments("LeastBusy", new Mistake("snapshot.available(i);", "i;", "not healthy")),
        arguments("LeastBusy", new Mistake("!rejected.test(index) && ", "", "idle but rejected")),
        arguments(
            "LeastBusy", new Mistake("rejected.test(index)", "rejected.test(i)", "and not i")),
        arguments("LeastBusy", new Mistake("best = Picker.NONE", "best = 0", "Picker.NONE")),
        arguments(
            "SimpleBreaker",
            new Mistake(
                "if (state == State.OPEN) {",
                "if (state == State.OPEN) { if (!isSuccess) openedAtMillis = nowMillis;",
                "must not restart it")),
        arguments(
            "SimpleRing",
            new Mistake("tailMap(keyHash)", "tailMap(keyHash, false)", "equals the point")),
        arguments(
            "SimpleRing",
            new Mistake(
                "ring.tailMap(keyHash).values()",
                "ring.headMap(keyHash, true).descendingMap().values()",
                "next point on the ring")),
        arguments("SnowflakeIds", new Mistake("== 1 << 12", "== (1 << 12) - 1", "sequence")),
        arguments(
            "LatencyHistogram",
            new Mistake(
                "seen * 100 < total * percent", "seen < total * percent / 100", "P1 of three")),
        arguments(
            "LatencyHistogram",
            new Mistake(
                "counts[bucket] + other.counts[bucket]",
                "Math.max(counts[bucket], other.counts[bucket])",
                "60 of 100")),
        arguments(
            "TimelineMerge",
            new Mistake(
                "Comparator.comparingLong(Head::id)",
                "Comparator.comparingDouble(Head::id)",
                "fit neither")),
        arguments(
            "Voter",
            new Mistake(
                "!votedFor.equals(candidate)", "votedFor != candidate", "compare it with equals")),
        arguments(
            "Voter",
            new Mistake(
                "      votedFor = null;",
                "if (candidateLog.term() >= ownLog.term()) votedFor = null;",
                "vote of the new term")),
        arguments(
            "ReplayGuard",
            new Mistake(
                "nonces.values().removeIf(timestamp -> timestamp < oldest);",
                "if (nonces.size() > 500) nonces.clear();",
                "Among other requests")),
        arguments(
            "PhotoService",
            new Mistake(
                "uploads, retention, 3", "uploads, Duration.ofDays(365), 3", "kept for ten days")));
  }

  @ParameterizedTest
  @MethodSource("brokenRules")
  void brokenRuleIsExplained(String name, Mistake mistake) throws Exception {
    Grade grade =
        ChangedSolution.grade(
            Exercise.select(name).get(0), Map.of(mistake.right(), mistake.wrong()), folder);

    assertThat(grade.status()).as(grade.details()).isEqualTo(Status.FAILED);
    assertThat(grade.details()).contains(mistake.message());
  }

  @ParameterizedTest
  @MethodSource("emptyAnswers")
  void solutionFailsIfOneMethodIsEmpty(EmptyAnswer answer) throws Exception {
    Grade grade = grade(answer.exercise(), answer.source());

    assertThat(grade.status()).as("%s%n%s", answer, grade.details()).isEqualTo(Status.FAILED);
  }

  @ParameterizedTest
  @MethodSource("races")
  void raceIsExplainedInOneSentence(Mistake race) throws Exception {
    Exercise store = Exercise.select("SimpleStore").get(0);

    Grade grade =
        grade(store, Files.readString(store.solution()).replace(race.right(), race.wrong()));

    assertThat(grade.details())
        .contains(race.message())
        .matches("StoreTest\\.isLinearizable\\(\\)\n  [^.\n]{1,160}\\.\n");
  }

  @Test
  void pagesShowWhatTheSolutionsPrint() throws Exception {
    for (String name : List.of("SimpleRing", "SimpleLru", "LsmFilterTest")) {
      Exercise exercise = Exercise.select(name).get(0);
      Path page =
          exercise.isLab()
              ? CoursePageTest.lab(exercise.subpackage())
              : CoursePageTest.week(exercise.week());

      assertThat(Files.readString(page))
          .contains(Grader.grade(exercise, exercise.solution()).details().lines().toList());
    }
  }

  @Test
  void showsCompilerErrors() throws Exception {
    Grade grade = grade(Exercise.select("Voter").get(0), "class Voter {");

    assertThat(grade.status()).isEqualTo(Status.DOES_NOT_COMPILE);
    assertThat(grade.details()).contains("Voter.java:1");
  }

  @Test
  void showsProgressWithoutArguments() throws Exception {
    assertThat(check("", 0)).contains("week 12  TimelineMerge", "0 of 20 passed");
  }

  @Test
  void rejectsAnUnknownExercise() throws Exception {
    assertThat(check("13", 2)).contains("no exercise '13'");
  }

  private Grade grade(Exercise exercise, String source) throws Exception {
    return ChangedSolution.grade(
        exercise, Map.of(ChangedSolution.read(exercise.solution()), source), folder);
  }

  private static String check(String selection, int exitCode) throws Exception {
    var output = new ByteArrayOutputStream();
    assertThat(CheckCommand.run(selection, new PrintStream(output))).isEqualTo(exitCode);
    return output.toString();
  }
}
