package io.ashlar.network.codec;

import io.ashlar.network.bytes.CodecException;
import io.ashlar.network.codec.ConvertedShape.Converter;
import java.lang.reflect.Type;
import java.net.URI;
import java.time.Instant;
import java.time.MonthDay;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Currency;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A compact binary codec for ordinary Java and Kotlin types.
 *
 * <p><b>Types.</b> Records, beans, Kotlin data classes, enums and sealed types, also generic ones;
 * primitive types and their boxes, {@code String}, arrays, {@code UUID}, {@code BigInteger}, {@code
 * BigDecimal}, the classes of {@code java.time}, {@code Date}, {@code URI}, {@code Locale}, {@code
 * Currency}, {@code Optional} and its primitive variants, and the JDK's usual collections and maps;
 * any other class {@linkplain #withConverter with a converter}. Null is a value of every type that
 * is not primitive, but a null {@code Optional} is decoded as an empty one. Decoded collections are
 * mutable. A collection that is declared as sorted must use natural ordering.
 *
 * <p><b>Versions.</b> Values carry no names. Instead, the writer passes on the {@linkplain
 * Format#description description} of its type once, and the reader {@linkplain Format#decoderOf
 * resolves it} against its own:
 *
 * <ul>
 *   <li>Fields, parameters, enum constants and variants match by name, in any order. Unknown fields
 *       are skipped.
 *   <li>A missing field takes its {@link Default}, or is empty or null if it is an {@code Optional}
 *       or {@code @Nullable}. Otherwise decoding fails and names it.
 *   <li>An unknown constant becomes the one with {@link Default}, or else decoding fails.
 *   <li>Integers convert into each other while the value fits, and {@code float} into {@code
 *       double}. Arrays, lists and sets convert into each other, and so do records and classes.
 * </ul>
 *
 * <p>The page {@code docs/formats/rpc.md} specifies every byte. Immutable and thread-safe.
 */
public final class CompactCodec implements Codec {
  private static final int ID = 1;

  @SuppressWarnings("JavaUtilDate") // only if the application declares it
  private static final CompactCodec DEFAULTS =
      new CompactCodec(
          Stream.of(
              Converter.of(
                  Date.class, Instant.class, CompactCodec::instantOf, CompactCodec::dateOf),
              Converter.of(
                  Locale.class, String.class, CompactCodec::languageTagOf, CompactCodec::localeOf),
              Converter.ofText(Currency.class, Currency::getInstance),
              Converter.ofText(MonthDay.class, MonthDay::parse),
              Converter.ofText(OffsetTime.class, OffsetTime::parse),
              Converter.ofText(Period.class, Period::parse),
              Converter.ofText(URI.class, URI::create),
              Converter.of(Year.class, Integer.class, Year::getValue, Year::of),
              Converter.ofText(YearMonth.class, YearMonth::parse),
              Converter.ofText(ZoneId.class, ZoneId::of),
              Converter.ofText(ZoneOffset.class, ZoneOffset::of)));

  private final Map<Class<?>, Converter> converters;

  /** Kept with the classes themselves, so that the codec keeps no class loader alive. */
  private final ClassValue<Shape> shapes =
      new ClassValue<>() {
        @Override
        protected Shape computeValue(Class<?> type) {
          return new ShapeCompiler(converters).shape(type);
        }
      };

  private CompactCodec(Stream<Converter> converters) {
    this.converters =
        converters.collect(
            Collectors.toUnmodifiableMap(Converter::type, each -> each, (old, later) -> later));
  }

  /** {@return the codec without further converters} */
  public static CompactCodec ofDefaults() {
    return DEFAULTS;
  }

  /**
   * Returns a codec that supports an additional class by converting it to a substitute class. Both
   * sides need the converter.
   *
   * <pre>{@code
   * CompactCodec.ofDefaults().withConverter(Money.class, String.class, Money::toString, Money::parse)
   * }</pre>
   *
   * @param type the class, as fields and methods declare it
   * @param substitute a class that can be encoded, for example {@code byte[]} or a record
   * @param to converts a value that is not null
   * @param from converts it back; if it throws, the message counts as malformed
   * @param <T> the class
   * @param <S> its substitute
   * @return a new codec
   * @throws IllegalArgumentException if either class is primitive
   */
  public <T, S> CompactCodec withConverter(
      Class<T> type,
      Class<S> substitute,
      Function<? super T, ? extends S> to,
      Function<? super S, ? extends T> from) {
    if (type.isPrimitive() || substitute.isPrimitive()) {
      throw new IllegalArgumentException(
          "type=" + type + ", substitute=" + substitute + ", must not be primitive");
    }
    Converter added =
        Converter.<T, S>of(
            type, substitute, Objects.requireNonNull(to), Objects.requireNonNull(from));
    return new CompactCodec(Stream.concat(converters.values().stream(), Stream.of(added)));
  }

  @Override
  public int id() {
    return ID;
  }

  @Override
  public Format<Object> format(Type type) {
    return shape(type);
  }

  /**
   * {@return the structure of a type, from which another encoding can be derived}
   *
   * @param type a class or a generic type
   * @throws IllegalArgumentException if values of this type cannot be encoded
   */
  public TypeModel model(Type type) {
    return shape(type);
  }

  /**
   * {@return the structure of a method's parameters}
   *
   * @param parameters the parameters
   * @throws IllegalArgumentException if a type cannot be encoded, or two names are equal
   */
  public TypeModel.Struct model(List<NamedType> parameters) {
    return parametersShape(parameters);
  }

  Shape shape(Type type) {
    return type instanceof Class<?> own && !ShapeCompiler.isOfTheJdk(own)
        ? shapes.get(own)
        : new ShapeCompiler(converters).shape(type);
  }

  @Override
  @SuppressWarnings("unchecked") // the values of this shape are arrays
  public Format<@Nullable Object[]> parameters(List<NamedType> parameters) {
    return (Format<@Nullable Object[]>) (Format<?>) parametersShape(parameters);
  }

  ParametersShape parametersShape(List<NamedType> parameters) {
    ShapeCompiler compilation = new ShapeCompiler(converters);
    List<Part> parts = new ArrayList<>();
    for (NamedType parameter : parameters) {
      String name = parameter.name();
      if (parts.stream().anyMatch(part -> part.name().equals(name))) {
        throw new IllegalArgumentException("two parameters have the name " + name);
      }
      parts.add(
          Part.of(
              name,
              compilation.shape(parameter.type()),
              Stream.ofNullable(parameter.declaration()).toList()));
    }
    return new ParametersShape(parts);
  }

  @Override
  public String toString() {
    return "CompactCodec";
  }

  @SuppressWarnings("JavaUtilDate") // only if the application declares it
  private static Instant instantOf(Date date) {
    Instant instant = Instant.ofEpochMilli(date.getTime());
    if (date.getClass().getName().equals("java.sql.Timestamp")
        && !date.toInstant().equals(instant)) {
      throw new CodecException(date + " is more precise than a Date; declare an Instant");
    }
    return instant;
  }

  private static String languageTagOf(Locale locale) {
    String tag = locale.toLanguageTag();
    if (!Locale.forLanguageTag(tag).equals(locale)) {
      throw new CodecException(
          "the locale " + locale + " has no language tag; create it with Locale.forLanguageTag");
    }
    return tag;
  }

  private static Date dateOf(Instant instant) {
    if (!Instant.ofEpochMilli(instant.toEpochMilli()).equals(instant)) {
      throw new CodecException(instant + " is more precise than a Date; declare an Instant");
    }
    return Date.from(instant);
  }

  private static Locale localeOf(String tag) {
    if (!tag.isEmpty()) {
      // The builder rejects a malformed tag, which forLanguageTag would silently truncate.
      Locale.Builder unused = new Locale.Builder().setLanguageTag(tag);
    }
    return Locale.forLanguageTag(tag);
  }
}
