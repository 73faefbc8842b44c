package io.ashlar.loadbalancer.proxy.message;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.buffer.ByteBuf;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Decodes the framing of an HTTP/1.1 body in the input of its connection. */
public final class BodyDecoder {
  private static final int MAX_SIZE_LINE = 256;
  private static final short CRLF = 0x0d0a;

  /**
   * A chunk's size and its extensions, which are removed. Quoted extensions are rejected, because
   * parsers disagree about where they end.
   */
  private static final Pattern SIZE =
      Pattern.compile(
          "([0-9A-Fa-f]{1,15})(?:;[\\w!#$%&'*+.^`|~-]+(?:=[\\w!#$%&'*+.^`|~-]+)?)*\r\n");

  /**
   * The size line of a chunk in a response, which may have white space, any extension and a bare
   * line feed.
   */
  private static final Pattern LENIENT_SIZE =
      Pattern.compile("0*([0-9A-Fa-f]{1,15})[ \\t]*(?:;[^\\r\\n]*)?\\r?\\n");

  /** Shared by all messages without a body, which is safe because its state never changes. */
  private static final BodyDecoder NONE = new BodyDecoder(BodyLength.NONE, false);

  private enum State {
    SIZE,
    DATA,
    AFTER_DATA,
    TRAILERS,
    DONE
  }

  private final BodyLength.Kind kind;
  private final boolean isLenient;
  private @Nullable HeadScanner scanner;
  private State state;
  private long remaining;
  private Headers trailers = Headers.NONE;

  private BodyDecoder(BodyLength length, boolean isLenient) {
    this.isLenient = isLenient;
    kind = length.kind();
    remaining = kind == BodyLength.Kind.UNTIL_CLOSE ? Long.MAX_VALUE : length.bytes();
    state = kind == BodyLength.Kind.CHUNKED ? State.SIZE : remaining == 0 ? State.DONE : State.DATA;
  }

  /** Returns a strict decoder for the body of one request. */
  public static BodyDecoder ofRequest(BodyLength length) {
    return length.is(BodyLength.Kind.NONE) ? NONE : new BodyDecoder(length, false);
  }

  /** Returns a lenient decoder for the body of one response. */
  public static BodyDecoder ofResponse(BodyLength length) {
    return length.is(BodyLength.Kind.NONE) ? NONE : new BodyDecoder(length, true);
  }

  public boolean isDone() {
    return state == State.DONE;
  }

  /** Returns whether the end of the connection is the end of the body. */
  public boolean endsWithConnection() {
    return kind == BodyLength.Kind.UNTIL_CLOSE;
  }

  /** Returns the fields after the last chunk. */
  public Headers trailers() {
    return trailers;
  }

  /**
   * Returns the length of the next part of the body, which is now at the beginning of the input.
   * The caller removes it before the next call. 0 means that the input has no further part.
   */
  public int next(ByteBuf in) throws MalformedMessageException {
    while (state != State.DATA) {
      boolean progress =
          switch (state) {
            case SIZE -> readSize(in);
            case AFTER_DATA -> readLineEnd(in);
            case TRAILERS -> readTrailers(in);
            case DATA, DONE -> false;
          };
      if (!progress) {
        return 0;
      }
    }
    int length = (int) Math.min(remaining, in.readableBytes());
    remaining -= length;
    if (remaining == 0) {
      state = kind == BodyLength.Kind.CHUNKED ? State.AFTER_DATA : State.DONE;
    }
    return length;
  }

  private boolean readSize(ByteBuf in) throws MalformedMessageException {
    int newline = in.indexOf(in.readerIndex(), in.writerIndex(), (byte) '\n');
    int length = newline < 0 ? in.readableBytes() : newline - in.readerIndex() + 1;
    if (length > MAX_SIZE_LINE) {
      throw new MalformedMessageException(400, "chunk size line is too long");
    }
    if (newline < 0) {
      return false;
    }
    String line = in.readCharSequence(length, ISO_8859_1).toString();
    Matcher size = (isLenient ? LENIENT_SIZE : SIZE).matcher(line);
    if (!size.matches()) {
      throw new MalformedMessageException(400, "invalid chunk size");
    }
    remaining = Long.parseLong(size.group(1), 16);
    state = remaining == 0 ? State.TRAILERS : State.DATA;
    return true;
  }

  private boolean readLineEnd(ByteBuf in) throws MalformedMessageException {
    if (skipLineEnd(in)) {
      state = State.SIZE;
      return true;
    }
    if (in.readableBytes() >= 2) {
      throw new MalformedMessageException(400, "chunk is longer than its size");
    }
    return false;
  }

  /** Removes a line end from the beginning of the input. Returns whether there was one. */
  private boolean skipLineEnd(ByteBuf in) {
    if (isLenient && in.isReadable() && in.getByte(in.readerIndex()) == '\n') {
      in.skipBytes(1);
      return true;
    }
    if (in.readableBytes() >= 2 && in.getShort(in.readerIndex()) == CRLF) {
      in.skipBytes(2);
      return true;
    }
    return false;
  }

  private boolean readTrailers(ByteBuf in) throws MalformedMessageException {
    if (!skipLineEnd(in)) {
      if (scanner == null) {
        scanner = new HeadScanner(isLenient);
      }
      int length = scanner.scan(in);
      if (length < 0) {
        return false;
      }
      byte[] lines = new byte[length];
      in.readBytes(lines);
      trailers = HeadParser.trailers(isLenient ? ResponseNormalizer.normalize(lines) : lines);
    }
    state = State.DONE;
    return true;
  }
}
