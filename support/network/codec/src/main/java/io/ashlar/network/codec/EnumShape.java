package io.ashlar.network.codec;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import java.lang.reflect.Field;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An enum: the constant's ordinal plus one, or zero for null. */
final class EnumShape extends Shape implements TypeModel.Enumeration {
  private final Class<?> type;
  private final Object[] constants;
  private final List<String> names;
  private final SortedSet<String> removed;
  private final Map<String, Object> byName = new HashMap<>();

  /** Stands in for unknown constants; null if they are errors. */
  private final @Nullable Object fallback;

  EnumShape(Class<?> type) {
    this.type = type;
    this.constants = type.getEnumConstants();
    this.names =
        Stream.of(constants).map(each -> Part.nameOf(fieldOf(each), javaName(each))).toList();
    Part.requireDistinct(type, names);
    this.removed = Part.removedFrom(type, names);
    for (int i = 0; i < constants.length; i++) {
      byName.put(names.get(i), constants[i]);
    }
    this.fallback =
        Stream.of(constants)
            .filter(constant -> fieldOf(constant).isAnnotationPresent(Default.class))
            .findFirst()
            .orElse(null);
  }

  private static String javaName(Object constant) {
    return ((Enum<?>) constant).name();
  }

  private static Field fieldOf(Object constant) {
    try {
      return ((Enum<?>) constant).getDeclaringClass().getDeclaredField(javaName(constant));
    } catch (NoSuchFieldException e) {
      throw new IllegalArgumentException("the constant " + constant + " has no field", e);
    }
  }

  @Override
  @SuppressWarnings("EnumOrdinal") // the ordinal is part of the format
  public void write(@Nullable Object value, ByteOutput out) {
    out.writeVarint(value == null ? 0 : ((Enum<?>) value).ordinal() + 1L);
  }

  @Override
  public @Nullable Object read(ByteInput in) {
    int tag = readTag(in, constants.length, type);
    return tag < 0 ? null : constants[tag];
  }

  @Override
  Object parse(String text) {
    List<String> javaNames = Stream.of(constants).map(EnumShape::javaName).toList();
    if (!javaNames.contains(text)) {
      throw new IllegalArgumentException("the constants are " + javaNames);
    }
    return constants[javaNames.indexOf(text)];
  }

  @Override
  Description.Outline outline() {
    return new Description.Outline(Description.Kind.ENUM, names, List.of());
  }

  @Override
  SortedSet<String> removedNames() {
    return removed;
  }

  @Override
  Decoder<Object> resolve(Description writer, SchemaResolver resolution, String place) {
    return in -> {
      int tag = writer.readTag(in);
      return tag < 0 ? null : constant(writer.names.get(tag));
    };
  }

  @Override
  public Class<?> type() {
    return type;
  }

  @Override
  public List<String> names() {
    return names;
  }

  @Override
  public Object constant(String name) {
    Object constant = byName.getOrDefault(name, fallback);
    if (constant == null) {
      throw new CodecException(
          type.getSimpleName()
              + " has no constant "
              + name
              + " in the reader's version; a constant with @Default would stand in for it");
    }
    return constant;
  }
}
