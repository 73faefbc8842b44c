package io.ashlar.loadbalancer.proxy.log;

import java.util.StringJoiner;

/** Builds a JSON object. */
public final class Json {
  private final StringJoiner members = new StringJoiner(",", "{", "}");

  /** Adds a string. */
  public Json string(String name, String value) {
    return value(name, quoted(value));
  }

  /**
   * Adds a value whose {@code toString} is JSON: a number, a boolean, an object, or a list of
   * these.
   */
  public Json value(String name, Object value) {
    members.add('"' + name + "\":" + value);
    return this;
  }

  @Override
  public String toString() {
    return members.toString();
  }

  /** Returns a string in quotes, with all control and non-ASCII characters escaped. */
  public static String quoted(String text) {
    StringBuilder out = new StringBuilder(text.length() + 2).append('"');
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == '"' || c == '\\') {
        out.append('\\').append(c);
      } else if (c < ' ' || c > '~') {
        out.append(String.format("\\u%04x", (int) c));
      } else {
        out.append(c);
      }
    }
    return out.append('"').toString();
  }
}
