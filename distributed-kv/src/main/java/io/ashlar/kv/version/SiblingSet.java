package io.ashlar.kv.version;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The concurrent values of one key, with a dotted version vector. Immutable.
 *
 * <p>A version vector alone cannot distinguish two writes that reach the same node without knowing
 * of each other. So each value has a <i>dot</i>: the actor that accepted it, and a counter. The
 * vector has the last counter of each actor. A dot that the vector covers, and that has no value,
 * was replaced. A write removes exactly the values that its context covers.
 *
 * <p>An actor must know all its earlier writes of the key. A node that has lost data does not, so
 * it becomes another actor when it restarts or gets a partition back. Counters come from the
 * partition, not from the key. They therefore keep rising after a key's tombstone was purged.
 *
 * <p>N. Preguiça, C. Baquero, P. S. Almeida, V. Fonte and R. Gonçalves, <i>Dotted Version Vectors:
 * Logical Clocks for Optimistic Replication</i>, arXiv 1011.5808, 2010.
 */
public final class SiblingSet {
  /** The set of a key that was never written. */
  public static final SiblingSet EMPTY = new SiblingSet(new TreeMap<>(), new TreeMap<>());

  private record Dot(long actor, long counter) implements Comparable<Dot> {
    @Override
    public int compareTo(Dot other) {
      int order = Long.compare(counter, other.counter);
      return order != 0 ? order : Long.compare(actor, other.actor);
    }
  }

  private final SortedMap<Long, Long> vector;
  private final SortedMap<Dot, byte[]> values;

  private SiblingSet(SortedMap<Long, Long> vector, SortedMap<Dot, byte[]> values) {
    this.vector = vector;
    this.values = values;
  }

  /** Returns the set in a cell, which may be absent. */
  public static SiblingSet of(@Nullable Cell cell) {
    return cell == null ? EMPTY : read(cell.payload());
  }

  /** Returns the set in a cell, which may be absent, or null if the cell is malformed. */
  public static @Nullable SiblingSet tryRead(@Nullable Cell cell) {
    try {
      SiblingSet set = of(cell);
      return cell == null
              || (set.lastCounter() <= cell.counter() && set.values.isEmpty() == cell.isTombstone())
          ? set
          : null;
    } catch (CodecException e) {
      return null;
    }
  }

  /** Returns the number of actors in the version vector. */
  public int actors() {
    return vector.size();
  }

  /** Returns the values, in an order that is the same on all nodes. */
  public Collection<byte[]> values() {
    return values.values();
  }

  /** Returns what a reader of this set has seen: the vector without the values. */
  public SiblingSet context() {
    return new SiblingSet(vector, EMPTY.values);
  }

  /** Returns the values that a write with the given {@link #context} replaces. */
  public List<byte[]> valuesReplacedBy(SiblingSet context) {
    return values.entrySet().stream()
        .filter(sibling -> context.replaces(sibling.getKey(), /* floor= */ 0))
        .map(Map.Entry::getValue)
        .toList();
  }

  /** Returns the greatest counter in the vector. */
  public long lastCounter() {
    return vector.values().stream().mapToLong(Long::longValue).max().orElse(0);
  }

  /** Returns this set with one more value, whose counter exceeds all earlier ones of its actor. */
  public SiblingSet with(long actor, long counter, byte[] value) {
    SiblingSet next = new SiblingSet(new TreeMap<>(vector), new TreeMap<>(values));
    next.vector.put(actor, counter);
    next.values.put(new Dot(actor, counter), value);
    return next;
  }

  /** Returns the values that neither side has replaced. {@link Merge} explains the floors. */
  public SiblingSet merge(long floor, SiblingSet other, long otherFloor) {
    SiblingSet merged = new SiblingSet(new TreeMap<>(vector), new TreeMap<>(values));
    other.vector.forEach((actor, counter) -> merged.vector.merge(actor, counter, Math::max));
    other.values.forEach((dot, value) -> merged.values.merge(dot, value, SiblingSet::greater));
    merged.values.keySet().removeIf(dot -> replaces(dot, floor) || other.replaces(dot, otherFloor));
    return merged;
  }

  /**
   * Chooses between two values with the same dot, in the same way on all replicas. Only a forged
   * cell can give a dot a second value.
   */
  private static byte[] greater(byte[] one, byte[] other) {
    return Arrays.compareUnsigned(one, other) >= 0 ? one : other;
  }

  /**
   * Returns whether this set has a value that {@code other} lacks, and whose counter is at most
   * {@code counter}.
   */
  public boolean addsValueUpTo(long counter, SiblingSet other) {
    return values.keySet().stream()
        .anyMatch(dot -> dot.counter <= counter && !other.values.containsKey(dot));
  }

  private boolean replaces(Dot dot, long floor) {
    return !values.containsKey(dot)
        && dot.counter <= Math.max(floor, vector.getOrDefault(dot.actor, 0L));
  }

  /** Appends the set. Equal sets have equal bytes. */
  public void write(ByteOutput out) {
    out.writeVarint(vector.size());
    vector.forEach((actor, counter) -> {
      out.writeLong(actor);
      out.writeVarint(counter);
    });
    out.writeVarint(values.size());
    values.forEach((dot, value) -> {
      out.writeLong(dot.actor);
      out.writeVarint(dot.counter);
      out.writeArray(value);
    });
  }

  /**
   * Reads a set.
   *
   * @throws CodecException if the bytes are malformed
   */
  public static SiblingSet read(ByteInput in) {
    SiblingSet set = new SiblingSet(new TreeMap<>(), new TreeMap<>());
    for (long left = in.readVarint(); left > 0; left--) {
      set.vector.put(in.readLong(), readCounter(in));
    }
    for (long left = in.readVarint(); left > 0; left--) {
      Dot dot = new Dot(in.readLong(), readCounter(in));
      byte[] value = in.readArray();
      if (value == null
          || value.length == 0
          || dot.counter > set.vector.getOrDefault(dot.actor, 0L)) {
        throw new CodecException("the sibling " + dot + " is malformed");
      }
      set.values.put(dot, value);
    }
    return set;
  }

  private static long readCounter(ByteInput in) {
    long counter = in.readVarint();
    if (counter < 1 || counter > Cell.MAX_COUNTER) {
      throw new CodecException("counter=" + counter + " of a sibling set is out of range");
    }
    return counter;
  }

  /** Returns the dots of the values and the version vector, each entry in the given format. */
  public String describe(BiFunction<Long, Long, String> format) {
    return "values %s, version vector %s"
        .formatted(
            values.keySet().stream().map(dot -> format.apply(dot.actor, dot.counter)).toList(),
            vector.entrySet().stream()
                .map(entry -> format.apply(entry.getKey(), entry.getValue()))
                .toList());
  }

  @Override
  public String toString() {
    return values.size() + (values.size() == 1 ? " value" : " values") + " up to " + lastCounter();
  }
}
