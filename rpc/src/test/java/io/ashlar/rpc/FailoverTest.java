package io.ashlar.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.ashlar.loadbalancer.policy.Policies;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.Outcome;
import io.ashlar.resilience.retry.RetryBudget;
import io.ashlar.rpc.SimulatedCluster.Store;
import io.ashlar.testkit.process.FreePorts;
import io.ashlar.testkit.simulation.CrashKind;
import io.ashlar.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Servers that fail, join, leave or respond slowly, in virtual time. */
class FailoverTest {
  private final SimulatedCluster cluster = new SimulatedCluster();
  private final Simulation simulation = cluster.simulation;

  /** A machine without power resets no connection: only the keep-alive notices its end. */
  @Test
  void callsSucceedWithFewRetriesWhileOneOfThreeServersIsGone() {
    cluster.startThree(options -> options.keepAlive(Duration.ofMillis(300)));
    simulation
        .executor()
        .schedule(
            () -> simulation.node("b").crash(CrashKind.POWER_LOSS), 500, TimeUnit.MILLISECONDS);

    cluster.callFor(Duration.ofSeconds(60), true);

    assertThat(cluster.calls).allSatisfy(call -> assertThat(call).isCompleted());
    double perCall = (double) cluster.attempts() / cluster.calls.size();
    System.out.printf("%.3f attempts per call%n", perCall);
    assertThat(perCall).isGreaterThan(1.0).isLessThanOrEqualTo(1.10);
  }

  @Test
  void newServerGetsItsShareWithoutARestartOfTheClient() {
    cluster.startThree(options -> options);
    cluster.callFor(Duration.ofSeconds(1), false);
    cluster.startServer("d");
    simulation.runFor(Duration.ofSeconds(1));
    cluster.publish("a", "b", "c", "d");
    cluster.executions.clear();

    cluster.callFor(Duration.ofSeconds(4), false);

    assertThat(cluster.executions.get("d")).isBetween(90, 110);
    assertThat(cluster.calls).allSatisfy(call -> assertThat(call).isCompleted());
  }

  @Test
  void removedServerGetsNoFurtherCalls() {
    cluster.startThree(options -> options);
    cluster.callFor(Duration.ofSeconds(1), false);
    cluster.publish("a", "c");
    simulation.runFor(Duration.ofMillis(100));
    cluster.executions.clear();

    cluster.callFor(Duration.ofSeconds(1), false);

    assertThat(cluster.executions).containsOnlyKeys("a", "c");
    assertThat(cluster.client.describe()).doesNotContain("b at");
  }

  /** Its registry forgets a server before the server has finished its work. */
  @Test
  void callsToARemovedServerStillEnd() {
    cluster.startThree(options -> options);
    cluster.delayMillis.putAll(Map.of("a", 5_000, "b", 5_000, "c", 5_000));
    Store store = cluster.client.service(Store.class);
    cluster
        .clientNode
        .executor()
        .execute(() -> {
          for (int i = 0; i < 9; i++) {
            cluster.calls.add(store.write(i));
          }
        });
    simulation.runFor(Duration.ofSeconds(1));
    cluster.publish("a", "c");

    simulation.runFor(Duration.ofSeconds(6));

    assertThat(cluster.calls).hasSize(9).allSatisfy(call -> assertThat(call).isCompleted());
    assertThat(cluster.calls).anyMatch(call -> call.join().equals("b"));
  }

  /** A timer notices a deadline up to a tick late, and each further connection would add a tick. */
  @Test
  void overdueCallIsNotPassedFromConnectionToConnection() {
    cluster.serverOptions = options -> options.maxCalls(1);
    cluster.startThree(options -> options);
    cluster.delayMillis.putAll(Map.of("a", 5_000, "b", 5_000, "c", 5_000));
    callEachServer(Duration.ofSeconds(10));
    callEachServer(Duration.ofMillis(100)); // These wait at the client, behind the first ones.
    simulation.runFor(Duration.ofMillis(100).plusNanos(1_000));
    assertThat(cluster.calls).noneMatch(CompletableFuture::isDone);

    cluster.publish("b", "c");
    simulation.runFor(Duration.ofNanos(1_000));

    assertThat(cluster.calls).filteredOn(CompletableFuture::isCompletedExceptionally).hasSize(1);
  }

  private void callEachServer(Duration timeout) {
    Store store = cluster.client.service(Store.class);
    Deadline deadline = Deadline.after(timeout, cluster.clientNode.clock().ticker());
    for (int i = 0; i < 3; i++) {
      cluster
          .clientNode
          .executor()
          .execute(() -> cluster.calls.add(deadline.call(() -> store.write(1))));
    }
  }

