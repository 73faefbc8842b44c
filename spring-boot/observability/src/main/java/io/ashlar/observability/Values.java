package io.ashlar.observability;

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
        || (value instanceof Double real && Double.isFinite(real))) {
      return value;
    }
    try {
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
}
