package io.ashlar.network.codec.generated;

import static io.ashlar.network.codec.generated.CompiledTypes.compile;
import static io.ashlar.network.codec.generated.CompiledTypes.create;
import static io.ashlar.network.codec.generated.CompiledTypes.source;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import io.ashlar.network.codec.Codec;
import io.ashlar.network.codec.CompactCodec;
import io.ashlar.network.codec.Decoder;
import io.ashlar.network.codec.Format;
import io.ashlar.network.codec.Internals;
import io.ashlar.network.codec.JsonCodec;
import io.ashlar.network.codec.generated.RandomType.Kind;
import io.ashlar.network.codec.generated.RandomType.Member;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.Seeds;
import io.ashlar.testkit.random.Weight;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Type;
import java.net.URLClassLoader;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Date;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compiles random types of the closed set in two versions, and sends random values between them in
 * both codecs. A model of the version rules predicts each outcome: the exact value, or a failure.
 */
@Tag("long")
@Tag("generated")
class RandomTypesTest {
  private static final int TYPES = 150;
  private static final int VALUES = 12;

  /** Jackson reads a longer text in another way. */
  private static final int JACKSON_BUFFER_BYTES = 8 << 10;

  private static final int CORRUPTIONS = Tier.select(1, 5, 60);
  private static final List<String> OUTSIDERS =
      List.of(
          ("Object Number CharSequence Runnable StringBuilder java.sql.Date Locale OptionalInt BitSet Exception Enum<?> Record"
                  + " Collection Collection<Object> Iterable<String> ArrayList<String> TreeSet<String> HashMap<String,String> Deque<String> SortedSet<String> SortedMap<String,String> HashSet<String>"
                  + " List List<?> List<Object> Object[] Set<Set<String>> Set<List<Set<String>>>"
                  + " Map<Set<String>,String> Map<Map<String,String>,String> Set<Optional<Set<String>>>"
                  + " Optional<Optional<String>> java.util.concurrent.atomic.AtomicLong java.sql.Timestamp")
              .split(" "));

  private static final CompactCodec COMPACT =
      CompactCodec.ofDefaults().withConverter(Path.class, String.class, Path::toString, Path::of);
  static final List<Codec> CODECS = List.of(COMPACT, JsonCodec.of(COMPACT));

  /** The outcomes that have occurred: a delivery, or why the model predicted a failure. */
  private final Set<String> outcomes = new HashSet<>();

  @TempDir Path folder;

  /** One version of a type: its model, and the class with a field of that type. */
  private record Version(RandomType type, Class<?> owner) {
    Type javaType() throws NoSuchFieldException {
      return owner.getDeclaredField("root").getGenericType();
    }
  }

  /** A difference between two versions that the rules do not bridge for some value. */
  @SuppressWarnings("serial")
  private static final class Unbridgeable extends RuntimeException {
    Unbridgeable(String reason) {
      super(reason);
    }
  }

  @Seeds(value = 2, longTier = 1, quick = 1)
  void valueIsDecodedToAnEqualValueOrTheCallFails(long seed) throws Exception {
    Random random = new Random(seed);
    RandomTypes generator = new RandomTypes(random);
    List<RandomType> types = new ArrayList<>();
    // Random types alone would rarely have all of these in one run.
    while (types.size() < 2 * TYPES || !generator.drawn.containsAll(generator.everything())) {
      assertThat(types).as("types needed to draw everything").hasSizeLessThan(20 * TYPES);
      RandomType type = generator.type(Kind.values()[types.size() / 2 % Kind.values().length], 3);
      types.addAll(List.of(type, generator.changed(type)));
      generator.value(type);
    }

    types.addAll(generator.rarePairs());

    try (URLClassLoader loader = compile(types, folder)) {
      for (int i = 0; i < types.size(); i++) {
        Version writer = new Version(types.get(i), loader.loadClass("V" + i));
        Version other = new Version(types.get(i ^ 1), loader.loadClass("V" + (i ^ 1)));
        List<Object> values =
            Stream.generate(() -> generator.value(writer.type)).limit(VALUES).toList();
        for (Codec codec : CODECS) {
          send(codec, values, writer, writer, random);
          send(codec, values, writer, other, random);
          corrupt(
              codec,
              values.stream().filter(Objects::nonNull).findFirst().orElse(null),
              writer,
              other,
              random);
        }
      }
    }

    assertThat(outcomes)
        .contains("delivered", "another type", "null", "too large", "unknown name", "missing")
        .contains("duplicate", "too precise", "corrupt", "short slice", "long slice");
  }

