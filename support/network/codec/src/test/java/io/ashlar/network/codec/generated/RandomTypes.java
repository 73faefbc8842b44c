package io.ashlar.network.codec.generated;

import io.ashlar.network.codec.generated.RandomType.Kind;
import io.ashlar.network.codec.generated.RandomType.Member;
import java.lang.invoke.MethodType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.nio.file.Path;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Currency;
import java.util.Date;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Draws types, later versions of them, and values. A value is kept in a neutral form: a constant is
 * its name, a record is a map of its fields, a variant is an entry, any sequence is a list, a map
 * is a list of pairs, and an {@code Optional} is its content.
 */
final class RandomTypes {
  enum Change {
    REORDER,
    REMOVE,
    RENAME,
    ADD_WITH_DEFAULT,
    ADD_WITHOUT_DEFAULT,
    OTHER_NUMBER,
    OTHER_KIND,
    MAKE_OPTIONAL,
    MAKE_REQUIRED
  }

  private static final List<Class<?>> NUMBERS =
      List.of(
          byte.class,
          short.class,
          int.class,
          long.class,
          float.class,
          double.class,
          Byte.class,
          Short.class,
          Integer.class,
          Long.class,
          Float.class,
          Double.class);

  /** The names of all kinds, scalars and changes that were drawn. */
  final Set<String> drawn = new HashSet<>();

  private final Random random;
  private final Map<String, Supplier<Object>> scalars = new LinkedHashMap<>();
  private int names;

  RandomTypes(Random random) {
    this.random = random;
    add(random::nextBoolean, boolean.class, Boolean.class);
    add(() -> (byte) number(), byte.class, Byte.class);
    add(() -> (short) number(), short.class, Short.class);
    add(() -> (char) number(), char.class, Character.class);
    add(() -> (int) number(), int.class, Integer.class);
    add(this::number, long.class, Long.class);
    add(() -> (float) fraction(), float.class, Float.class);
    add(this::fraction, double.class, Double.class);
    add(this::text, String.class);
    add(() -> BigInteger.valueOf(number()).toByteArray(), byte[].class);
    add(() -> new UUID(number(), number()), UUID.class);
    add(() -> BigInteger.valueOf(number()).pow(3), BigInteger.class);
    add(
        () ->
            new BigDecimal(
                BigInteger.valueOf(number()).pow(1 + random.nextInt(2)), random.nextInt(41) - 20),
        BigDecimal.class);
    add(() -> URI.create("urn:" + number()), URI.class);
    add(() -> Currency.getInstance(pick(List.of("EUR", "JPY"))), Currency.class);
    add(this::date, Date.class);
    add(() -> time().toInstant(), Instant.class);
    add(() -> Duration.ofSeconds(number() / 2, random.nextInt(1_000_000_000)), Duration.class);
    add(() -> time().toLocalDate(), LocalDate.class);
    add(() -> time().toLocalTime(), LocalTime.class);
    add(() -> time().toLocalDateTime(), LocalDateTime.class);
    add(() -> time().toOffsetDateTime(), OffsetDateTime.class);
    add(this::time, ZonedDateTime.class);
    add(() -> time().toOffsetDateTime().toOffsetTime(), OffsetTime.class);
    add(() -> MonthDay.from(time()), MonthDay.class);
    add(() -> Year.from(time()), Year.class);
    add(() -> YearMonth.from(time()), YearMonth.class);
    add(() -> Period.of((int) number(), (int) number(), (int) number()), Period.class);
    add(() -> time().getZone(), ZoneId.class);
    add(() -> time().getOffset(), ZoneOffset.class);
    add(() -> Path.of("file" + number()), Path.class); // has a converter in the test
  }

  private void add(Supplier<Object> values, Class<?>... types) {
    Stream.of(types).forEach(type -> scalars.put(type.getCanonicalName(), values));
  }

