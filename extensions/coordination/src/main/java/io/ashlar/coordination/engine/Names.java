package io.ashlar.coordination.engine;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLEncoder;
import java.util.regex.Pattern;

/** Validates and escapes the names that applications choose, for use in keys. */
public final class Names {
  private static final Pattern SIMPLE = Pattern.compile("\\w[\\w.-]{0,199}");

  private Names() {}

  static String require(String what, String name) {
    if (!SIMPLE.matcher(name).matches()) {
      throw new IllegalArgumentException(
          what
              + "="
              + name
              + ", must be up to 200 letters, digits and . _ -, and begin with none of . -");
    }
    return name;
  }

  /** Rejects an unpaired surrogate, which would be encoded as a question mark and so collide. */
  static String requireUnicode(String name) {
    if (!UTF_8.newEncoder().canEncode(name)) {
      throw new IllegalArgumentException(
          "name=" + name + ", must not contain an unpaired surrogate");
    }
    return name;
  }

  /**
   * Escapes a string as one URL path segment, by percent-encoding with a tilde in place of the
   * percent sign.
   */
  public static String escape(String text) {
    String encoded =
        URLEncoder.encode(requireUnicode(text), UTF_8).replace("+", "%20").replace("*", "%2A");
    return (encoded.startsWith(".") ? "%2E" + encoded.substring(1) : encoded).replace('%', '~');
  }
}
