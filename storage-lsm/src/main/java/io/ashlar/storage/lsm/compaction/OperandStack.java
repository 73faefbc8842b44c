package io.ashlar.storage.lsm.compaction;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Folds the operands of one key while a compaction reads them, from newest to oldest. Not
 * thread-safe.
 *
 * <p>Two partial results are folded as soon as they contain equally many operands, like the carries
 * of a binary counter. Of n operands, there are therefore at most log2(n) partial results at a
 * time, and an operator that appends to a list copies each operand that often.
 *
 * <p>If the operator fails on a pair, the operands newer than the failure leave the stack, and are
 * written as an operand of their own.
 */
final class OperandStack {
  /**
   * Consecutive operands, folded into one.
   *
   * @param trailer the trailer of the newest one
   * @param count their number
   */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  record Operand(byte[] bytes, long trailer, long count) {}

  /** Calls the merge operator. */
  interface Folder {
    /** Returns the folded operand, or null if the operator has failed. */
    byte @Nullable [] fold(byte[] older, byte[] newer);
  }

  private final Folder folder;
  private final Consumer<Operand> output;

  /** Newest first. Each has more operands than the next. */
  private final List<Operand> partials = new ArrayList<>();

  /**
   * Creates an empty stack.
   *
   * @param output writes an operand that cannot be folded into the next older one
   */
  OperandStack(Folder folder, Consumer<Operand> output) {
    this.folder = folder;
    this.output = output;
  }

  boolean isEmpty() {
    return partials.isEmpty();
  }

  /** Adds an operand that is older than all others. */
  void push(byte[] bytes, long trailer) {
    partials.add(new Operand(bytes, trailer, 1));
    while (oldestTwoHaveEqualCounts()) {
      foldOldestTwo();
    }
  }

  private boolean oldestTwoHaveEqualCounts() {
    int size = partials.size();
    return size >= 2 && partials.get(size - 1).count >= partials.get(size - 2).count;
  }

  /** Removes all operands and returns them folded into one. The stack must not be empty. */
  Operand takeAll() {
    while (partials.size() > 1) {
      foldOldestTwo();
    }
    return partials.remove(0);
  }

  private void foldOldestTwo() {
    Operand older = partials.removeLast();
    Operand newer = partials.getLast();
    byte[] folded = folder.fold(older.bytes, newer.bytes);
    if (folded == null) {
      output.accept(takeAll());
      partials.add(older);
    } else {
      partials.set(
          partials.size() - 1, new Operand(folded, newer.trailer, newer.count + older.count));
    }
  }
}
