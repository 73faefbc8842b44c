package io.ashlar.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.resilience.Guard;
import io.ashlar.resilience.Outcome;
import io.ashlar.resilience.timeout.TimeLimiter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** A wait in the client's own queue says nothing about the server. The time is virtual. */
@ParameterizedClass
@EnumSource(ClientQueueTest.Limit.class)
class ClientQueueTest {
  /** What limits the time of a call. */
  enum Limit {
    TIMEOUT_OF_THE_CLIENT,
    TIME_LIMITER
  }

  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int MAX_CALLS = 20;

  private final SimulatedCluster cluster = new SimulatedCluster();
  private final List<Outcome> outcomes = new ArrayList<>();
  private final SimulatedCluster.Store store;
  private final Guard guard;

  ClientQueueTest(Limit limit) {
    cluster.serverOptions = server -> server.maxCalls(MAX_CALLS);
    cluster.startServer("a");
    cluster.startClient(
        client -> client.timeout(limit == Limit.TIME_LIMITER ? Duration.ofHours(1) : TIMEOUT));
    cluster.publish("a");
    cluster.simulation.runFor(Duration.ofSeconds(1));
    store = cluster.client.service(SimulatedCluster.Store.class);
    guard =
        limit == Limit.TIME_LIMITER
            ? TimeLimiter.builder(TIMEOUT)
                .scheduler(cluster.clientNode.executor())
                .ticker(cluster.clientNode.clock().ticker())
                .build()
            : Guard.none();
  }

  private void call() {
    cluster
        .clientNode
        .executor()
        .execute(() -> {
          var _ =
              guard
                  .callAsync(() -> store.write(1))
                  .handle((_, failure) ->
                      outcomes.add(failure == null ? Outcome.SUCCESS : Outcome.of(failure)));
        });
  }

  private void burst(int calls) {
    IntStream.range(0, calls).forEach(_ -> call());
    cluster.simulation.runFor(TIMEOUT.plusSeconds(1));
  }

  @Test
  void callsThatAreSentLateOrNeverDoNotCountAgainstAServerThatResponds() {
    cluster.delayMillis.put("a", 3_000);

    burst(6 * MAX_CALLS);

    assertThat(outcomes).filteredOn(Outcome.SUCCESS::equals).hasSize(3 * MAX_CALLS);
    assertThat(outcomes).filteredOn(Outcome.NONE::equals).hasSize(3 * MAX_CALLS);
  }

  @Test
  void callThatWaitedForLessThanHalfOfItsTimeCounts() {
    cluster.delayMillis.put("a", 4_000);
    cluster
        .clientNode
        .executor()
        .schedule(() -> cluster.delayMillis.put("a", 60_000), 1, TimeUnit.SECONDS);

    burst(2 * MAX_CALLS);

    assertThat(outcomes).filteredOn(Outcome.TIMEOUT::equals).hasSize(MAX_CALLS);
  }

  @Test
  void serverThatHangsIsBlamedEvenIfEveryCallIsSentLate() {
    cluster.delayMillis.put("a", 3_600_000);

    for (int second = 0; second < 60; second++) {
      if (second == 40) {
        outcomes.clear();
      }
      for (int i = 0; i < 20; i++) {
        call();
        cluster.simulation.runFor(Duration.ofMillis(50));
      }
    }

    assertThat(outcomes).filteredOn(Outcome::isFailure).hasSizeGreaterThan(MAX_CALLS);
  }
}
