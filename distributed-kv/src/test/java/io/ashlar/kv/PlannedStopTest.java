package io.ashlar.kv;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import ch.qos.logback.classic.Level;
import io.ashlar.conventions.LogCapture;
import io.ashlar.kv.generated.Scripts;
import io.ashlar.kv.generated.SimulatedNodes;
import io.ashlar.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Closing a node under load. {@code PlannedStops} draws whole deployments at random. */
class PlannedStopTest {
  private static final int ONE_WAY_MILLIS = 100;

  private final Simulation simulation = SimulatedNodes.simulation(1);
  private final SimulatedNodes nodes = new SimulatedNodes(simulation, 3, BucketStorage.MEMORY);

  private void simulate(Consumer<List<String>> script) {
    nodes.isClosable = true;
    try {
      nodes.form();
      nodes.call("n0", at -> at.conditional().getAsync("")).join();
      nodes.call("n0", at -> at.all().getAsync("")).join();
      simulation.runFor(Duration.ofSeconds(1));
      script.accept(nodes.founders);
    } finally {
      nodes.release();
    }
  }

  @Test
  void slowWritesOfAllNodesFinishAlthoughTheirProposerCloses() {
    simulate(names -> {
      for (String from : names) {
        names.forEach(
            to -> simulation.network().conditions(from, to, Scripts.delay(ONE_WAY_MILLIS)));
      }
      List<CompletableFuture<?>> writes = new ArrayList<>();
      for (int i = 0; i < 30; i++) {
        writes.add(putIfAbsent(names.get(i % names.size()), "early " + i));
      }
      simulation.runFor(Duration.ofMillis(ONE_WAY_MILLIS * 3 / 2));

      CompletableFuture<?> stopped = nodes.beginClose("n0");
      for (int i = 0; !stopped.isDone(); i++) {
        writes.add(putIfAbsent("n1", "late " + i));
        simulation.runFor(Duration.ofMillis(10));
      }
      simulation.runFor(Duration.ofSeconds(2));

      assertThat(writes).allSatisfy(write -> assertThat(write.getNow(null)).isEqualTo(true));
    });
  }

  private CompletableFuture<Boolean> putIfAbsent(String node, String key) {
    return nodes.begin(node, at -> at.conditional().putIfAbsentAsync(key, "value"));
  }

  @Test
  void frozenPeersDelayTheStopByAtMostTheTimeoutAndTwoSeconds() {
    simulate(names -> {
      simulation.node("n1").pause();
      simulation.node("n2").pause();
      CompletableFuture<Boolean> write = putIfAbsent("n0", "key");
      Duration start = simulation.elapsed();

      nodes.close("n0");

      assertThat(simulation.elapsed().minus(start)).isLessThan(Duration.ofMillis(5_100));
      assertThat(write).isCompletedExceptionally();
    });
  }

  @Test
  void peerThatAcknowledgesTooLateIsNamedInTheLog() {
    simulate(names -> {
      simulation.network().conditions("n0", "n1", Scripts.delay(1_200));
      simulation.network().conditions("n1", "n0", Scripts.delay(1_200));

      try (LogCapture log = LogCapture.of("io.ashlar.kv").quiet().level(Level.WARN)) {
        nodes.close("n0");

        assertThat(log.messages()).anyMatch(line -> line.contains("[n1] did not acknowledge"));
      }
    });
  }

  @Test
  void callOfSeveralStepsFinishesWhileLaterCallsAreRejected() {
    try (LocalCluster cluster = LocalCluster.inMemory("ada")) {
      KvNode ada = cluster.startAll().get(0);
      KvClient client = cluster.connect();
      SiblingBucket<String, String> carts =
          client.siblingBucket("carts", String.class, String.class);
      List<CompletableFuture<Void>> closing = new ArrayList<>();

      carts.merge(
          "eve",
          values -> {
            closing.add(CompletableFuture.runAsync(client::close));
            eventually(() -> assertThatIllegalStateException().isThrownBy(() -> carts.get("eve")));
            return "book";
          });
      closing.get(0).join();

      assertThat(ada.siblingBucket("carts", String.class, String.class).get("eve").values())
          .containsExactly("book");
    }
  }
}
