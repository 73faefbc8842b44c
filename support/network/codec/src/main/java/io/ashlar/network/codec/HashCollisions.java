package io.ashlar.network.codec;

import io.ashlar.network.bytes.CodecException;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Limits the keys of one set or map that share a hash code. A hash table needs quadratic time for
 * them unless their class is comparable to itself, which even {@code LocalDateTime} is not, and a
 * sender can easily compute colliding records.
 *
 * <p>If the keys contain hash tables themselves, each comparison of two keys searches those tables.
 * The costs multiply, so the limit applies to the product of the collisions on all levels.
 */
final class HashCollisions {
  private static final int MAX_EQUAL = 256;

  private final Shape shape;
  private int keys;
  private @Nullable Map<Integer, Integer> counts;

  /** Creates the counter of one container, whose keys have the given shape. */
  HashCollisions(Shape shape) {
    this.shape = shape;
  }

  /** Counts a key. Small containers of plain keys are harmless, and cost nothing here. */
  void check(@Nullable Object key) {
    boolean isNested = shape.containsHashTable();
    if ((++keys <= MAX_EQUAL && !isNested) || isComparable(key)) {
      return;
    }
    int equal = count(key);
    if (equal > MAX_EQUAL || (equal > 1 && isNested && equal * costOf(shape, key) > MAX_EQUAL)) {
      throw new CodecException(
          "too many keys have the same hash code; improve their hashCode, or declare a List");
    }
  }

  private static boolean isComparable(@Nullable Object key) {
    return key instanceof String
        || key instanceof Long
        || key instanceof Integer
        || key instanceof UUID;
  }

  private int count(@Nullable Object key) {
    if (counts == null) {
      counts = new HashMap<>();
    }
    return counts.merge(Objects.hashCode(key), 1, Integer::sum);
  }

  /** Returns the factor by which the collisions within a value slow down its {@code equals}. */
  private static long costOf(TypeModel model, @Nullable Object value) {
    if (value == null || !((Shape) model).containsHashTable()) {
      return 1;
    } else if (model instanceof TypeModel.Adapter adapter) {
      return costOf(adapter.substitute(), adapter.toSubstitute(value));
    } else if (model instanceof TypeModel.Union union) {
      return costOf(union.variants().get(union.indexOf(value)).model(), value);
    } else if (model instanceof TypeModel.Sequence sequence) {
      return costOfAll(sequence.element(), sequence.elementsOf(value), value instanceof Set);
    } else if (model instanceof TypeModel.Mapping mapping) {
      Map<?, ?> map = mapping.entriesOf(value);
      return Math.max(
          costOfAll(mapping.key(), map.keySet(), /* areKeys= */ true),
          costOfAll(mapping.value(), map.values(), /* areKeys= */ false));
    }
    TypeModel.Struct struct = (TypeModel.Struct) model;
    @Nullable Object[] fields = struct.valuesOf(value);
    long cost = 1;
    for (int i = 0; i < fields.length; i++) {
      cost = Math.max(cost, costOf(struct.members().get(i).model(), fields[i]));
    }
    return cost;
  }

  private static long costOfAll(TypeModel model, Collection<?> values, boolean areKeys) {
    HashCollisions table = new HashCollisions((Shape) model);
    long cost = 1;
    for (Object each : values) {
      int equal = areKeys && !isComparable(each) ? table.count(each) : 1;
      cost = Math.max(cost, equal * costOf(model, each));
    }
    return cost;
  }
}
