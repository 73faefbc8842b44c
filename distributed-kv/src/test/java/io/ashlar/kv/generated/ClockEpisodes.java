package io.ashlar.kv.generated;

import static io.ashlar.kv.generated.SimulatedNodes.CLIENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.kv.ClockSkewException;
import io.ashlar.kv.generated.Ledger.Change;
import io.ashlar.kv.generated.Ledger.Key;
import io.ashlar.kv.topology.Model;
import io.ashlar.testkit.simulation.CrashKind;
import io.ashlar.testkit.simulation.NodeClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Episodes in which the clock of one process is wrong. */
final class ClockEpisodes {
  private static final Duration SHORT_LIFE = Duration.ofSeconds(3);
  private static final Duration LONG_LIFE = Duration.ofMinutes(30);

  /** What else happens while the clock is wrong. */
  enum Circumstance {
    NO_OTHER_FAULT,
    ANOTHER_NODE_IS_DOWN,
    WRONG_CLOCK_IS_CUT_OFF,
    WRONG_CLOCK_STARTS_FIRST
  }

  private ClockEpisodes() {}

  /** Values expire on time, and never early, whatever one clock says. */
  static void wrongClock(Stage stage) {
    stage.founders = stage.replicas;
    Circumstance circumstance = stage.inTurn(List.of(Circumstance.values()));
    stage.simulation.reached(circumstance.name());
    if (circumstance == Circumstance.WRONG_CLOCK_STARTS_FIRST) {
      stage.onDisk();
    } else if (circumstance != Circumstance.NO_OTHER_FAULT) {
      stage.backgrounds.remove(Background.MOVE); // With a second fault, some reads may then fail.
    }
    stage.form();
    List<String> members = stage.shuffled(stage.nodes.members());
    String victim =
        circumstance == Circumstance.NO_OTHER_FAULT
            ? stage.any(List.of(members.get(0), CLIENT))
            : members.get(0);
    stage.ledger.timeToLive = LONG_LIFE;
    List<Key> keys = stage.fill(6);
    Duration error = Duration.ofHours(2);
    switch (circumstance) {
      case NO_OTHER_FAULT -> {
        stage
            .simulation
            .node(victim)
            .clock()
            .jump(stage.random.nextBoolean() ? error : error.negated());
        expireOnTime(stage, victim);
      }
      case ANOTHER_NODE_IS_DOWN -> {
        stage.crash(members.get(1), CrashKind.PROCESS_KILL);
        for (Duration jump : List.of(error.negated(), error.multipliedBy(2))) {
          stage.simulation.node(victim).clock().jump(jump);
          stage.run(
              jump.isNegative() ? 11_000 : 1_000); // Others remember a later time for a while.
          useAll(stage, Stage.without(stage.processes(), List.of(members.get(1))));
        }
        stage.start(members.get(1));
      }
      case WRONG_CLOCK_IS_CUT_OFF -> {
        stage.isolate(List.of(victim));
        if (stage.random.nextBoolean()) {
          members.forEach(name -> stage.simulation.network().resetConnections(victim, name));
        }
        stage.simulation.node(victim).clock().jump(error);
        stage.run(1_000);
        Key key = keys.get(Model.LAST_WRITE_WINS.ordinal());
        String value =
            stage.await(
                stage.nodes.begin(victim, at -> at.last().withQuorums(1, 1).getAsync(key.name())));
        stage.ledger.requirePossible(
            "a node that is cut off", key, Stream.ofNullable(value).toList());
        assertThat(
                stage.nodes.call(
                    victim, at -> at.last().withQuorums(1, 1).putAsync("future", "value")))
            .isCompletedExceptionally();
        stage.simulation.network().heal();
      }
      case WRONG_CLOCK_STARTS_FIRST -> {
        members.forEach(name -> stage.crash(name, CrashKind.PROCESS_KILL));
        stage.simulation.node(victim).clock().jump(error);
        for (String name : members) {
          stage.start(name);
          stage.run(1_500);
        }
      }
    }
    stage.reconnect();
    useAll(stage, stage.processes());
    stage.run(1_000);
  }

