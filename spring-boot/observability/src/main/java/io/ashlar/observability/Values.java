package io.ashlar.observability;

import java.math.BigDecimal;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** Turns the values of log events into immutable ones of a bounded size. */
final class Values {
  /** Log stores reject or skip longer terms: Lucene's limit is 32,766 bytes. */
  static final int MAX_LENGTH = 32_000;

  private Values() {}

  /** Returns null, a boolean, a finite number or a string. */
  static @Nullable Object snapshot(@Nullable Object value) {
    if (value == null
        || value instanceof Boolean
        || value instanceof Integer
        || value instanceof Long
        || value instanceof Short
        || value instanceof BigDecimal
        || ((value instanceof Double || value instanceof Float)
            && Double.isFinite(((Number) value).doubleValue()))) {
      return value;
    }
    try {
      if (value.getClass().isArray() && !(value instanceof byte[])) {
        String wrapped = Arrays.deepToString(new Object[] {value});
        return truncate(wrapped.substring(1, wrapped.length() - 1));
      }
      return truncate(String.valueOf(value.toString()));
    } catch (Throwable e) { // Logging must not fail the caller.
      return "[toString() of " + value.getClass().getName() + " threw " + e.getClass() + "]";
    }
  }

  /** Cuts out the middle, because the end of a stack trace has the root cause. */
  static String truncate(String text) {
    if (text.length() <= MAX_LENGTH) {
      return text;
    }
    int half = MAX_LENGTH / 2 - 32;
    // The tail begins with a whole line, so that no secret is separated from its name.
    int tail = text.indexOf('\n', text.length() - half);
    int end = tail < 0 ? text.length() : tail;
    return text.substring(0, half)
        + " ["
        + (end - half)
        + " characters omitted]"
        + text.substring(end);
  }

  /** Escapes all line separators, so that no message can forge a line. */
  static StringBuilder quote(StringBuilder line, String text) {
    line.append('"');
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      switch (c) {
        case '"', '\\' -> line.append('\\').append(c);
        case '\n' -> line.append("\\n");
        case '\t' -> line.append("\\t");
        default -> {
          if (Character.isISOControl(c) || c == 0x2028 || c == 0x2029) {
            line.append("\\u").append(HexFormat.of().toHexDigits(c));
          } else {
            line.append(c);
          }
        }
      }
    }
    return line.append('"');
  }
}
