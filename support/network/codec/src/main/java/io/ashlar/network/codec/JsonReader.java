package io.ashlar.network.codec;

import io.ashlar.network.bytes.CodecException;
import io.ashlar.network.codec.JsonTokens.Token;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Creates a value directly from the tokens of a JSON document.
 *
 * <p>The methods descend through the reader's type and the document together. Each one is called
 * with the first token of a value, and returns after its last one. They also descend through the
 * {@code writer}, which is the type in the writer's version, or null if that is unknown. JSON alone
 * does not show, for example, whether a string stands for text or for bytes.
 *
 * <p>Every object is checked for duplicate members, even one that is skipped. Jackson's own check
 * would build a hash set for each record, whereas a flag for each field is enough.
 */
final class JsonReader {
  /** A decimal number with at most this many digits is far below the limit for a number's text. */
  private static final int SHORT_NUMBER_DIGITS = 20;

  private static final String MAP_RULE = "be an object or an array of pairs";
  private static final String UNION_RULE = "be an object with one member, which names its variant";

  private final JsonTokens tokens;

  /** The number of records around the current token. */
  private int depth;

  /**
   * Names a value in messages, for example {@code Order.price}. Only an error needs the string.
   *
   * @param owner the record or the parameters that have the value as a member, if any
   */
  private record Place(TypeModel.@Nullable Struct owner, String name) {
    @Override
    public String toString() {
      if (owner == null) {
        return name;
      }
      return (owner instanceof ParametersShape ? "parameter " : owner.type().getSimpleName() + ".")
          + name;
    }
  }

  private JsonReader(JsonTokens tokens) {
    this.tokens = tokens;
  }

  /** Reads a document that consists of exactly one value. */
  static @Nullable Object read(JsonTokens tokens, TypeModel model, @Nullable Description writer) {
    Place place = new Place(null, "the value");
    Object value = new JsonReader(tokens).value(tokens.next(), model, writer, place);
    if (tokens.next() != Token.END_OF_INPUT) {
      throw new CodecException("JSON: the text continues after the end of the value");
    }
    return value;
  }

  private @Nullable Object value(
      Token first, TypeModel model, @Nullable Description writer, Place place) {
    // Most values are scalars, and a test for a class is much cheaper than one for an interface.
    if (model instanceof ScalarShape scalar) {
      requireSameType(scalar, writer, place);
      return first == Token.NULL
          ? nullValue(!scalar.isPrimitive(), place)
          : scalar(first, scalar, writer, place);
    } else if (model instanceof TypeModel.Adapter adapter) {
      return adapter.fromSubstitute(value(first, adapter.substitute(), writer, place));
    }
    requireSameType((Shape) model, writer, place);
    if (first == Token.NULL) {
      return nullValue(!(model instanceof ParametersShape), place);
    } else if (model instanceof TypeModel.Struct struct) {
      return struct(first, struct, writer, place);
    } else if (model instanceof TypeModel.Sequence sequence) {
      return sequence(first, sequence, writer, place);
    } else if (model instanceof TypeModel.Mapping mapping) {
      return map(first, mapping, writer, place);
    } else if (model instanceof TypeModel.Union union) {
      return union(first, union, writer, place);
    }
    return ((TypeModel.Enumeration) model).constant(string(first, place));
  }

  private static void requireSameType(Shape shape, @Nullable Description writer, Place place) {
    if (writer != null && !shape.accepts(writer)) {
      throw new CodecException(SchemaResolver.mismatch(place.toString(), writer));
    }
  }

  private static @Nullable Object nullValue(boolean isAllowed, Place place) {
    if (!isAllowed) {
      throw new CodecException(
          "%s is null, which the reader's version does not allow".formatted(place));
    }
    return null;
  }

