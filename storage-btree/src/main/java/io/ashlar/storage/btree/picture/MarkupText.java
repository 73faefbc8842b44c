package io.ashlar.storage.btree.picture;

/** Escapes text for XML and HTML. */
final class MarkupText {
  private MarkupText() {}

  static String escaped(String key) {
    StringBuilder text = new StringBuilder();
    key.codePoints()
        .forEach(point -> {
          switch (point) {
            case '<' -> text.append("&lt;");
            case '>' -> text.append("&gt;");
            case '&' -> text.append("&amp;");
            default -> text.appendCodePoint(isAllowed(point) ? point : 0xFFFD);
          }
        });
    return text.toString();
  }

  /**
   * Returns whether XML allows a character. Control characters, unpaired surrogates and
   * non-characters are not allowed, even if escaped.
   */
  private static boolean isAllowed(int point) {
    return point >= ' ' && !(point >= 0xD800 && point < 0xE000) && (point & 0xFFFE) != 0xFFFE;
  }
}
