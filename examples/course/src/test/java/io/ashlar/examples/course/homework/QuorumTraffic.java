package io.ashlar.examples.course.homework;

import io.ashlar.examples.course.homework.QuorumClient.Call;
import io.ashlar.testkit.simulation.LinkConditions;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Four clients that use two keys at random, while nodes go down and the network misbehaves. */
final class QuorumTraffic {
  static final List<String> KEYS = List.of("x", "y");

  /** Loses a few messages, duplicates many, and lets them overtake each other. */
  static final LinkConditions BAD_NETWORK =
      QuorumCluster.withDelay(1, 20)
          .withLoss(0.03)
          .withDuplication(0.3)
          .withReordering(0.3, Duration.ofMillis(150));

  private static final int TICKS = 400;
  private static final int TICK_MILLIS = 15;
  private static final int TICKS_PER_OUTAGE = 40;

  private QuorumTraffic() {}

  /** Runs the traffic, and leaves a healthy cluster without calls or messages in flight. */
  static void run(QuorumCluster cluster) {
    RandomGenerator random = cluster.random("traffic");
    List<QuorumClient> clients =
        Stream.of("ann", "bob", "cem", "dan").map(cluster::client).toList();
    Map<QuorumClient, Call> latest = new HashMap<>();
    int writes = 0;
    cluster.network(BAD_NETWORK);
    for (int tick = 0; tick < TICKS; tick++) {
      if (tick % TICKS_PER_OUTAGE == 0) {
        cluster.takeDownOnly(List.of(anyOf(cluster.hosts, random)));
      }
      for (QuorumClient client : clients) {
        if ((!latest.containsKey(client) || latest.get(client).isDone) && random.nextBoolean()) {
          QuorumHost coordinator =
              anyOf(cluster.hosts.stream().filter(host -> !host.isDown).toList(), random);
          String key = anyOf(KEYS, random);
          latest.put(
              client,
              random.nextBoolean()
                  ? client.startPut(coordinator, key, "v" + ++writes)
                  : client.startGet(coordinator, key));
        }
      }
      cluster.runFor(TICK_MILLIS);
    }
    clients.forEach(client -> cluster.await(latest.get(client)));
    cluster.runFor(1_000);
    cluster.network(QuorumCluster.HEALTHY_NETWORK);
    cluster.takeDownOnly(List.of());
  }

  private static <T> T anyOf(List<T> choices, RandomGenerator random) {
    return choices.get(random.nextInt(choices.size()));
  }
}
