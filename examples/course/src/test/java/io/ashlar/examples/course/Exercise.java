package io.ashlar.examples.course;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A piece of homework. Its paths are relative to this module.
 *
 * @param subpackage the package below {@code homework} to which the learner may add classes, or an
 *     empty string if the answer is a single file
 * @param name the class that the learner fills in
 * @param tests the classes that check it, one for each phase
 * @param prerequisites the other exercises whose answers it uses
 */
record Exercise(
    int week, String subpackage, String name, List<String> tests, List<String> prerequisites) {
  static final Exercise BTREE_LAB =
      new Exercise(
          2,
          "btree",
          "BPlusTree",
          List.of(
              "BTreeInsertionTest", "BTreeScanTest", "BTreeDeletionTest", "BTreeMillionKeysTest"),
          List.of());

  static final Exercise LSM_LAB =
      new Exercise(
          2,
          "lsm",
          "LsmStore",
          List.of("LsmLogTest", "LsmTablesTest", "LsmCompactionTest", "LsmFilterTest"),
          List.of("SimpleLog"));

  static final Exercise QUORUM_LAB =
      new Exercise(
          2,
          "quorum",
          "QuorumNode",
          List.of(
              "QuorumReplicasTest",
              "QuorumOverlapTest",
              "QuorumSiblingsTest",
              "QuorumRepairTest",
              "QuorumStaleReadTest"),
          List.of("SimpleRing"));

  static final Exercise RAFT_LAB =
      new Exercise(
          8,
          "",
          "RaftMember",
          List.of(
              "RaftElectionTest",
              "RaftReplicationTest",
              "RaftPersistenceTest",
              "RaftSnapshotTest",
              "RaftChaosTest"),
          List.of("Voter", "Replica"));

  static final Exercise BTREE_DRAWING = BTREE_LAB.checkedBy("BTreeDrawingTest");
  static final Exercise RAFT_DRAWING = RAFT_LAB.checkedBy("RaftDrawingTest");

  static final List<Exercise> ALL =
      List.of(
          new Exercise(1, "SimpleRing", "HashRingTest"),
          new Exercise(1, "LeastBusy", "BalancingPolicyTest"),
          new Exercise(1, "PhotoService", "PhotoServiceTest"),
          BTREE_LAB,
          new Exercise(2, "SimpleLog", "WriteAheadLogTest"),
          LSM_LAB,
          QUORUM_LAB,
          new Exercise(3, "FrameDecoder", "FrameDecoderTest"),
          new Exercise(4, "SimpleLru", "EvictionPolicyTest"),
          new Exercise(5, "SnowflakeIds", "SnowflakeIdsTest"),
          new Exercise(6, "IdempotentConsumer", "IdempotentConsumerTest"),
          new Exercise(7, "SimpleBreaker", "SimpleBreakerTest"),
          new Exercise(8, "Voter", "VoterTest"),
          new Exercise(8, "Replica", "ReplicaTest"),
          RAFT_LAB,
          new Exercise(8, "SimpleStore", "StoreTest"),
          new Exercise(9, "LatencyHistogram", "LatencyHistogramTest"),
          new Exercise(10, "ReplayGuard", "ReplayGuardTest"),
          new Exercise(11, "GeoHash", "GeoHashTest"),
          new Exercise(12, "TimelineMerge", "TimelineMergeTest"));

  Exercise(int week, String name, String test) {
    this(week, "", name, List.of(test), List.of());
  }

  /** Returns the exercises with this week number, class name or test name. */
  static List<Exercise> select(String word) {
    return ALL.stream()
        .filter(each ->
            List.of(String.valueOf(each.week), each.name).contains(word)
                || each.tests.contains(word))
        .map(each -> each.tests.contains(word) ? each.checkedBy(word) : each)
        .toList();
  }

  private Exercise checkedBy(String test) {
    return new Exercise(week, subpackage, name, List.of(test), prerequisites);
  }

  Path skeleton() {
    return Path.of("src/main/java/io/ashlar/examples/course/homework", subpackage, name + ".java");
  }

  Path solution() {
    return Path.of("solutions", subpackage, name + ".java");
  }

  /** Returns whether the learner builds a whole system in several phases. */
  boolean isLab() {
    return !subpackage.isEmpty() || !prerequisites.isEmpty();
  }

  /** Returns all files of an answer and of its prerequisites, given the file of its main class. */
  List<Path> sources(Path answer) throws IOException {
    List<Path> sources = new ArrayList<>();
    Path homework = answer.getParent();
    if (subpackage.isEmpty()) {
      sources.add(answer);
    } else {
      try (Stream<Path> files = Files.list(answer.getParent())) {
        files.filter(file -> file.toString().endsWith(".java")).sorted().forEach(sources::add);
      }
      homework = homework.getParent();
    }
    for (String prerequisite : prerequisites) {
      sources.add(homework.resolve(prerequisite + ".java"));
    }
    return sources;
  }
}
