package io.ashlar.network.codec;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A list, a set or a collection: the number of elements plus one, then the elements. */
final class CollectionShape extends Shape {
  private static final int MAX_PREPARED = 1_024;

  private final Shape element;
  private final boolean unique;

  CollectionShape(Shape element, boolean unique) {
    this.element = element;
    this.unique = unique;
  }

  @Override
  public void write(@Nullable Object value, ByteOutput out) {
    if (value == null) {
      out.writeByte(0);
      return;
    }
    Collection<?> elements = (Collection<?>) value;
    int size = elements.size();
    out.writeVarint(size + 1L);
    int written = 0;
    for (Object each : elements) {
      element.write(each, out);
      written++;
    }
    if (written != size) {
      throw new CodecException("a collection changed while it was encoded");
    }
  }

  @Override
  public @Nullable Object read(ByteInput in) {
    int size = in.readLength();
    if (size < 0) {
      return null;
    }
    if (size == 0) {
      return absent();
    }
    Collection<@Nullable Object> elements =
        unique ? new LinkedHashSet<>() : new ArrayList<>(Math.min(size, MAX_PREPARED));
    for (int i = 0; i < size; i++) {
      elements.add(element.read(in));
    }
    return elements;
  }

  @Override
  Object absent() {
    return unique ? Set.of() : List.of();
  }
}
