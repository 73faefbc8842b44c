package io.ashlar.loadbalancer.proxy.message;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Arrays;
import java.util.Locale;

/** The headers that the proxy treats in a special way, and three kinds of others. */
public enum HeaderName {
  CONNECTION("Connection", Rule.HOP_BY_HOP),
  KEEP_ALIVE("Keep-Alive", Rule.HOP_BY_HOP),
  PROXY_CONNECTION("Proxy-Connection", Rule.HOP_BY_HOP),
  PROXY_AUTHENTICATE("Proxy-Authenticate", Rule.HOP_BY_HOP),
  PROXY_AUTHORIZATION("Proxy-Authorization", Rule.HOP_BY_HOP),
  TE("TE", Rule.HOP_BY_HOP),
  TRANSFER_ENCODING("Transfer-Encoding", Rule.HOP_BY_HOP),
  UPGRADE("Upgrade", Rule.HOP_BY_HOP),
  HTTP2_SETTINGS("HTTP2-Settings", Rule.HOP_BY_HOP),

  HOST("Host", Rule.REWRITTEN),
  CONTENT_LENGTH("Content-Length", Rule.REWRITTEN),
  FORWARDED("Forwarded", Rule.REWRITTEN),
  VIA("Via", Rule.REWRITTEN),
  X_FORWARDED_FOR("X-Forwarded-For", Rule.REWRITTEN),
  X_FORWARDED_HOST("X-Forwarded-Host", Rule.REWRITTEN),
  X_FORWARDED_PROTO("X-Forwarded-Proto", Rule.REWRITTEN),

  X_FORWARDED_PREFIX("X-Forwarded-Prefix", Rule.CLAIM),
  X_REAL_IP("X-Real-IP", Rule.CLAIM),
  X_CLIENT_IP("X-Client-IP", Rule.CLAIM),
  CLIENT_IP("Client-IP", Rule.CLAIM),
  TRUE_CLIENT_IP("True-Client-IP", Rule.CLAIM),
  CF_CONNECTING_IP("CF-Connecting-IP", Rule.CLAIM),
  X_CLUSTER_CLIENT_IP("X-Cluster-Client-IP", Rule.CLAIM),
  X_FORWARDED("X-Forwarded", Rule.CLAIM),
  FORWARDED_FOR("Forwarded-For", Rule.CLAIM),
  X_ORIGINAL_FORWARDED_FOR("X-Original-Forwarded-For", Rule.CLAIM),
  X_ORIGINAL_HOST("X-Original-Host", Rule.CLAIM),
  X_ORIGINAL_URL("X-Original-URL", Rule.CLAIM),
  X_ORIGINAL_URI("X-Original-URI", Rule.CLAIM),
  X_REWRITE_URL("X-Rewrite-URL", Rule.CLAIM),
  X_SCHEME("X-Scheme", Rule.CLAIM),
  X_URL_SCHEME("X-Url-Scheme", Rule.CLAIM),
  FRONT_END_HTTPS("Front-End-Https", Rule.CLAIM),
  /** CGI programs take it for the variable {@code HTTP_PROXY} ("httpoxy"). */
  PROXY("Proxy", Rule.CLAIM),
  /** Any other name that begins with {@code X-Forwarded-}. */
  X_FORWARDED_OTHER("", Rule.CLAIM),
  X_REQUEST_ID("X-Request-Id", Rule.REWRITTEN),
  TRACEPARENT("traceparent", Rule.NOT_IN_TRAILERS),
  USER_AGENT("User-Agent", Rule.NOT_IN_TRAILERS),
  WWW_AUTHENTICATE("WWW-Authenticate", Rule.NOT_IN_TRAILERS),
  AUTHORIZATION("Authorization", Rule.NOT_IN_TRAILERS),
  COOKIE("Cookie", Rule.NOT_IN_TRAILERS),
  SET_COOKIE("Set-Cookie", Rule.NOT_IN_TRAILERS),
  CONTENT_TYPE("Content-Type", Rule.NOT_IN_TRAILERS),

