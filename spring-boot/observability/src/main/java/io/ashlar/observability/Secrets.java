package io.ashlar.observability;

import static java.util.regex.Pattern.CASE_INSENSITIVE;

import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Masks secrets, which it recognizes by their names and by a few well-known shapes. Immutable.
 *
 * <p>Log messages contain the input of attackers, so each pattern takes linear time, and none
 * repeats a group, which would use the stack.
 */
final class Secrets {
  static final String MASK = "***";

  private static final String NAMES =
      "pass(?:word|wd|phrase)|pwd|secret|token|credential|(?:api|access|private)[-_.]?key"
          + "|session[-_.]?id|authorization|cookie";

  /** These headers have several words. */
  private static final Pattern HEADER =
      Pattern.compile("((?:authorization|cookie)\\\\?[\"']? ?[=:] ?)[^\\r\\n]++", CASE_INSENSITIVE);

  private static final Pattern BEARER =
      Pattern.compile("(bearer )[\\w.~+/=-]{8,}+", CASE_INSENSITIVE);

  private static final Pattern JSON_WEB_TOKEN =
      Pattern.compile("(?<![\\w-])()eyJ[\\w-]++\\.[\\w-]++\\.[\\w.-]*+");

  private static final Pattern URL_PASSWORD =
      Pattern.compile("(://[^\\s/:]{0,200}+:)[^\\s/]{1,500}(?=@)");

  private static final Pattern PRIVATE_KEY =
      Pattern.compile("(PRIVATE KEY-----)[\\w\\s+/=\\\\]{16,}+");

  private final Pattern name;
  private final List<Pattern> patterns;

  /** Recognizes the usual names, and these. */
  Secrets(List<String> furtherNames) {
    String names =
        Stream.concat(
                Stream.of(NAMES),
                furtherNames.stream().map(word -> Pattern.quote(word.toLowerCase(Locale.ROOT))))
            .collect(Collectors.joining("|", "(?:", ")"));
    name = Pattern.compile(names, CASE_INSENSITIVE);
    // A quoted value ends at a quote without a backslash, and any other at a space or an ampersand.
    String value =
        "(?:\\\\\".*?(?:\\\\\"|$)|\".*?(?:(?<!\\\\)\"|$)|'[^']*+'?|\\[[^\\]]*+]?|[^\\s&]++)";
    Pattern assignment =
        Pattern.compile(
            "(" + names + "[\\w-]{0,20}+\\\\?[\"']? ?[=:] ?)" + value,
            CASE_INSENSITIVE | Pattern.DOTALL);
    patterns = List.of(PRIVATE_KEY, HEADER, BEARER, JSON_WEB_TOKEN, URL_PASSWORD, assignment);
  }

  /** Returns whether the whole value of a field with this name is a secret. */
  boolean isSecret(String key) {
    return name.matcher(key).find();
  }

  String mask(String text) {
    String masked = text;
    for (Pattern pattern : patterns) {
      masked = pattern.matcher(masked).replaceAll("$1" + MASK);
    }
    return masked;
  }
}
