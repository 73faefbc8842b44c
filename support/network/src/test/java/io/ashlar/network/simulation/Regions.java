package io.ashlar.network.simulation;

import io.ashlar.testkit.simulation.Latency;
import io.ashlar.testkit.simulation.LinkConditions;
import io.ashlar.testkit.simulation.SimulatedNode;
import io.ashlar.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.ToIntFunction;
import java.util.random.RandomGenerator;

/**
 * Spreads simulated nodes over regions, with round trips of 30 to 300 ms between them. The seed
 * determines the layout, the round trips and the bandwidth. Confined to the simulation's thread.
 */
public final class Regions {
  /** Where the nodes are. Consecutive seeds use the layouts in turn. */
  public enum Layout {
    ONE_DISTANT_NODE,
    THREE_REGIONS
  }

  private static final int REGIONS = 3;
  private static final int MIN_ROUND_TRIP_MILLIS = 30;
  private static final int MAX_ROUND_TRIP_MILLIS = 300;

  private final Simulation simulation;
  private final Layout layout;
  private final long bytesPerSecond;

  /** The round trip between two regions is the greater of their two values. */
  private final List<Integer> roundTripMillis;

  /** Samples the regions of a simulation. Its links stay as they are until {@link #arrange}. */
  public Regions(Simulation simulation) {
    this.simulation = simulation;
    RandomGenerator random = simulation.random("regions");
    layout = Layout.values()[Math.floorMod(simulation.seed(), Layout.values().length)];
    bytesPerSecond = random.nextLong(500_000, 2_000_000);
    roundTripMillis = List.of(0, sampleRoundTrip(random), sampleRoundTrip(random));
  }

  private static int sampleRoundTrip(RandomGenerator random) {
    boolean isWorstCase = random.nextInt(3) == 0;
    return isWorstCase
        ? MAX_ROUND_TRIP_MILLIS
        : random.nextInt(MIN_ROUND_TRIP_MILLIS, MAX_ROUND_TRIP_MILLIS);
  }

  /** Returns the layout of this seed. */
  public Layout layout() {
    return layout;
  }

  /** Returns an upper bound of the round trip between two nodes. */
  public Duration maxRoundTrip() {
    return Duration.ofMillis(Collections.max(roundTripMillis));
  }

  /**
   * Returns the bytes per second of a download over the longest link, with one piece per round
   * trip.
   */
  public double downloadRate(int pieceBytes) {
    double secondsPerPiece =
        Collections.max(roundTripMillis) / 1e3 + (double) pieceBytes / bytesPerSecond;
    return pieceBytes / secondsPerPiece;
  }

  /**
   * Sets the conditions of all links between the nodes that the simulation has so far.
   *
   * @param distant the node that is far from all others, if the layout has such a node
   */
  public void arrange(String distant) {
    List<String> names = simulation.nodes().stream().map(SimulatedNode::name).toList();
    ToIntFunction<String> regions =
        switch (layout) {
          case ONE_DISTANT_NODE -> name -> name.equals(distant) ? 1 : 0;
          case THREE_REGIONS -> name -> names.indexOf(name) % REGIONS;
        };
    for (String from : names) {
      for (String to : names) {
        simulation
            .network()
            .conditions(from, to, link(regions.applyAsInt(from), regions.applyAsInt(to)));
      }
    }
  }

  private LinkConditions link(int from, int to) {
    if (from == to) {
      return LinkConditions.ofDefaults();
    }
    Duration roundTrip =
        Duration.ofMillis(Math.max(roundTripMillis.get(from), roundTripMillis.get(to)));
    return LinkConditions.ofDefaults()
        .withLatency(Latency.constant(roundTrip.dividedBy(2)))
        .withBytesPerSecond(bytesPerSecond);
  }

  @Override
  public String toString() {
    return "%s, round trips of %s ms, %d bytes/s"
        .formatted(layout, roundTripMillis, bytesPerSecond);
  }
}
