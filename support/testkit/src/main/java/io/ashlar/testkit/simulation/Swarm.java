package io.ashlar.testkit.simulation;

import io.ashlar.testkit.random.SeededRandom;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The kinds and rates of faults for one run of a swarm test.
 *
 * <p>A run with all faults at the same time finds fewer bugs than many runs with few kinds of
 * faults each, because faults hide each other: a partitioned node cannot be hurt by a lost message,
 * and a node that crashes every second never fills its log. So each run generates its own subset of
 * kinds and its own rates (Groce et al., "Swarm Testing", ISSTA 2012).
 *
 * @param conditions the conditions of every link, including the rates of message faults
 * @param meanIntervals the mean time between faults, for each enabled kind of planned fault
 */
public record Swarm(LinkConditions conditions, Map<FaultKind, Duration> meanIntervals) {
  private static final List<Double> PROBABILITIES = List.of(0.001, 0.01, 0.05, 0.2);
  private static final List<Duration> INTERVALS =
      List.of(
          Duration.ofMillis(300),
          Duration.ofSeconds(1),
          Duration.ofSeconds(3),
          Duration.ofSeconds(10));

  /** Checks the kinds and copies the map. */
  public Swarm {
    Map<FaultKind, Duration> sorted = new EnumMap<>(FaultKind.class);
    meanIntervals.forEach((kind, interval) -> {
      if (kind.isOfMessage() || Durations.nanos("interval", interval) == 0) {
        throw new IllegalArgumentException("no interval for " + kind + ": " + interval);
      }
      sorted.put(kind, interval);
    });
    meanIntervals = Collections.unmodifiableMap(sorted);
  }

  /**
   * Generates a random configuration. It picks a latency distribution, enables each of the given
   * kinds of faults with probability 1/2, and picks a rate for each.
   *
   * @param random the source of randomness
   * @param kinds the kinds of faults to choose from
   * @return the configuration
   */
  public static Swarm draw(SeededRandom random, Set<FaultKind> kinds) {
    LinkConditions conditions = LinkConditions.ofDefaults().withLatency(latency(random));
    Map<FaultKind, Duration> intervals = new EnumMap<>(FaultKind.class);
    // Iterate over the enum, because the order of a set may differ between JVMs.
    for (FaultKind kind : FaultKind.values()) {
      boolean chosen = random.nextBoolean();
      double probability = PROBABILITIES.get(random.nextInt(PROBABILITIES.size()));
      Duration interval = INTERVALS.get(random.nextInt(INTERVALS.size()));
      if (!chosen || !kinds.contains(kind)) {
        continue;
      }
      switch (kind) {
        case LOSS -> conditions = conditions.withLoss(probability);
        case DUPLICATION -> conditions = conditions.withDuplication(probability);
        case REORDERING ->
            conditions = conditions.withReordering(probability, Duration.ofMillis(100));
        default -> intervals.put(kind, interval);
      }
    }
    return new Swarm(conditions, intervals);
  }

  private static Latency latency(SeededRandom random) {
    return switch (random.nextInt(3)) {
      case 0 -> Latency.constant(Duration.ofMillis(1));
      case 1 -> Latency.uniform(Duration.ofNanos(200_000), Duration.ofMillis(5));
      default -> Latency.exponential(Duration.ofNanos(200_000), Duration.ofMillis(2));
    };
  }

  @Override
  public String toString() {
    return "loss "
        + conditions.loss()
        + ", duplication "
        + conditions.duplication()
        + ", reordering "
        + conditions.reordering()
        + ", mean intervals "
        + meanIntervals;
  }
}
