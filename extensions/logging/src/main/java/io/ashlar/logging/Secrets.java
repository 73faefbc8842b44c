package io.ashlar.logging;

import static java.util.regex.Pattern.CASE_INSENSITIVE;

import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Masks secrets, which it recognizes by their names and by a few well-known shapes. Immutable.
 *
 * <p>Log messages contain the input of attackers, so each pattern takes linear time, and none
 * repeats a group, which would use the stack.
 */
final class Secrets {
  static final String MASK = "***";

  private static final String NAMES =
      "pass(?:word|wd|phrase)|pwd|secret|(?<!fencing[ _-]?)token|credential|(?:api|access|private)[-_.]?key"
          + "|session[-_.]?id|authorization|cookie";

  /** The edge of a word, also inside a name in camel case. */
  private static final String EDGE =
      "(?-i:(?<![A-Za-z])|(?![A-Za-z])|(?<=[a-z])(?=[A-Z])|(?=[A-Z][a-z]))";

  /** These headers have several words. */
  private static final Pattern HEADER =
      Pattern.compile("((?:authorization|cookie)\\\\?[\"']? ?[=:] ?)[^\\r\\n]++", CASE_INSENSITIVE);

  private static final Pattern BEARER =
      Pattern.compile("(bearer )[\\w.~+/=-]{8,}+", CASE_INSENSITIVE);

  private static final Pattern JSON_WEB_TOKEN =
      Pattern.compile("(?<![\\w-])()eyJ[\\w-]++\\.[\\w-]++\\.[\\w.-]*+");

  private static final Pattern URL_PASSWORD =
      Pattern.compile("(://[^\\s/:]{0,200}+:)[^\\s/]{1,500}(?=@)");

  /** PGP keys and encrypted PEM keys have headers before their Base64 text. */
  private static final Pattern PRIVATE_KEY =
      Pattern.compile(
          "(PRIVATE KEY(?: BLOCK)?-----)"
              + "(?:[\\s\\\\rn]{1,40}+(?:Version|Comment|Proc-Type): .*?(?=-----END|$)"
              + "|[\\w\\s+/=\\\\]{16,}+)",
          Pattern.DOTALL);

  private static final Pattern WORD = Pattern.compile("[\\w-]*+");

  private final Pattern name;
  private final List<Pattern> named;

  /** Recognizes the usual names, and these. */
  Secrets(List<String> furtherNames) {
    String names =
        Stream.concat(Stream.of(NAMES), furtherNames.stream().map(Secrets::inAnySpelling))
            .collect(Collectors.joining("|", "(?:", ")"));
    name = Pattern.compile(names, CASE_INSENSITIVE);
    // A value without quotes may have spaces, so only the next name or the end of the line ends it.
    String value =
        "(?:\\\\\".*?(?:\\\\\"|$)|\".*?(?:(?<!\\\\)\"|$)|'[^']*+'?|\\[[^\\]]*+]?|[^\\r\\n]+?(?=[,;& ] ?[\\w.-]{1,40}+=| HTTP/\\d|[\\r\\n]|$))";
    String suffix = "(?:\\.key)?[\\w-]{0,60}+";
    int flags = CASE_INSENSITIVE | Pattern.DOTALL;
    // BadCredentialsException is followed by a message, not by a secret.
    String noClass = "(?!(?<=(?-i:Exception|Error)): )";
    String separator = "\\\\?[\"']?[ \\t]{0,40}+(?:=>|[=:]|%3D)(?:\\r?\\n {1,40}+| )?";
    // Only in quotes or before an equals sign, because TokenService.java:42 is not an assignment.
    String path = "[\\w.-]{0,60}+(?:[\"']?]|%5D)?(?==|\\\\?[\"'] ?:)";
    Pattern assignment =
        Pattern.compile(
            "(" + names + "(?:" + path + "|" + suffix + ")" + noClass + separator + ")" + value,
            flags);
    // Without an end tag only one line is masked, because List<Token> may precede a stack trace.
    String content = "(?:\\s*+<!\\[CDATA\\[.*?(?:]]>|$)|[^<]++(?=</)|\\s*+[^<\\r\\n]++)";
    Pattern element =
        Pattern.compile("(<[\\w:-]{0,20}?" + names + "[^<>]{0,200}+>)" + content, flags);
    Pattern option = Pattern.compile("(--[\\w-]{0,20}?" + names + suffix + " )\\S++", flags);
    named = List.of(HEADER, element, option, assignment);
  }

  /** With {@code card_number}, it matches {@code cardNumber}; with {@code pin}, not "shipping". */
  private static String inAnySpelling(String name) {
    return Stream.of(name.split("(?<=\\w)[-_. ](?=\\w)|(?<=[a-z])(?=[A-Z])", -1))
        .map(word -> Pattern.quote(word.toLowerCase(Locale.ROOT)))
        .collect(Collectors.joining("[-_. ]?", EDGE, "s?" + EDGE));
  }

  /** Returns whether the whole value of a field with this name is a secret. */
  boolean isSecret(String key, @Nullable Object value) {
    boolean isCount = value instanceof Number && key.toLowerCase(Locale.ROOT).endsWith("tokens");
    return !isCount && name.matcher(key).find();
  }

  String mask(String text) {
    // Most values are ids and single words, which none of the patterns can match.
    if (WORD.matcher(text).matches()) {
      return text;
    }
    String masked = mask(text, List.of(PRIVATE_KEY, BEARER, JSON_WEB_TOKEN, URL_PASSWORD));
    return name.matcher(masked).find() ? mask(masked, named) : masked;
  }

  private static String mask(String text, List<Pattern> patterns) {
    String masked = text;
    for (Pattern pattern : patterns) {
      masked = pattern.matcher(masked).replaceAll("$1" + MASK);
    }
    return masked;
  }
}
