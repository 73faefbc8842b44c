package io.ashlar.logging;

import static java.util.regex.Pattern.CASE_INSENSITIVE;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The list of words that mark a key as secret, and what is known about keys. Thread-safe. */
final class Secrets {
  static final String MASK = "***";

  private static final String NAMES =
      "pass(?:word|wd|phrase)|pwd|secret|(?<!fencing[ _-]?)token|credential|(?:api|access|private)[-_.]?key"
          + "|session[-_.]?id|authorization|cookie";

  /** Matches a word boundary, including one inside a camel-case name. */
  private static final String WORD_BOUNDARY =
      "(?-i:(?<![A-Za-z])|(?![A-Za-z])|(?<=[a-z])(?=[A-Z])|(?=[A-Z][a-z]))";

  // Users' input can become a key, so these bound what is remembered.
  private static final int REMEMBERED_KEYS = 1_024;
  private static final int MAX_REMEMBERED_LENGTH = 128;

  /** The types inside which {@link SecretFinder} looks for secrets. */
  private static final List<Class<?>> CONTAINERS =
      List.of(
          Record.class,
          Map.class,
          Map.Entry.class,
          Collection.class,
          Optional.class,
          Object[].class);

  private final Pattern name;

  /** The latest key with each hash. A race between threads only repeats a search. */
  private final @Nullable Verdict[] recent = new Verdict[REMEMBERED_KEYS];

  private final ClassValue<List<Field>> recordFields =
      new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> record) {
          List<Field> fields =
              Stream.of(record.getDeclaredFields())
                  .filter(field -> !Modifier.isStatic(field.getModifiers()))
                  .filter(field -> isListed(field.getName()) || canBeContainer(field.getType()))
                  .toList();
          fields.forEach(Field::trySetAccessible);
          return fields;
        }
      };

  private record Verdict(String key, boolean isListed) {}

  /** Creates a list of the default words and the given additional ones. */
  Secrets(List<String> additionalNames) {
    String names =
        Stream.concat(Stream.of(NAMES), additionalNames.stream().map(Secrets::inAnySpelling))
            .collect(Collectors.joining("|", "(?:", ")"));
    name = Pattern.compile(names, CASE_INSENSITIVE | Pattern.UNICODE_CASE);
  }

  /**
   * Returns a regular expression for a name as whole words in any spelling: {@code card_number}
   * matches {@code cardNumber}, but {@code pin} does not match {@code shipping}.
   */
  private static String inAnySpelling(String name) {
    return Stream.of(name.split("(?<=\\w)[-_. ](?=\\w)|(?<=[a-z])(?=[A-Z])", -1))
        .map(word -> Pattern.quote(word.toLowerCase(Locale.ROOT)))
        .collect(Collectors.joining("[-_. ]?", WORD_BOUNDARY, "s?" + WORD_BOUNDARY));
  }

  /** Returns whether the whole value of a field with this name is a secret. */
  boolean isSecret(String key, @Nullable Object value) {
    // A number of tokens, as a rate limiter or a language model reports it, is not a secret.
    return isListed(key)
        && !(value instanceof Number && key.toLowerCase(Locale.ROOT).endsWith("tokens"));
  }

  private boolean isListed(String key) {
    int slot = key.hashCode() & (REMEMBERED_KEYS - 1);
    Verdict known = recent[slot];
    if (known != null && known.key.equals(key)) {
      return known.isListed;
    }
    boolean isListed = name.matcher(key).find();
    if (key.length() <= MAX_REMEMBERED_LENGTH) {
      recent[slot] = new Verdict(key, isListed);
    }
    return isListed;
  }

  /**
   * Returns the fields of a record that can be or contain a secret. They are accessible, unless the
   * record's module is closed.
   */
  List<Field> fieldsToSearch(Record record) {
    return recordFields.get(record.getClass());
  }

  private static boolean canBeContainer(Class<?> type) {
    return !Modifier.isFinal(type.getModifiers())
        || CONTAINERS.stream().anyMatch(container -> container.isAssignableFrom(type));
  }
}
