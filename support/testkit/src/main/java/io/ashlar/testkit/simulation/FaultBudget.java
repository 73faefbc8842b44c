package io.ashlar.testkit.simulation;

import java.time.Duration;

/**
 * Limits the injected faults to those that the system under test claims to tolerate.
 *
 * <p>A protocol's guarantees depend on assumptions, for example that a majority of nodes is up,
 * that clock drift is bounded, or that each acknowledged record has an intact replica. The budget
 * states these assumptions, and the injector stays within them. It is also worth running a test
 * with a larger budget and expecting a violation, which shows that the faults have an effect and
 * that the checks can detect it.
 *
 * <p>The budget does not hide the system's own bugs. A power loss can destroy unsynced data on
 * every node that is allowed to be down. Only faults that destroy <em>durable</em> data, namely
 * disk loss and corruption, are checked against the replicas listed in the {@link RecordLedger}.
 *
 * @param maxNodesDown how many of the injector's targets may be down at the same time, at least 0
 * @param minIntactReplicas how many intact copies of each acknowledged record must be left by disk
 *     losses and corruption, at least 0; 0 lets them all be destroyed
 * @param maxDriftPpm how many parts per million a clock may gain or lose, 0 to 900,000
 * @param maxClockJump the maximum net offset that jumps may give a wall clock, in either direction
 * @param maxClockSuspension the maximum duration of one clock suspension, or zero to disable
 *     suspensions. Several suspensions can occur during one lease, so its safety margin must cover
 *     their sum
 */
public record FaultBudget(
    int maxNodesDown,
    int minIntactReplicas,
    long maxDriftPpm,
    Duration maxClockJump,
    Duration maxClockSuspension) {
  /** Checks the ranges. */
  public FaultBudget {
    if (maxNodesDown < 0) {
      throw new IllegalArgumentException("maxNodesDown=" + maxNodesDown + ", must be >= 0");
    }
    if (minIntactReplicas < 0) {
      throw new IllegalArgumentException(
          "minIntactReplicas=" + minIntactReplicas + ", must be >= 0");
    }
    if (maxDriftPpm < 0 || maxDriftPpm > 900_000) {
      throw new IllegalArgumentException("maxDriftPpm=" + maxDriftPpm + ", must be in [0, 900000]");
    }
    Durations.nanos("maxClockJump", maxClockJump);
    Durations.nanos("maxClockSuspension", maxClockSuspension);
  }

  /**
   * {@return a budget with the usual assumptions of a quorum protocol} A majority of nodes stays
   * up, and a majority keeps its replica of each record. Clocks drift by up to 200 ppm, jump by up
   * to one second in total, and are never suspended.
   *
   * <p>A single intact replica would not be enough, because a read quorum is only guaranteed to
   * overlap with another majority. The injector can therefore destroy a replica only if more than a
   * majority of nodes hold the record. Report additional replicas with {@link RecordLedger#copied}.
   *
   * @param nodes how many nodes form the quorum system, at least 1
   */
  public static FaultBudget ofQuorum(int nodes) {
    if (nodes < 1) {
      throw new IllegalArgumentException("nodes=" + nodes + ", must be >= 1");
    }
    return new FaultBudget(
        (nodes - 1) / 2, nodes / 2 + 1, 200, Duration.ofSeconds(1), Duration.ZERO);
  }

  /**
   * {@return a copy of this budget with the given limit on nodes that are down}
   *
   * @param nodes how many nodes may be down at the same time, at least 0
   */
  public FaultBudget withMaxNodesDown(int nodes) {
    return new FaultBudget(nodes, minIntactReplicas, maxDriftPpm, maxClockJump, maxClockSuspension);
  }

  /**
   * {@return a copy of this budget with the given minimum number of intact replicas}
   *
   * @param replicas how many must be left of each record, at least 0
   */
  public FaultBudget withMinIntactReplicas(int replicas) {
    return new FaultBudget(maxNodesDown, replicas, maxDriftPpm, maxClockJump, maxClockSuspension);
  }

  /**
   * {@return a copy of this budget with the given maximum clock drift}
   *
   * @param partsPerMillion how much a clock may gain or lose, 0 to 900,000
   */
  public FaultBudget withMaxDriftPpm(long partsPerMillion) {
    return new FaultBudget(
        maxNodesDown, minIntactReplicas, partsPerMillion, maxClockJump, maxClockSuspension);
  }

  /**
   * {@return a copy of this budget with the given limit on clock jumps}
   *
   * @param distance the maximum net offset that jumps may give a wall clock, in either direction
   */
  public FaultBudget withMaxClockJump(Duration distance) {
    return new FaultBudget(
        maxNodesDown, minIntactReplicas, maxDriftPpm, distance, maxClockSuspension);
  }

  /**
   * {@return a copy of this budget with the given limit on clock suspensions}
   *
   * @param duration the maximum duration of one suspension, or zero to disable suspensions
   */
  public FaultBudget withMaxClockSuspension(Duration duration) {
    return new FaultBudget(maxNodesDown, minIntactReplicas, maxDriftPpm, maxClockJump, duration);
  }
}
