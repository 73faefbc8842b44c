package io.ashlar.rpc.wire;

/**
 * The layout of a frame: ten bytes of header, then the body. All numbers are big-endian.
 *
 * <pre>
 * offset  size  field
 *      0     3  length of the body
 *      3     1  type
 *      4     1  flags
 *      5     1  codec of the body's message, or 0
 *      6     4  stream: the number of the call, or 0
 * </pre>
 */
public final class FrameLayout {
  /** The size of a header. */
  public static final int HEADER_SIZE = 10;

  static final int TYPE_OFFSET = 3;
  static final int FLAGS_OFFSET = 4;
  static final int CODEC_OFFSET = 5;
  static final int STREAM_OFFSET = 6;

  /** The longest body that a receiver accepts. */
  public static final int MAX_BODY = 1 << 17;

  /** The largest body that a sender writes for a message. Longer messages span several frames. */
  public static final int FRAGMENT = 1 << 16;

  /** The size of a checksum. */
  public static final int CHECKSUM_SIZE = 4;

  /** A call. */
  public static final int REQUEST = 1;

  /** The result of a call. */
  public static final int RESPONSE = 2;

  /** The end of a call without a result. */
  public static final int FAILURE = 3;

  /** A further piece of a message. */
  public static final int DATA = 4;

  /** The caller no longer waits. */
  public static final int CANCEL = 5;

  /** Gives a number to a method. */
  public static final int METHOD = 6;

  /** Asks for a heartbeat. */
  public static final int PING = 7;

  /** The response to a ping. */
  public static final int PONG = 8;

  /** Announces the end of the connection. */
  public static final int GOAWAY = 9;

  /** Describes the result of a method. */
  public static final int RESULT_TYPE = 10;

  /** The next bytes of a stream of messages. */
  public static final int MESSAGES = 11;

  /** The end of the client's stream of messages. */
  public static final int END = 12;

  /** Allows the other side to send further bytes of a stream of messages. */
  public static final int CREDIT = 13;

  /** Further pieces of the message follow. */
  public static final int MORE = 0x01;

  /** The last four bytes of the body are a checksum. */
  public static final int CHECKSUM = 0x02;

  /** The request, response or failure has metadata. */
  public static final int METADATA = 0x04;

  /** The body begins with four bytes: the size of the pieces that follow in further frames. */
  public static final int SIZED = 0x08;

  /** The failed call did not reach its handler. */
  public static final int NOT_EXECUTED = 0x10;

  /** A receiver that does not know the type skips the frame. */
  public static final int IGNORABLE = 0x80;

  /** All flags of this version. */
  static final int KNOWN_FLAGS = MORE | CHECKSUM | METADATA | SIZED | NOT_EXECUTED | IGNORABLE;

  private FrameLayout() {}

  /**
   * Writes a header.
   *
   * @param target the array, at whose beginning the header is written
   * @param length the length of the body
   * @param type the type
   * @param flags the flags
   * @param codec the codec
   * @param stream the stream
   */
  public static void writeHeader(
      byte[] target, int length, int type, int flags, int codec, int stream) {
    target[0] = (byte) (length >>> 16);
    target[1] = (byte) (length >>> 8);
    target[2] = (byte) length;
    target[TYPE_OFFSET] = (byte) type;
    target[FLAGS_OFFSET] = (byte) flags;
    target[CODEC_OFFSET] = (byte) codec;
    target[STREAM_OFFSET] = (byte) (stream >>> 24);
    target[STREAM_OFFSET + 1] = (byte) (stream >>> 16);
    target[STREAM_OFFSET + 2] = (byte) (stream >>> 8);
    target[STREAM_OFFSET + 3] = (byte) stream;
  }
}
