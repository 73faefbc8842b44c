package io.ashlar.loadbalancer.proxy.message;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Arrays;
import java.util.Locale;

/**
 * The headers that the proxy treats in a special way, and three catch-all constants for other
 * names: {@link #X_FORWARDED_OTHER}, {@link #SIMILAR} and {@link #OTHER}.
 */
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

  X_FORWARDED_PREFIX("X-Forwarded-Prefix", Rule.TRUSTED_ONLY),
  X_REAL_IP("X-Real-IP", Rule.TRUSTED_ONLY),
  X_CLIENT_IP("X-Client-IP", Rule.TRUSTED_ONLY),
  CLIENT_IP("Client-IP", Rule.TRUSTED_ONLY),
  TRUE_CLIENT_IP("True-Client-IP", Rule.TRUSTED_ONLY),
  CF_CONNECTING_IP("CF-Connecting-IP", Rule.TRUSTED_ONLY),
  X_CLUSTER_CLIENT_IP("X-Cluster-Client-IP", Rule.TRUSTED_ONLY),
  X_FORWARDED("X-Forwarded", Rule.TRUSTED_ONLY),
  FORWARDED_FOR("Forwarded-For", Rule.TRUSTED_ONLY),
  X_ORIGINAL_FORWARDED_FOR("X-Original-Forwarded-For", Rule.TRUSTED_ONLY),
  X_ORIGINAL_HOST("X-Original-Host", Rule.TRUSTED_ONLY),
  X_ORIGINAL_URL("X-Original-URL", Rule.TRUSTED_ONLY),
  X_ORIGINAL_URI("X-Original-URI", Rule.TRUSTED_ONLY),
  X_REWRITE_URL("X-Rewrite-URL", Rule.TRUSTED_ONLY),
  X_SCHEME("X-Scheme", Rule.TRUSTED_ONLY),
  X_URL_SCHEME("X-Url-Scheme", Rule.TRUSTED_ONLY),
  FRONT_END_HTTPS("Front-End-Https", Rule.TRUSTED_ONLY),
  /**
   * CGI programs mistake this header for the environment variable {@code HTTP_PROXY} ("httpoxy").
   */
  PROXY("Proxy", Rule.TRUSTED_ONLY),
  /** Any other name that begins with {@code X-Forwarded-}. */
  X_FORWARDED_OTHER("", Rule.TRUSTED_ONLY),
  X_REQUEST_ID("X-Request-Id", Rule.REWRITTEN),
  TRACEPARENT("traceparent", Rule.NOT_IN_TRAILERS),
  USER_AGENT("User-Agent", Rule.NOT_IN_TRAILERS),
  WWW_AUTHENTICATE("WWW-Authenticate", Rule.NOT_IN_TRAILERS),
  AUTHORIZATION("Authorization", Rule.NOT_IN_TRAILERS),
  COOKIE("Cookie", Rule.NOT_IN_TRAILERS),
  SET_COOKIE("Set-Cookie", Rule.NOT_IN_TRAILERS),
  CONTENT_TYPE("Content-Type", Rule.NOT_IN_TRAILERS),
  DATE("Date", Rule.NOT_IN_TRAILERS),
  MAX_FORWARDS("Max-Forwards", Rule.NOT_IN_TRAILERS),

  /**
   * A listed name that is spelled with underscores, dots or other punctuation in place of hyphens.
   * Servers that treat them alike would see a second header of the same name.
   */
  SIMILAR("", Rule.REWRITTEN),

  /** All others, which are passed on everywhere. */
  OTHER("", Rule.NONE);

  private enum Rule {
    /** Describes a single connection: RFC 9110, section 7.6.1. */
    HOP_BY_HOP,
    /** Requests get the proxy's own value. */
    REWRITTEN,
    /** Forwarded only from trusted proxies, because frameworks assume that a proxy has set it. */
    TRUSTED_ONLY,
    /** Must not follow a body, because servers merge trailers into the headers. */
    NOT_IN_TRAILERS,
    NONE
  }

  /** The constants, indexed by the length of their name. The longest name has 24 characters. */
  private static final HeaderName[][] BY_LENGTH = new HeaderName[25][];

  private static final String FORWARDED_PREFIX = "x-forwarded-";

  static {
    Arrays.setAll(
        BY_LENGTH,
        length ->
            Arrays.stream(values())
                .filter(name -> length > 0 && name.normalizedName.length() == length)
                .toArray(HeaderName[]::new));
  }

  private final String normalizedName;
  private final Rule rule;

  HeaderName(String text, Rule rule) {
    this.normalizedName = text.toLowerCase(Locale.ROOT);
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
      return classifyUnlisted(bytes, from, length);
    }
    for (HeaderName name : BY_LENGTH[length]) {
      int matchedLength = 0;
      boolean hasOtherPunctuation = false;
      while (matchedLength < length
          && normalize(bytes[from + matchedLength]) == name.normalizedName.charAt(matchedLength)) {
        hasOtherPunctuation |=
            name.normalizedName.charAt(matchedLength) == '-' && bytes[from + matchedLength] != '-';
        matchedLength++;
      }
      if (matchedLength == length) {
        return !hasOtherPunctuation ? name : name.rule == Rule.NOT_IN_TRAILERS ? OTHER : SIMILAR;
      }
    }
    return classifyUnlisted(bytes, from, length);
  }

  private static HeaderName classifyUnlisted(byte[] bytes, int from, int length) {
    for (int at = 0; at < FORWARDED_PREFIX.length(); at++) {
      if (at == length || normalize(bytes[from + at]) != FORWARDED_PREFIX.charAt(at)) {
        return OTHER;
      }
    }
    return X_FORWARDED_OTHER;
  }

  /** Returns whether two names differ only in case and in the kind of their punctuation. */
  public static boolean areSimilar(String one, String other) {
    boolean isSimilar = one.length() == other.length();
    for (int at = 0; isSimilar && at < one.length(); at++) {
      isSimilar = normalize(one.charAt(at)) == normalize(other.charAt(at));
    }
    return isSimilar;
  }

  /** Converts a letter to lower case, and any punctuation to a hyphen. */
  private static int normalize(int character) {
    if (character >= 'A' && character <= 'Z') {
      return character + ('a' - 'A');
    }
    return Character.isLetterOrDigit(character) ? character : '-';
  }

  /** Returns whether a server gets the header as the client has sent it. */
  public boolean isInRequests(boolean isFromTrustedProxy) {
    return rule == Rule.NONE
        || rule == Rule.NOT_IN_TRAILERS
        || (rule == Rule.TRUSTED_ONLY && isFromTrustedProxy);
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
