package io.ashlar.loadbalancer.proxy.message;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.util.NetUtil;
import java.util.Arrays;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses the heads of messages and rejects everything that two programs could understand
 * differently.
 *
 * <p>Request smuggling needs a proxy and a server that disagree about the end of a request. So a
 * head has exactly one meaning here: one {@code Host}, one length, no folded lines, no white space
 * around names, and no control characters.
 */
public final class HeadParser {
  private static final int MAX_FIELDS = 100;
  private static final int MAX_RESPONSE_FIELDS = 1_000;

  private static final int MAX_LENGTH_DIGITS = 18;
  private static final byte[] GET = "GET".getBytes(ISO_8859_1);
  private static final byte[] OK = "OK".getBytes(ISO_8859_1);
  private static final byte[] HTTP_11 = "HTTP/1.1".getBytes(ISO_8859_1);

  private static final Pattern CARRIES_HTTP = Pattern.compile("(?i)\\b(h2c?|http|tls)\\b");
  private static final boolean[] IS_TOKEN_CHAR = new boolean[256];

  static {
    for (char c : "!#$%&'*+-.^_`|~".toCharArray()) {
      IS_TOKEN_CHAR[c] = true;
    }
    for (int c = 0; c < 128; c++) {
      IS_TOKEN_CHAR[c] |= Character.isLetterOrDigit(c);
    }
  }

  private HeadParser() {}

  /** Parses a complete head of a request, including its final empty line. */
  public static RequestHead request(byte[] head) throws MalformedMessageException {
    int end = firstLineEnd(head);
    int firstSpace = nextSpace(head, 0, end);
    int secondSpace = nextSpace(head, firstSpace + 1, end);
    if (firstSpace == 0 || secondSpace >= end || nextSpace(head, secondSpace + 1, end) < end) {
      throw malformed("request line is not method, target and version");
    }
    boolean isHttp11 = isHttp11(head, secondSpace + 1, end, 505);
    String method = method(head, firstSpace);
    String target = RequestTarget.read(head, firstSpace + 1, secondSpace);
    if (method.equals("CONNECT")) {
      throw new MalformedMessageException(501, "CONNECT is not supported");
    }
    Headers headers = fields(head, end + 2, MAX_FIELDS);
    String authority = authority(headers, isHttp11);
    // The host of an absolute target overrides the Host header (RFC 9112, section 3.2.2).
    if (target.regionMatches(true, 0, "http://", 0, 7)
        || target.regionMatches(true, 0, "https://", 0, 8)) {
      int start = target.indexOf('/') + 2;
      int slash = slashOrEnd(target, start);
      authority = target.substring(start, slash);
      target = slash < target.length() ? target.substring(slash) : "/";
      target = target.startsWith("/") ? target : "/" + target;
      checkAuthority(authority);
    }
    RequestTarget.check(method, target);
    BodyLength body = Objects.requireNonNullElse(requestBody(headers, isHttp11), BodyLength.NONE);
    boolean keepAlive =
        !headers.hasToken(HeaderName.CONNECTION, "close")
            && (isHttp11 || headers.hasToken(HeaderName.CONNECTION, "keep-alive"));
    return new RequestHead(
        method,
        RequestTarget.withOneLeadingSlash(target),
        authority,
        isHttp11,
        headers,
        body,
        keepAlive,
        isHttp11 ? upgrade(headers, body) : null);
  }

  /**
   * Returns the protocols that the client proposes, or null. Two kinds of proposals would let a
   * request bypass all routes, so they are dropped and the request is served as an ordinary one:
   *
   * <ul>
   *   <li>A tunnel that carries HTTP again ("h2c smuggling").
   *   <li>A proposal with a body. Some servers stop parsing at its head even if they decline the
   *       upgrade, and then read the body as the next request.
   * </ul>
   */
  private static @Nullable String upgrade(Headers headers, BodyLength body) {
    String protocols = headers.get(HeaderName.UPGRADE);
    return protocols == null
            || protocols.isEmpty()
            || !body.isEmpty()
            || !headers.hasToken(HeaderName.CONNECTION, "upgrade")
            || CARRIES_HTTP.matcher(protocols).find()
        ? null
        : protocols;
  }

  /**
   * Parses a complete head of a response. It may have the flaws that {@link ResponseNormalizer}
   * repairs.
   */
  public static ResponseHead response(byte[] head) throws MalformedMessageException {
    try {
      return strictResponse(head);
    } catch (MalformedMessageException flawed) {
      return strictResponse(ResponseNormalizer.normalize(head));
    }
  }

