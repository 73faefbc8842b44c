package io.ashlar.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.loadbalancer.LoadBalancerBuilder;
import io.ashlar.loadbalancer.policy.Policies;
import io.ashlar.resilience.bulkhead.Bulkhead;
import io.ashlar.rpc.SimulatedCluster.Store;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import io.ashlar.testkit.simulation.CrashKind;
import io.ashlar.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/**
 * One of two servers stops for 20 seconds, and the other one sheds what it cannot carry. The client
 * must not eject that survivor for its rejections, because it has no other server.
 */
class SurvivorTest {
  /** Each server can serve 50 calls a second. */
  private static final int CALLS_PER_SECOND = 75;

  private static final int PERMITS = 10;
  private static final int HANDLER_MILLIS = 200;

  @Seeds(value = 100, longTier = 10, quick = 2)
  void defaultBalancerFailsNoMoreCallsThanRoundRobin(SeededRandom random) {
    long seed = random.nextLong();

    long failed = failedCalls(seed, balancer -> balancer);
    long control =
        failedCalls(seed, balancer -> balancer.policy(Policies.roundRobin()).withoutBreaker());

    System.out.printf("%d failed calls, and %d with round robin%n", failed, control);
    long samplingError = Math.round(4 * Math.sqrt(2.0 * control));
    assertThat(failed).isLessThanOrEqualTo(control + samplingError);
  }

  private static long failedCalls(long seed, UnaryOperator<LoadBalancerBuilder> balancing) {
    SimulatedCluster cluster = new SimulatedCluster(seed);
    Simulation simulation = cluster.simulation;
    cluster.serverOptions = server -> server.shedder(shedder(simulation));
    cluster.delayMillis.putAll(Map.of("stopping", HANDLER_MILLIS, "survivor", HANDLER_MILLIS));
    cluster.startServer("stopping");
    cluster.startServer("survivor");
    cluster.startClient(client -> client.balancing(balancing));
    simulation.runFor(Duration.ofSeconds(1));
    cluster.publish("stopping", "survivor");
    simulation.runFor(Duration.ofSeconds(1));
    RandomGenerator arrivals = simulation.random("arrivals");

    call(cluster, arrivals, 5);
    simulation.node("stopping").crash(CrashKind.PROCESS_KILL);
    call(cluster, arrivals, 20);
    simulation.node("stopping").restart();
    call(cluster, arrivals, 40);
    simulation.runFor(Duration.ofMinutes(1));

    assertThat(cluster.calls).allMatch(CompletableFuture::isDone);
    return cluster.calls.stream().filter(CompletableFuture::isCompletedExceptionally).count();
  }

  /** Returns the shedder that the guide to operations recommends. */
  private static Bulkhead shedder(Simulation simulation) {
    return Bulkhead.builder(PERMITS)
        .targetDelay(Duration.ofMillis(5))
        .ticker(simulation.ticker())
        .scheduler(simulation.executor())
        .executor(simulation.executor())
        .build();
  }

  private static void call(SimulatedCluster cluster, RandomGenerator arrivals, int seconds) {
    Store store = cluster.client.service(Store.class);
    for (int call = 0; call < seconds * CALLS_PER_SECOND; call++) {
      cluster.clientNode.executor().execute(() -> cluster.calls.add(store.read(1)));
      cluster.simulation.runFor(
          Duration.ofNanos((long) (arrivals.nextExponential() * 1e9 / CALLS_PER_SECOND)));
    }
  }
}
