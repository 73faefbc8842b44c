package io.ashlar.raft.generated;

import static io.ashlar.testkit.Eventually.eventually;
import static io.ashlar.testkit.Eventually.eventuallyReaches;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ashlar.network.Cluster;
import io.ashlar.raft.LocalMembers;
import io.ashlar.raft.RaftNode;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.process.ChildJvm;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three processes, of which the leader is killed again and again while it counts.
 *
 * <p>A new leader continues after the last number that it knows. If a number was printed and then
 * lost, it would be counted and printed a second time.
 */
@Tag("generated")
class LeaderKillTest {
  private static final String[] NAMES = {"alpha", "beta", "gamma"};
  private static final int KILLS = Tier.select(1, 2, 50);
  private static final int KILLED = OS.WINDOWS.isCurrentOs() ? 1 : 128 + 9;

  @TempDir Path directory;

  private final String[] members = LocalMembers.members(NAMES);
  private final Map<String, ChildJvm> processes = new TreeMap<>();
  private final List<Long> acknowledged = new ArrayList<>();

  @AfterEach
  void killAll() {
    processes.values().forEach(ChildJvm::close);
  }

  @Test
  void noAcknowledgedWriteIsLostWhenLeadersAreKilledUnderLoad() {
    RandomGenerator random = RandomGenerator.getDefault();
    for (String name : NAMES) {
      start(name);
    }

    for (int kill = 1; kill <= KILLS; kill++) {
      String leader = awaitLeader(random.nextInt(100, 300));
      kill(leader);
      String next = awaitLeader(1);
      assertThat(next).isNotEqualTo(leader);
      start(leader);
    }
    awaitLeader(100);
    List.copyOf(processes.keySet()).forEach(this::kill);

    assertThat(acknowledged).doesNotHaveDuplicates().hasSizeGreaterThan(100 * KILLS);
    long newest = acknowledged.stream().mapToLong(Long::longValue).max().orElseThrow();
    assertThat(valueAfterRestart()).isGreaterThanOrEqualTo(newest);
  }

  private void start(String name) {
    processes.put(
        name,
        ChildJvm.builder(CountingMember.class)
            .jvmArguments("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1")
            .arguments(name, String.join(",", members), directory.toString())
            .start());
  }

  /** Waits until a process has acknowledged some more numbers than now, and returns its name. */
  private String awaitLeader(int numbers) {
    Map<String, Integer> before = acknowledgedCounts();
    Map<String, Integer> counts = before;
    while (true) {
      counts = awaitProgress(counts);
      for (String name : counts.keySet()) {
        if (counts.get(name) >= before.get(name) + numbers) {
          return name;
        }
      }
    }
  }

  /** Waits until any process has acknowledged another number, and returns the new counts. */
  private Map<String, Integer> awaitProgress(Map<String, Integer> counts) {
    eventually(() ->
        assertThat(acknowledgedCounts()).withFailMessage(this::describeStall).isNotEqualTo(counts));
    return acknowledgedCounts();
  }

  private Map<String, Integer> acknowledgedCounts() {
    Map<String, Integer> counts = new TreeMap<>();
    processes.forEach((name, process) -> counts.put(name, process.acknowledged().size()));
    return counts;
  }

  private String describeStall() {
    return "No member counts: " + processes.values().stream().map(ChildJvm::report).toList();
  }

  private void kill(String name) {
    ChildJvm process = processes.remove(name);
    assertThat(process.kill()).isEqualTo(KILLED);
    process.acknowledged().forEach(line -> acknowledged.add(Long.parseLong(line)));
  }

  private long valueAfterRestart() {
    CountingMember.Counter counter = new CountingMember.Counter();
    List<RaftNode> nodes = new ArrayList<>();
    for (String name : NAMES) {
      nodes.add(
          RaftNode.builder(Cluster.of(name, members).withDirectory(directory.resolve(name)))
              .stateMachine(name.equals(NAMES[0]) ? counter : new CountingMember.Counter())
              .build());
    }
    try {
      // Each member learns of everything that was committed, whichever of them leads.
      await()
          .atMost(Duration.ofSeconds(60))
          .until(() -> nodes.stream().anyMatch(node -> node.leadership().token().isPresent()));
      long committed =
          nodes.stream().mapToLong(node -> node.status().commitIndex()).max().orElseThrow();
      eventuallyReaches(committed, () -> nodes.get(0).status().appliedIndex());
      return counter.value;
    } finally {
      nodes.forEach(RaftNode::close);
    }
  }
}
