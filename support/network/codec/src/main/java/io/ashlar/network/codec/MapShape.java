package io.ashlar.network.codec;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A map: the number of entries plus one, then each key before its value. */
final class MapShape extends Shape implements TypeModel.Mapping {
  private final Shape key;
  private final Shape value;

  MapShape(Shape key, Shape value) {
    this.key = key;
    this.value = value;
  }

  @Override
  public void write(@Nullable Object map, ByteOutput out) {
    if (map == null) {
      out.writeByte(0);
      return;
    }
    Map<?, ?> entries = entriesOf(map);
    int size = entries.size();
    out.writeVarint(size + 1L);
    int written = 0;
    for (Map.Entry<?, ?> entry : entries.entrySet()) {
      key.write(entry.getKey(), out);
      value.write(entry.getValue(), out);
      written++;
    }
    if (written != size) {
      throw new CodecException("a map changed while it was encoded");
    }
  }

  @Override
  public @Nullable Object read(ByteInput in) {
    return read(in, key, value);
  }

  private @Nullable Object read(ByteInput in, Decoder<Object> keys, Decoder<Object> values) {
    int size = in.readLength();
    if (size < 0) {
      return null;
    }
    Map<@Nullable Object, @Nullable Object> entries = new LinkedHashMap<>();
    HashCollisions collisions = new HashCollisions();
    for (int i = 0; i < size; i++) {
      put(entries, collisions, keys.read(in), values.read(in));
    }
    return entries;
  }

  @Override
  boolean isHashTable() {
    return true;
  }

  @Override
  Object absent() {
    return new LinkedHashMap<>();
  }

  @Override
  Description.Outline outline() {
    return new Description.Outline(Description.Kind.MAP, List.of(), List.of(key, value));
  }

  @Override
  Decoder<Object> resolve(Description writer, SchemaResolver resolution, String place) {
    Decoder<Object> keys = resolution.of(key, writer.parts.get(0), place);
    Decoder<Object> values = resolution.of(value, writer.parts.get(1), place);
    return in -> read(in, keys, values);
  }

  @Override
  public TypeModel key() {
    return key;
  }

  @Override
  public TypeModel value() {
    return value;
  }

  @Override
  public Map<?, ?> entriesOf(Object map) {
    Map<?, ?> entries = (Map<?, ?>) map;
    HashCollisions.requireReadable(entries.keySet());
    return entries;
  }

  @Override
  public Object fromEntries(List<@Nullable Object> keys, List<@Nullable Object> values) {
    Map<@Nullable Object, @Nullable Object> entries = new LinkedHashMap<>();
    HashCollisions collisions = new HashCollisions();
    for (int i = 0; i < keys.size(); i++) {
      put(entries, collisions, keys.get(i), values.get(i));
    }
    return entries;
  }

  /**
   * Adds an entry, and rejects a duplicate key instead of replacing its value. Keys that differ in
   * the sender's version can be equal in the reader's.
   */
  private static void put(
      Map<@Nullable Object, @Nullable Object> entries,
      HashCollisions collisions,
      @Nullable Object key,
      @Nullable Object value) {
    int size = entries.size();
    try {
      collisions.check(key);
      entries.put(key, value);
    } catch (RuntimeException e) { // from the application's hashCode or equals
      throw failure("create", Map.class, e);
    }
    if (entries.size() == size) {
      throw HashCollisions.duplicate("keys of a map", key);
    }
  }
}
