package io.ashlar.testkit.history;

import java.util.Comparator;
import java.util.List;

/**
 * The operations of concurrent clients and their responses, in the order of invocation.
 *
 * <p>Immutable. Usually created by a {@link HistoryRecorder}, or from a file if the operations were
 * recorded elsewhere.
 *
 * @param operations the operations, in any order; they are sorted by invocation time
 * @param timed whether their times are nanoseconds of a clock, and not mere sequence numbers
 * @param <I> the input type
 * @param <O> the output type
 */
public record History<I, O>(List<Operation<I, O>> operations, boolean timed) {

  /**
   * Copies and sorts the operations.
   *
   * @param operations the operations, in any order
   */
  public History {
    operations = operations.stream().sorted(Comparator.comparingLong(Operation::invoked)).toList();
  }

  /**
   * Creates a history whose times only give the order.
   *
   * @param operations the operations, in any order
   */
  public History(List<Operation<I, O>> operations) {
    this(operations, false);
  }

  /** {@return the number of operations, whatever their outcome} */
  public int size() {
    return operations.size();
  }
}
