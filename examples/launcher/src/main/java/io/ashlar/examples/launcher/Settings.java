package io.ashlar.examples.launcher;

import io.ashlar.testkit.process.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The configuration of a node, which is its environment variables. Immutable.
 *
 * <p>Each variable has the prefix {@value #PREFIX}, because shells and tools set names such as
 * {@code HOST} for their own purposes. The methods take names without that prefix. A value that is
 * missing or out of range causes an {@link IllegalArgumentException} that names the variable.
 */
public final class Settings {
  private static final String PREFIX = "EXAMPLE_";

  private final Map<String, String> values;

  private Settings(Map<String, String> values) {
    this.values = Map.copyOf(values);
  }

  /** {@return settings without any variable} */
  public static Settings none() {
    return new Settings(Map.of());
  }

  /** {@return the environment variables of this process} */
  public static Settings ofEnvironment() {
    return new Settings(System.getenv());
  }

  /** {@return a copy with another value of a variable} */
  public Settings with(String name, Object value) {
    Map<String, String> copy = new HashMap<>(values);
    copy.put(PREFIX + name, value.toString());
    return new Settings(copy);
  }

  /** {@return a copy in which a variable has this value, unless it is set already} */
  public Settings withDefault(String name, Object value) {
    return with(name, text(name, value.toString()));
  }

  /** {@return a variable that must be set} */
  public String text(String name) {
    String value = text(name, "");
    if (value.isEmpty()) {
      throw new IllegalArgumentException(
          "the environment variable " + PREFIX + name + " is not set");
    }
    return value;
  }

  /** {@return a variable, or the default if it is absent or blank} */
  public String text(String name, String defaultValue) {
    String value = values.getOrDefault(PREFIX + name, "").strip();
    return value.isEmpty() ? defaultValue : value;
  }

  /** {@return a whole number from 1 to {@code max}} */
  public int number(String name, int defaultValue, int max) {
    String text = text(name, Integer.toString(defaultValue));
    long value = text.matches("[0-9]{1,10}") ? Long.parseLong(text) : 0;
    if (value < 1 || value > max) {
      throw invalid(name, "a whole number from 1 to " + max);
    }
    return (int) value;
  }

  /** {@return a positive number of seconds, which may have three decimals} */
  public Duration seconds(String name, double defaultValue) {
    String text = text(name, Double.toString(defaultValue));
    double value = text.matches("[0-9]{1,6}(\\.[0-9]{1,3})?") ? Double.parseDouble(text) : 0;
    if (value == 0) {
      throw invalid(name, "a positive number of seconds, such as 10 or 0.5");
    }
    return Duration.ofMillis(Math.round(value * 1_000));
  }

  /** {@return the enum constant that a variable names, ignoring case} */
  public <E extends Enum<E>> E choice(String name, E defaultValue) {
    String text = text(name, defaultValue.name());
    List<E> constants = List.of(defaultValue.getDeclaringClass().getEnumConstants());
    return constants.stream()
        .filter(constant -> constant.name().equalsIgnoreCase(text))
        .findFirst()
        .orElseThrow(
            () -> invalid(name, "one of " + constants.toString().toLowerCase(Locale.ROOT)));
  }

  /** {@return the variable {@code PORT}} */
  public int port(int defaultValue) {
    return number("PORT", defaultValue, 65_535);
  }

  /**
   * {@return the variable {@code PORT}, as the first of {@code count} consecutive ports}
   *
   * @throws IllegalStateException if one of these ports is in use
   */
  public int freePorts(int defaultValue, int count) {
    int first = port(defaultValue);
    for (int port = first; port < first + count; port++) {
      if (!FreePorts.isFree(port)) {
        throw new IllegalStateException(
            "port %s is not available; set EXAMPLE_PORT to the first of %s free ports"
                .formatted(port, count));
      }
    }
    return first;
  }

  /** {@return the variable {@code DIRECTORY}, which must be set} */
  public Path directory() {
    return Path.of(text("DIRECTORY"));
  }

  /** {@return the limit for calls between nodes: {@code TIMEOUT_SECONDS}, by default 10} */
  public Duration timeout() {
    return seconds("TIMEOUT_SECONDS", 10);
  }

  /**
   * {@return the longest wait for a start or a recovery: twelve timeouts, and at least two minutes}
   */
  public Duration maxWait() {
    return Duration.ofSeconds(Math.max(120, timeout().multipliedBy(12).toSeconds()));
  }

  Map<String, String> asMap() {
    return values;
  }

  /** {@return the exception for a variable whose value is not as expected} */
  public IllegalArgumentException invalid(String name, String expected) {
    return new IllegalArgumentException(
        PREFIX + name + "=" + text(name, "") + " must be " + expected);
  }
}
