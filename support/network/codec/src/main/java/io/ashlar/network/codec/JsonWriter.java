package io.ashlar.network.codec;

import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import io.ashlar.network.bytes.CollectionKinds;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Converts a value into the maps, lists, strings, numbers and booleans of JSON. */
final class JsonTreeWriter {
  /** The floating-point values that a decimal number cannot represent. */
  static final Set<String> QUOTED_NUMBERS = Set.of("NaN", "Infinity", "-Infinity", "-0.0");

  /** Keeps the exponent of a decimal within an {@code int}, beyond which parsers reject it. */
  private static final int MAX_SCALE = 999_999_999;

  /** The kind of the collection behind each array or object; null unless kinds are kept. */
  private final @Nullable IdentityHashMap<Object, CollectionKind> kinds;

  private JsonTreeWriter(@Nullable IdentityHashMap<Object, CollectionKind> kinds) {
    this.kinds = kinds;
  }

  /**
   * Returns the tree of a value that is about to be written to an output. The place of a
   * collection's kind is the start of the document plus the number of arrays and objects before it.
   */
  static @Nullable Object treeOf(Shape shape, @Nullable Object value, ByteOutput out) {
    CollectionKinds notes = out.collectionKinds();
    JsonTreeWriter writer = new JsonTreeWriter(notes == null ? null : new IdentityHashMap<>());
    Object tree = writer.write(shape, value, 0);
    if (notes != null) {
      writer.noteKinds(tree, notes, out.size());
    }
    return tree;
  }

  /** Notes the kinds within a node, and returns the next place. */
  private int noteKinds(@Nullable Object node, CollectionKinds notes, int place) {
    Object parts = node instanceof Map<?, ?> members ? members.values() : node;
    if (kinds == null || !(parts instanceof Collection<?> children)) {
      return place;
    }
    kinds.getOrDefault(node, CollectionKind.PLAIN).noteIn(notes, place);
    int next = place + 1;
    for (Object child : children) {
      next = noteKinds(child, notes, next);
    }
    return next;
  }

  private Object withKindOf(Object value, TypeModel model, Object node) {
    if (kinds != null) {
      kinds.put(node, ((Shape) model).kindOf(value));
    }
    return node;
  }

  /**
   * Returns the tree of a value.
   *
   * @param depth the number of records around the value
   */
  private @Nullable Object write(TypeModel model, @Nullable Object value, int depth) {
    if (model instanceof TypeModel.Adapter adapter) {
      return write(adapter.substitute(), adapter.toSubstitute(value), depth);
    } else if (value == null) {
      return null;
    } else if (model instanceof TypeModel.Struct struct) {
      return struct(struct, value, depthWithin(struct, depth));
    } else if (model instanceof TypeModel.Sequence sequence) {
      List<@Nullable Object> elements = new ArrayList<>();
      sequence
          .elementsOf(value)
          .forEach(each -> elements.add(write(sequence.element(), each, depth)));
      return withKindOf(value, model, elements);
    } else if (model instanceof TypeModel.Mapping mapping) {
      return withKindOf(value, model, map(mapping, mapping.entriesOf(value), depth));
    } else if (model instanceof TypeModel.Union union) {
      TypeModel.Member variant = union.variants().get(union.indexOf(value));
      return Collections.singletonMap(variant.name(), write(variant.model(), value, depth));
    } else if (model instanceof TypeModel.Enumeration enumeration) {
      return enumeration.nameOf(value);
    }
    return scalar(value);
  }

  /** Applies the nesting limit of the compact format, which counts records but not parameters. */
  static int depthWithin(TypeModel.Struct struct, int depth) {
    if (depth == ByteOutput.MAX_DEPTH) {
      throw new CodecException("values are nested more than " + ByteOutput.MAX_DEPTH + " times");
    }
    return struct instanceof ParametersShape ? depth : depth + 1;
  }

  private Object struct(TypeModel.Struct struct, Object value, int depth) {
    @Nullable Object[] values = struct.valuesOf(value);
    Map<String, @Nullable Object> members = new LinkedHashMap<>();
    for (int i = 0; i < values.length; i++) {
      TypeModel.Member member = struct.members().get(i);
      members.put(member.name(), write(member.model(), values[i], depth));
    }
    return members;
  }

  private Object map(TypeModel.Mapping mapping, List<Map.Entry<?, ?>> entries, int depth) {
    List<List<@Nullable Object>> pairs = new ArrayList<>();
    Map<String, @Nullable Object> members = new LinkedHashMap<>();
    for (Map.Entry<?, ?> entry : entries) {
      Object key = write(mapping.key(), entry.getKey(), depth);
      Object value = write(mapping.value(), entry.getValue(), depth);
      pairs.add(Arrays.<@Nullable Object>asList(key, value));
      if (key instanceof String name && !hasUnpairedSurrogate(name)) {
        members.put(name, value);
      }
    }
    return members.size() == pairs.size() ? members : pairs;
  }

  /** Jackson 3 writes half of a surrogate pair in a member's name, but cannot read it there. */
  private static boolean hasUnpairedSurrogate(String text) {
    return text.codePoints().anyMatch(point -> Character.getType(point) == Character.SURROGATE);
  }

  private static Object scalar(Object value) {
    if (value instanceof byte[] bytes) {
      return Base64.getEncoder().encodeToString(bytes);
    } else if (value instanceof Double || value instanceof Float) {
      return QUOTED_NUMBERS.contains(value.toString()) ? value.toString() : value;
    } else if (value instanceof BigDecimal decimal
        && Math.abs((long) decimal.scale()) > MAX_SCALE) {
      throw new CodecException(
          "the scale of a BigDecimal is " + decimal.scale() + ", but JSON allows only nine digits");
    } else if (value instanceof BigDecimal || value instanceof BigInteger) {
      ScalarShape.requireParsableLength(value.getClass(), value.toString());
    }
    return value instanceof Number || value instanceof Boolean ? value : value.toString();
  }
}
