package io.ashlar.storage.lsm.tool;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.core.json.JsonFactory;

/** Recognizes text and JSON in stored bytes. */
final class Text {
  static final JsonFactory JSON =
      JsonFactory.builder()
          .rootValueSeparator("")
          .disable(StreamWriteFeature.AUTO_CLOSE_TARGET)
          .build();

  private Text() {}

  /** Returns the string that bytes encode, or empty unless they are valid UTF-8. */
  static Optional<String> of(byte[] bytes) {
    String text = new String(bytes, UTF_8);
    return Arrays.equals(text.getBytes(UTF_8), bytes) ? Optional.of(text) : Optional.empty();
  }

  /** Does the same for bytes of an unknown codec, whose control characters suggest numbers. */
  static Optional<String> ofPrintable(byte[] bytes) {
    return of(bytes)
        .filter(text ->
            text.chars().allMatch(c -> !Character.isISOControl(c) || "\t\n\r".indexOf(c) >= 0));
  }

  /** Returns whether a text is one JSON object or array, on one line and with nothing around it. */
  static boolean isJsonLine(String text) {
    if (!(text.startsWith("{") || text.startsWith("["))
        || text.indexOf('\n') >= 0
        || text.indexOf('\r') >= 0) {
      return false;
    }
    try (JsonParser parser = JSON.createParser(ObjectReadContext.empty(), text)) {
      parser.nextToken();
      parser.skipChildren();
      return parser.currentLocation().getCharOffset() == text.length();
    } catch (JacksonException malformed) {
      return false;
    }
  }
}