  @Test
  void hedgeGoesToAnotherServer() {
    cluster.startThree(options ->
        options.hedge(hedge ->
            hedge
                .after(Duration.ofMillis(50))
                .budget(
                    RetryBudget.builder()
                        .perSuccess(1)
                        .capacity(1_000)
                        .oneFreeEvery(Duration.ZERO)
                        .build())));
    cluster.delayMillis.put("b", 1_000);

    cluster.callFor(Duration.ofSeconds(3), true);

    assertThat(cluster.calls).allSatisfy(call -> assertThat(call).isCompleted());
    assertThat(cluster.calls).noneMatch(call -> call.join().equals("b"));
    assertThat(cluster.executions.get("b")).isPositive();
  }

  @Test
  void onlyTheFirstAttemptOfAHedgedCallGoesToAnEjectedServer() {
    cluster.startThree(options ->
        options
            .hedge(hedge -> hedge.after(Duration.ofMillis(10)))
            .balancing(balancer -> balancer.breaker(each -> each.openWait(Duration.ofHours(1)))));
    cluster.publish("a", "b");
    cluster.delayMillis.putAll(Map.of("a", 50, "b", 50));
    simulation.runFor(Duration.ofMillis(100));
    for (int i = 0; i < 5; i++) {
      cluster.client.engine().balancer().leaseEndpoint("b").orElseThrow().close(Outcome.FAILURE);
    }

    cluster.callFor(Duration.ofMillis(50), true);
    assertThat(cluster.executions).containsOnlyKeys("a");

    simulation.node("a").crash(CrashKind.PROCESS_KILL);
    simulation.runFor(Duration.ofMillis(100));
    long attemptsBefore = cluster.attempts();
    cluster.delayMillis.put("b", 1);
    cluster.callFor(Duration.ofMillis(50), true);

    assertThat(cluster.calls).allSatisfy(call -> assertThat(call).isCompleted());
    assertThat(cluster.executions).containsEntry("b", 5);
    assertThat(cluster.attempts() - attemptsBefore).isEqualTo(5);
  }

  @Test
  void hedgedCallsAreAlsoRetried() {
    cluster.startThree(options -> options.hedge(hedge -> hedge.after(Duration.ofSeconds(1))));
    cluster.delayMillis.putAll(Map.of("a", 50, "b", 50, "c", 50));
    simulation
        .executor()
        .schedule(
            () -> simulation.node("b").crash(CrashKind.PROCESS_KILL), 500, TimeUnit.MILLISECONDS);

    cluster.callFor(Duration.ofSeconds(1), true);

    assertThat(cluster.calls).allSatisfy(call -> assertThat(call).isCompleted());
  }

  @Test
  void callsThatMayHaveBeenExecutedAreNotRetried() {
    cluster.startThree(options -> options);
    cluster.delayMillis.putAll(Map.of("a", 500, "b", 500, "c", 500));
    Store store = cluster.client.service(Store.class);
    cluster
        .clientNode
        .executor()
        .execute(() -> {
          for (int i = 0; i < 30; i++) {
            cluster.calls.add(store.write(i));
          }
        });
    simulation.runFor(Duration.ofMillis(100));
    simulation.node("a").crash(CrashKind.PROCESS_KILL);
    simulation.runFor(Duration.ofSeconds(5));

    assertThat(cluster.calls.stream().filter(CompletableFuture::isCompletedExceptionally))
        .hasSize(10);
    assertThat(cluster.calls.stream().filter(CompletableFuture::isCompletedExceptionally))
        .allSatisfy(call ->
            assertThat(call)
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .havingCause()
                .withMessageContaining("maybe executed"));
    assertThat(cluster.executions.values().stream().mapToInt(Integer::intValue).sum())
        .isEqualTo(30);
  }

  @ParameterizedTest
  @ValueSource(strings = {"ring", "bounded-ring", "ketama", "maglev", "rendezvous"})
  void policyThatHashesAKeyIsRejected(String policy) {
    RpcClientBuilder builder =
        RpcClient.builder()
            .address("127.0.0.1", FreePorts.next())
            .balancing(balancer -> balancer.policy(Policies.named(policy)));

    assertThatIllegalArgumentException()
        .isThrownBy(builder::build)
        .withMessageContaining(policy + " hashes a key");
  }
}
