package io.ashlar.storage.lsm.state;

import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.lsm.spi.MergeOperator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Folds the merge operands that a reader has found into a value.
 *
 * <p>The operator is associative, so the operands are folded in pairs, as in a merge sort. If it
 * appends to a list, each of n operands is then copied log2(n) times. Folding them one by one into
 * the growing value would copy each n / 2 times.
 */
public final class OperandMerger {
  private OperandMerger() {}

  /**
   * Folds operands.
   *
   * @param operator the store's operator, or null if it was opened without one
   * @param key the key
   * @param oldest the value before the first operand, or null
   * @param operands at least one, newest first
   * @return the value
   */
  public static byte[] fold(
      @Nullable MergeOperator operator,
      byte[] key,
      byte @Nullable [] oldest,
      List<byte[]> operands) {
    if (operator == null) {
      throw new StorageException(
          "the store has values to be merged, but was opened without its merge operator", null);
    }
    byte[] folded = foldRange(operator, key, operands, 0, operands.size());
    return apply(operator, key, oldest, folded);
  }

  /** Folds the operands from one index up to, but not including, another into one operand. */
  private static byte[] foldRange(
      MergeOperator operator, byte[] key, List<byte[]> operands, int from, int to) {
    if (to - from == 1) {
      return operands.get(from);
    }
    int middle = (from + to) >>> 1;
    byte[] older = foldRange(operator, key, operands, middle, to);
    byte[] newer = foldRange(operator, key, operands, from, middle);
    return apply(operator, key, older, newer);
  }

  private static byte[] apply(
      MergeOperator operator, byte[] key, byte @Nullable [] older, byte[] newer) {
    byte[] folded = operator.merge(key, older, newer);
    if (folded == null) {
      throw new StorageException("the merge operator " + operator.name() + " returned null", null);
    }
    return folded;
  }
}
