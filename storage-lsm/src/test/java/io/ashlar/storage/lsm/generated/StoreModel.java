package io.ashlar.storage.lsm.generated;

import io.ashlar.storage.lsm.spi.KeyComparator;
import io.ashlar.storage.lsm.spi.MergeOperator;
import java.time.Instant;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What a store should hold, in the simplest way that is right: a sorted map. Merging appends
 * operands, which shows any change of their order.
 */
public final class StoreModel {
  /** Appends. */
  public static final MergeOperator APPEND =
      new MergeOperator() {
        @Override
        public String name() {
          return "append.v1";
        }

        @Override
        public byte[] merge(byte[] key, byte @Nullable [] older, byte[] newer) {
          return older == null ? newer : concat(older, newer);
        }
      };

  /** A value that may end, and what was merged into it since, which does not. */
  private record Held(byte @Nullable [] value, long until, byte @Nullable [] merged) {
    byte @Nullable [] at(long now) {
      byte[] live = value == null || until <= now ? null : value;
      if (live == null || merged == null) {
        return live == null ? merged : live;
      }
      return concat(live, merged);
    }
  }

  private final TreeMap<byte[], Held> held;

  public StoreModel(KeyComparator order) {
    this(new TreeMap<>(comparator(order)));
  }

  private StoreModel(TreeMap<byte[], Held> held) {
    this.held = held;
  }

  public static Comparator<byte[]> comparator(KeyComparator order) {
    return (a, b) -> order.compare(a, 0, a.length, b, 0, b.length);
  }

  private static byte[] concat(byte[] a, byte[] b) {
    byte[] both = Arrays.copyOf(a, a.length + b.length);
    System.arraycopy(b, 0, both, a.length, b.length);
    return both;
  }

  public void put(byte[] key, byte[] value, long until) {
    held.put(key, new Held(value, until, null));
  }

  /** Replaces a value, and keeps its expiry unless it has passed or operands outlive it. */
  public void update(byte[] key, byte[] value, long now) {
    Held old = held.get(key);
    boolean expires = old != null && old.merged == null && old.until > now;
    put(key, value, expires ? old.until : Long.MAX_VALUE);
  }

  public void delete(byte[] key) {
    held.remove(key);
  }

  public void deleteRange(byte[] from, byte[] to) {
    if (held.comparator().compare(from, to) < 0) {
      held.subMap(from, to).clear();
    }
  }

  public void merge(byte[] key, byte[] operand) {
    Held old = held.getOrDefault(key, new Held(null, 0, null));
    byte[] merged = old.merged == null ? operand : concat(old.merged, operand);
    held.put(key, new Held(old.value, old.until, merged));
  }

  public StoreModel copy() {
    return new StoreModel(new TreeMap<>(held));
  }

  /** The value of a key at a time. */
  public byte @Nullable [] get(byte[] key, long now) {
    Held found = held.get(key);
    return found == null ? null : found.at(now);
  }

  /** The expiry time of a key that has a value. */
  public Optional<Instant> expiresAt(byte[] key) {
    Held found = held.get(key);
    return found.merged != null || found.until == Long.MAX_VALUE
        ? Optional.empty()
        : Optional.of(Instant.ofEpochMilli(found.until));
  }

  /** The keys that have a value at a time. */
  public TreeMap<byte[], byte[]> at(long now) {
    TreeMap<byte[], byte[]> live = new TreeMap<>(held.comparator());
    for (Map.Entry<byte[], Held> entry : held.entrySet()) {
      byte[] value = entry.getValue().at(now);
      if (value != null) {
        live.put(entry.getKey(), value);
      }
    }
    return live;
  }
}
