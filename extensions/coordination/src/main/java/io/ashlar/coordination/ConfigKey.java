package io.ashlar.coordination;

import static java.time.temporal.ChronoUnit.DAYS;
import static java.time.temporal.ChronoUnit.HOURS;
import static java.time.temporal.ChronoUnit.MICROS;
import static java.time.temporal.ChronoUnit.MILLIS;
import static java.time.temporal.ChronoUnit.MINUTES;
import static java.time.temporal.ChronoUnit.SECONDS;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The name, type, default and constraints of a setting. Immutable. Names consist of letters, digits
 * and {@code . _ - / [ ]}.
 *
 * @param <T> the type of the value
 */
public final class ConfigKey<T> {
  private static final Pattern NAME = Pattern.compile("[\\p{L}\\p{N}_./\\[\\]-]+");
  private static final Pattern DURATION = Pattern.compile("(\\d+) ?(us|ms|s|m|h|d)");
  private static final Map<String, ChronoUnit> UNITS =
      Map.of("us", MICROS, "ms", MILLIS, "s", SECONDS, "m", MINUTES, "h", HOURS, "d", DAYS);

  private final String name;
  private final T defaultValue;
  private final Function<String, T> parser;
  private final Function<T, String> formatter;

  private ConfigKey(
      String name, T defaultValue, Function<String, T> parser, Function<T, String> formatter) {
    this.name = requireName(name);
    this.defaultValue = Objects.requireNonNull(defaultValue, "defaultValue");
    this.parser = Objects.requireNonNull(parser, "parser");
    this.formatter = Objects.requireNonNull(formatter, "formatter");
  }

  static String requireName(String name) {
    if (!NAME.matcher(name).matches()) {
      throw new IllegalArgumentException(
          "key=" + name + ", must consist of letters, digits and . _ - / [ ]");
    }
    return name;
  }

  /**
   * {@return a key of any type, such as an enum or a record as JSON}
   *
   * @param name the name
   * @param defaultValue the value while the key is absent
   * @param parser converts the stored string at each read, and throws if it is invalid
   * @param formatter the inverse of the parser
   * @param <T> the type of the value
   */
  public static <T> ConfigKey<T> of(
      String name, T defaultValue, Function<String, T> parser, Function<T, String> formatter) {
    return new ConfigKey<>(name, defaultValue, parser, formatter);
  }

  private static <T> ConfigKey<T> scalar(String name, T defaultValue, Function<String, T> parser) {
    return of(name, defaultValue, text -> parser.apply(text.strip()), String::valueOf);
  }

  /**
   * {@return a key whose value is a string}
   *
   * @param name the name
   * @param defaultValue the value while the key is absent
   */
  public static ConfigKey<String> ofString(String name, String defaultValue) {
    return of(name, defaultValue, text -> text, text -> text);
  }

  /**
   * {@return a key with an {@code int}}
   *
   * @param name the name
   * @param defaultValue the value while the key is absent
   */
  public static ConfigKey<Integer> ofInt(String name, int defaultValue) {
    return scalar(name, defaultValue, Integer::valueOf);
  }

  /**
   * {@return a key with a {@code long}}
   *
   * @param name the name
   * @param defaultValue the value while the key is absent
   */
  public static ConfigKey<Long> ofLong(String name, long defaultValue) {
    return scalar(name, defaultValue, Long::valueOf);
  }

  /**
   * {@return a key with a finite {@code double}}
   *
   * @param name the name
   * @param defaultValue the value while the key is absent
   */
  public static ConfigKey<Double> ofDouble(String name, double defaultValue) {
    return scalar(name, defaultValue, text -> new BigDecimal(text).doubleValue())
        .validIf(Double::isFinite, "must be finite");
  }

  /**
   * {@return a key that is {@code true} or {@code false}} Any other string is invalid.
   *
   * @param name the name
   * @param defaultValue the value while the key is absent
   */
  public static ConfigKey<Boolean> ofBoolean(String name, boolean defaultValue) {
    return scalar(
        name,
        defaultValue,
        text -> {
          if (!text.matches("(?i)true|false")) {
            throw new IllegalArgumentException("must be true or false");
          }
          return Boolean.valueOf(text);
        });
  }

  /**
   * {@return a key with a duration such as {@code 500ms}, {@code 10s}, {@code 5m} or {@code PT2H}}
   *
   * @param name the name
   * @param defaultValue the value while the key is absent
   */
  public static ConfigKey<Duration> ofDuration(String name, Duration defaultValue) {
    return scalar(name, defaultValue, ConfigKey::duration);
  }

  private static Duration duration(String text) {
    Matcher parts = DURATION.matcher(text);
    try {
      if (parts.matches()) {
        return Duration.of(
            Long.parseLong(parts.group(1)), Objects.requireNonNull(UNITS.get(parts.group(2))));
      } else if (text.startsWith("P")) {
        return Duration.parse(text);
      }
    } catch (ArithmeticException | DateTimeParseException e) {
      // It is rejected like any other text.
    }
    throw new IllegalArgumentException("must be like 500ms, 10s, 5m, 2h, 1d or PT0.5S");
  }

  /**
   * {@return a copy with an additional constraint}
   *
   * @param constraint accepts valid values, including the default
   * @param requirement describes the constraint in error messages, such as {@code "must be
   *     positive"}
   */
  public ConfigKey<T> validIf(Predicate<? super T> constraint, String requirement) {
    if (!constraint.test(defaultValue)) {
      throw new IllegalArgumentException("the default " + this + " " + requirement);
    }
    return of(
        name,
        defaultValue,
        text -> {
          T value = parser.apply(text);
          if (!constraint.test(value)) {
            throw new IllegalArgumentException(requirement);
          }
          return value;
        },
        formatter);
  }

  /** {@return the name} */
  public String name() {
    return name;
  }

  /** Parses a stored string, or returns the default value for null. */
  T read(@Nullable String text) {
    try {
      return text == null
          ? defaultValue
          : Objects.requireNonNull(parser.apply(text), "the parser has returned null");
    } catch (Exception e) {
      throw new InvalidConfigException(name + "=" + text + " is invalid: " + e.getMessage(), e);
    }
  }

  /** Formats a value, and validates it by parsing the result. */
  String write(T value) {
    String text = formatter.apply(Objects.requireNonNull(value, "value"));
    read(text);
    return text;
  }

  @Override
  public String toString() {
    return name + "=" + defaultValue;
  }
}
