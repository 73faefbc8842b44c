package io.ashlar.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Members with the default timeouts, in virtual time. */
class TimingTest {
  /** The ticks of a group once woke the event loop of the key-value store 100 times a second. */
  @Test
  void idleMembersWakeOnlyForHeartbeatsAndHousekeeping() {
    Set<String> wakeUps = new HashSet<>();
    VirtualGroup group =
        new VirtualGroup((node, builder) ->
            builder.ticker(() -> {
              long nanos = node.clock().ticker().getAsLong();
              wakeUps.add(node.name() + " " + nanos / 5_000_000);
              return nanos;
            }));
    group.put(group.leader(), "key", "value");
    group.run(1_000);
    wakeUps.clear();

    group.run(10_000);

    assertThat(wakeUps.size() / 3 / 10).as("wake-ups of a member in a second").isBetween(10, 30);
  }

  @Test
  void silentLeaderIsReplacedSoonAfterOneElectionTimeout() {
    VirtualGroup group = new VirtualGroup();
    for (int trial = 0; trial < 5; trial++) {
      String leader = group.leader();
      List<String> followers = group.followers();
      group.put(leader, "key", "value");

      group.simulation.node(leader).pause();
      group.run(950);
      assertThat(followers).noneMatch(name -> group.node(name).status().isLeader());
      group.run(400);

      assertThat(followers).anyMatch(name -> group.node(name).status().isLeader());
      group.simulation.node(leader).resume();
      group.run(1_000);
    }
  }

  @Test
  void pauseOfTheWholeMachineCausesNoElection() {
    VirtualGroup group = new VirtualGroup();
    long term = group.node(group.leader()).status().term();

    group.simulation.nodes().forEach(node -> node.pause());
    group.run(2_000);
    group.simulation.nodes().forEach(node -> node.resume());
    group.run(3_000);

    assertThat(group.node(group.leader()).status().term()).isEqualTo(term);
  }

  @Test
  @Tag("long")
  void electionSucceedsOnSlowDisks() {
    AtomicLong delay = new AtomicLong();
    VirtualGroup group =
        new VirtualGroup((node, options) ->
            options
                .electionTimeout(Duration.ofMillis(150))
                .executors(purpose ->
                    task ->
                        node.executor(purpose)
                            .schedule(
                                task,
                                purpose.equals("disk") ? delay.get() : 0,
                                TimeUnit.MILLISECONDS)));
    String first = group.leader();
    delay.set(400);

    group.kill(first);

    assertThat(group.leader()).isNotEqualTo(first);
  }

  @Test
  @Tag("long")
  void defaultTimeoutOutlastsAPauseOfTheLeader() {
    VirtualGroup group = new VirtualGroup();
    String leader = group.leader();
    long term = group.node(leader).status().term();

    group.simulation.node(leader).pause();
    group.run(800);
    group.simulation.node(leader).resume();
    group.run(3_000);

    assertThat(group.node(leader).status().term()).isEqualTo(term);
  }

  @Test
  @Tag("long")
  void leaderWithAHangingStateMachineIsReplaced() {
    Set<String> hanging = new HashSet<>();
    VirtualGroup group =
        new VirtualGroup((node, options) ->
            options.executors(purpose ->
                task -> {
                  if (!purpose.equals("state") || !hanging.contains(node.name())) {
                    node.executor(purpose).execute(task);
                  }
                }));
    String leader = group.leader();
    String follower = group.followers().get(0);
    hanging.add(leader);

    group.put(follower, "key", "value");

    assertThat(group.describe(leader)).contains("follows", "makes no progress");
  }
}
