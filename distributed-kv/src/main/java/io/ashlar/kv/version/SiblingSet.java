package io.ashlar.kv.version;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import java.util.ArrayList;
import java.util.List;

/**
 * The concurrent values of one key, as a dotted version vector set. Immutable.
 *
 * <h2>Why dots</h2>
 *
 * A version vector with one counter for each node cannot tell apart two writes that reach the same
 * node without knowing of each other. The node must either drop one of them or keep values that
 * were overwritten long ago, and the siblings of a busy key explode. Here each value has a dot: the
 * actor that accepted it and the number of that write. A write removes exactly the values that its
 * context names, and the number of siblings is the number of writers that have not read each other.
 *
 * <h2>Representation</h2>
 *
 * For each actor, the set keeps the number of its last write and the values that are left, newest
 * first. The newest value has that number, the next one the number before, and so on. So a dot
 * needs no space of its own. An entry without values records that the writes of this actor were
 * seen and overwritten.
 *
 * <p>An actor must never use a number twice, and must know all its earlier writes of the key. A
 * node that has lost data does not, so every incarnation of a node is an actor of its own.
 *
 * <p>N. Preguiça, C. Baquero, P. S. Almeida, V. Fonte and R. Gonçalves, <i>Dotted Version Vectors:
 * Logical Clocks for Optimistic Replication</i>, arXiv 1011.5808, 2010.
 *
 * <table>
 *   <caption>Layout of a cell; numbers are varints unless they have a size</caption>
 *   <tr><th>field</th></tr>
 *   <tr><td>number of actors, then for each, sorted by actor without a sign:</td></tr>
 *   <tr><td>actor, 8 bytes; number of its last write; number of values</td></tr>
 *   <tr><td>each value: its length plus one, then its bytes</td></tr>
 * </table>
 */
public final class SiblingSet {
  /** The set of a key that was never written. */
  public static final SiblingSet EMPTY = new SiblingSet(List.of());

  private static final int SMALLEST_ENTRY = 10;

  /**
   * What is known of one actor's writes.
   *
   * @param actor the node and its incarnation
   * @param last the number of the last write
   * @param values the values that are left, newest first
   */
  private record Dots(long actor, long last, List<byte[]> values) {
    /** The number of the last write whose value is gone. */
    long base() {
      return last - values.size();
    }

    Dots withoutValues() {
      return new Dots(actor, last, List.of());
    }

    /** Keeps the values that neither side has overwritten. */
    Dots merge(Dots other) {
      if (last < other.last) {
        return other.merge(this);
      }
      int kept = (int) (last - Math.max(base(), other.base()));
      return kept == values.size() ? this : new Dots(actor, last, values.subList(0, kept));
    }
  }

  /** Sorted by actor. */
  private final List<Dots> entries;

  private SiblingSet(List<Dots> entries) {
    this.entries = entries;
  }

  /**
   * Returns the values.
   *
   * @return in an order that is the same on all nodes
   */
  public List<byte[]> values() {
    List<byte[]> values = new ArrayList<>();
    entries.forEach(entry -> values.addAll(entry.values()));
    return values;
  }

  /**
   * Returns what a reader of this set has seen.
   *
   * @return the same set without its values
   */
  public SiblingSet context() {
    return new SiblingSet(entries.stream().map(Dots::withoutValues).toList());
  }

  /**
   * Returns the set after a write.
   *
   * @param context what the writer has read; its values are overwritten
   * @param actor the node that accepts the write, and its incarnation
   * @param value the new value
   * @return the new set
   */
  public SiblingSet write(SiblingSet context, long actor, byte[] value) {
    SiblingSet rest = merge(context);
    List<Dots> next = new ArrayList<>(rest.entries);
    int index = 0;
    while (index < next.size() && Long.compareUnsigned(next.get(index).actor(), actor) < 0) {
      index++;
    }
    if (index < next.size() && next.get(index).actor() == actor) {
      Dots own = next.get(index);
      List<byte[]> values = new ArrayList<>();
      values.add(value);
      values.addAll(own.values());
      next.set(index, new Dots(actor, Math.incrementExact(own.last()), values));
    } else {
      next.add(index, new Dots(actor, 1, List.of(value)));
    }
    return new SiblingSet(next);
  }

  /**
   * Returns the values that no write of either set has overwritten. Merging a context removes the
   * values that it has seen.
   *
   * @param other another set of the same key
   * @return the merged set
   */
  public SiblingSet merge(SiblingSet other) {
    List<Dots> merged = new ArrayList<>();
    int i = 0;
    int j = 0;
    while (i < entries.size() && j < other.entries.size()) {
      Dots one = entries.get(i);
      Dots two = other.entries.get(j);
      int order = Long.compareUnsigned(one.actor(), two.actor());
      if (order == 0) {
        merged.add(one.merge(two));
      } else {
        merged.add(order < 0 ? one : two);
      }
      i += order <= 0 ? 1 : 0;
      j += order >= 0 ? 1 : 0;
    }
    merged.addAll(entries.subList(i, entries.size()));
    merged.addAll(other.entries.subList(j, other.entries.size()));
    return new SiblingSet(merged);
  }

  /**
   * Returns the bytes of the set. Equal sets have equal bytes.
   *
   * @return the cell
   */
  public byte[] encode() {
    ByteOutput out = new ByteOutput(64);
    out.writeVarint(entries.size());
    for (Dots entry : entries) {
      out.writeLong(entry.actor());
      out.writeVarint(entry.last());
      out.writeVarint(entry.values().size());
      entry.values().forEach(out::writeArray);
    }
    return out.toByteArray();
  }

  /**
   * Reads a set.
   *
   * @param cell the bytes of {@link #encode}
   * @return the set
   * @throws CodecException if the bytes are malformed
   */
  public static SiblingSet decode(byte[] cell) {
    ByteInput in = new ByteInput(cell, 0, cell.length);
    int size = count(in, in.readVarint(), SMALLEST_ENTRY);
    List<Dots> entries = new ArrayList<>(size);
    for (int i = 0; i < size; i++) {
      long actor = in.readLong();
      long last = in.readVarint();
      int count = count(in, in.readVarint(), 1);
      if (last < count || (i > 0 && Long.compareUnsigned(entries.get(i - 1).actor(), actor) >= 0)) {
        throw new CodecException("entry " + i + " of a sibling set is malformed, last=" + last);
      }
      List<byte[]> values = new ArrayList<>(count);
      for (int j = 0; j < count; j++) {
        byte[] value = in.readArray();
        if (value == null) {
          throw new CodecException("value " + j + " of entry " + i + " is null");
        }
        values.add(value);
      }
      entries.add(new Dots(actor, last, values));
    }
    if (in.remaining() > 0) {
      throw new CodecException(in.remaining() + " bytes are left after a sibling set");
    }
    return new SiblingSet(entries);
  }

  private static int count(ByteInput in, long count, int leastBytes) {
    if (count < 0 || count > in.remaining() / leastBytes) {
      throw new CodecException("count=" + count + ", but " + in.remaining() + " bytes are left");
    }
    return (int) count;
  }

  /** Returns the entries in the notation of the papers: {@code [(actor,last,count)]}. */
  @Override
  public String toString() {
    StringBuilder text = new StringBuilder("[");
    for (Dots entry : entries) {
      text.append(text.length() > 1 ? "," : "");
      text.append('(').append(Long.toHexString(entry.actor())).append(',').append(entry.last());
      text.append(',').append(entry.values().size()).append(')');
    }
    return text.append(']').toString();
  }
}