  private static ResponseHead strictResponse(byte[] head) throws MalformedMessageException {
    int end = firstLineEnd(head);
    // In "HTTP/1.1 200 OK", the version is at 0-7, the status at 9-11, and the reason starts at 13.
    if (end < 12 || head[8] != ' ' || (end > 12 && head[12] != ' ')) {
      throw malformed("status line is not version, status and reason");
    }
    boolean isHttp11 = isHttp11(head, 0, 8, 502);
    int status = 0;
    for (int at = 9; at < 12; at++) {
      // Any other character than a digit puts the status out of range.
      status = head[at] >= '0' && head[at] <= '9' ? 10 * status + head[at] - '0' : 1_000;
    }
    if (status < 100 || status > 999) {
      throw malformed("invalid status");
    }
    return new ResponseHead(
        status, reason(head, end), isHttp11, fields(head, end + 2, MAX_RESPONSE_FIELDS));
  }

  /** Returns the reason phrase of a status line. Avoids an allocation for "OK". */
  private static String reason(byte[] head, int end) {
    int start = Math.min(13, end);
    return rangeEquals(head, start, end, OK) ? "OK" : text(head, start, end);
  }

  /** Parses the fields after a chunked body, including the final empty line. */
  public static Headers trailers(byte[] lines) throws MalformedMessageException {
    return fields(lines, 0, MAX_FIELDS);
  }

  private static int firstLineEnd(byte[] head) throws MalformedMessageException {
    int end = 0;
    while (head[end] != '\r') {
      if (isControl(head[end])) {
        throw malformed("control character in the first line");
      }
      end++;
    }
    if (head[end + 1] != '\n') {
      throw malformed("carriage return without line feed");
    }
    return end;
  }

  /**
   * Returns whether a byte is an ASCII control character. Bytes above 127, which are negative in
   * Java, are allowed, because some servers send them in headers and reason phrases.
   */
  private static boolean isControl(byte character) {
    return (character >= 0 && character < ' ') || character == 127;
  }

  /** Returns the position of the next space, or at least the end if there is none. */
  private static int nextSpace(byte[] head, int from, int end) {
    int at = from;
    while (at < end && head[at] != ' ') {
      at++;
    }
    return at;
  }

  private static String text(byte[] head, int from, int to) {
    return new String(head, from, to - from, ISO_8859_1);
  }

  private static boolean isHttp11(byte[] head, int from, int to, int unsupportedStatus)
      throws MalformedMessageException {
    if (rangeEquals(head, from, to, HTTP_11)) {
      return true;
    }
    String version = text(head, from, to);
    if (!version.equals("HTTP/1.0")) {
      boolean isVersion = version.matches("HTTP/\\d\\.\\d");
      throw new MalformedMessageException(
          isVersion ? unsupportedStatus : 400, "unsupported version");
    }
    return false;
  }

  /** Returns the first characters of a head as a method. Avoids an allocation for GET. */
  private static String method(byte[] head, int length) throws MalformedMessageException {
    if (rangeEquals(head, 0, length, GET)) {
      return "GET";
    }
    String method = text(head, 0, length);
    // Some servers take "delete" for DELETE, which would bypass the route for that method.
    if (!isToken(method) || !method.equals(method.toUpperCase(Locale.ROOT))) {
      throw malformed("invalid method");
    }
    return method;
  }

  private static boolean rangeEquals(byte[] head, int from, int to, byte[] text) {
    return Arrays.equals(head, from, to, text, 0, text.length);
  }

  private static Headers fields(byte[] head, int from, int maxFields)
      throws MalformedMessageException {
    Headers headers = new Headers(head);
    int at = from;
    while (head[at] != '\r' || at + 2 != head.length) {
      int colon = at;
      while (IS_TOKEN_CHAR[head[colon] & 0xff]) {
        colon++;
      }
      if (colon == at || head[colon] != ':') {
        throw malformed(
            head[at] == ' ' || head[at] == '\t' ? "folded header line" : "invalid header name");
      }
      int end = colon + 1;
      while (head[end] != '\r') {
        if (isControl(head[end]) && head[end] != '\t') {
          throw malformed("control character in a header");
        }
        end++;
      }
      if (head[end + 1] != '\n') {
        throw malformed("carriage return without line feed");
      }
      if (headers.size() == maxFields) {
        throw new MalformedMessageException(431, "more than " + maxFields + " headers");
      }
      addTrimmed(headers, head, at, colon, end);
      at = end + 2;
    }
    return headers;
  }

  private static void addTrimmed(Headers headers, byte[] head, int name, int colon, int lineEnd) {
    int start = colon + 1;
    int end = lineEnd;
    while (start < end && (head[start] == ' ' || head[start] == '\t')) {
      start++;
    }
    while (end > start && (head[end - 1] == ' ' || head[end - 1] == '\t')) {
      end--;
    }
    headers.add(name, colon, start, end);
  }

