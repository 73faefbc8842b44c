package io.ashlar.loadbalancer.proxy.message;

import io.netty.buffer.ByteBuf;

/**
 * Finds the end of an HTTP/1.1 message head (the start line and headers) whose bytes arrive in
 * pieces. It examines each byte once.
 */
public final class HeadScanner {
  public static final int MAX_BYTES = 32 * 1024;

  private final boolean acceptsLineFeeds;

  // Both offsets are relative to the beginning of the head.
  private int scanned;
  private int lineStart;

  /**
   * Creates a scanner.
   *
   * @param acceptsLineFeeds whether a line may end without a carriage return, as in responses
   */
  public HeadScanner(boolean acceptsLineFeeds) {
    this.acceptsLineFeeds = acceptsLineFeeds;
  }

  /**
   * Returns the length of the head with its final empty line, or -1 if it is incomplete. Removes
   * empty lines before the head, which some clients send after a body.
   */
  public int scan(ByteBuf in) throws MalformedMessageException {
    while (true) {
      int start = in.readerIndex();
      int newline = in.indexOf(start + scanned, in.writerIndex(), (byte) '\n');
      int end = newline < 0 ? in.readableBytes() : newline - start + 1;
      if (end > MAX_BYTES) {
        throw new MalformedMessageException(431, "head exceeds " + MAX_BYTES + " bytes");
      }
      scanned = end;
      if (newline < 0) {
        return -1;
      }
      boolean isBare = newline == start || in.getByte(newline - 1) != '\r';
      if (isBare && !acceptsLineFeeds) {
        throw new MalformedMessageException(400, "line feed without carriage return");
      }
      int lineEndBytes = isBare ? 1 : 2;
      boolean isEmpty = end - lineEndBytes == lineStart;
      lineStart = end;
      if (isEmpty) {
        scanned = 0;
        lineStart = 0;
        if (end > lineEndBytes) {
          return end;
        }
        in.skipBytes(end);
      }
    }
  }
}
