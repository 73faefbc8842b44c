package io.ashlar.loadbalancer.proxy.message;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.regex.Pattern;

/**
 * Repairs the flaws of a response head that leave no doubt about its meaning: bare line feeds,
 * folded lines, white space before a colon, control characters, and extra spaces in the status
 * line.
 *
 * <p>Requests get no such tolerance. Servers belong to the operator, while any attacker can be a
 * client.
 */
final class ResponseNormalizer {
  private static final Pattern FOLD = Pattern.compile("\\r?\\n[ \\t]+");
  private static final Pattern LINE_END = Pattern.compile("\\r?\\n");
  private static final Pattern SPACE_BEFORE_COLON = Pattern.compile("^([^: \\t]+)[ \\t]+:");
  private static final Pattern SPACES_BEFORE_STATUS = Pattern.compile("^(HTTP/1\\.\\d) +");

  /**
   * Matches all control characters within a line, except for the zero byte and the carriage return,
   * which the parser rejects.
   */
  private static final Pattern CONTROL = Pattern.compile("[\\x01-\\x09\\x0b\\x0c\\x0e-\\x1f\\x7f]");

  private ResponseNormalizer() {}

  /** Returns the repaired lines of a head or of trailers, including the final empty line. */
  static byte[] normalize(byte[] head) {
    StringBuilder out = new StringBuilder();
    String unfolded = FOLD.matcher(new String(head, ISO_8859_1)).replaceAll(" ");
    for (String line : LINE_END.split(unfolded, -1)) {
      if (!line.isEmpty()) {
        String plain = CONTROL.matcher(line).replaceAll(" ");
        plain = SPACES_BEFORE_STATUS.matcher(plain).replaceFirst("$1 ");
        out.append(SPACE_BEFORE_COLON.matcher(plain).replaceFirst("$1:")).append("\r\n");
      }
    }
    return out.append("\r\n").toString().getBytes(ISO_8859_1);
  }
}
