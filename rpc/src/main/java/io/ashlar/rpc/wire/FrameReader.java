package io.ashlar.rpc.wire;

import io.ashlar.network.bytes.ByteInput;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Finds the frames in the bytes of a connection, without copying them. Not thread-safe.
 *
 * <p>A frame is handed over when all its bytes have arrived. Its length is checked as soon as the
 * header is complete, so that no peer can make the transport keep more than {@link
 * FrameLayout#MAX_BODY} bytes.
 *
 * <p><b>Small frames</b> are parsed in the transport's buffer. <b>A large frame</b> gets an array
 * of its own as soon as its header has arrived, and the transport fills that directly. If only one
 * more piece of the message follows, the array has capacity for that too. Longer messages get their
 * array from {@link LongMessage}, after the receiver has accepted them.
 */
@SuppressWarnings("ByteBufferBackingArray") // All buffers wrap whole arrays or add their offset.
public final class FrameReader {
  /** Below this length, an array for each frame costs more than the copies that it saves. */
  private static final int LARGE_FRAME_BYTES = 8 << 10;

  private static final byte[] NONE = {};

  private final ByteInput body = new ByteInput(NONE, 0, 0);
  private final CRC32C checksum = new CRC32C();

  /** The large frame whose body is arriving, or null. */
  private @Nullable LargeFrame large;

  /** The array of the large frame that is being handed over. */
  private byte[] detached = NONE;

  /** The size of the pieces that the current frame announces, or -1 if it announces none. */
  private int announced;

  private record LargeFrame(
      int type,
      int flags,
      int codec,
      int stream,
      int start,
      ByteBuffer target,
      boolean isContinuation) {}

  /** A receiver of frames. */
  public interface Sink {
    /**
     * Takes a frame.
     *
     * @param type the type, which may be unknown
     * @param flags the flags, all of which are known
     * @param codec the codec
     * @param stream the stream
     * @param body the body without its checksum; valid during this call
     * @throws ProtocolException if the frame violates the protocol
     */
    void onFrame(int type, int flags, int codec, int stream, ByteInput body)
        throws ProtocolException;

    /**
     * Returns whether to go on with the next frame.
     *
     * @return false once the connection is closed
     */
    boolean isReading();

    /** Returns the message that the DATA frames of a call continue, or null. */
    default @Nullable LongMessage unfinished(int stream) {
      return null;
    }
  }

  int announcedBytes() {
    return announced;
  }

  /** Returns the memory of an incomplete frame, unless it belongs to a {@link LongMessage}. */
  int bufferedBytes() {
    return large == null || large.isContinuation ? 0 : large.target.capacity();
  }

  /** Frees the array of a message that was dropped while one of its pieces is arriving. */
  void forget(int stream) {
    LargeFrame frame = large;
    if (frame != null && frame.isContinuation && frame.stream == stream) {
      large =
          new LargeFrame(
              frame.type,
              frame.flags & ~FrameLayout.SIZED,
              frame.codec,
              stream,
              0,
              ByteBuffer.allocate(frame.target.remaining()),
              false);
    }
  }

  /** Returns the buffer that the next bytes of the connection belong in, or null. */
  @Nullable ByteBuffer target() {
    return large == null || !large.target.hasRemaining() ? null : large.target;
  }

  /** Returns the rest of the current body in an array that the caller may keep. */
  @SuppressWarnings("ReferenceEquality") // the same array, not the same bytes
  ByteInput keep(ByteInput rest) {
    int start = rest.position();
    return rest.array() == detached
        ? new ByteInput(detached, start, rest.remaining())
        : new ByteInput(
            Arrays.copyOfRange(rest.array(), start, start + rest.remaining()), 0, rest.remaining());
  }

  /**
   * Hands over all complete frames.
   *
   * @param bytes is moved to the beginning of the first incomplete frame
   * @param sink takes the frames
   * @throws ProtocolException if the bytes violate the protocol
   */
  public void read(ByteBuffer bytes, Sink sink) throws ProtocolException {
    while (sink.isReading()
        && (large == null ? readFrame(bytes, sink) : fill(large, bytes, sink))) {
      body.reset(NONE, 0, 0); // An idle connection must not keep its last message.
    }
  }

  /** Hands over a frame or begins a large one. Returns false if more bytes are needed. */
  private boolean readFrame(ByteBuffer bytes, Sink sink) throws ProtocolException {
    if (bytes.remaining() < FrameLayout.HEADER_SIZE) {
      return false;
    }
    byte[] array = bytes.array();
    int position = bytes.arrayOffset() + bytes.position();
    int available = bytes.remaining() - FrameLayout.HEADER_SIZE;
    int length = bytes.getInt(bytes.position()) >>> 8;
    if (length > FrameLayout.MAX_BODY) {
      throw new ProtocolException(
          "frame length " + length + " exceeds the maximum of " + FrameLayout.MAX_BODY);
    }
    int flags = array[position + FrameLayout.FLAGS_OFFSET];
    boolean isLarge =
        length >= LARGE_FRAME_BYTES
            && length <= FrameLayout.FRAGMENT
            && (flags & FrameLayout.CHECKSUM) == 0
            && (available < length || (flags & FrameLayout.SIZED) != 0);
    if (available < (isLarge ? Integer.BYTES : length)) {
      return false;
    }
    if ((flags & ~FrameLayout.KNOWN_FLAGS & 0xFF) != 0) {
      throw new ProtocolException("flags=" + (flags & 0xFF) + ", one of them is unknown");
    }
    int type = array[position + FrameLayout.TYPE_OFFSET] & 0xFF;
    int codec = array[position + FrameLayout.CODEC_OFFSET] & 0xFF;
    int stream = bytes.getInt(bytes.position() + FrameLayout.STREAM_OFFSET);
    int size =
        (flags & FrameLayout.CHECKSUM) != 0 ? verifyChecksum(array, position, length) : length;
    bytes.position(bytes.position() + FrameLayout.HEADER_SIZE + (isLarge ? 0 : length));
    if (isLarge) {
      LongMessage message = type == FrameLayout.DATA ? sink.unfinished(stream) : null;
      ByteBuffer target =
          message != null ? message.reserve(length) : allocate(type, flags, length, bytes);
      large =
          new LargeFrame(type, flags, codec, stream, target.position(), target, message != null);
    } else {
      body.reset(array, position + FrameLayout.HEADER_SIZE, size);
      handOver(type, flags, codec, stream, sink);
    }
    return true;
  }

  private static ByteBuffer allocate(int type, int flags, int length, ByteBuffer bytes) {
    int sizedBeginning = FrameLayout.SIZED | FrameLayout.MORE;
    int rest =
        type != FrameLayout.MESSAGES && (flags & sizedBeginning) == sizedBeginning
            ? bytes.getInt(bytes.position())
            : 0;
    return ByteBuffer.wrap(
        new byte[length + (rest > 0 && rest <= FrameLayout.FRAGMENT ? rest : 0)], 0, length);
  }

  /** Continues a large frame. Returns false if more bytes are needed. */
  private boolean fill(LargeFrame frame, ByteBuffer bytes, Sink sink) throws ProtocolException {
    ByteBuffer target = frame.target;
    int length = Math.min(target.remaining(), bytes.remaining());
    bytes.get(target.array(), target.position(), length);
    target.position(target.position() + length);
    if (target.hasRemaining()) {
      return false;
    }
    large = null;

    detached = target.array();
    body.reset(detached, frame.start, target.limit() - frame.start);
    handOver(frame.type, frame.flags, frame.codec, frame.stream, sink);
    detached = NONE;
    return true;
  }

  private void handOver(int type, int flags, int codec, int stream, Sink sink)
      throws ProtocolException {
    announced = (flags & FrameLayout.SIZED) != 0 ? body.readInt() : -1;
    sink.onFrame(type, flags, codec, stream, body);
  }

  /** Compares the checksum and returns the length without it. */
  private int verifyChecksum(byte[] array, int position, int length) throws ProtocolException {
    int size = length - FrameLayout.CHECKSUM_SIZE;
    if (size < 0) {
      throw new ProtocolException("a frame of " + length + " bytes is too short for its checksum");
    }
    checksum.reset();
    checksum.update(array, position, FrameLayout.HEADER_SIZE + size);
    body.reset(array, position + FrameLayout.HEADER_SIZE + size, FrameLayout.CHECKSUM_SIZE);
    int expected = body.readInt();
    if ((int) checksum.getValue() != expected) {
      throw new ProtocolException(
          String.format(
              "a frame has the checksum %08x, but the computed checksum is %08x",
              expected, (int) checksum.getValue()));
    }
    return size;
  }
}
