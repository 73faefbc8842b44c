package io.ashlar.kv.version;

/**
 * Decides what remains when two replicas have different cells for one key.
 *
 * <p>A cell is everything that a replica stores for a key, as bytes. Merging must be commutative,
 * associative and idempotent. Then replicas that have received the same cells are equal, whatever
 * the order in which the cells arrived and however often.
 */
public interface ConflictRules {
  /**
   * Merges two cells of one key.
   *
   * @param stored the cell of this replica
   * @param incoming another replica's cell
   * @return the merged cell; the very object {@code stored} if the other cell adds nothing
   */
  byte[] merge(byte[] stored, byte[] incoming);

  /**
   * Returns a number that is different for different cells, with near certainty.
   *
   * @param cell a cell
   * @return the same number on all nodes, never 0
   */
  long digest(byte[] cell);

  /**
   * Returns the greatest timestamp in a cell.
   *
   * @param cell a cell
   * @return a hybrid timestamp; 0 if cells have none
   */
  long timestamp(byte[] cell);

  /**
   * Checks that bytes from another node are a cell.
   *
   * @param bytes the bytes
   * @throws io.ashlar.network.bytes.CodecException if they are not
   */
  void check(byte[] bytes);
}
