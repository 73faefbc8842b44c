package io.ashlar.network.codec;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A sealed type: the number of the variant plus one, or zero for null, then its value. Only the
 * permitted classes can be created, whatever the sender claims.
 */
final class UnionShape extends Shape implements TypeModel.Union {
  private final Class<?> type;
  private final List<Class<?>> classes = new ArrayList<>();
  private final List<Part> variants = new ArrayList<>();
  private final SortedSet<String> removed = new TreeSet<>();

  UnionShape(Class<?> type) {
    this.type = type;
  }

  /** Adds a variant while the shape is compiled, unless another path has led to it. */
  void add(Class<?> variant, Shape shape) {
    if (classes.contains(variant)) {
      return;
    }
    String name = Part.nameOf(variant, variant.getSimpleName());
    if (variants.stream().anyMatch(other -> other.name().equals(name))) {
      throw new IllegalArgumentException(type.getName() + " has two variants named " + name);
    }
    classes.add(variant);
    variants.add(new Part(name, shape, /* missing= */ null, /* declared= */ null));
  }

  /** Adds the removed variants of this type or of a sealed subtype, after its other variants. */
  void addRemoved(Class<?> sealed) {
    removed.addAll(Part.removedFrom(sealed, variants.stream().map(Part::name).toList()));
  }

  static CodecException unknownVariant(Class<?> type, String name) {
    return new CodecException(
        "%s has no variant %s in the reader's version; if it was renamed, give it @StoredAs(\"%s\")"
            .formatted(type.getSimpleName(), name, name));
  }

  @Override
  public void write(@Nullable Object value, ByteOutput out) {
    if (value == null) {
      out.writeByte(0);
      return;
    }
    int tag = indexOf(value);
    out.writeVarint(tag + 1L);
    variants.get(tag).shape().write(value, out);
  }

  @Override
  public @Nullable Object read(ByteInput in) {
    int tag = readTag(in, variants.size(), type);
    return tag < 0 ? null : variants.get(tag).shape().read(in);
  }

  @Override
  Description.Outline outline() {
    return Part.outline(Description.Kind.UNION, variants);
  }

  @Override
  SortedSet<String> removedNames() {
    return removed;
  }

  @Override
  boolean isRecursive() {
    return true;
  }

  @Override
  Decoder<Object> resolve(Description writer, SchemaResolver resolution, String place) {
    Map<String, Decoder<Object>> known = new HashMap<>();
    for (Part variant : variants) {
      int tag = writer.indexOf(variant.name());
      if (tag >= 0) {
        known.put(
            variant.name(), resolution.of(variant.shape(), writer.parts.get(tag), variant.name()));
      }
    }
    return in -> {
      int tag = writer.readTag(in);
      if (tag < 0) {
        return null;
      }
      Decoder<Object> variant = known.get(writer.names.get(tag));
      if (variant == null) {
        throw unknownVariant(type, writer.names.get(tag));
      }
      return variant.read(in);
    };
  }

  @Override
  public Class<?> type() {
    return type;
  }

  @Override
  public List<Part> variants() {
    return Collections.unmodifiableList(variants);
  }

  @Override
  public int indexOf(Object value) {
    int index =
        classes.indexOf(
            value instanceof Enum<?> constant ? constant.getDeclaringClass() : value.getClass());
    if (index < 0) {
      throw new CodecException(
          value.getClass().getName() + " is not a variant of " + type.getName());
    }
    return index;
  }
}
