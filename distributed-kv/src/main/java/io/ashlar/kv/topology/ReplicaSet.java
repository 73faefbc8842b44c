package io.ashlar.kv.topology;

import java.util.List;
import java.util.stream.Stream;

/**
 * The members that hold one partition. Immutable.
 *
 * <p>While the partition moves, it has <i>current</i> and <i>target</i> replicas. Every call needs
 * a quorum of both, as in joint consensus. Writes thus survive the switch and its cancellation.
 * Reads take their data from the current replicas, and need the targets to confirm that the switch
 * has not happened yet. A subset of the replicas is represented as a bit mask, in which the current
 * replicas come first.
 */
public final class ReplicaSet {
  /** In place of the size of a quorum, requests a majority. */
  public static final int MAJORITY = 0;

  private final List<Integer> current;
  private final List<Integer> target;
  private final int[] members;
  private final int targetMask;

  /** Creates a set from member ids. Both lists are equal unless the partition moves. */
  ReplicaSet(List<Integer> current, List<Integer> target) {
    this.current = current;
    this.target = target;
    this.members =
        Stream.concat(current.stream(), target.stream()).distinct().mapToInt(id -> id).toArray();
    this.targetMask = target.stream().mapToInt(id -> 1 << positionOf(id)).sum();
  }

  public List<Integer> current() {
    return current;
  }

  public List<Integer> target() {
    return target;
  }

  /** Returns the number of members that are current or target replicas. */
  public int size() {
    return members.length;
  }

  public int member(int position) {
    return members[position];
  }

  /** Returns the position of a member, or -1. */
  public int positionOf(int member) {
    for (int position = 0; position < members.length; position++) {
      if (members[position] == member) {
        return position;
      }
    }
    return -1;
  }

  public boolean contains(int member) {
    return positionOf(member) >= 0;
  }

  public boolean isCurrent(int member) {
    int position = positionOf(member);
    return position >= 0 && position < current.size();
  }

  /** Returns whether a member has to copy the partition before the switch. */
  public boolean isAdded(int member) {
    return positionOf(member) >= current.size();
  }

  public boolean isMoving() {
    return members.length > current.size();
  }

  public int currentMask() {
    return -1 >>> (Integer.SIZE - current.size());
  }

  public int allMask() {
    return currentMask() | targetMask;
  }

  /**
   * Returns how many current replicas a quorum needs.
   *
   * @param requested a size, or {@link #MAJORITY}
   */
  public int required(int requested) {
    return requested == MAJORITY ? current.size() / 2 + 1 : requested;
  }

  public boolean isQuorum(int replicas, int requested) {
    int requiredTargets = requested == MAJORITY ? target.size() / 2 + 1 : requested;
    return Integer.bitCount(replicas & currentMask()) >= required(requested)
        && Integer.bitCount(replicas & targetMask) >= requiredTargets;
  }
}
