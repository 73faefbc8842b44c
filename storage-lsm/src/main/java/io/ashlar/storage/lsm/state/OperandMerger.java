package io.ashlar.storage.lsm.state;

import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.lsm.spi.MergeOperator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Folds the merge operands that a reader has found into a value. */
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
    byte[] value = oldest;
    for (int i = operands.size() - 1; i >= 0; i--) {
      value = operator.merge(key, value, operands.get(i));
      if (value == null) {
        throw new StorageException(
            "the merge operator " + operator.name() + " returned null", null);
      }
    }
    return Objects.requireNonNull(value, "operands");
  }
}
