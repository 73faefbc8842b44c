package io.ashlar.loadbalancer.proxy.message;

/**
 * How the end of a message's body is found.
 *
 * @param kind the rule
 * @param bytes the length if it is known, otherwise 0
 */
public record BodyLength(Kind kind, long bytes) {
  public enum Kind {
    /** There is no body. */
    NONE,
    /** The length is known in advance. */
    FIXED,
    /** The body consists of chunks or HTTP/2 frames, which may be followed by trailers. */
    CHUNKED,
    /** The body ends with the connection. */
    UNTIL_CLOSE
  }

  public static final BodyLength NONE = new BodyLength(Kind.NONE, 0);
  public static final BodyLength CHUNKED = new BodyLength(Kind.CHUNKED, 0);
  public static final BodyLength UNTIL_CLOSE = new BodyLength(Kind.UNTIL_CLOSE, 0);

  public boolean is(Kind other) {
    return kind == other;
  }

  public static BodyLength fixed(long bytes) {
    return new BodyLength(Kind.FIXED, bytes);
  }

  /** Returns whether the body is known to have no bytes. */
  public boolean isEmpty() {
    return isKnown() && bytes == 0;
  }

  /** Returns whether the length is known before the body has arrived. */
  public boolean isKnown() {
    return kind == Kind.NONE || kind == Kind.FIXED;
  }

  /** Writes {@code Content-Length} if the length is fixed. */
  public void writeLength(HeadBytes out) {
    if (kind == Kind.FIXED) {
      out.text("Content-Length: ").number(bytes).text("\r\n");
    }
  }
}
