package io.ashlar.kv.bucket;

import io.ashlar.kv.topology.Model;
import io.ashlar.kv.topology.TopologyBuilder;

/** Checks the quorums that an application chooses. */
public final class Quorums {

  private Quorums() {}

  /**
   * Returns a quorum if it is valid.
   *
   * @param replicas the bucket's replication factor, or 0 for the default factor
   */
  public static int require(String name, int quorum, int replicas, Model model) {
    int actual = replicas == 0 ? TopologyBuilder.DEFAULT_REPLICAS : replicas;
    if (quorum < 1 || quorum > actual) {
      throw new IllegalArgumentException(
          name + "=" + quorum + ", must be from 1 to " + actual + ", the replication factor");
    } else if (model == Model.CONDITIONAL) {
      throw new IllegalArgumentException(
          name + "=" + quorum + ", but a conditional bucket always uses majorities: set no quorum");
    } else if (model == Model.LINEARIZABLE && 2 * quorum <= actual) {
      throw new IllegalArgumentException(
          "%s=%d of %d replicas need not intersect the majorities of other calls, so the bucket would not be linearizable: use at least %d, or Consistency.LAST_WRITE_WINS"
              .formatted(name, quorum, actual, actual / 2 + 1));
    }
    return quorum;
  }
}