  private void send(Codec codec, List<Object> values, Version writer, Version reader, Random random)
      throws ReflectiveOperationException {
    Format<Object> format = codec.format(writer.javaType());
    Decoder<Object> decoder = codec.format(reader.javaType()).decoderOf(format.description());
    for (Object value : values) {
      byte[] bytes = format.encode(create(writer.type, writer.javaType(), value));
      Supplier<String> story =
          () ->
              "%s sends %s as%n%s%nto%n%s"
                  .formatted(codec, value, source(writer.type), source(reader.type));
      Object expected;
      try {
        expected = convert(writer.type, reader.type, value);
      } catch (Unbridgeable e) {
        assertThat(writer).as(story).isNotEqualTo(reader);
        outcomes.add(e.getMessage());
        assertThat(catchThrowable(() -> decoder.decode(bytes)))
            .as(story)
            .isInstanceOf(CodecException.class);
        continue;
      }
      outcomes.add("delivered");
      Object received;
      try {
        received =
            random.nextBoolean()
                ? decoder.decode(bytes)
                : decodeAmongNeighbors(decoder, bytes, random);
      } catch (CodecException e) {
        throw new AssertionError(story.get(), e);
      }
      assertThat(contentOf(received))
          .as(story)
          .isEqualTo(contentOf(create(reader.type, reader.javaType(), expected)));
    }
  }

  /** Decodes from the middle of an array, as a stream does with the messages of one frame. */
  private Object decodeAmongNeighbors(Decoder<Object> decoder, byte[] bytes, Random random) {
    int offset = random.nextInt(20);
    byte[] frame = new byte[offset + bytes.length + random.nextInt(20)];
    random.nextBytes(frame);
    System.arraycopy(bytes, 0, frame, offset, bytes.length);
    ByteInput slice = new ByteInput(frame, offset, bytes.length);
    Object value = decoder.read(slice);
    assertThat(slice.remaining()).isZero();
    outcomes.add(bytes.length > JACKSON_BUFFER_BYTES ? "long slice" : "short slice");
    return value;
  }

  private enum Target {
    OTHER_TYPES_DESCRIPTION,
    OWN_DESCRIPTION,
    OTHER_TYPES_VALUE,
    @Weight(2)
    OWN_VALUE
  }

  /**
   * Damages a value or its description. The only exception that this may cause is a CodecException.
   */
  private void corrupt(Codec codec, Object value, Version writer, Version reader, Random random)
      throws ReflectiveOperationException {
    Format<Object> format = codec.format(writer.javaType());
    Format<Object> other = codec.format(reader.javaType());
    byte[] bytes = format.encode(create(writer.type, writer.javaType(), value));
    byte[] description = format.description();
    // JSON is slower, and its parser rejects most damage in the same way.
    int times = codec.equals(COMPACT) ? 10 * CORRUPTIONS : CORRUPTIONS;
    for (int i = 0; i < times; i++) {
      try {
        switch (Choices.sample(random, Target.class)) {
          case OTHER_TYPES_DESCRIPTION ->
              other.decoderOf(damaged(description, random)).decode(bytes);
          case OWN_DESCRIPTION -> format.decoderOf(damaged(description, random)).decode(bytes);
          case OTHER_TYPES_VALUE -> other.decoderOf(description).decode(damaged(bytes, random));
          case OWN_VALUE -> format.decode(damaged(bytes, random));
        }
      } catch (CodecException expected) {
        outcomes.add("corrupt");
      } catch (OutOfMemoryError e) {
        throw new AssertionError("a length was not checked in " + source(writer.type), e);
      }
    }
  }

  private enum Mutation {
    TRUNCATE,
    HUGE_LENGTH,
    RANDOM_VARINT,
    JSON_CHARACTER,
    NEARBY_BYTE,
    SMALL_BYTE,
    SMALL_BYTE_THEN_TRUNCATE,
    RANDOM_BYTE
  }

