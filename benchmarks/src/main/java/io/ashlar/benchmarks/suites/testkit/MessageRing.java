package io.ashlar.benchmarks.suites.testkit;

import io.ashlar.testkit.simulation.SimulatedNetwork;
import io.ashlar.testkit.simulation.Simulation;
import java.time.Duration;

/**
 * Messages on the simulated network: five nodes in a ring, each with ten messages of 64 bytes in
 * flight. When a node receives a message, it sends the next one. A message consists of one send,
 * one random draw of loss and latency, one entry in the event queue, one delivery and two entries
 * in the trace.
 *
 * <p>Each run creates a new simulation with the next seed, which is part of the measured time. It
 * ends after a fixed number of messages. After a fixed time, the number would depend on the random
 * latencies.
 */
public final class MessageRing implements Work {
  /** Number of messages delivered in a run, which takes 2.4 virtual seconds. */
  static final int MESSAGES = 200_000;

  private static final int NODES = 5;
  private static final int UNDER_WAY_FROM_EACH = 10;
  private static final int BYTES = 64;
  private static final int CHECKED = 1_000;

  /** Virtual time. Without a limit, a ring that lost its messages would never end. */
  private static final Duration LIMIT = Duration.ofMinutes(1);

  private long seed;

  /** Creates a ring. The child calls it by name. */
  public MessageRing() {}

  @Override
  public int operations() {
    return MESSAGES;
  }

  @Override
  public long run() {
    return run(seed++, MESSAGES, LIMIT).network().delivered();
  }

  /** Checks that the same seed gives the same schedule, and another seed another one. */
  @Override
  public void check() {
    requireSeeded(trace(1), trace(1), trace(2));
  }

  private static long trace(long seed) {
    return run(seed, CHECKED, LIMIT).trace().hash();
  }

  static void requireSeeded(long hash, long again, long other) {
    if (hash != again || hash == other) {
      throw new AssertionError(
          "traces of seed 1: " + hash + ", " + again + ", of seed 2: " + other);
    }
  }

  static Simulation run(long seed, int messages, Duration limit) {
    Simulation simulation = Simulation.of(seed);
    for (int i = 0; i < NODES; i++) {
      String next = "n" + (i + 1) % NODES;
      simulation.addNode(
          "n" + i,
          node -> {
            node.onMessage((from, message) -> node.send(next, message));
            for (int k = 0; k < UNDER_WAY_FROM_EACH; k++) {
              node.send(next, new byte[BYTES]);
            }
          });
    }
    SimulatedNetwork network = simulation.network();
    if (!simulation.runUntil(() -> network.delivered() >= messages, limit)) {
      throw new IllegalStateException(
          "messages=" + network.delivered() + " in " + limit + ", must be " + messages);
    }
    return simulation;
  }
}
