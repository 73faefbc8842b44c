package io.ashlar.examples.course;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Named.named;

import io.ashlar.examples.course.Grader.Grade;
import io.ashlar.examples.course.Grader.Status;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that the quorum lab catches the classic mistakes, explains them, and passes other designs.
 */
@Tag("long")
class QuorumLabTest {
  @TempDir Path folder;

  static List<LabMistake> classicMistakes() {
    return List.of(
        new LabMistake(
            "takes the next names as replicas",
            1,
            Map.of(
                "ring.ownerIndex(hash, index -> !chosen.contains(index))",
                "(ring.ownerIndex(hash) + chosen.size()) % settings.nodes().size()"),
            "not neighbors on the ring"),
        new LabMistake(
            "stores a key on its coordinator",
            1,
            Map.of("puts.put(id, call);", "puts.put(id, call); host.store(key, List.of(version));"),
            "A coordinator need not be one of them"),
        new LabMistake(
            "gives all calls the same id",
            1,
            Map.of("long id = ++lastId;", "long id = 0;"),
            "as soon as W"),
        new LabMistake(
            "counts the reply to a write twice",
            2,
            Map.of(
                "call.replied().add(replica);",
                "call.replied().add(replica + call.replied().size());"),
            "Count each replica once"),
        new LabMistake(
            "counts the reply to a read twice",
            2,
            Map.of(
                "putIfAbsent(replica, versions)",
                "put(replica + \" \".repeat(call.replies().size()), versions)",
                "host.send(reply.getKey(),",
                "host.send(reply.getKey().strip(),"),
            "Count each replica once"),
        new LabMistake(
            "waits for a majority instead of R",
            2,
            Map.of(">= settings.r()", "> settings.n() / 2"),
            "R (for a get)"),
        new LabMistake(
            "waits for all replicas",
            2,
            Map.of(">= settings.w()", ">= settings.n()"),
            "as soon as W"),
        new LabMistake(
            "asks only a quorum",
            2,
            Map.of(
                "replicasOf(key).forEach(",
                "replicasOf(key).subList(0, request instanceof Write ? settings.w() : settings.r()).forEach("),
            "Ask all replicas"),
        new LabMistake(
            "has no timeout", 2, Map.of("expire(id, call.result());", ""), "Use host.schedule"),
        new LabMistake(
            "returns the last reply",
            2,
            Map.of("reconcile(call.replies().values())", "versions"),
            "reconcile the versions of all of them"),
        new LabMistake(
            "overwrites on a replica",
            2,
            Map.of(
                "reconcile(List.of(host.load(write.key()), write.versions()))", "write.versions()"),
            "Messages can overtake each other"),
        new LabMistake(
            "keeps the stored version in a tie",
            2,
            Map.of(".thenComparing(Version::value)", ""),
            "Break a tie of timestamps"),
        new LabMistake(
            "takes the incoming version in a tie",
            2,
            Map.of(".thenComparing(Version::value)", ".thenComparing(versions::indexOf)"),
            "Break a tie of timestamps"),
        new LabMistake(
            "takes concurrent versions for ordered ones",
            3,
            Map.of(
                "version.clock().compareWith(other.clock()) == VectorClock.Order.BEFORE",
                "version.timestamp() < other.timestamp() && version.clock().compareWith(other.clock()) != VectorClock.Order.AFTER"),
            "CONCURRENT ones stay"),
        new LabMistake(
            "increments the coordinator's counter",
            3,
            Map.of("context.increment(client)", "context.increment(host.name())"),
            "not the coordinator's"),
        new LabMistake(
            "ignores the context",
            3,
            Map.of("context.increment(client)", "VectorClock.empty().increment(client)"),
            "A new clock builds on the context"),
        new LabMistake(
            "returns the clock of one sibling as the context",
            3,
            Map.of("VectorClock::merge", "(first, second) -> second"),
            "Merge the clocks of all siblings"),
        new LabMistake(
            "keeps equal versions as siblings",
            3,
            Map.of(".distinct()", ""),
            "Keep one of equal versions"),
        new LabMistake("never repairs", 4, Map.of("repair(call, current);", ""), "still disagree"),
        new LabMistake(
            "ignores late replies",
            4,
            Map.of(
                "call.replies().size() >= settings.r()", "call.replies().size() == settings.r()"),
            "still disagree"),
        new LabMistake(
            "repairs with a new timestamp",
            4,
            Map.of(
                "call.key(), current));",
                "call.key(), current.stream().map(old -> new Version(old.value(), host.nowMillis(), old.clock())).toList()));"),
            "repairs only copy it"),
        new LabMistake(
            "repairs every replica",
            4,
            Map.of("!reply.getValue().containsAll(current)", "true"),
            "although the replicas agreed"));
  }

  @ParameterizedTest
  @MethodSource("classicMistakes")
  void classicMistakeIsExplained(LabMistake mistake) throws Exception {
    mistake.failureIn(Exercise.QUORUM_LAB, folder);
  }

  static List<Named<Map<String, String>>> correctVariations() {
    return List.of(
        named(
            "a replica that handles its own requests directly, and ties that go to the smaller value",
            Map.of(
                "replica -> host.send(replica, request)",
                "replica -> { if (replica.equals(host.name())) receive(replica, request); else host.send(replica, request); }",
                ".thenComparing(Version::value)",
                ".thenComparing(Version::value, Comparator.reverseOrder())")),
        named(
            "one retry of each request, and one repair at the timeout",
            Map.of(
                "replicasOf(key).forEach(replica -> host.send(replica, request));",
                "for (int delay : List.of(0, 300)) host.schedule(delay, () -> replicasOf(key).forEach(replica -> host.send(replica, request)));",
                "      repair(call, current);",
                "",
                "gets.put(id, call);",
                "gets.put(id, call); host.schedule(Settings.TIMEOUT_MILLIS, () -> repair(call, reconcile(call.replies().values())));")));
  }

  @ParameterizedTest
  @MethodSource("correctVariations")
  void correctVariationPasses(Map<String, String> changes) throws Exception {
    Grade grade = ChangedSolution.grade(Exercise.QUORUM_LAB, changes, folder);

    assertThat(grade.status()).as(grade.details()).isEqualTo(Status.PASSED);
  }

  @Test
  void pageShowsTheLostWriteAndTheStaleReadOfTheSolution() throws Exception {
    Grade grade = Grader.grade(Exercise.QUORUM_LAB, Exercise.QUORUM_LAB.solution());

    assertThat(grade.details()).contains("LAST_WRITE_WINS keeps [eggs]", "not linearizable");
    assertThat(Files.readString(CoursePageTest.lab("quorum")))
        .contains(grade.details().lines().filter(line -> !line.endsWith("passed.")).toList());
  }
}
