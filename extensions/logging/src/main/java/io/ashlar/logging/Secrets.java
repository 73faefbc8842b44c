package io.ashlar.logging;

import static java.util.regex.Pattern.CASE_INSENSITIVE;

import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The list of words that mark a key as secret. Immutable. */
final class Secrets {
  static final String MASK = "***";

  private static final String NAMES =
      "pass(?:word|wd|phrase)|pwd|secret|(?<!fencing[ _-]?)token|credential|(?:api|access|private)[-_.]?key"
          + "|session[-_.]?id|authorization|cookie";

  /** Matches a word boundary, including one inside a camel-case name. */
  private static final String WORD_BOUNDARY =
      "(?-i:(?<![A-Za-z])|(?![A-Za-z])|(?<=[a-z])(?=[A-Z])|(?=[A-Z][a-z]))";

  private final Pattern name;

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
    boolean isCount = value instanceof Number && key.toLowerCase(Locale.ROOT).endsWith("tokens");
    return !isCount && name.matcher(key).find();
  }
}
