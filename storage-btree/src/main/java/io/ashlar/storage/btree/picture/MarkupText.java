package io.ashlar.storage.btree.picture;

/** Escapes text for XML and HTML. */
final class MarkupText {
  /** Unicode's replacement character, shown in place of one that XML does not allow. */
  private static final int REPLACEMENT = 0xFFFD;

  private MarkupText() {}

  static String escaped(String key) {
    StringBuilder text = new StringBuilder();
    key.codePoints()
        .forEach(codePoint -> {
          switch (codePoint) {
            case '<' -> text.append("&lt;");
            case '>' -> text.append("&gt;");
            case '&' -> text.append("&amp;");
            default -> text.appendCodePoint(isAllowed(codePoint) ? codePoint : REPLACEMENT);
          }
        });
    return text.toString();
  }

  /**
   * Returns whether XML allows a character. Control characters, unpaired surrogates and
   * non-characters are not allowed, even if escaped.
   */
  private static boolean isAllowed(int codePoint) {
    return codePoint >= ' '
        && !(codePoint >= 0xD800 && codePoint < 0xE000)
        && (codePoint & 0xFFFE) != 0xFFFE;
  }
}