  private static String authority(Headers headers, boolean isHttp11)
      throws MalformedMessageException {
    int count = headers.count(HeaderName.HOST);
    if (count > 1 || (count == 0 && isHttp11)) {
      throw malformed(count == 0 ? "no Host header" : "several Host headers");
    }
    String host = headers.get(HeaderName.HOST);
    if (host == null) {
      return "";
    }
    checkAuthority(host);
    return host;
  }

  private static void checkAuthority(String authority) throws MalformedMessageException {
    if (!isAuthority(authority)) {
      throw malformed("invalid host");
    }
  }

  /** Returns whether a string is a host with an optional port. */
  public static boolean isAuthority(String text) {
    boolean isIpv6 = text.startsWith("[");
    int hostEnd = isIpv6 ? text.indexOf(']') + 1 : text.indexOf(':');
    if (hostEnd < 0) {
      hostEnd = text.length();
    }
    boolean valid =
        hostEnd > 0 && (!isIpv6 || NetUtil.isValidIpV6Address(text.substring(0, hostEnd)));
    for (int i = isIpv6 ? 1 : 0; i < (isIpv6 ? hostEnd - 1 : hostEnd); i++) {
      char c = text.charAt(i);
      valid &= c < 128 && (Character.isLetterOrDigit(c) || "-._:".indexOf(c) >= 0);
    }
    for (int i = hostEnd; i < text.length(); i++) {
      char c = text.charAt(i);
      valid &= i == hostEnd ? c == ':' : c >= '0' && c <= '9';
    }
    return valid;
  }

  private static int slashOrEnd(String target, int from) {
    int at = from;
    while (at < target.length() && target.charAt(at) != '/' && target.charAt(at) != '?') {
      at++;
    }
    return at;
  }

  private static @Nullable BodyLength requestBody(Headers headers, boolean isHttp11)
      throws MalformedMessageException {
    if (headers.count(HeaderName.CONTENT_LENGTH) > 1) {
      throw severalLengths();
    }
    return body(headers, headers.get(HeaderName.CONTENT_LENGTH), isHttp11);
  }

  /**
   * Returns the declared length of a response's body, or null if there is no declaration. Some
   * servers repeat the same length, which a recipient may accept (RFC 9110, section 8.6). Chunks
   * override a length (RFC 9112, section 6.3).
   */
  static @Nullable BodyLength responseBody(Headers headers, boolean isHttp11)
      throws MalformedMessageException {
    String length =
        headers.count(HeaderName.TRANSFER_ENCODING) > 0
            ? null
            : headers.get(HeaderName.CONTENT_LENGTH);
    if (length != null && length.indexOf(',') >= 0) {
      String[] lengths = length.split(",", -1);
      length = lengths[0].strip();
      for (String other : lengths) {
        if (!other.strip().equals(length)) {
          throw severalLengths();
        }
      }
    }
    return body(headers, length, isHttp11);
  }

  private static @Nullable BodyLength body(
      Headers headers, @Nullable String length, boolean isHttp11) throws MalformedMessageException {
    int encodings = headers.count(HeaderName.TRANSFER_ENCODING);
    if (encodings > 1 || (encodings == 1 && length != null)) {
      throw severalLengths();
    }
    if (length != null) {
      if (!isDigits(length) || length.length() > MAX_LENGTH_DIGITS) {
        throw malformed("invalid Content-Length");
      }
      return BodyLength.fixed(Long.parseLong(length));
    }
    if (encodings == 0) {
      return null;
    }
    String encoding =
        String.valueOf(headers.get(HeaderName.TRANSFER_ENCODING)).toLowerCase(Locale.ROOT);
    if (!isHttp11) {
      throw malformed("Transfer-Encoding in HTTP/1.0");
    }
    if (encoding.equals("chunked")) {
      return BodyLength.CHUNKED;
    }
    boolean isKnownForm = encoding.matches("[a-z-]+(?<!chunked)\\s*,\\s*chunked");
    throw new MalformedMessageException(
        isKnownForm ? 501 : 400, "Transfer-Encoding is not chunked");
  }

  public static boolean isToken(String text) {
    boolean valid = !text.isEmpty();
    for (int i = 0; i < text.length(); i++) {
      valid &= text.charAt(i) < 128 && IS_TOKEN_CHAR[text.charAt(i)];
    }
    return valid;
  }

  public static boolean isDigits(String text) {
    boolean valid = !text.isEmpty();
    for (int i = 0; i < text.length(); i++) {
      valid &= text.charAt(i) >= '0' && text.charAt(i) <= '9';
    }
    return valid;
  }

  private static MalformedMessageException severalLengths() {
    return malformed("several lengths of the body");
  }

  private static MalformedMessageException malformed(String reason) {
    return new MalformedMessageException(400, reason);
  }
}
