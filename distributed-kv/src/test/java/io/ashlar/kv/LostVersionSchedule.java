package io.ashlar.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.testkit.simulation.CrashKind;
import io.ashlar.testkit.simulation.Simulation;
import io.ashlar.testkit.simulation.SimulationCheck;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * A schedule that random faults hardly ever produce: a node with a fast clock writes, its only
 * other replica restarts empty, and the next write reaches just that replica and one that missed
 * the first write.
 */
final class LostVersionSchedule {
  private final Simulation simulation;
  private final SimulatedNodes nodes;

  private LostVersionSchedule(Simulation simulation) {
    this.simulation = simulation;
    this.nodes =
        new SimulatedNodes(simulation, 3, BucketOptions.ofDefaults(), BucketStorage.MEMORY);
  }

  static SimulationCheck check() {
    return SimulationCheck.of(simulation -> new LostVersionSchedule(simulation).run());
  }

  private void run() {
    assertThat(simulation.runUntil(nodes::areHealthy, Duration.ofSeconds(5))).isTrue();
    simulation.node("n0").clock().jump(Duration.ofSeconds(4));
    simulation.runFor(Duration.ofSeconds(1));
    simulation.network().partition(List.of("n0"), List.of("n2"));
    assertThat(call("n0", bucket -> bucket.putAsync("k", "first"))).isCompleted();

    simulation.network().partition(List.of("n0"), List.of("n1"));
    simulation.node("n1").crash(CrashKind.PROCESS_KILL);
    simulation.node("n1").restart();
    simulation.runFor(Duration.ofSeconds(1));
    CompletableFuture<?> second = call("n2", bucket -> bucket.putAsync("k", "second"));

    simulation.network().heal();
    assertThat(simulation.runUntil(nodes::haveConverged, Duration.ofSeconds(30))).isTrue();
    if (!second.isCompletedExceptionally()) {
      assertThat(call("n2", bucket -> bucket.getAsync("k"))).isCompletedWithValue("second");
    }
  }

  private <T> CompletableFuture<T> call(
      String name, Function<Bucket<String, String>, CompletableFuture<T>> call) {
    List<CompletableFuture<T>> result = new ArrayList<>();
    nodes.execute(name, () -> result.add(call.apply(nodes.incarnation(name).last())));
    simulation.runUntil(() -> !result.isEmpty() && result.get(0).isDone(), Duration.ofSeconds(10));
    return result.get(0);
  }
}
