package io.ashlar.network.peer;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.CodecException;
import io.ashlar.network.peer.PeerStatus.Reason;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The layout of frames. Each direction of a connection begins with {@link #MAGIC}.
 *
 * <pre>
 * offset  size  field
 *      0     4  length of the body
 *      4     4  CRC-32C of everything that follows
 *      8     1  kind
 *      9     4  the sender's id of the channel, or 0
 *     13        body
 * </pre>
 *
 * <p>The checksum of TCP misses some errors, and a corrupt entry would spread to all replicas.
 */
final class FrameFormat {
  /** "ASHP". */
  static final int MAGIC = 0x41534850;

  static final int CHECKSUM_OFFSET = 4;
  static final int KIND_OFFSET = 8;
  static final int CHANNEL_OFFSET = 9;
  static final int HEADER_SIZE = 13;

  /** Longer messages are split, so that those of other channels can pass between the parts. */
  static final int MAX_BODY = 1 << 17;

  /** The maximum body length until the handshake has identified the sender. */
  static final int MAX_HANDSHAKE_BODY = 1 << 12;

  static final int MAX_MESSAGE = 64 << 20;
  static final int MAX_CLIENT_MESSAGE = 1 << 20;

  // Frames of the connection
  static final byte HELLO = 1;
  static final byte GOODBYE = 2;
  static final byte HEARTBEAT = 3;
  static final byte CLUSTER_ID = 4;
  static final byte VIEW = 13;

  // Frames of a channel
  static final byte OPEN = 5;
  static final byte ACCEPT = 6;
  static final byte REJECT = 7;
  static final byte CLOSE = 8;
  static final byte MESSAGE = 9;
  static final byte PART = 10;
  static final byte BULK_MESSAGE = 11;
  static final byte BULK_PART = 12;

  private static final int MAX_TEXT = 1_000;
  private static final int TLS_HANDSHAKE = 0x16;
  private static final int TLS_ALERT = 0x15;

  // The texts of two rejections are part of the protocol, because the other side acts on them.
  static final String NO_CLIENTS = "it has no channel for clients";
  static final String NOT_AN_ADMINISTRATOR =
      "administration needs a listed certificate, or loopback if there is no list";

  private FrameFormat() {}

  /** Returns what the text of a GOODBYE or REJECT frame means for its receiver. */
  static Reason reasonOf(String rejection) {
    return switch (rejection) {
      case NO_CLIENTS -> Reason.SERVES_NO_CLIENTS;
      case NOT_AN_ADMINISTRATOR -> Reason.NOT_AN_ADMINISTRATOR;
      default -> Reason.REJECTED;
    };
  }

  /** Consumes the first bytes of a connection; returns false if some are missing. */
  static boolean readMagic(ByteBuffer bytes) {
    for (int i = 0; i < Math.min(Integer.BYTES, bytes.remaining()); i++) {
      byte next = bytes.get(bytes.position() + i);
      if (i == 0 && (next == TLS_HANDSHAKE || next == TLS_ALERT)) {
        throw new CodecException("it uses TLS, and this node does not");
      } else if (next != (byte) (MAGIC >>> (24 - 8 * i))) {
        throw new CodecException("it speaks another protocol");
      }
    }
    if (bytes.remaining() < Integer.BYTES) {
      return false;
    }
    bytes.position(bytes.position() + Integer.BYTES);
    return true;
  }

  /**
   * Verifies the next frame without consuming it. The length is checked as soon as it has arrived.
   *
   * @return the length of the body, or -1 if the frame is incomplete
   */
  @SuppressWarnings("ByteBufferBackingArray") // transports pass buffers with arrays
  static int verify(ByteBuffer bytes, int maxBody, CRC32C checksum) {
    if (bytes.remaining() < Integer.BYTES) {
      return -1;
    }
    int start = bytes.position();
    int length = bytes.getInt(start);
    if (length < 0 || length > maxBody) {
      throw new CodecException(
          "frame length "
              + Integer.toUnsignedString(length)
              + " exceeds the maximum of "
              + maxBody);
    } else if (bytes.remaining() - HEADER_SIZE < length) {
      return -1;
    }
    checksum.reset();
    checksum.update(
        bytes.array(),
        bytes.arrayOffset() + start + KIND_OFFSET,
        HEADER_SIZE - KIND_OFFSET + length);
    if ((int) checksum.getValue() != bytes.getInt(start + CHECKSUM_OFFSET)) {
      throw new CodecException("a frame is corrupt: its checksum does not match");
    }
    return length;
  }

  /** Reads a string of the other side, and makes it safe for a log line. */
  static String readText(ByteInput in) {
    String text = in.readText();
    if (text == null) {
      throw new CodecException("a string is missing");
    }
    return shortened(text).replaceAll("\\p{Cc}", "?");
  }

  /** Returns a string that fits into a frame of the handshake. */
  static String shortened(String text) {
    return text.length() <= MAX_TEXT ? text : text.substring(0, MAX_TEXT);
  }
}
