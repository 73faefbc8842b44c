package io.ashlar.raft.map;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.raft.wire.Fields;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A set of conditions and two branches of operations, evaluated and applied atomically at one
 * revision. Immutable.
 *
 * <pre>{@code
 * Transaction.when(Condition.revisionIs("stock", seen))
 *     .then(Operation.put("stock", less), Operation.put("order/7", order))
 *     .otherwise(Operation.get("stock"));
 * }</pre>
 *
 * <p>A transaction has at most 1,024 conditions and 1,024 operations in each branch, and reads at
 * most about 1 MB.
 */
public final class Transaction {
  final List<Condition> conditions;
  final List<Operation> success;
  final List<Operation> failure;

  private Transaction(
      List<Condition> conditions, List<Operation> success, List<Operation> failure) {
    this.conditions = conditions;
    this.success = success;
    this.failure = failure;
  }

  /**
   * {@return a transaction with empty branches}
   *
   * @param conditions all must hold; none for an unconditional transaction
   */
  public static Transaction when(Condition... conditions) {
    return new Transaction(List.of(conditions), List.of(), List.of());
  }

  /**
   * {@return a copy with additional operations to run if all conditions hold}
   *
   * @param operations applied in order
   */
  public Transaction then(Operation... operations) {
    return new Transaction(conditions, concat(success, operations), failure);
  }

  /**
   * {@return a copy with additional operations to run if any condition fails}
   *
   * @param operations applied in order
   */
  public Transaction otherwise(Operation... operations) {
    return new Transaction(conditions, success, concat(failure, operations));
  }

  private static List<Operation> concat(List<Operation> branch, Operation[] more) {
    return branch.isEmpty()
        ? List.of(more)
        : Stream.concat(branch.stream(), List.of(more).stream()).toList();
  }

  byte[] encode() {
    ByteOutput out = new ByteOutput(64 + (success.isEmpty() ? 0 : success.get(0).value.length));
    out.writeByte(Fields.number(MapFormat.Command.TRANSACT));
    Fields.writeAll(out, conditions, condition -> condition.write(out));
    Fields.writeAll(out, success, operation -> operation.write(out));
    Fields.writeAll(out, failure, operation -> operation.write(out));
    return out.toByteArray();
  }

  static Transaction read(ByteInput in) {
    return new Transaction(
        readBounded(in, () -> Condition.read(in)),
        readBounded(in, () -> Operation.read(in)),
        readBounded(in, () -> Operation.read(in)));
  }

  private static <T> List<T> readBounded(ByteInput in, Supplier<T> reader) {
    long count = in.readVarint();
    MapLimits.require(
        "the number of conditions, or of operations in a branch,", count, MapLimits.MAX_OPERATIONS);
    List<T> elements = new ArrayList<>((int) count);
    while (elements.size() < count) {
      elements.add(reader.get());
    }
    return elements;
  }
}
