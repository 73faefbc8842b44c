package io.ashlar.rpc.wire;

import io.ashlar.network.bytes.ByteInput;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Finds the frames in the bytes of a connection, without copying them. Not thread-safe.
 *
 * <p>A frame is handed over when all its bytes have arrived. Its length is checked as soon as the
 * header has, so that no peer can make the transport keep more than {@link FrameLayout#MAX_BODY}
 * bytes.
 */
public final class FrameReader {
  private static final byte[] NONE = {};

  private final ByteInput body = new ByteInput(NONE, 0, 0);
  private final CRC32C checksum = new CRC32C();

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
     * @throws ProtocolException if the frame breaks a rule
     */
    void onFrame(int type, int flags, int codec, int stream, ByteInput body)
        throws ProtocolException;

    /**
     * Returns whether to go on with the next frame.
     *
     * @return false once the connection is closed
     */
    boolean isReading();
  }

  /** Creates a reader. */
  public FrameReader() {}

  /**
   * Hands over all complete frames.
   *
   * @param bytes is moved to the beginning of the first incomplete frame
   * @param sink takes the frames
   * @throws ProtocolException if the bytes break a rule
   */
  public void read(ByteBuffer bytes, Sink sink) throws ProtocolException {
    byte[] array = bytes.array();
    int position = bytes.arrayOffset() + bytes.position();
    int end = bytes.arrayOffset() + bytes.limit();
    while (end - position >= FrameLayout.HEADER_SIZE && sink.isReading()) {
      int length =
          ((array[position] & 0xFF) << 16)
              | ((array[position + 1] & 0xFF) << 8)
              | (array[position + 2] & 0xFF);
      if (length > FrameLayout.MAX_BODY) {
        throw new ProtocolException(
            "a frame has " + length + " bytes, allowed are " + FrameLayout.MAX_BODY);
      }
      int start = position + FrameLayout.HEADER_SIZE;
      if (end - start < length) {
        return;
      }
      int flags = array[position + 4];
      if ((flags & ~FrameLayout.KNOWN_FLAGS & 0xFF) != 0) {
        throw new ProtocolException("flags=" + (flags & 0xFF) + ", one of them is unknown");
      }
      int size = length;
      if ((flags & FrameLayout.CHECKSUM) != 0) {
        size = verified(array, position, length);
      }
      body.reset(array, start, size);
      int type = array[position + 3] & 0xFF;
      int codec = array[position + 5] & 0xFF;
      int stream =
          (array[position + 6] << 24)
              | ((array[position + 7] & 0xFF) << 16)
              | ((array[position + 8] & 0xFF) << 8)
              | (array[position + 9] & 0xFF);
      position = start + length;
      bytes.position(position - bytes.arrayOffset());
      sink.onFrame(type, flags, codec, stream, body);
    }
  }

  /** Compares the checksum and returns the length without it. */
  private int verified(byte[] array, int position, int length) throws ProtocolException {
    int size = length - FrameLayout.CHECKSUM_SIZE;
    if (size < 0) {
      throw new ProtocolException("a frame of " + length + " bytes has no room for its checksum");
    }
    checksum.reset();
    checksum.update(array, position, FrameLayout.HEADER_SIZE + size);
    body.reset(array, position + FrameLayout.HEADER_SIZE + size, FrameLayout.CHECKSUM_SIZE);
    int expected = body.readInt();
    if ((int) checksum.getValue() != expected) {
      throw new ProtocolException(
          String.format(
              "a frame has the checksum %08x, its bytes give %08x",
              expected, (int) checksum.getValue()));
    }
    return size;
  }
}
