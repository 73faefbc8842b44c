package io.ashlar.testkit.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.testkit.random.Seeds;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SimulationTest {
  @Test
  void anHourPassesWithoutWaiting() {
    Simulation simulation = Simulation.of(1);
    List<Duration> rang = new ArrayList<>();
    simulation.executor().schedule(() -> rang.add(simulation.elapsed()), 1, TimeUnit.HOURS);

    simulation.runFor(Duration.ofHours(2));

    assertThat(rang).containsExactly(Duration.ofHours(1));
    assertThat(simulation.elapsed()).isEqualTo(Duration.ofHours(2));
    assertThat(simulation.ticker().getAsLong()).isEqualTo(Duration.ofHours(2).toNanos());
    assertThat(simulation.instantSource().instant()).isEqualTo("2026-01-01T02:00:00Z");
  }

  @Test
  void tasksOfOneInstantRunInTheOrderTheyWereGiven() {
    Simulation simulation = Simulation.of(1);
    List<Integer> ran = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      int number = i;
      simulation.executor().schedule(() -> ran.add(number), 5, TimeUnit.MILLISECONDS);
    }

    simulation.runUntilIdle(Duration.ofSeconds(1));

    assertThat(ran).isSorted().hasSize(100);
  }

  @Test
  void runsUntilAConditionHoldsOrTheLimitHasPassed() {
    Simulation simulation = Simulation.of(1);
    List<String> done = new ArrayList<>();
    simulation.executor().schedule(() -> done.add("done"), 3, TimeUnit.SECONDS);

    assertThat(simulation.runUntil(() -> !done.isEmpty(), Duration.ofSeconds(1))).isFalse();
    assertThat(simulation.elapsed()).isEqualTo(Duration.ofSeconds(1));
    assertThat(simulation.runUntil(() -> !done.isEmpty(), Duration.ofSeconds(9))).isTrue();
    assertThat(simulation.elapsed()).isEqualTo(Duration.ofSeconds(3));
  }

  @Test
  void aCanceledTimerDoesNotKeepTheSimulationBusy() {
    Simulation simulation = Simulation.of(1);
    simulation.executor().schedule(() -> {}, 1, TimeUnit.MILLISECONDS);
    simulation.executor().schedule(() -> {}, 30, TimeUnit.SECONDS).cancel(false);

    assertThat(simulation.runUntilIdle(Duration.ofSeconds(5))).isTrue();
    assertThat(simulation.elapsed()).isEqualTo(Duration.ofMillis(1));
  }

  /** Fails if Trace.add hashes the time together with an identity hash. */
  @Seeds(5)
  void theSameSeedTwiceGivesTheSameTrace(long seed) {
    SimulationResult first = SimulationCheck.of(SimulationTest::busyCluster).run(seed);
    SimulationResult second = SimulationCheck.of(SimulationTest::busyCluster).run(seed);

    assertThat(first.failure()).isNull();
    assertThat(first.events()).isGreaterThan(1_000);
    assertThat(second).isEqualTo(first);
  }

  /**
   * The same value on every JDK, and in every JVM start. Fails if nextExponential differs by one
   * part in a billion, as another JVM's {@code Math.log} might.
   */
  @Test
  @Tag("jdk")
  void theTraceOfASeedIsTheSameOnEveryJdk() {
    long hash = 17;
    for (long seed = 1; seed <= 10; seed++) {
      SimulationResult result = SimulationCheck.of(SimulationTest::busyCluster).run(seed);
      assertThat(result.failure()).isNull();
      hash = hash * 31 + result.traceHash();
    }

    assertThat(Long.toHexString(hash)).isEqualTo("451f6e460f7b7d6a");
  }

  @Test
  void differentSeedsTakeDifferentSchedules() {
    SimulationCheck check = SimulationCheck.of(SimulationTest::busyCluster);

    assertThat(check.run(1).traceHash()).isNotEqualTo(check.run(2).traceHash());
  }

  @Test
  void anExceptionInATaskEndsTheRun() {
    Simulation simulation = Simulation.of(1);
    simulation
        .executor()
        .execute(() -> {
          throw new IllegalArgumentException("broken");
        });

    assertThatThrownBy(() -> simulation.runFor(Duration.ofSeconds(1))).hasMessage("broken");
  }

  /** As in the JDK, and as {@link Simulation#runFor} says. */
  @Test
  void aTaskExceptionIsStoredInItsFuture() {
    Simulation simulation = Simulation.of(1);
    ScheduledFuture<?> task =
        simulation
            .executor()
            .schedule(
                () -> {
                  throw new IllegalArgumentException("broken");
                },
                1,
                TimeUnit.SECONDS);

    simulation.runFor(Duration.ofSeconds(2));

    assertThatThrownBy(task::get).hasCauseInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void rejectsReentrantRuns() {
    Simulation simulation = Simulation.of(1);
    simulation.executor().execute(() -> simulation.runFor(Duration.ofSeconds(1)));

    assertThatThrownBy(() -> simulation.runFor(Duration.ofSeconds(1)))
        .hasMessageContaining("runs already");
  }

  @Test
  void looksUpItsNodes() {
    Simulation simulation = Simulation.of(1);
    SimulatedNode node = simulation.addNode("a", n -> {});

    assertThat(simulation.node("a")).isSameAs(node);
    assertThat(simulation.nodes()).containsExactly(node);
    assertThatThrownBy(() -> simulation.node("b")).hasMessage("no node b, there are [a]");
    assertThatThrownBy(() -> simulation.addNode("a", n -> {})).hasMessageContaining("exists");
  }

  /** Fails if one of them leaves its text to Object: an address differs between runs. */
  @Test
  void toStringIsDeterministic() {
    Simulation simulation = Simulation.of(255);
    SimulatedNode node = simulation.addNode("a", n -> {});
    simulation.addNode("b", n -> {}).crash(CrashKind.POWER_LOSS);
    simulation.runFor(Duration.ofMillis(1_500));
    node.pause();
    node.clock().setDrift(200);
    node.clock().suspend();

    assertThat(simulation)
        .hasToString("Simulation[seed 0x00000000000000ff, 1.500000000s, nodes [a, b]]");
    assertThat(node).hasToString("SimulatedNode[a, paused, life 1]");
    assertThat(simulation.node("b")).hasToString("SimulatedNode[b, down, life 1]");
    assertThat(node.clock())
        .hasToString("NodeClock[a, 2026-01-01T00:00:01.500Z, drift 200 ppm, suspended]");
    node.resume();
    assertThat(node).hasToString("SimulatedNode[a, up, life 1]");
    assertThat(simulation.node("b").clock())
        .hasToString("NodeClock[b, 2026-01-01T00:00:01.500Z, drift 0 ppm]");
  }

  @Test
  void checksItsOptions() {
    Simulation simulation = Simulation.builder(1).epoch(Instant.EPOCH).traceCapacity(5_000).build();

    assertThat(simulation.instantSource().instant()).isEqualTo(Instant.EPOCH);
    assertThatThrownBy(() -> Simulation.builder(1).blockedAfter(Duration.ZERO))
        .hasMessageContaining("blockedAfter=PT0S");
    assertThatThrownBy(() -> Simulation.builder(1).blockedAfter(Duration.ofNanos(-1)))
        .hasMessageContaining("blockedAfter=PT-0.000000001S");
    assertThatThrownBy(() -> Simulation.builder(1).traceCapacity(-1))
        .hasMessageContaining("traceCapacity=-1");
    assertThatThrownBy(() -> simulation.runFor(Duration.ofSeconds(-1)))
        .hasMessageContaining("duration=PT-1S");
    assertThatThrownBy(() -> simulation.runFor(Duration.ofDays(4_000)))
        .hasMessageContaining("ten years");
  }

  /** Five nodes that gossip by messages and connections under every kind of fault. */
  static void busyCluster(Simulation simulation) {
    List<String> names = List.of("a", "b", "c", "d", "e");
    for (String name : names) {
      simulation.addNode(name, node -> gossip(node, names));
    }
    Swarm swarm = Swarm.draw(simulation.random("swarm"), EnumSet.allOf(FaultKind.class));
    simulation.faults().unleash(swarm, Duration.ofSeconds(20));
    simulation.runFor(Duration.ofSeconds(20));
  }

  private static void gossip(SimulatedNode node, List<String> names) {
    node.onMessage((from, message) -> {
      if (message.length > 10) {
        node.send(names.get(node.random().nextInt(names.size())), (from + "!").getBytes(UTF_8));
      }
    });
    node.listen(
        1,
        connection ->
            (c, bytes) -> {
              if (c.isOpen()) {
                c.send(bytes);
              }
            });
    node.executor()
        .scheduleAtFixedRate(
            () -> {
              String peer = names.get(node.random().nextInt(names.size()));
              node.send(peer, (node.name() + node.clock().instant()).getBytes(UTF_8));
              node.connect(peer, 1, (c, bytes) -> c.close()).send("hello".getBytes(UTF_8));
            },
            node.random().nextInt(100),
            100,
            TimeUnit.MILLISECONDS);
  }
}
