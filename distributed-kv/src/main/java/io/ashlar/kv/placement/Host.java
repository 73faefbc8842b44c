package io.ashlar.kv.placement;

import java.util.Objects;

/**
 * A node that can hold replicas. Placement depends only on the name, zone and weight, so a node
 * that restarts at a different address keeps its partitions.
 *
 * @param name the name of the node, unique in the cluster
 * @param zone the rack or data center, whose nodes may fail together; empty if there is only one
 * @param weight the share of the replicas in proportion to the other hosts, from 0 to 65,535
 */
public record Host(String name, String zone, double weight) {
  private static final double MAX_WEIGHT = 65_535;

  /**
   * Checks the weight.
   *
   * @throws IllegalArgumentException if the weight is out of range
   */
  public Host {
    Objects.requireNonNull(name, "name");
    Objects.requireNonNull(zone, "zone");
    if (!(weight >= 0 && weight <= MAX_WEIGHT)) {
      throw new IllegalArgumentException(
          "weight=" + weight + " of " + name + ", must be from 0 to " + MAX_WEIGHT);
    }
  }

  /**
   * Returns a host of weight 1 without a zone.
   *
   * @param name the name of the node
   * @return the host
   */
  public static Host of(String name) {
    return new Host(name, "", 1);
  }
}
