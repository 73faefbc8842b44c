package io.ashlar.network.codec;

import io.ashlar.network.bytes.CodecException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Creates a value from one node of a JSON tree.
 *
 * @param place names the node in messages, for example {@code Order.price}
 * @param writer the node's type in the writer's version, or null if it is unknown. JSON alone does
 *     not show, for example, whether a string stands for text or for bytes
 * @param depth the number of records around the node
 */
record JsonTreeReader(String place, @Nullable Description writer, int depth) {
  @Nullable Object read(TypeModel model, @Nullable Object node) {
    if (model instanceof TypeModel.Adapter adapter) {
      return adapter.fromSubstitute(read(adapter.substitute(), node));
    }
    if (writer != null && !((Shape) model).accepts(writer)) {
      throw new CodecException(SchemaResolver.mismatch(place, writer));
    }
    if (node == null) {
      if (model instanceof ParametersShape
          || (model instanceof TypeModel.Scalar scalar && scalar.isPrimitive())) {
        throw new CodecException(place + " is null, which the reader's version does not allow");
      }
      return null;
    } else if (model instanceof TypeModel.Struct struct) {
      return struct(struct, as(Map.class, node));
    } else if (model instanceof TypeModel.Sequence sequence) {
      return sequence.fromElements(readAll(0, sequence.element(), as(List.class, node)));
    } else if (model instanceof TypeModel.Mapping mapping) {
      return map(mapping, node);
    } else if (model instanceof TypeModel.Union union) {
      return union(union, as(Map.class, node));
    } else if (model instanceof TypeModel.Enumeration enumeration) {
      return enumeration.constant(as(String.class, node));
    }
    TypeModel.Scalar scalar = (TypeModel.Scalar) model;
    if (scalar.type() == Double.class && writer != null) {
      // The shortest decimal form of a float denotes another double than the float itself does.
      return ((Number) scalar(ScalarShape.named(writer.names.get(0)), node)).doubleValue();
    }
    return scalar(scalar, node);
  }

  private Object struct(TypeModel.Struct struct, Map<?, ?> members) {
    String prefix =
        struct instanceof ParametersShape ? "parameter " : struct.type().getSimpleName() + ".";
    int innerDepth = JsonTreeWriter.depthWithin(struct, depth);
    @Nullable Object[] values = new @Nullable Object[struct.members().size()];
    for (int i = 0; i < values.length; i++) {
      TypeModel.Member member = struct.members().get(i);
      String name = member.name();
      values[i] =
          members.containsKey(name)
              ? new JsonTreeReader(prefix + name, writersPart(name), innerDepth)
                  .read(member.model(), members.get(name))
              : member.defaultValue(prefix + name);
    }
    return struct.fromValues(values);
  }

  private Object map(TypeModel.Mapping mapping, Object node) {
    List<@Nullable Object> keys = new ArrayList<>();
    List<@Nullable Object> values = new ArrayList<>();
    if (node instanceof Map<?, ?> members) {
      keys.addAll(members.keySet());
      values.addAll(members.values());
    } else {
      for (Object element : as(List.class, node)) {
        if (!(element instanceof List<?> pair) || pair.size() != 2) {
          throw new CodecException(place + " must be an object or an array of pairs");
        }
        keys.add(pair.get(0));
        values.add(pair.get(1));
      }
    }
    return mapping.fromEntries(
        readAll(0, mapping.key(), keys), readAll(1, mapping.value(), values));
  }

  private List<@Nullable Object> readAll(int part, TypeModel model, List<?> nodes) {
    JsonTreeReader reader =
        new JsonTreeReader(place, writer == null ? null : writer.parts.get(part), depth);
    List<@Nullable Object> values = new ArrayList<>(nodes.size());
    nodes.forEach(node -> values.add(reader.read(model, node)));
    return values;
  }

  private @Nullable Object union(TypeModel.Union union, Map<?, ?> members) {
    if (members.size() != 1) {
      throw new CodecException(place + " must have one member, which names its variant");
    }
    String name = (String) members.keySet().iterator().next();
    for (TypeModel.Member variant : union.variants()) {
      if (variant.name().equals(name)) {
        return new JsonTreeReader(name, writersPart(name), depth)
            .read(variant.model(), members.get(name));
      }
    }
    throw new CodecException(
        union.type().getSimpleName() + " has no variant " + name + " in the reader's version");
  }

  private Object scalar(TypeModel.Scalar scalar, Object node) {
    Class<?> type = scalar.type();
    if (type == Boolean.class) {
      return as(Boolean.class, node);
    }
    boolean isFloatingPoint = type == Float.class || type == Double.class;
    boolean isNumber =
        Number.class.isAssignableFrom(type)
            && !(isFloatingPoint
                && node instanceof String word
                && JsonTreeWriter.QUOTED_NUMBERS.contains(word));
    String text = isNumber ? as(Number.class, node).toString() : as(String.class, node);
    Object value;
    try {
      value = type == byte[].class ? Base64.getDecoder().decode(text) : scalar.fromText(text);
    } catch (CodecException | IllegalArgumentException e) {
      throw new CodecException(place + ": " + e.getMessage(), e);
    }
    if (isNumber && isFloatingPoint && Double.isInfinite(((Number) value).doubleValue())) {
      throw new CodecException(place + " is " + text + ", too large for a " + type.getSimpleName());
    }
    return value;
  }

  private @Nullable Description writersPart(String name) {
    return writer == null || !writer.names.contains(name)
        ? null
        : writer.parts.get(writer.names.indexOf(name));
  }

  private <T> T as(Class<T> expected, Object node) {
    if (!expected.isInstance(node)) {
      throw new CodecException(
          place + " must be a " + expected.getSimpleName().toLowerCase(Locale.ROOT));
    }
    return expected.cast(node);
  }
}
