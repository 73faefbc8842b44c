package io.ashlar.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SimulatedNetworkTest {
  private final Simulation simulation = Simulation.of(1);
  private final SimulatedNetwork network = simulation.network();
  private final List<String> log = new ArrayList<>();
  private final SimulatedNode a = add("a");
  private final SimulatedNode b = add("b");
  private final SimulatedNode c = add("c");

  @Test
  void deliversACopyAfterTheLatency() {
    network.conditions(
        LinkConditions.ofDefaults().withLatency(Latency.constant(Duration.ofMillis(7))));
    byte[] message = number(1);
    simulation.runFor(Duration.ZERO);

    a.send("b", message);
    message[3] = 99;
    simulation.runFor(Duration.ofMillis(6));
    assertThat(log).isEmpty();
    simulation.runFor(Duration.ofMillis(1));

    assertThat(log).containsExactly("a>b 1");
    assertThat(network.sent()).isEqualTo(1);
    assertThat(network.delivered()).isEqualTo(1);
  }

  @Test
  void dropsDuplicatesAndDelaysMessagesAtTheConfiguredRates() {
    network.conditions(LinkConditions.ofDefaults().withLoss(0.2));
    network.conditions("a", "c", LinkConditions.ofDefaults().withDuplication(0.2));
    network.conditions(
        "b", "c", LinkConditions.ofDefaults().withReordering(0.2, Duration.ofSeconds(1)));
    simulation.runFor(Duration.ZERO);

    for (int i = 0; i < 1_000; i++) {
      a.send("b", number(i));
      a.send("c", number(i));
      b.send("c", number(i));
    }
    simulation.runFor(Duration.ofSeconds(5));

    assertThat(received("a>b")).hasSizeBetween(750, 850);
    assertThat(received("a>c")).hasSizeBetween(1_150, 1_250);
    assertThat(received("b>c")).hasSize(1_000);
    assertThat(simulation.faults().counts())
        .containsOnlyKeys(FaultKind.LOSS, FaultKind.DUPLICATION, FaultKind.REORDERING)
        .allSatisfy((kind, count) -> assertThat(count).isBetween(150, 250));
  }

  @Test
  void eachDeliveryOfADuplicatedMessageHasItsOwnArray() {
    network.conditions(LinkConditions.ofDefaults().withDuplication(1));
    simulation.runFor(Duration.ZERO);
    List<Integer> seen = new ArrayList<>();
    b.onMessage((from, message) -> {
      seen.add((int) message[0]);
      message[0] = 99;
    });
    byte[] sent = {7};

    a.send("b", sent);
    simulation.runFor(Duration.ofSeconds(1));

    assertThat(seen).containsExactly(7, 7);
    assertThat(sent).containsExactly(7);
    a.send("b", sent);
    sent[0] = 8;
    simulation.runFor(Duration.ofSeconds(1));
    assertThat(seen).containsExactly(7, 7, 7, 7);
  }

  @Test
  void aMessageToItselfGoesOverALinkLikeAnyOther() {
    network.conditions("a", "a", LinkConditions.ofDefaults().withLoss(0.5));
    simulation.runFor(Duration.ZERO);

    network.partition(List.of("a"), List.of("a", "b"));
    for (int i = 0; i < 1_000; i++) {
      a.send("a", number(i));
    }
    simulation.runFor(Duration.ofSeconds(1));

    assertThat(log).hasSizeBetween(450, 550);
  }

  @Test
  void randomLatencyReordersMessages() {
    simulation.runFor(Duration.ZERO);

    for (int i = 0; i < 50; i++) {
      a.send("b", number(i));
    }
    simulation.runFor(Duration.ofSeconds(1));

    assertThat(received("a>b")).hasSize(50).doesNotHaveDuplicates();
    assertThat(received("a>b").stream().map(line -> Integer.parseInt(line.substring(4))).toList())
        .isNotEqualTo(java.util.stream.IntStream.range(0, 50).boxed().toList());
  }

  @Test
  void aPartitionDropsMessagesInFlightUntilItEnds() {
    simulation.runFor(Duration.ZERO);
    a.send("b", number(1));
    Disturbance partition = network.partition(List.of("a"), List.of("b", "c"));
    a.send("b", number(2));
    b.send("a", number(3));
    b.send("c", number(4));
    simulation.runFor(Duration.ofSeconds(1));
    assertThat(log).containsExactly("b>c 4");

    partition.end();
    partition.end();
    a.send("b", number(5));
    simulation.runFor(Duration.ofSeconds(1));

    assertThat(partition.isEnded()).isTrue();
    assertThat(log).containsExactly("b>c 4", "a>b 5");
  }

  @Test
  void overlappingPartitionsEndSeparately() {
    simulation.runFor(Duration.ZERO);
    Disturbance first = network.partition(List.of("a"), List.of("b"));
    network.partition(List.of("a"), List.of("b", "a"));

    first.end();
    a.send("b", number(1));
    simulation.runFor(Duration.ofSeconds(1));
    assertThat(log).isEmpty();

    network.heal();
    a.send("b", number(2));
    simulation.runFor(Duration.ofSeconds(1));
    assertThat(log).containsExactly("a>b 2");
  }

  @Test
  void aOneWayPartitionLetsTheResponsesThrough() {
    simulation.runFor(Duration.ZERO);
    network.partitionOneWay(List.of("a"), List.of("b"));

    a.send("b", number(1));
    b.send("a", number(2));
    simulation.runFor(Duration.ofSeconds(1));

    assertThat(log).containsExactly("b>a 2");
  }

  @Test
  void aSlowLinkMultipliesTheLatency() {
    network.conditions(
        LinkConditions.ofDefaults().withLatency(Latency.constant(Duration.ofMillis(10))));
    simulation.runFor(Duration.ZERO);
    Disturbance slow = network.slow("a", "b", 50);
    a.send("b", number(1));
    simulation.runFor(Duration.ofMillis(499));
    assertThat(log).isEmpty();
    simulation.runFor(Duration.ofMillis(1));
    assertThat(log).hasSize(1);

    slow.end();
    a.send("b", number(2));
    simulation.runFor(Duration.ofMillis(10));

    assertThat(log).hasSize(2);
  }

  @Test
  void aPausedLinkDeliversItsBacklogWhenThePauseEnds() {
    simulation.runFor(Duration.ZERO);
    Disturbance pause = network.pause("a", "b");
    Disturbance another = network.pause("a", "b");
    a.send("b", number(1));
    a.send("b", number(2));
    b.send("a", number(3));
    simulation.runFor(Duration.ofSeconds(9));
    another.end();
    simulation.runFor(Duration.ofSeconds(1));
    assertThat(log).containsExactly("b>a 3");

    pause.end();
    simulation.runFor(Duration.ZERO);

    assertThat(log).hasSize(3).contains("a>b 1", "a>b 2");
  }

  @Test
  void messagesQueueWhenBandwidthIsLimited() {
    network.conditions(
        LinkConditions.ofDefaults()
            .withLatency(Latency.constant(Duration.ZERO))
            .withBytesPerSecond(400));
    simulation.runFor(Duration.ZERO);

    for (int i = 0; i < 10; i++) {
      a.send("b", number(i));
    }
    simulation.runFor(Duration.ofMillis(55));

    assertThat(log).hasSize(5);
  }

  @Test
  void nodeOrderDoesNotAffectTheRun() {
    long hash = 0;
    for (List<String> order : List.of(List.of("a", "b", "c"), List.of("c", "b", "a"))) {
      Set<String> names = new LinkedHashSet<>(order);
      Simulation world = Simulation.of(5);
      for (String name : List.of("a", "b", "c", "d")) {
        world.addNode(name, node -> {});
      }
      world.runFor(Duration.ZERO);
      world.faults().targets(names);
      world.faults().unleash(Swarm.draw(world.random("swarm"), allKinds()), Duration.ofMinutes(1));
      world.network().pause("d", "a");
      world.network().partition(names, Set.of("d")).end();
      world.runFor(Duration.ofMinutes(1));
      assertThat(world.faults().applied()).isNotEmpty();
      assertThat(hash).isIn(0L, world.trace().hash());
      hash = world.trace().hash();
    }
  }

  @Test
  void messageRandomnessIsIndependentOfOtherTraffic() {
    LinkConditions lossy = LinkConditions.ofDefaults().withLoss(0.5);
    network.conditions(lossy);
    simulation.runFor(Duration.ZERO);
    for (int i = 0; i < 100; i++) {
      a.send("b", number(i));
      a.send("c", number(i));
    }
    simulation.runFor(Duration.ofSeconds(1));
    List<String> withTraffic = received("a>b");

    Simulation quiet = Simulation.of(1);
    quiet.network().conditions(lossy);
    List<String> alone = new ArrayList<>();
    SimulatedNode sender = quiet.addNode("a", node -> {});
    quiet.addNode(
        "b",
        node ->
            node.onMessage(
                (from, message) -> alone.add("a>b " + ByteBuffer.wrap(message).getInt())));
    quiet.runFor(Duration.ZERO);
    for (int i = 0; i < 100; i++) {
      sender.send("b", number(i));
    }
    quiet.runFor(Duration.ofSeconds(1));

    assertThat(alone).isEqualTo(withTraffic).hasSizeBetween(30, 70);
  }

  @Test
  void sampledLatenciesStayWithinTheirBounds() {
    Latency exponential = Latency.exponential(Duration.ofMillis(1), Duration.ofMillis(2));
    Latency uniform = Latency.uniform(Duration.ofMillis(1), Duration.ofMillis(3));
    long total = 0;
    for (int i = 0; i < 10_000; i++) {
      total += exponential.nanos(simulation.random("e").fork(i));
      assertThat(uniform.nanos(simulation.random("u").fork(i))).isBetween(1_000_000L, 3_000_000L);
    }

    assertThat(total / 10_000).isBetween(2_900_000L, 3_100_000L);
    assertThatThrownBy(() -> Latency.uniform(Duration.ofMillis(3), Duration.ofMillis(1)))
        .hasMessageContaining("shortest=PT0.003S");
  }

  /** Fails if a law is a lambda, whose text is an address: poison in a note of the trace. */
  @Test
  void conditionsHaveTheSameTextInEveryRun() {
    Duration second = Duration.ofSeconds(1);

    assertThat(LinkConditions.ofDefaults())
        .hasToString(
            "LinkConditions[latency=uniform from 0.000200000s to 0.001000000s, loss=0.0,"
                + " duplication=0.0, reordering=0.0, holdBack=PT0.1S, bytesPerSecond=0,"
                + " splitting=0.5]");
    assertThat(Latency.constant(second)).hasToString("constant 1.000000000s");
    assertThat(Latency.exponential(second, second))
        .hasToString("exponential from 1.000000000s, mean 1.000000000s more");
  }

  @Test
  void rejectsImpossibleConditions() {
    LinkConditions good = LinkConditions.ofDefaults();

    assertThatThrownBy(() -> good.withLoss(1.1)).hasMessageContaining("loss=1.1");
    assertThatThrownBy(() -> good.withDuplication(-0.1)).hasMessageContaining("duplication=-0.1");
    assertThatThrownBy(() -> good.withSplitting(2)).hasMessageContaining("splitting=2.0");
    assertThatThrownBy(() -> good.withReordering(0.5, Duration.ofSeconds(-1)))
        .hasMessageContaining("holdBack=PT-1S");
    assertThatThrownBy(() -> good.withBytesPerSecond(-1)).hasMessageContaining("-1");
    assertThatThrownBy(() -> network.slow("a", "b", 0)).hasMessageContaining("factor=0");
    assertThatThrownBy(() -> network.slow("a", "b", 1_000_001)).hasMessageContaining("1000001");
  }

  private static Set<FaultKind> allKinds() {
    return java.util.EnumSet.allOf(FaultKind.class);
  }

  private SimulatedNode add(String name) {
    return simulation.addNode(
        name,
        node ->
            node.onMessage((from, message) ->
                log.add(from + ">" + name + " " + ByteBuffer.wrap(message).getInt())));
  }

  private List<String> received(String link) {
    return log.stream().filter(line -> line.startsWith(link)).toList();
  }

  private static byte[] number(int number) {
    return ByteBuffer.allocate(4).putInt(number).array();
  }
}
