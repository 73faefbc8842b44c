package io.ashlar.logging;

import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Writes the results of {@link ValueSanitizer} as JSON. */
final class JsonFormat {
  private static final char LINE_SEPARATOR = 0x2028;
  private static final char PARAGRAPH_SEPARATOR = 0x2029;

  private JsonFormat() {}

  static void append(StringBuilder line, @Nullable Object value) {
    String separator = "";
    switch (value) {
      case String text -> quote(line, text);
      case Map<?, ?> fields -> {
        line.append('{');
        for (Map.Entry<?, ?> field : fields.entrySet()) {
          quote(line.append(separator), String.valueOf(field.getKey()));
          append(line.append(':'), field.getValue());
          separator = ",";
        }
        line.append('}');
      }
      case List<?> elements -> {
        line.append('[');
        for (Object element : elements) {
          append(line.append(separator), element);
          separator = ",";
        }
        line.append(']');
      }
      case null, default -> line.append(value);
    }
  }

  /** Escapes all line separators, so that no message can forge a line. */
  private static void quote(StringBuilder line, String text) {
    line.append('"');
    int copied = 0;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (needsEscape(c)) {
        line.append(text.substring(copied, i)).append('\\');
        switch (c) {
          case '"', '\\' -> line.append(c);
          case '\n' -> line.append('n');
          case '\t' -> line.append('t');
          default -> line.append('u').append(HexFormat.of().toHexDigits(c));
        }
        copied = i + 1;
      }
    }
    line.append(text.substring(copied)).append('"');
  }

  private static boolean needsEscape(char c) {
    return c == '"'
        || c == '\\'
        || Character.isISOControl(c)
        || c == LINE_SEPARATOR
        || c == PARAGRAPH_SEPARATOR;
  }
}