  /** A client reaches the replicas of some keys, but too few nodes for a majority of clocks. */
  static void fewClocks(Stage stage) {
    stage.replicas = 3;
    stage.founders = 5;
    stage.partitions = 4;
    stage.clientOptions = client -> client.timeout(Duration.ofMillis(200));
    stage.form();
    stage.ledger.timeToLive = LONG_LIFE;
    List<Key> keys = stage.fill(6);
    List<String> reached = stage.shuffled(stage.ledger.replicasOf(keys.get(0))).subList(0, 2);
    List<String> others = Stage.without(stage.nodes.members(), reached);
    stage.cut(List.of(CLIENT), others);
    others.forEach(name -> stage.simulation.network().resetConnections(CLIENT, name));
    NodeClock clock = stage.simulation.node(stage.inTurn(List.of(CLIENT, reached.get(0)))).clock();
    if (stage.random.nextBoolean()) {
      stage.restart(CLIENT, CrashKind.PROCESS_KILL); // It then remembers no confirmed time.
    }
    for (int hours : List.of(-2, 4)) {
      clock.jump(Duration.ofHours(hours));
      stage.run(hours < 0 ? 11_000 : 500);
      stage.attempt(keys, key -> stage.ledger.beginRead(CLIENT, key));
      stage.attempt(keys, key -> stage.ledger.beginWrite(CLIENT, key, Change.PUT));
      stage.read(others.get(0), keys);
    }
  }

  /**
   * Each process writes values with a time to live, unless it distrusts its clock, and reads all.
   */
  private static void useAll(Stage stage, List<String> processes) {
    List<Key> shared = stage.ledger.newKeys(2);
    for (String process : stage.shuffled(processes)) {
      stage.write(process, stage.ledger.newKeys(1), Change.PUT);
      assertThat(stage.attempt(shared, key -> stage.ledger.beginWrite(process, key, Change.PUT)))
          .allMatch(ClockSkewException.class::isInstance);
    }
    for (String process : processes) {
      stage.read(process, stage.ledger.keys());
      stage.scan(process);
    }
  }

  private static void expireOnTime(Stage stage, String victim) {
    stage.run(stage.any(List.of(0, 600)));
    stage.ledger.timeToLive = null;
    List<Key> keys =
        stage.fillThrough(stage.any(Stage.without(stage.processes(), List.of(victim))), 9).stream()
            .filter(key -> key.model() != Model.SIBLINGS)
            .toList();
    stage.ledger.timeToLive = SHORT_LIFE;
    Duration start = stage.simulation.elapsed();
    List<Key> expiring = new ArrayList<>();
    for (Key key : keys) {
      String process = stage.any(List.of(victim, stage.any(stage.processes())));
      if (stage.await(stage.ledger.beginWrite(process, key, Change.PUT)) == null) {
        expiring.add(key);
      }
    }
    stage.await(
        stage.nodes.begin(CLIENT, at -> at.conditional().putAsync("code", "1", SHORT_LIFE)));
    Duration end = stage.simulation.elapsed();
    stage.simulation.runFor(start.plus(SHORT_LIFE).minus(end).minusMillis(100));
    stage.processes().forEach(process -> stage.read(process, keys));
    stage.simulation.runUntil(
        () -> stage.simulation.elapsed().compareTo(end.plus(SHORT_LIFE).plusMillis(20)) > 0,
        SHORT_LIFE);
    assertThat(
            stage.<Boolean>blocking(CLIENT, at -> at.conditional().compareAndDelete("code", "1")))
        .as("whether an expired value has met a condition")
        .isFalse();
    for (String process : stage.processes()) {
      for (Key key : expiring) {
        assertThat(stage.<String>blocking(process, at -> at.bucketOf(key.model()).get(key.name())))
            .as("a value after its time to live")
            .isNull();
        stage.simulation.reached("a value has expired");
      }
      stage.scan(process);
    }
    stage.ledger.timeToLive = LONG_LIFE;
  }

  /** A clock is ahead, but within the limit. A process that has read its write can overwrite it. */
  static void clockAhead(Stage stage) {
    stage.form();
    List<String> processes = stage.shuffled(stage.processes());
    String ahead = processes.get(0);
    stage
        .simulation
        .node(ahead)
        .clock()
        .jump(Duration.ofMillis(stage.random.nextInt(1_000, 4_000)));
    stage.run(300);
    for (String other : processes.subList(1, 3)) {
      List<Key> keys = stage.ledger.newKeys(6);
      stage.change(ahead, keys);
      stage.write(ahead, keys.subList(0, 3), Change.PUT);
      stage.read(other, keys);
      stage.change(other, keys.subList(0, 3));
    }
    stage.ledger.timeToLive = SHORT_LIFE;
    List<Key> expiring = stage.fillThrough(processes.get(1), 2);
    stage.run(2_600);
    stage.read(ahead, expiring);
    stage.run(800);

    // The writes of one process stay in order if its clock steps back.
    stage.ledger.timeToLive = null;
    List<Key> keys = stage.fillThrough(ahead, 3);
    stage.simulation.node(ahead).clock().jump(Duration.ofSeconds(-1));
    stage.change(ahead, keys);
  }
}
