package io.ashlar.loadbalancer.proxy.config;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A map of the configuration file with typed access.
 *
 * <p>An error names the option or the line, but never quotes a key or a value that is invalid. A
 * typo can move a secret into any place, and errors appear in the log and on the status page. The
 * parsers of values follow the same rule.
 */
final class ConfigSection {
  /**
   * Matches the escaped dollar sign of <code>$${</code> (group 1), a variable with its name (group
   * 2) and optional default (group 3), or the start of a malformed variable (no group).
   */
  private static final Pattern VARIABLE =
      Pattern.compile("\\$(\\$)(?=\\{)|\\$\\{(\\w+)(?::-([^}]*))?}|\\$\\{");

  private static final Pattern NOTHING =
      Pattern.compile("(?!none$)(?i:none|null|nil|~|off|no|false|disabled)");

  private final String path;
  private final String optionPrefix;
  private final Map<String, Object> values = new LinkedHashMap<>();
  private final Map<String, String> environment;

  /** All values that were read from any section of the file, by their path. */
  private final Map<String, List<String>> valuesRead;

  /** Creates the section of a whole file. */
  static ConfigSection ofFile(Object file, Map<String, String> environment) {
    return new ConfigSection("", "", file, environment, new LinkedHashMap<>());
  }

  /**
   * Checks that all options are known.
   *
   * @param path the position in the file with a final dot, or empty for the whole file
   * @param optionPrefix the same position with placeholders for names and indexes, as in {@link
   *     ConfigOption#path}
   */
  private ConfigSection(
      String path,
      String optionPrefix,
      Object value,
      Map<String, String> environment,
      Map<String, List<String>> valuesRead) {
    this.path = path;
    this.optionPrefix = optionPrefix;
    this.environment = environment;
    this.valuesRead = valuesRead;
    if (!(value instanceof Map<?, ?> map)) {
      throw new IllegalArgumentException(name() + " is not a map");
    }
    map.forEach((key, item) -> values.put(String.valueOf(key), item == null ? "" : item));
    Set<String> known = new TreeSet<>();
    for (ConfigOption option : ConfigOption.ALL) {
      // Collect the direct children of this section. The "." excludes options of other sections.
      String rest =
          option.path().startsWith(optionPrefix)
              ? option.path().substring(optionPrefix.length())
              : ".";
      if (rest.indexOf('.') < 0) {
        known.add(rest);
      }
    }
    for (Object key : map.keySet()) {
      if (!known.contains(String.valueOf(key))) {
        throw new IllegalArgumentException(
            name()
                + " has an unknown option"
                + describePosition(key)
                + "; the valid options are "
                + known);
      }
    }
  }

  private static String describePosition(@Nullable Object node) {
    return node instanceof YamlReader.Scalar scalar ? " at " + scalar.place() : "";
  }

  String name() {
    return path.isEmpty() ? "the file" : path.substring(0, path.length() - 1);
  }

  Map<String, List<String>> read() {
    return valuesRead;
  }

  /** Returns a value, or the option's default. */
  private Object value(String key) {
    Object value = values.get(key);
    if (value != null) {
      return value;
    }
    for (ConfigOption option : ConfigOption.ALL) {
      if (option.path().equals(optionPrefix + key) && option.fallback() != null) {
        return option.fallback();
      }
    }
    throw new IllegalArgumentException(path + key + " is missing");
  }

  /** Returns whether the file contains the option. */
  boolean has(String key) {
    return values.containsKey(key);
  }

  boolean is(String key, String word) {
    return isScalar(value(key)) && scalar(key, value(key)).equals(word);
  }

  /** Returns whether this is a single value: a scalar from the file, or a default string. */
  private static boolean isScalar(@Nullable Object value) {
    return value instanceof YamlReader.Scalar || value instanceof String;
  }

  boolean isNone(String key) {
    rejectOtherWordForNothing(key, value(key));
    return is(key, Values.NONE);
  }

  /** Such a word would become the name of a host or a file. */
  private void rejectOtherWordForNothing(String key, @Nullable Object node) {
    if (node instanceof YamlReader.Scalar scalar
        && !scalar.isQuoted()
        && NOTHING.matcher(scalar(key, scalar)).matches()) {
      throw error(
          key + describePosition(scalar),
          "write none to turn the option off, or put the value in quotes if it is a name");
    }
  }

  IllegalArgumentException error(String key, @Nullable String message) {
    return new IllegalArgumentException(path + key + ": " + message);
  }

  /** Runs a step that uses several options, and adds the section's name to its errors. */
  <T> T validated(Supplier<T> step) {
    try {
      return step.get();
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(name() + ": " + e.getMessage(), e);
    }
  }

  /**
   * Replaces variables. This happens after the YAML is parsed, so their values cannot change its
   * structure.
   */
  private String expand(String key, String text) {
    return VARIABLE
        .matcher(text)
        .replaceAll(variable -> {
          if (variable.group(1) != null) {
            return "\\$";
          }
          if (variable.group(2) == null) {
            throw error(key, "a variable is written as ${NAME} or ${NAME:-default}");
          }
          String value = environment.get(variable.group(2));
          if (value == null || (value.isEmpty() && variable.group(3) != null)) {
            value = variable.group(3);
          }
          if (value == null) {
            throw error(key, "the environment variable " + variable.group(2) + " is not set");
          }
          return Matcher.quoteReplacement(value);
        });
  }

