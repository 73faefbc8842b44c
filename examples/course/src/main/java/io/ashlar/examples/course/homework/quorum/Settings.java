package io.ashlar.examples.course.homework.quorum;

import java.util.List;

/**
 * The configuration of a cluster, which is the same on all of its nodes.
 *
 * @param nodes the names of all nodes
 * @param n the number of replicas of each key, at most the number of nodes
 * @param r the number of replicas that a get waits for, from 1 to {@code n}
 * @param w the number of replicas that a put waits for, from 1 to {@code n}
 * @param conflicts what happens to concurrent writes
 */
public record Settings(List<String> nodes, int n, int r, int w, Conflicts conflicts) {
  /** The number of points that each node has on the ring. */
  public static final int POINTS_PER_NODE = 50;

  /** The time after which a call without its quorum fails. */
  public static final int TIMEOUT_MILLIS = 1_000;

  /** The ways to decide which versions of a key remain. */
  public enum Conflicts {
    /**
     * Only the version with the greatest timestamp remains. Any rule may break a tie, provided that
     * it does not depend on the order in which the versions arrive.
     */
    LAST_WRITE_WINS,

    /** A version remains unless another one has a later vector clock. Used from phase 3 on. */
    SIBLINGS
  }

  public Settings {
    nodes = List.copyOf(nodes);
  }
}
