package io.ashlar.storage.lsm.spi;

import org.jspecify.annotations.Nullable;

/**
 * Folds partial updates into a value when it is read or compacted, so that a counter or a list can
 * be updated without reading it first. It must be associative: {@code merge(merge(a, b), c)} equals
 * {@code merge(a, merge(b, c))}, because reads and compactions fold operands with each other before
 * they reach the value. They do so in pairs, so an operator that appends to a list copies each of n
 * operands about log2(n) times. Must be thread-safe.
 *
 * <p>If the operator throws an exception during a read, the caller of that read receives it. During
 * a compaction, the operands are kept and the compaction continues.
 */
public interface MergeOperator {
  /**
   * Returns the name of the operator, including a version. It is stored and checked each time the
   * store is opened.
   *
   * @return a name that changes whenever the meaning of an operand does
   */
  String name();

  /**
   * Folds a newer operand into an older value or operand.
   *
   * @param key the key; must not be retained or modified
   * @param older the value or the folded operands before this one, or null if there is no value
   * @param newer the operand that was written later, or several of them, folded
   * @return the folded value
   */
  byte[] merge(byte[] key, byte @Nullable [] older, byte[] newer);
}
