package io.ashlar.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RaftMetricsTest {
  @TempDir Path directory;

  @Test
  void reportsTheLeaderAndEachMembersProgress() {
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    try (TestCluster cluster = TestCluster.started(directory, "alpha", "beta", "gamma")) {
      String leader = cluster.awaitLeader().name();
      // snippet: metrics
      new RaftMetrics(cluster.node(leader)).bindTo(registry);
      // end
      cluster.write("one");

      await().until(() -> value(registry, "members.reached") == 3);
      assertThat(value(registry, "leader")).isEqualTo(1);
      assertThat(value(registry, "leader.known")).isEqualTo(1);
      assertThat(value(registry, "term")).isPositive();
      assertThat(value(registry, "commands")).isEqualTo(1);
      assertThat(value(registry, "candidacies")).isPositive();
      cluster.node(leader).snapshotAsync().join();
      assertThat(registry.get("ashlar.raft.snapshots").functionCounters())
          .extracting(counter -> counter.getId().getTag("outcome") + " " + counter.count())
          .containsExactlyInAnyOrder("success 1.0", "failure 0.0");
      await()
          .until(() -> registry.get("ashlar.raft.index").tag("of", "applied").gauge().value() >= 2);
      assertThat(registry.getMeters())
          .allSatisfy(meter -> assertThat(meter.getId().getTag("name")).isEqualTo(leader));
    }
  }

  @Test
  void showsThatThereIsNoLeader() {
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    try (TestCluster cluster = new TestCluster(directory, "alpha", "beta")) {
      new RaftMetrics(cluster.start("alpha")).bindTo(registry);

      assertThat(value(registry, "leader")).isZero();
      assertThat(value(registry, "leader.known")).isZero();
      assertThat(value(registry, "members.reached")).isEqualTo(1);
    }
  }

  private static double value(SimpleMeterRegistry registry, String name) {
    return registry.get("ashlar.raft." + name).meter().measure().iterator().next().getValue();
  }

  @Test
  void restartedMemberReplacesTheMetersOfTheClosedOne() {
    MeterRegistry registry = new SimpleMeterRegistry();
    try (TestCluster cluster = TestCluster.started(directory, "alone")) {
      new RaftMetrics(cluster.awaitLeader()).bindTo(registry);
      assertThat(registry.get("ashlar.raft.term").tag("cluster", "default").gauges()).hasSize(1);
    }

    assertThat(registry.getMeters()).isEmpty();
  }

  @Test
  @Tag("long")
  void metersOfTwoGroupsAreKeptApart() {
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    try (TestCluster orders = new TestCluster(directory.resolve("orders"), "a");
        TestCluster jobs = new TestCluster(directory.resolve("jobs"), "a")) {
      new RaftMetrics(orders.startIn("a", own -> own.withName("orders"))).bindTo(registry);
      new RaftMetrics(jobs.startIn("a", own -> own.withName("jobs"))).bindTo(registry);

      assertThat(registry.get("ashlar.raft.leader.known").gauges()).hasSize(2);
    }
  }

  @Test
  @Tag("long")
  void lagOfAFollowerAppearsInTheDescriptionAndTheMeters() {
    VirtualGroup group = new VirtualGroup();
    String leader = group.leader();
    String away = group.followers().get(0);
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    group
        .simulation
        .node(leader)
        .executor()
        .execute(() -> new RaftMetrics(group.node(leader)).bindTo(registry));
    group.kill(away);
    group.put(leader, "key", "value");
    group.run(1_000);

    assertThat(group.describe(leader)).containsPattern(away + " .*, lag [1-9]");
    assertThat(registry.get("ashlar.raft.follower.lag").tag("member", away).gauge().value())
        .isPositive();
    group.result(group.node(leader).client().changeAsync(MembershipChange.remove(away)));
    assertThat(registry.get("ashlar.raft.follower.lag").gauges()).hasSize(2);
  }
}