  private static byte[] damaged(byte[] bytes, Random random) {
    int place = random.nextInt(bytes.length);
    ByteOutput out = new ByteOutput(bytes.length);
    out.writeBytes(bytes, 0, place);
    switch (Choices.sample(random, Mutation.class)) {
      case TRUNCATE -> {
        return out.toByteArray();
      }
      case HUGE_LENGTH -> out.writeVarint(Integer.MAX_VALUE - random.nextInt(16));
      case RANDOM_VARINT -> out.writeVarint(random.nextLong() >> random.nextInt(40));
      case JSON_CHARACTER -> out.writeByte("0-9eE.[{\"".charAt(random.nextInt(9)));
      case NEARBY_BYTE -> out.writeByte(bytes[place] + random.nextInt(5) - 2);
      case SMALL_BYTE -> out.writeByte(random.nextInt(3));
      case SMALL_BYTE_THEN_TRUNCATE -> {
        out.writeByte(random.nextInt(3));
        return out.toByteArray();
      }
      case RANDOM_BYTE -> out.writeByte(random.nextInt(256));
    }
    // Overwriting instead of inserting keeps the enclosing lengths valid.
    int next = Math.min(random.nextBoolean() ? place + 1 : out.size(), bytes.length);
    out.writeBytes(bytes, next, bytes.length - next);
    return out.toByteArray();
  }

  /** Hides a type from outside the closed set at a random depth. */
  @Seeds(1)
  void anyOtherTypeIsRejectedWithItsPath(long seed) throws Exception {
    Random random = new Random(seed);
    List<RandomType> types = new ArrayList<>();
    for (String outsider : OUTSIDERS) {
      RandomType type = new RandomType(Kind.SCALAR, outsider, List.of());
      for (int depth = random.nextInt(3); depth >= 0; depth--) {
        Kind kind = List.of(Kind.LIST, Kind.OPTIONAL, Kind.MAP, Kind.SCALAR).get(random.nextInt(4));
        RandomType container =
            switch (kind) {
              case SCALAR -> type;
              case MAP -> RandomType.container(kind, RandomType.scalar(String.class), type);
              default -> RandomType.container(kind, type);
            };
        type =
            new RandomType(
                random.nextBoolean() ? Kind.RECORD : Kind.BEAN,
                "T" + depth,
                List.of(new Member("field" + depth, container, random.nextBoolean())));
      }
      types.add(type);
    }

    try (URLClassLoader loader = compile(types, folder)) {
      for (int i = 0; i < types.size(); i++) {
        Type type = new Version(types.get(i), loader.loadClass("V" + i)).javaType();
        for (Codec codec : CODECS) { // A failed attempt must not leave a usable format behind.
          assertThat(catchThrowable(() -> codec.format(type)))
              .as(source(types.get(i)))
              .isInstanceOf(IllegalArgumentException.class)
              .hasMessageContaining("field0");
        }
      }
    }
  }

  // The model of the version rules.

  private static Object convert(RandomType from, RandomType to, Object value) {
    if (from.kind() == Kind.OPTIONAL) {
      return convert(from.part(0), to, value);
    } else if (to.kind() == Kind.OPTIONAL) {
      return convert(from, to.part(0), value);
    }
    boolean widens = familyOf(from).equals("float") && familyOf(to).equals("double");
    require(widens || familyOf(from).equals(familyOf(to)), "another type");
    if (value == null) {
      require(!to.isPrimitive(), "null");
      return null;
    }
    if (familyOf(to).equals("time")) {
      return convertTime(value, to);
    }
    return switch (to.kind()) {
      case SCALAR ->
          widens
              ? (Object) ((Float) value).doubleValue()
              : familyOf(to).equals("integer") ? narrow(((Number) value).longValue(), to) : value;
      case ENUM ->
          to.member((String) value)
              .or(() -> to.members().stream().filter(Member::hasDefault).findFirst())
              .orElseThrow(() -> new Unbridgeable("unknown name"))
              .name();
      case SEALED -> {
        Map.Entry<?, ?> variant = (Map.Entry<?, ?>) value;
        String name = (String) variant.getKey();
        Member own = to.member(name).orElseThrow(() -> new Unbridgeable("unknown name"));
        yield Map.entry(
            name, convert(from.member(name).orElseThrow().type(), own.type(), variant.getValue()));
      }
      case RECORD, BEAN -> convertFields(from, to, (Map<?, ?>) value);
      case MAP -> {
        List<List<Object>> pairs = new ArrayList<>();
        for (Object each : (List<?>) value) {
          List<?> pair = (List<?>) each;
          pairs.add(
              Arrays.asList(
                  convert(from.part(0), to.part(0), pair.get(0)),
                  convert(from.part(1), to.part(1), pair.get(1))));
        }
        requireDistinct(pairs.stream().map(pair -> pair.get(0)).toList());
        yield pairs;
      }
      default -> {
        List<Object> elements =
            ((List<?>) value)
                .stream().map(each -> convert(from.part(0), to.part(0), each)).toList();
        requireDistinct(to.kind() == Kind.SET ? elements : List.of());
        yield elements;
      }
    };
  }

