package io.ashlar.examples.course;

import java.nio.file.Path;
import java.util.List;

/**
 * A piece of homework. Its paths are relative to this module.
 *
 * @param name the class that the learner fills in
 * @param test the class that checks it
 */
record Exercise(int week, String name, String test) {
  static final List<Exercise> ALL =
      List.of(
          new Exercise(1, "SimpleRing", "HashRingTest"),
          new Exercise(1, "LeastBusy", "BalancingPolicyTest"),
          new Exercise(2, "TreeNode", "TreeNodeTest"),
          new Exercise(2, "SimpleLog", "WriteAheadLogTest"),
          new Exercise(3, "FrameDecoder", "FrameDecoderTest"),
          new Exercise(4, "SimpleLru", "EvictionPolicyTest"),
          new Exercise(5, "SnowflakeIds", "SnowflakeIdsTest"),
          new Exercise(6, "IdempotentConsumer", "IdempotentConsumerTest"),
          new Exercise(7, "SimpleBreaker", "SimpleBreakerTest"),
          new Exercise(8, "Voter", "VoterTest"),
          new Exercise(8, "Replica", "ReplicaTest"),
          new Exercise(8, "SimpleStore", "StoreTest"),
          new Exercise(9, "LatencyHistogram", "LatencyHistogramTest"),
          new Exercise(10, "ReplayGuard", "ReplayGuardTest"),
          new Exercise(11, "GeoHash", "GeoHashTest"),
          new Exercise(12, "TimelineMerge", "TimelineMergeTest"));

  /** Returns the exercises with this week number, class name or test name. */
  static List<Exercise> select(String word) {
    return ALL.stream()
        .filter(each -> List.of(String.valueOf(each.week), each.name, each.test).contains(word))
        .toList();
  }

  Path skeleton() {
    return Path.of("src/main/java/io/ashlar/examples/course/homework", name + ".java");
  }

  Path solution() {
    return Path.of("solutions", name + ".java");
  }
}
