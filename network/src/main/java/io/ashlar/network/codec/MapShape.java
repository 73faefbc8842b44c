package io.ashlar.network.codec;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A map: the number of entries plus one, then each key before its value. */
final class MapShape extends Shape {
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
    Map<?, ?> entries = (Map<?, ?>) map;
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
    int size = in.readLength();
    if (size <= 0) {
      return size < 0 ? null : Map.of();
    }
    Map<@Nullable Object, @Nullable Object> entries = new LinkedHashMap<>();
    for (int i = 0; i < size; i++) {
      Object next = key.read(in);
      entries.put(next, value.read(in));
    }
    return entries;
  }

  @Override
  Object absent() {
    return Map.of();
  }
}