  /** A date arrives as a plain {@code Date}, without the nanoseconds of a {@code Timestamp}. */
  private static Object convertTime(Object value, RandomType to) {
    Instant instant =
        value instanceof Date date ? Instant.ofEpochMilli(date.getTime()) : (Instant) value;
    if (to.equals(RandomType.scalar(Instant.class))) {
      return instant;
    }
    require(instant.getNano() % 1_000_000 == 0, "too precise");
    return Date.from(instant);
  }

  private static Object convertFields(RandomType from, RandomType to, Map<?, ?> sent) {
    Map<String, Object> fields = new HashMap<>();
    for (Member field : to.members()) {
      Optional<Member> source = from.member(field.name());
      require(
          source.isPresent() || field.hasDefault() || field.type().kind() == Kind.OPTIONAL,
          "missing");
      fields.put(
          field.name(),
          source.isPresent()
              ? convert(source.get().type(), field.type(), sent.get(field.name()))
              : field.explicitDefault() != null && field.hasDefault()
                  ? field.explicitDefault()
                  : emptyValueOf(field.type()));
    }
    return fields;
  }

  static Object emptyValueOf(RandomType type) {
    return switch (type.name()) {
      case "boolean" -> false;
      case "char" -> '\0';
      case "float" -> 0f;
      case "double" -> 0d;
      case "byte", "short", "int", "long" -> narrow(0, type);
      case "" -> type.kind() == Kind.OPTIONAL ? null : List.of();
      default -> null;
    };
  }

  /** Types of one family convert into each other. */
  private static String familyOf(RandomType type) {
    return switch (type.kind()) {
      case RECORD, BEAN -> "fields";
      case COLLECTION, LIST, SET, ARRAY -> "sequence";
      case SCALAR ->
          plainName(type)
              .replaceAll("^(byte|short|int|long)$", "integer")
              .replaceAll("^(java.util.date|java.time.instant)$", "time");
      default -> type.kind().name();
    };
  }

  private static String plainName(RandomType scalar) {
    return scalar.name().replace("java.lang.", "").toLowerCase(Locale.ROOT);
  }

  private static Object narrow(long value, RandomType type) {
    Number narrowed =
        switch (plainName(type)) {
          case "byte" -> (Number) (byte) value;
          case "short" -> (Number) (short) value;
          case "long" -> (Number) value;
          default -> (Number) (int) value;
        };
    require(narrowed.longValue() == value, "too large");
    return narrowed;
  }

  private static void requireDistinct(List<Object> keys) {
    require(new HashSet<>(keys).size() == keys.size(), "duplicate");
  }

  private static void require(boolean condition, String reason) {
    if (!condition) {
      throw new Unbridgeable(reason);
    }
  }

  /** Replaces arrays and beans with lists, and makes the order of sets and maps count. */
  static Object contentOf(Object value) throws ReflectiveOperationException {
    List<Object> parts = new ArrayList<>();
    if (value instanceof Optional<?> optional) {
      Collections.addAll(parts, "optional", optional.orElse(null));
    } else if (value instanceof Collection<?> collection) {
      parts.add(value instanceof Set ? "set" : "list");
      parts.addAll(collection);
    } else if (value instanceof Map<?, ?> map) {
      map.forEach((key, mapped) -> Collections.addAll(parts, key, mapped));
    } else if (value instanceof byte[] bytes) {
      return ByteBuffer.wrap(bytes);
    } else if (value != null && value.getClass().isArray()) {
      IntStream.range(0, Array.getLength(value)).forEach(i -> parts.add(Array.get(value, i)));
    } else if (value == null || value instanceof Enum || Internals.isOfTheJdk(value.getClass())) {
      return value;
    } else {
      parts.add(value.getClass());
      for (Field field : value.getClass().getDeclaredFields()) {
        field.setAccessible(true);
        parts.add(field.get(value));
      }
    }
    for (int i = 0; i < parts.size(); i++) {
      parts.set(i, contentOf(parts.get(i)));
    }
    return parts;
  }
}