  private Object struct(
      Token first, TypeModel.Struct struct, @Nullable Description writer, Place place) {
    require(first == Token.START_OBJECT, place, "be an object");
    int outerDepth = depth;
    depth = JsonTreeWriter.depthWithin(struct, depth);
    List<? extends TypeModel.Member> members = struct.members();
    @Nullable Object[] values = new @Nullable Object[members.size()];
    boolean[] isPresent = new boolean[values.length];
    Set<String> unknownNames = null;
    int expected = 0;
    while (tokens.next() != Token.END) {
      String name = tokens.string();
      int index = indexOf(name, members, expected);
      if (index < 0) {
        unknownNames = unknownNames == null ? new HashSet<>() : unknownNames;
        requireNew(unknownNames.add(name), name);
        skip(tokens.next());
      } else {
        requireNew(!isPresent[index], name);
        TypeModel model = members.get(index).model();
        values[index] = value(tokens.next(), model, partOf(writer, name), new Place(struct, name));
        isPresent[index] = true;
        expected = index + 1;
      }
    }
    depth = outerDepth;
    for (int i = 0; i < values.length; i++) {
      if (!isPresent[i]) {
        TypeModel.Member member = members.get(i);
        values[i] = member.defaultValue(new Place(struct, member.name()).toString());
      }
    }
    return struct.fromValues(values);
  }

  /**
   * Returns the index of the member with a name, or -1. The search begins at the expected index,
   * because members usually arrive in the order of their declaration.
   */
  private static int indexOf(String name, List<? extends TypeModel.Member> members, int expected) {
    int count = members.size();
    for (int i = expected; i < expected + count; i++) {
      int index = i < count ? i : i - count;
      if (members.get(index).name().equals(name)) {
        return index;
      }
    }
    return -1;
  }

  /** Skips a value that the reader has no field for. The parser limits its depth. */
  private void skip(Token first) {
    if (first == Token.START_ARRAY) {
      for (Token token = tokens.next(); token != Token.END; token = tokens.next()) {
        skip(token);
      }
    } else if (first == Token.START_OBJECT) {
      Set<String> names = new HashSet<>();
      while (tokens.next() != Token.END) {
        requireNew(names.add(tokens.string()), tokens.string());
        skip(tokens.next());
      }
    }
  }

  private Object sequence(
      Token first, TypeModel.Sequence sequence, @Nullable Description writer, Place place) {
    require(first == Token.START_ARRAY, place, "be an array");
    List<@Nullable Object> elements = new ArrayList<>();
    for (Token token = tokens.next(); token != Token.END; token = tokens.next()) {
      elements.add(value(token, sequence.element(), partOf(writer, 0), place));
    }
    return sequence.fromElements(elements);
  }

  private Object map(
      Token first, TypeModel.Mapping mapping, @Nullable Description writer, Place place) {
    List<@Nullable Object> keys = new ArrayList<>();
    List<@Nullable Object> values = new ArrayList<>();
    if (first == Token.START_OBJECT) {
      // The map alone would miss the duplicates among keys that have no equals, such as arrays.
      Set<String> names = new HashSet<>();
      while (tokens.next() != Token.END) {
        requireNew(names.add(tokens.string()), tokens.string());
        keys.add(value(Token.STRING, mapping.key(), partOf(writer, 0), place));
        values.add(value(tokens.next(), mapping.value(), partOf(writer, 1), place));
      }
    } else {
      require(first == Token.START_ARRAY, place, MAP_RULE);
      for (Token pair = tokens.next(); pair != Token.END; pair = tokens.next()) {
        require(pair == Token.START_ARRAY, place, MAP_RULE);
        keys.add(value(nextInPair(place), mapping.key(), partOf(writer, 0), place));
        values.add(value(nextInPair(place), mapping.value(), partOf(writer, 1), place));
        require(tokens.next() == Token.END, place, MAP_RULE);
      }
    }
    return mapping.fromEntries(keys, values);
  }

  private Token nextInPair(Place place) {
    Token token = tokens.next();
    require(token != Token.END, place, MAP_RULE);
    return token;
  }

