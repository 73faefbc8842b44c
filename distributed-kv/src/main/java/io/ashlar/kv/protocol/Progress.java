package io.ashlar.kv.protocol;

/**
 * A node's progress in copying the data that a topology assigns to it.
 *
 * @param incarnation the node's incarnation in that topology; 0 if the node was not registered
 * @param layout the layout of that topology, which is the epoch in which partitions last began or
 *     ceased to move
 * @param toCatchUp the shards that the node must catch up on before it serves
 * @param toCopy the shards that it must copy before a move can end
 * @param diverged the shards that differ from another replica in a way that cannot be repaired
 * @param overBudget the further shards that lack cells because the node's memory is full. They do
 *     not block a move, which may be the way to free that memory
 * @param bytes the size of its keys and cells
 */
public record Progress(
    long incarnation,
    long layout,
    int toCatchUp,
    int toCopy,
    int diverged,
    int overBudget,
    long bytes) {
  public static final Progress NONE = new Progress(0, 0, 0, 0, 0, 0, 0);

  /**
   * Returns the sum of the progress of a node's memory store and disk store. If the two have
   * adopted different layouts or incarnations, the sum has the incarnation 0, so that the
   * controller does not act on it.
   */
  public Progress plus(Progress other) {
    return new Progress(
        incarnation == other.incarnation && layout == other.layout ? incarnation : 0,
        layout,
        toCatchUp + other.toCatchUp,
        toCopy + other.toCopy,
        diverged + other.diverged,
        overBudget + other.overBudget,
        bytes + other.bytes);
  }

  /** Returns how many shards will differ from another replica until an operator intervenes. */
  public int unrepairable() {
    return diverged + overBudget;
  }

  /** Returns whether both reports lead the controller to the same decisions. */
  public boolean hasSameEffect(Progress other) {
    return incarnation == other.incarnation
        && layout == other.layout
        && (toCatchUp == 0) == (other.toCatchUp == 0)
        && (toCopy == 0) == (other.toCopy == 0);
  }
}
