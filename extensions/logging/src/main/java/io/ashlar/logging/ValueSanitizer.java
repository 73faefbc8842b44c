package io.ashlar.logging;

import java.lang.reflect.Array;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Copies one logged value into a tree that has a bounded size, and masks secret keys. Not
 * thread-safe.
 */
final class ValueSanitizer {
  /**
   * The limit in characters. It keeps ASCII text below the 32,766 bytes that Lucene allows for a
   * term. Other text can still exceed that, because a character takes up to three bytes in UTF-8.
   */
  static final int MAX_LENGTH = 32_000;

  /** Bounds the nesting, and so also the copy of a collection that contains itself. */
  private static final int MAX_DEPTH = 8;

  /** The length that is counted for each value besides its text: about a number and a comma. */
  private static final int NODE_LENGTH = 8;

  /** The room that a truncated text leaves for the note about the omitted characters. */
  private static final int OMISSION_NOTE_LENGTH = 64;

  private static final String OMITTED = "[omitted]";

  private final Secrets secrets;

  /** The approximate length of all that has been copied, in characters of JSON. */
  private int length;

  ValueSanitizer(Secrets secrets) {
    this.secrets = secrets;
  }

  /** Returns null, a boolean, a finite number, a string, or a list or map of these. */
  @Nullable Object sanitize(@Nullable Object value) {
    return copy(value, 0);
  }

  private @Nullable Object copy(@Nullable Object value, int depth) {
    length += NODE_LENGTH;
    if (value == null || isLiteral(value)) {
      return value;
    }
    try {
      if (depth > MAX_DEPTH) {
        return OMITTED;
      } else if (value instanceof char[]) {
        return Secrets.MASK; // Java keeps passwords in this type.
      } else if (value instanceof Map<?, ?> fields) {
        return copyFields(fields, depth + 1);
      } else if (value instanceof Collection<?> elements) {
        return copyElements(elements.iterator(), depth + 1);
      } else if (value.getClass().isArray() && !(value instanceof byte[])) {
        return copyElements(
            IntStream.range(0, Array.getLength(value))
                .mapToObj(i -> Array.get(value, i))
                .iterator(),
            depth + 1);
      }
      return text(value);
    } catch (Throwable e) { // Logging must not fail the caller.
      return "[" + value.getClass().getName() + " threw " + e.getClass() + "]";
    }
  }

  private static boolean isLiteral(Object value) {
    return value instanceof Boolean
        || value instanceof Integer
        || value instanceof Long
        || value instanceof Short
        || value instanceof BigDecimal
        || ((value instanceof Double || value instanceof Float)
            && Double.isFinite(((Number) value).doubleValue()));
  }

  private Map<String, @Nullable Object> copyFields(Map<?, ?> fields, int depth) {
    Map<String, @Nullable Object> copy = new LinkedHashMap<>();
    for (Map.Entry<?, ?> field : fields.entrySet()) {
      if (length > MAX_LENGTH) {
        copy.put(OMITTED, fields.size() - copy.size());
        break;
      }
      String key = text(field.getKey());
      copy.put(
          key,
          secrets.isSecret(key, field.getValue()) ? Secrets.MASK : copy(field.getValue(), depth));
    }
    return copy;
  }

  private List<@Nullable Object> copyElements(Iterator<?> elements, int depth) {
    List<@Nullable Object> copy = new ArrayList<>();
    while (elements.hasNext() && length <= MAX_LENGTH) {
      copy.add(copy(elements.next(), depth));
    }
    if (elements.hasNext()) {
      copy.add(OMITTED);
    }
    return copy;
  }

  private String text(@Nullable Object value) {
    String text =
        truncate(SecretFinder.mask(String.valueOf(Objects.toString(value)), value, secrets));
    length += text.length();
    return text;
  }

  /** Cuts out the middle, because the end of a stack trace has the root cause. */
  static String truncate(String text) {
    if (text.length() <= MAX_LENGTH) {
      return text;
    }
    int half = (MAX_LENGTH - OMISSION_NOTE_LENGTH) / 2;
    int end = text.length() - half;
    return text.substring(0, half)
        + " ["
        + (end - half)
        + " characters omitted]"
        + text.substring(end);
  }
}