  private @Nullable Object union(
      Token first, TypeModel.Union union, @Nullable Description writer, Place place) {
    require(first == Token.START_OBJECT && tokens.next() != Token.END, place, UNION_RULE);
    String name = tokens.string();
    int index = indexOf(name, union.variants(), 0);
    if (index < 0) {
      throw new CodecException(
          union.type().getSimpleName() + " has no variant " + name + " in the reader's version");
    }
    TypeModel variant = union.variants().get(index).model();
    Object value = value(tokens.next(), variant, partOf(writer, name), new Place(null, name));
    require(tokens.next() == Token.END, place, UNION_RULE);
    return value;
  }

  private Object scalar(
      Token token, ScalarShape scalar, @Nullable Description writer, Place place) {
    Class<?> type = scalar.type();
    if (type == String.class) {
      return string(token, place);
    } else if (type == Boolean.class) {
      require(token == Token.TRUE || token == Token.FALSE, place, "be a boolean");
      return token == Token.TRUE;
    } else if (type == Double.class && writer != null) {
      // The shortest decimal form of a float denotes another double than the float itself does.
      return number(token, ScalarShape.named(writer.names.get(0)), place).doubleValue();
    } else if (Number.class.isAssignableFrom(type)) {
      return number(token, scalar, place);
    }
    return fromText(string(token, place), scalar, place);
  }

  private Number number(Token token, ScalarShape scalar, Place place) {
    Class<?> type = scalar.type();
    boolean isFloatingPoint = type == Float.class || type == Double.class;
    if (isFloatingPoint
        && token == Token.STRING
        && JsonTreeWriter.QUOTED_NUMBERS.contains(tokens.string())) {
      return (Number) fromText(tokens.string(), scalar, place);
    }
    require(token == Token.NUMBER, place, "be a number");
    Number exact = tokens.number();
    Number value = convertDirectly(exact, type);
    if (value == null) {
      value = (Number) fromText(exact.toString(), scalar, place);
    }
    if (isFloatingPoint && Double.isInfinite(value.doubleValue())) {
      throw new CodecException(
          place + " is " + exact + ", too large for a " + type.getSimpleName());
    }
    return value;
  }

  /** Converts in the common cases, which need no check of range or length. Else returns null. */
  private static @Nullable Number convertDirectly(Number exact, Class<?> type) {
    boolean isShort =
        exact instanceof Integer
            || exact instanceof Long
            || (exact instanceof BigDecimal decimal && decimal.precision() <= SHORT_NUMBER_DIGITS);
    if (!isShort) {
      return null;
    } else if (exact.getClass() == type) {
      return exact;
    } else if (type == Long.class && exact instanceof Integer) {
      return exact.longValue();
    } else if (type == Double.class) {
      return exact.doubleValue();
    }
    return null;
  }

  private static Object fromText(String text, ScalarShape scalar, Place place) {
    try {
      return scalar.type() == byte[].class
          ? Base64.getDecoder().decode(text)
          : scalar.fromText(text);
    } catch (CodecException | IllegalArgumentException e) {
      throw new CodecException(place + ": " + e.getMessage(), e);
    }
  }

  private String string(Token token, Place place) {
    require(token == Token.STRING, place, "be a string");
    return tokens.string();
  }

  private static @Nullable Description partOf(@Nullable Description writer, int index) {
    return writer == null ? null : writer.parts.get(index);
  }

  private static @Nullable Description partOf(@Nullable Description writer, String name) {
    int index = writer == null ? -1 : writer.names.indexOf(name);
    return index < 0 ? null : partOf(writer, index);
  }

  private static void requireNew(boolean isNew, String name) {
    if (!isNew) {
      throw new CodecException("JSON: an object has two members named \"%s\"".formatted(name));
    }
  }

  private static void require(boolean holds, Place place, String rule) {
    if (!holds) {
      throw new CodecException("%s must %s".formatted(place, rule));
    }
  }
}
