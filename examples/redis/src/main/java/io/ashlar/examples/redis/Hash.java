package io.ashlar.examples.redis;

import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Fields with values: a {@link Listpack} while it is small, and a {@link Dict} afterwards. */
final class Hash extends Value {
  private Listpack small = new Listpack();
  private @Nullable Dict<byte[]> large;
  private long largeBytes;

  int size() {
    return large == null ? small.size() : large.size();
  }

  byte @Nullable [] get(byte[] field) {
    if (large != null) {
      return large.get(field);
    }
    int index = small.indexOf(field);
    return index < 0 ? null : small.value(index);
  }

  /** Sets a field, and returns whether it is new. */
  boolean put(byte[] field, byte[] value) {
    boolean isNew = !remove(field);
    boolean isLong = Math.max(field.length, value.length) > Listpack.MAX_LENGTH;
    if (large == null && (isLong || small.size() == Listpack.MAX_PAIRS)) {
      large = new Dict<>();
      small.forEach(0, small.size(), this::put);
      small = new Listpack();
    }
    if (large == null) {
      small.insert(small.size(), field, value);
    } else {
      large.put(field, value);
      largeBytes += ENTRY_BYTES + field.length + value.length;
    }
    return isNew;
  }

  /** Removes a field, and returns whether it was present. */
  boolean remove(byte[] field) {
    if (large != null) {
      byte[] value = large.remove(field);
      largeBytes -= value == null ? 0 : ENTRY_BYTES + field.length + value.length;
      return value != null;
    }
    int index = small.indexOf(field);
    if (index >= 0) {
      small.remove(index);
    }
    return index >= 0;
  }

  void forEach(BiConsumer<byte[], byte[]> visitor) {
    if (large == null) {
      small.forEach(0, small.size(), visitor);
    } else {
      large.forEach(visitor);
    }
  }

  @Override
  long bytes() {
    return small.bytes() + largeBytes;
  }

  @Override
  boolean isEmptyCollection() {
    return size() == 0;
  }

  @Override
  String type() {
    return "hash";
  }

  @Override
  String encoding() {
    return large == null ? "listpack" : "hashtable";
  }

  @Override
  void rewrite(byte[] key, Consumer<byte[][]> commands) {
    forEach(
        (field, value) -> commands.accept(new byte[][] {Text.bytes("HSET"), key, field, value}));
  }
}