  private String scalar(String key, @Nullable Object value) {
    if (!isScalar(value)) {
      throw new IllegalArgumentException(path + key + " is not a single value");
    }
    return expand(key, String.valueOf(value));
  }

  /** Converts a value and adds the option's name to errors. */
  <T> T parsed(String key, Function<String, T> parser) {
    valuesRead.put(path + key, List.of(scalar(key, value(key))));
    return converted(key, value(key), parser);
  }

  /** Converts a value, or returns null if it is {@code none}. */
  <T> @Nullable T optional(String key, Function<String, T> parser) {
    return isNone(key) ? null : parsed(key, parser);
  }

  private <T> T converted(String key, @Nullable Object node, Function<String, T> parser) {
    String text = scalar(key, node);
    try {
      return parser.apply(text);
    } catch (IllegalArgumentException e) {
      throw error(key + describePosition(node), e.getMessage());
    }
  }

  int number(String key, int min, int max) {
    return parsed(key, text -> Values.number(text, min, max));
  }

  /**
   * Returns the converted items of a list. A single value is a list of one, and {@code none} is
   * empty.
   */
  <T> List<T> list(String key, Function<String, T> parser) {
    List<String> texts = items(key).stream().map(item -> scalar(key, item)).toList();
    valuesRead.put(path + key, texts);
    return items(key).stream().map(item -> converted(key, item, parser)).toList();
  }

  private List<?> items(String key) {
    if (!has(key) && value(key) instanceof String byDefault && byDefault.startsWith("[")) {
      return List.of(byDefault.substring(1, byDefault.length() - 1).split(", "));
    }
    if (!(value(key) instanceof List<?> list)) {
      return isNone(key) ? List.of() : List.of(value(key));
    }
    if (list.isEmpty()) {
      throw new IllegalArgumentException(path + key + " is not a list with at least one item");
    }
    list.forEach(item -> rejectOtherWordForNothing(key, item));
    return list;
  }

  /** Returns the converted values of a map whose keys the user chooses. */
  <T> Map<String, T> map(String key, UnaryOperator<String> names, Function<String, T> parser) {
    Map<String, T> map = new LinkedHashMap<>();
    entries(key)
        .forEach((name, item) -> {
          valuesRead.put(
              path + key + "." + name, List.of(scalar(key + describePosition(name), item)));
          map.put(converted(key, name, names), converted(key, item, parser));
        });
    return Collections.unmodifiableMap(map);
  }

  private Map<?, ?> entries(String key) {
    if (isNone(key)) {
      return Map.of();
    }
    if (!(value(key) instanceof Map<?, ?> map) || map.isEmpty()) {
      throw new IllegalArgumentException(path + key + " is not a map with at least one name");
    }
    return map;
  }

  /**
   * Returns a nested map, or null if the value is {@code none} or {@code false}.
   *
   * @param shorthand the option that a single value stands for; null if only {@code true} is
   *     accepted, for all defaults
   */
  @Nullable ConfigSection section(String key, @Nullable String shorthand) {
    Object value = value(key);
    if (!(value instanceof Map)) {
      String text = scalar(key, value);
      if (text.equalsIgnoreCase("false") || isNone(key)) {
        return null;
      }
      if (shorthand == null && !text.equalsIgnoreCase("true")) {
        throw error(key, "the value is not true, false or a map");
      }
      value = shorthand == null ? Map.of() : Map.of(shorthand, value);
    }
    valuesRead.put(path + key, List.of("true"));
    return new ConfigSection(
        path + key + ".", optionPrefix + key + ".", value, environment, valuesRead);
  }

  /**
   * Returns the maps in a list.
   *
   * @param shorthand the option that a single value stands for, or null
   */
  List<ConfigSection> sections(String key, @Nullable String shorthand) {
    List<ConfigSection> sections = new ArrayList<>();
    for (Object item : items(key)) {
      Object map =
          item == null
              ? ""
              : item instanceof Map || shorthand == null ? item : Map.of(shorthand, item);
      sections.add(
          new ConfigSection(
              path + key + "[" + sections.size() + "].",
              optionPrefix + key + "[].",
              map,
              environment,
              valuesRead));
    }
    return sections;
  }

  /** Returns the nested sections of a map whose keys the user chooses, such as the clusters. */
  Map<String, ConfigSection> named(String key) {
    Map<String, ConfigSection> sections = new LinkedHashMap<>();
    entries(key)
        .forEach((name, item) -> {
          String text = String.valueOf(name);
          if (!text.matches("[\\w.-]+")) {
            throw error(
                key + describePosition(name),
                "a name may have only letters, digits, dots, hyphens and underscores");
          }
          if (!(item instanceof Map)) {
            throw error(key + describePosition(name), "the name is not followed by a map");
          }
          sections.put(
              text,
              new ConfigSection(
                  path + key + "." + text + ".",
                  optionPrefix + key + ".NAME.",
                  item,
                  environment,
                  valuesRead));
        });
    return sections;
  }
}
