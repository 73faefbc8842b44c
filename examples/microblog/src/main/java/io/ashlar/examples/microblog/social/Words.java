package io.ashlar.examples.microblog.social;

import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Splits a text into the terms that search compares. PostgreSQL's own parser depends on the locale
 * of its database, and treats a Chinese or Japanese sentence as one word.
 */
final class Words {
  /** In scripts without spaces, and among emoji, each character is a term. */
  private static final String SINGLE = "\\p{IsHan}\\p{IsHiragana}\\p{IsKatakana}\\p{IsThai}\\p{So}";

  private static final Pattern TERM =
      Pattern.compile("[" + SINGLE + "]|[\\p{L}\\p{M}\\p{N}&&[^" + SINGLE + "]]+");

  private Words() {}

  static List<String> of(String text) {
    return TERM.matcher(text.toLowerCase(Locale.ROOT))
        .results()
        .map(MatchResult::group)
        .distinct()
        .toList();
  }
}
