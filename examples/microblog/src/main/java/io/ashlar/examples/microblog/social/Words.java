package io.ashlar.examples.microblog.social;

import java.text.Normalizer;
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

  /** The accents of alphabets, and variation selectors. The marks of other scripts stay. */
  private static final Pattern IGNORED = Pattern.compile("[\\u0300-\\u036f\\ufe00-\\ufe0f]");

  private Words() {}

  static List<String> of(String text) {
    String decomposed = Normalizer.normalize(text.toLowerCase(Locale.ROOT), Normalizer.Form.NFD);
    String folded = IGNORED.matcher(decomposed).replaceAll("");
    return TERM.matcher(Normalizer.normalize(folded, Normalizer.Form.NFC))
        .results()
        .map(MatchResult::group)
        .distinct()
        .toList();
  }
}
