package io.ashlar.examples.simulators.balancing;

import java.util.List;

/**
 * The keys that a change of members moves: a matrix of shares of all keys, with the members before
 * the change as rows and those after it as columns. Immutable.
 */
public final class KeyMovement {
  private final List<String> before;
  private final List<String> after;
  private final double[][] shares;

  /**
   * Creates a matrix.
   *
   * @param before ids of the rows
   * @param after ids of the columns
   * @param shares of all keys; their sum is 1
   */
  KeyMovement(List<String> before, List<String> after, double[][] shares) {
    this.before = before;
    this.after = after;
    this.shares = shares;
  }

  /**
   * Returns the share of keys that belonged to one member and now belong to another, or to the same
   * one.
   *
   * @param from id of a member before the change
   * @param to id of a member after the change
   * @return from 0 to 1
   * @throws IllegalArgumentException if there is no such member
   */
  public double share(String from, String to) {
    return shares[index(before, from)][index(after, to)];
  }

  private static int index(List<String> ids, String id) {
    int index = ids.indexOf(id);
    if (index < 0) {
      throw new IllegalArgumentException("id=" + id + " is not among the members");
    }
    return index;
  }

  /** {@return the share of keys that have a new owner, from 0 to 1} */
  public double moved() {
    double moved = 0;
    for (int from = 0; from < before.size(); from++) {
      for (int to = 0; to < after.size(); to++) {
        moved += before.get(from).equals(after.get(to)) ? 0 : shares[from][to];
      }
    }
    return moved;
  }

  /**
   * {@return the share of keys that moved between members that were there before and after the
   * change, from 0 to 1} This includes the keys that moved because a weight has changed.
   */
  public double movedNeedlessly() {
    double moved = 0;
    for (int from = 0; from < before.size(); from++) {
      for (int to = 0; to < after.size(); to++) {
        boolean oldOwnerStays = after.contains(before.get(from));
        boolean newOwnerExisted = before.contains(after.get(to));
        boolean hasMoved = !before.get(from).equals(after.get(to));
        moved += hasMoved && oldOwnerStays && newOwnerExisted ? shares[from][to] : 0;
      }
    }
    return moved;
  }
}