  /**
   * A name with underscores, dots or other punctuation in place of hyphens. Servers that treat them
   * alike would see a second header of the same name.
   */
  SIMILAR("", Rule.REWRITTEN),

  /** All others, which are passed on everywhere. */
  OTHER("", Rule.NONE);

  private enum Rule {
    /** Describes a single connection: RFC 9110, section 7.6.1. */
    HOP_BY_HOP,
    /** Requests get the proxy's own value. */
    REWRITTEN,
    /** Frameworks believe it because a proxy sets it. Only trusted proxies may send it. */
    CLAIM,
    /** Must not follow a body, because servers merge trailers into the headers. */
    NOT_IN_TRAILERS,
    NONE
  }

  /** The names by their length. */
  private static final HeaderName[][] BY_LENGTH = new HeaderName[25][];

  private static final String FORWARDED_PREFIX = "x-forwarded-";

  static {
    Arrays.setAll(
        BY_LENGTH,
        length ->
            Arrays.stream(values())
                .filter(name -> length > 0 && name.folded.length() == length)
                .toArray(HeaderName[]::new));
  }

  private final String folded;
  private final Rule rule;

  HeaderName(String text, Rule rule) {
    this.folded = text.toLowerCase(Locale.ROOT);
    this.rule = rule;
  }

  /** Returns the constant for a name, which consists of the characters of a token. */
  public static HeaderName of(String name) {
    return of(name.getBytes(ISO_8859_1), 0, name.length());
  }

  /** Returns the constant for a name in an array. */
  public static HeaderName of(byte[] bytes, int from, int to) {
    int length = to - from;
    if (length >= BY_LENGTH.length) {
      return unlisted(bytes, from, length);
    }
    for (HeaderName name : BY_LENGTH[length]) {
      int equal = 0;
      boolean isDisguised = false;
      while (equal < length && fold(bytes[from + equal]) == name.folded.charAt(equal)) {
        isDisguised |= name.folded.charAt(equal) == '-' && bytes[from + equal] != '-';
        equal++;
      }
      if (equal == length) {
        return !isDisguised ? name : name.rule == Rule.NOT_IN_TRAILERS ? OTHER : SIMILAR;
      }
    }
    return unlisted(bytes, from, length);
  }

  private static HeaderName unlisted(byte[] bytes, int from, int length) {
    for (int at = 0; at < FORWARDED_PREFIX.length(); at++) {
      if (at == length || fold(bytes[from + at]) != FORWARDED_PREFIX.charAt(at)) {
        return OTHER;
      }
    }
    return X_FORWARDED_OTHER;
  }

  /** Returns whether two names differ only in case and in the kind of their punctuation. */
  public static boolean areSimilar(String one, String other) {
    boolean isSimilar = one.length() == other.length();
    for (int at = 0; isSimilar && at < one.length(); at++) {
      isSimilar = fold(one.charAt(at)) == fold(other.charAt(at));
    }
    return isSimilar;
  }

  private static int fold(int character) {
    if (character >= 'A' && character <= 'Z') {
      return character + ('a' - 'A');
    }
    return Character.isLetterOrDigit(character) ? character : '-';
  }

  /** Returns whether a server gets the header as the client has sent it. */
  public boolean isInRequests(boolean isFromTrustedProxy) {
    return rule == Rule.NONE
        || rule == Rule.NOT_IN_TRAILERS
        || (rule == Rule.CLAIM && isFromTrustedProxy);
  }

  /**
   * Returns whether the header describes a connection or the framing, which no route may change.
   */
  public boolean isFraming() {
    return rule == Rule.HOP_BY_HOP || this == CONTENT_LENGTH;
  }

  /** Returns whether a client gets the header as the server has sent it. */
  public boolean isInResponses() {
    return rule != Rule.HOP_BY_HOP;
  }

  /** Returns whether the header may follow a body. */
  boolean isInTrailers() {
    return rule == Rule.NONE;
  }
}