  /** Returns all names that {@link #drawn} can contain. */
  List<String> everything() {
    return Stream.of(List.of(Kind.values()), List.of(Change.values()), scalars.keySet())
        .flatMap(Collection::stream)
        .map(Object::toString)
        .toList();
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private long number() {
    return random.nextInt(8) == 0
        ? pick(List.of(Long.MIN_VALUE, Long.MAX_VALUE, 1L << 31, -1L << 31, 127L, 128L, 1L << 15))
        : random.nextInt(4) == 0
            ? (random.nextBoolean() ? 1L : -1L) * (1L << random.nextInt(64)) + random.nextInt(3) - 1
            : random.nextLong() >> random.nextInt(64);
  }

  private double fraction() {
    return random.nextBoolean()
        ? pick(List.of(-0.0, 0.1, Double.NaN, Double.NEGATIVE_INFINITY, Double.MIN_VALUE, 1e300))
        : random.nextGaussian() * number();
  }

  /** The lengths straddle those at which a length prefix grows, or Jackson's buffer ends. */
  String text() {
    List<String> pieces =
        List.of(
            "",
            "a",
            "?",
            " ",
            "\0",
            "\"\\\n",
            "\u0080",
            "é",
            "ÿ",
            "✓",
            "Ā",
            "\ufffd",
            "\ud83d\ude00");
    int length =
        random.nextInt(8) > 0
            ? 0
            : pick(
                List.of(
                    42,
                    63,
                    16_382,
                    8_180 + random.nextInt(15),
                    115 + random.nextInt(15),
                    115 + random.nextInt(15)));
    String filler = pick(List.of("x", "x", "é", "✓")).repeat(length);
    return random.nextBoolean() ? filler + pick(pieces) : pick(pieces) + filler + pick(pieces);
  }

  /** JDBC drivers put subclasses into fields of the type {@code Date}. */
  private Date date() {
    long millis = random.nextLong() >> 20;
    if (random.nextBoolean()) {
      return random.nextBoolean() ? new Date(number()) : new java.sql.Date(millis);
    }
    Timestamp precise = new Timestamp(millis);
    precise.setNanos(precise.getNanos() + random.nextInt(1_000_000));
    return precise;
  }

  private ZonedDateTime time() {
    // The clocks of Oslo show the same time at the first two instants.
    long seconds =
        pick(
            List.of(
                1_792_888_200L, 1_792_891_800L, random.nextLong() >> 22, random.nextLong() >> 31));
    return Instant.ofEpochSecond(seconds, random.nextBoolean() ? 0 : random.nextInt(1_000_000_000))
        .atZone(ZoneId.of(pick(List.of("Z", "UTC", "-03:30:15", "Europe/Oslo", "Europe/Oslo"))));
  }

  RandomType type(Kind kind, int depth) {
    RandomType type;
    do {
      type =
          switch (kind) {
            case SCALAR ->
                random.nextInt(4) == 0
                    ? RandomType.scalar(pick(NUMBERS))
                    : new RandomType(kind, pick(List.copyOf(scalars.keySet())), List.of());
            case MAP -> RandomType.container(kind, anyType(depth - 1), anyType(depth - 1));
            case COLLECTION, LIST, SET, ARRAY, OPTIONAL ->
                RandomType.container(kind, anyType(depth - 1));
            default ->
                new RandomType(
                    kind,
                    "T" + names++,
                    IntStream.range(0, random.nextInt(kind == Kind.SEALED ? 3 : 5))
                        .mapToObj(i -> member(kind, depth - 1, random.nextBoolean()))
                        .toList());
          };
    } while (!type.isValid());
    return type;
  }

  /**
   * Returns pairs of versions that random types rarely form: scalars at the root, narrower numbers,
   * nulls that meet a primitive, keys that merge, and dates and collections as keys.
   */
  List<RandomType> rarePairs() {
    List<RandomType> types = new ArrayList<>();
    for (String name : scalars.keySet()) {
      RandomType scalar = new RandomType(Kind.SCALAR, name, List.of());
      RandomType holder =
          new RandomType(
              Kind.RECORD,
              "Holder",
              List.of(
                  new Member("first", scalar, false),
                  new Member("last", RandomType.scalar(int.class), false)));
      types.addAll(
          List.of(
              scalar,
              changed(scalar),
              holder,
              new RandomType(Kind.RECORD, "Holder", holder.members().subList(1, 2))));
    }
    for (Class<?> primitive : List.of(byte.class, short.class, int.class, long.class)) {
      types.add(RandomType.container(Kind.ARRAY, RandomType.scalar(Long.class)));
      types.add(
          RandomType.container(
              Kind.ARRAY, RandomType.scalar(primitive == byte.class ? Byte.class : primitive)));
    }
    for (Class<?> primitive : List.of(boolean.class, float.class, double.class)) {
      Class<?> boxed = MethodType.methodType(primitive).wrap().returnType();
      types.add(RandomType.container(Kind.LIST, RandomType.scalar(boxed)));
      types.add(RandomType.container(Kind.ARRAY, RandomType.scalar(primitive)));
    }
    List<Member> fields =
        List.of(
            new Member("a", RandomType.scalar(boolean.class), false),
            new Member("b", RandomType.scalar(long.class), false));
    List<Member> constants = List.of(new Member("A", null, true), new Member("B", null, false));
    for (Kind kind : List.of(Kind.RECORD, Kind.ENUM)) {
      List<Member> members = kind == Kind.RECORD ? fields : constants;
      RandomType key = new RandomType(kind, "Key", members);
      RandomType coarser = new RandomType(kind, "Key", members.subList(0, 1));
      RandomType value = RandomType.scalar(String.class);
      types.addAll(
          List.of(
              RandomType.container(Kind.MAP, key, value),
              RandomType.container(Kind.MAP, coarser, value)));
      types.addAll(
          List.of(RandomType.container(Kind.SET, key), RandomType.container(Kind.SET, coarser)));
      types.addAll(
          List.of(RandomType.container(Kind.LIST, key), RandomType.container(Kind.SET, key)));
    }
    RandomType date = RandomType.scalar(Date.class);
    RandomType dates = RandomType.container(Kind.COLLECTION, date);
    RandomType instant = RandomType.scalar(Instant.class);
    types.addAll(List.of(date, instant, dates, RandomType.container(Kind.LIST, date)));
    types.addAll(
        List.of(RandomType.container(Kind.SET, date), RandomType.container(Kind.SET, instant)));
    types.addAll(
        List.of(
            RandomType.container(Kind.MAP, dates, date),
            RandomType.container(Kind.MAP, RandomType.container(Kind.LIST, date), date)));
    return types;
  }

  private RandomType anyType(int depth) {
    return type(
        depth <= 0 || random.nextInt(3) == 0 ? Kind.SCALAR : pick(List.of(Kind.values())), depth);
  }

  private Member member(Kind owner, int depth, boolean hasDefault) {
    if (owner == Kind.SEALED) {
      RandomType variant = type(random.nextInt(4) == 0 ? Kind.BEAN : Kind.RECORD, depth);
      return new Member(variant.name(), variant, false);
    }
    return new Member("m" + names++, owner == Kind.ENUM ? null : anyType(depth), hasDefault);
  }

  /** Returns a later version of a type, with changes at any depth. */
  RandomType changed(RandomType old) {
    List<Member> members = new ArrayList<>();
    for (Member member : old.members()) {
      RandomType part = member.type() == null ? null : changed(member.type());
      boolean isVariant = old.kind() == Kind.SEALED;
      members.add(isVariant && !part.name().equals(member.name()) ? member : member.withType(part));
    }
    RandomType same = new RandomType(old.kind(), old.name(), members);
    if (!same.isValid()) {
      return old;
    }
    Change change = pick(List.of(Change.values()));
    RandomType next = random.nextBoolean() ? same : apply(change, same);
    if (next.equals(same) || !next.isValid()) {
      return same;
    }
    drawn.add(change.name());
    return next;
  }

  private RandomType apply(Change change, RandomType type) {
    Kind kind = type.kind();
    List<Member> members = new ArrayList<>(type.members());
    boolean isDeclared = kind != Kind.SCALAR && !type.name().isEmpty();
    if (change == Change.REORDER && isDeclared) {
      Collections.shuffle(members, random);
    } else if (change == Change.REMOVE && isDeclared && !members.isEmpty()) {
      members.remove(random.nextInt(members.size()));
    } else if (change == Change.RENAME && isDeclared) {
      members.replaceAll(member -> random.nextBoolean() ? member.renamed() : member);
    } else if (change.name().startsWith("ADD") && isDeclared) {
      members.add(
          random.nextInt(members.size() + 1), member(kind, 1, change == Change.ADD_WITH_DEFAULT));
    } else if (change == Change.OTHER_NUMBER
        && NUMBERS.stream().map(RandomType::scalar).anyMatch(type::equals)) {
      return RandomType.scalar(pick(NUMBERS));
    } else if (change == Change.MAKE_OPTIONAL) {
      return RandomType.container(Kind.OPTIONAL, type);
    } else if (change == Change.MAKE_REQUIRED && kind == Kind.OPTIONAL) {
      return type.part(0);
    } else if (change == Change.OTHER_KIND) {
      switch (kind) {
        case RECORD, BEAN -> kind = kind == Kind.BEAN ? Kind.RECORD : Kind.BEAN;
        case COLLECTION, LIST, SET, ARRAY ->
            kind = pick(List.of(Kind.COLLECTION, Kind.LIST, Kind.SET, Kind.ARRAY));
        default -> {
          return RandomType.scalar(UUID.class);
        }
      }
    }
    return new RandomType(kind, type.name(), members);
  }

  Object value(RandomType type) {
    drawn.addAll(List.of(type.kind().name(), type.name()));
    if (!type.isPrimitive() && random.nextInt(10) == 0) {
      return null;
    }
    return switch (type.kind()) {
      case SCALAR -> scalars.get(type.name()).get();
      case ENUM -> pick(type.members()).name();
      case OPTIONAL -> value(type.part(0));
      case RECORD, BEAN -> fields(type);
      case SEALED -> {
        Member variant = pick(type.members());
        yield Map.entry(variant.name(), fields(variant.type()));
      }
      case COLLECTION, LIST, ARRAY -> values(type.part(0)).toList();
      case SET -> values(type.part(0)).distinct().toList();
      case MAP ->
          values(type.part(0))
              .distinct()
              .map(key -> Arrays.asList(key, value(type.part(1))))
              .toList();
    };
  }

  private Map<String, Object> fields(RandomType type) {
    Map<String, Object> fields = new HashMap<>();
    type.members().forEach(member -> fields.put(member.name(), value(member.type())));
    return fields;
  }

  private Stream<Object> values(RandomType type) {
    boolean isLong = type.members().isEmpty() && random.nextInt(60) == 0;
    return Stream.generate(() -> value(type)).limit(random.nextInt(4) + (isLong ? 125 : 0));
  }
}
