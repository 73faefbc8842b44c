package io.ashlar.loadbalancer.proxy.message;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.HexFormat;
import java.util.Locale;

/**
 * Validates request targets and computes the normal form of their paths.
 *
 * <p>Servers treat many spellings of a path as equal. If routes compared the raw bytes, {@code
 * /%61dmin} would bypass the route for {@code /admin}. So routes compare the normal form:
 * percent-encoded bytes are decoded, a backslash is a slash, repeated slashes are merged, and path
 * parameters ({@code ;jsessionid=1}) are removed. The server still gets the client's spelling,
 * except for {@linkplain #withOneLeadingSlash leading slashes}.
 */
public final class RequestTarget {
  private static final int MAX_BYTES = 8 * 1024;

  private RequestTarget() {}

  /**
   * Returns the target in a head. Bytes above 127 are percent-encoded in the query, and rejected in
   * the path.
   */
  public static String read(byte[] head, int from, int to) throws MalformedMessageException {
    int asciiEnd = from;
    while (asciiEnd < to && head[asciiEnd] >= 0) {
      asciiEnd++;
    }
    String asciiPrefix = new String(head, from, asciiEnd - from, ISO_8859_1);
    if (asciiEnd == to) {
      return asciiPrefix;
    }
    if (asciiPrefix.indexOf('?') < 0) {
      throw new MalformedMessageException(400, "non-ASCII character in the target");
    }
    StringBuilder target = new StringBuilder(asciiPrefix);
    for (int at = asciiEnd; at < to; at++) {
      if (head[at] < 0) {
        target.append('%').append(HexFormat.of().withUpperCase().toHexDigits(head[at]));
      } else {
        target.append((char) head[at]);
      }
    }
    return target.toString();
  }

  /** Rejects a target that is too long, is not a path, or could leave its route. */
  public static void check(String method, String target) throws MalformedMessageException {
    if (target.length() > MAX_BYTES) {
      throw new MalformedMessageException(414, "target exceeds " + MAX_BYTES + " bytes");
    }
    if (target.equals("*") && method.equals("OPTIONS")) {
      return;
    }
    if (!target.startsWith("/") || target.indexOf('#') >= 0) {
      throw new MalformedMessageException(400, "invalid target");
    }
    String path = target.substring(0, pathEnd(target));
    if (path.indexOf('.') >= 0 || path.indexOf('%') >= 0) {
      checkSegments(path);
    }
  }

  /**
   * Rejects the segments {@code .} and {@code ..}, also in their encoded forms, with parameters, or
   * between backslashes. Regular clients never send them, and a server that resolves them would
   * serve a path outside the matched route. Also rejects a zero byte, at which some servers
   * truncate a path.
   */
  private static void checkSegments(String path) throws MalformedMessageException {
    String plain = path.toLowerCase(Locale.ROOT).replace("%2e", ".").replace("%2f", "/") + "/";
    plain = plain.replace("%5c", "/").replace("%3b", "/").replace('\\', '/').replace(';', '/');
    if (plain.contains("/../") || plain.contains("/./")) {
      throw new MalformedMessageException(400, "dot segment in the path");
    }
    if (plain.contains("%00")) {
      throw new MalformedMessageException(400, "zero byte in the path");
    }
  }

  /**
   * Merges the slashes and backslashes at the beginning of a target. A server that parses the
   * target as a URL would take {@code //x/admin} for the path {@code /admin} on the host {@code x}.
   */
  static String withOneLeadingSlash(String target) {
    int end = 1;
    while (end < target.length() && (target.charAt(end) == '/' || target.charAt(end) == '\\')) {
      end++;
    }
    return end == 1 ? target : "/" + target.substring(end);
  }

  private static int pathEnd(String target) {
    int query = target.indexOf('?');
    return query < 0 ? target.length() : query;
  }

  /** Returns the normal form of a target's path, with one character for each byte. */
  public static String normalPath(String target) {
    if (target.equals("*")) {
      return "/";
    }
    int end = pathEnd(target);
    for (int at = 1; at < end; at++) {
      char c = target.charAt(at);
      if (c == '%' || c == '\\' || c == ';' || (c == '/' && target.charAt(at - 1) == '/')) {
        StringBuilder path = new StringBuilder(end);
        normalize(target, path, Integer.MAX_VALUE);
        return path.toString();
      }
    }
    return target.substring(0, end);
  }

  /**
   * Removes a prefix from a target, and keeps the spelling of the rest.
   *
   * @param prefix a prefix of the normal path that ends with a whole segment and its slash
   */
  public static String withoutPrefix(String target, String prefix) {
    return "/" + target.substring(normalize(target, new StringBuilder(), prefix.length()));
  }

  /**
   * Appends the normal form up to a length, and returns the position of the first unused character.
   */
  private static int normalize(String target, StringBuilder path, int maxLength) {
    int end = pathEnd(target);
    int at = 0;
    while (at < end) {
      char c = target.charAt(at);
      int next = at + 1;
      if (c == ';') {
        while (at < end && target.charAt(at) != '/') {
          at++;
        }
        continue;
      }
      if (c == '%'
          && at + 2 < end
          && HexFormat.isHexDigit(target.charAt(at + 1))
          && HexFormat.isHexDigit(target.charAt(at + 2))) {
        c = (char) HexFormat.fromHexDigits(target, at + 1, at + 3);
        next = at + 3;
      }
      c = c == '\\' ? '/' : c;
      if (c != '/' || path.isEmpty() || path.charAt(path.length() - 1) != '/') {
        if (path.length() == maxLength) {
          break;
        }
        path.append(c);
      }
      at = next;
    }
    return at;
  }
}
