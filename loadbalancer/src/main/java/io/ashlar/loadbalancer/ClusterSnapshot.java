package io.ashlar.loadbalancer;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;

/**
 * The members of a balancer at one moment, with their weights and their health.
 *
 * <p>A member's index is its position in the list of the source, and is only valid in this
 * snapshot. The available members are also numbered from 0 to {@link #availableCount()}, so that a
 * policy can iterate over only those members. A policy with tables of all members, such as a hash
 * ring, checks {@link #isAvailable}.
 *
 * <p>Immutable. The counts and latencies of the members continue to change.
 */
public final class ClusterSnapshot {
  /**
   * The effective weight of an endpoint whose configured weight is 1 and is not currently reduced.
   */
  public static final int WEIGHT_UNIT = 16;

  private final long topology;
  private final Member[] members;

  /** By index, in units of 1/{@value #WEIGHT_UNIT}. */
  private final int[] weights;

  private final int[] available;

  /** By index. */
  private final boolean[] isAvailable;

  private final boolean panic;

  ClusterSnapshot(long topology, Member[] members, int[] weights, int[] available, boolean panic) {
    this.topology = topology;
    this.members = members;
    this.weights = weights;
    this.available = available;
    this.panic = panic;
    this.isAvailable = new boolean[members.length];
    for (int index : available) {
      isAvailable[index] = true;
    }
  }

  /** {@return the number of members, healthy or not} */
  public int size() {
    return members.length;
  }

  /**
   * {@return a member}
   *
   * @param index from 0 to {@code size() - 1}
   */
  public Member member(int index) {
    return members[index];
  }

  /**
   * Returns all members.
   *
   * @return an unmodifiable list in the order of the indices
   */
  public List<Member> members() {
    return Collections.unmodifiableList(Arrays.asList(members));
  }

  /**
   * Returns the number of available members.
   *
   * @return the number; 0 if no call can be served
   */
  public int availableCount() {
    return available.length;
  }

  /**
   * {@return the index of an available member}
   *
   * @param place from 0 to {@code availableCount() - 1}
   */
  public int available(int place) {
    return available[place];
  }

  /**
   * Returns whether a member is available.
   *
   * @param index from 0 to {@code size() - 1}
   * @return false if it gets no calls
   */
  public boolean isAvailable(int index) {
    return isAvailable[index];
  }

  /**
   * Returns a member's effective weight. This is its endpoint's weight, reduced during a slow
   * start.
   *
   * @param index from 0 to {@code size() - 1}
   * @return the weight in units of 1/{@value #WEIGHT_UNIT}; above 0 if the member is available
   */
  public int weight(int index) {
    return weights[index];
  }

  /**
   * {@return a number that changes with the ids, addresses, weights and order of the endpoints, but
   * not with their health} Tables of all members are valid as long as it stays the same.
   */
  public long topology() {
    return topology;
  }

  /**
   * Returns whether the balancer is in panic mode, in which it ignores health because no member is
   * healthy. The health checks themselves may be at fault.
   *
   * @return true if unhealthy members are also available
   */
  public boolean isPanic() {
    return panic;
  }

  @Override
  public String toString() {
    return "topology " + topology + ", available " + Arrays.toString(available) + " of " + size();
  }
}
