package io.ashlar.rpc.wire;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The first bytes of a connection, in each direction: the protocol's magic number, and the sender's
 * supported versions and limits.
 *
 * <pre>
 * offset  size  field
 *      0     4  magic 41 53 48 52 ("ASHR")
 *      4     1  the newest version that the sender speaks
 *      5     1  the oldest version
 *      6     2  length of the settings
 *      8     n  settings: number, length of the value, value
 * </pre>
 *
 * @param newest the newest version that the sender speaks
 * @param oldest the oldest version
 * @param maxMessageBytes the longest message that the sender accepts, in bytes
 * @param maxCalls how many calls at a time the sender accepts
 * @param streamWindow the initial credit that the sender grants to each stream of messages, in
 *     bytes
 */
public record Preface(int newest, int oldest, int maxMessageBytes, int maxCalls, int streamWindow) {
  /** The initial credit that this code grants, and that a preface without this setting means. */
  public static final int STREAM_WINDOW = 16 << 10;

  /** The version that this code speaks. */
  public static final int VERSION = 1;

  /** The first four bytes. */
  public static final int MAGIC = 0x41534852;

  private static final int HEADER_SIZE = 8;
  private static final int NEWEST_OFFSET = 4;
  private static final int OLDEST_OFFSET = 5;
  private static final int SETTINGS_LENGTH_OFFSET = 6;
  private static final int MAX_SETTINGS_BYTES = (1 << 14) - HEADER_SIZE;
  private static final int SETTING_MAX_MESSAGE_BYTES = 1;
  private static final int SETTING_MAX_CALLS = 2;
  private static final int SETTING_STREAM_WINDOW = 3;

  /** {@return the preface of this version} */
  public static Preface of(int maxMessageBytes, int maxCalls) {
    return new Preface(VERSION, VERSION, maxMessageBytes, maxCalls, STREAM_WINDOW);
  }

  /**
   * Returns the bytes of the preface.
   *
   * @return a new array
   */
  public byte[] encode() {
    ByteOutput settings = new ByteOutput(16);
    write(settings, SETTING_MAX_MESSAGE_BYTES, maxMessageBytes);
    write(settings, SETTING_MAX_CALLS, maxCalls);
    write(settings, SETTING_STREAM_WINDOW, streamWindow);
    ByteOutput out = new ByteOutput(HEADER_SIZE + settings.size());
    out.writeInt(MAGIC);
    out.writeByte(newest);
    out.writeByte(oldest);
    out.writeByte(settings.size() >>> 8);
    out.writeByte(settings.size());
    out.writeBytes(settings.array(), 0, settings.size());
    return out.toByteArray();
  }

  private static void write(ByteOutput settings, int number, int value) {
    ByteOutput encoded = new ByteOutput(5);
    encoded.writeVarint(value);
    settings.writeVarint(number);
    settings.writeVarint(encoded.size());
    settings.writeBytes(encoded.array(), 0, encoded.size());
  }

  /**
   * Reads a preface. Unknown settings are skipped, and missing limits are those of the receiver.
   *
   * @param bytes is moved behind the preface, if it is complete
   * @param defaults the values of missing limits
   * @return the preface, or null if bytes are missing
   * @throws ProtocolException if the bytes are not a preface
   */
  public static @Nullable Preface read(ByteBuffer bytes, Preface defaults)
      throws ProtocolException {
    int start = bytes.position();
    int available = bytes.remaining();
    for (int i = 0; i < Math.min(4, available); i++) {
      if (bytes.get(start + i) != (byte) (MAGIC >>> (24 - 8 * i))) {
        throw new ProtocolException("the other side speaks another protocol");
      }
    }
    if (available < HEADER_SIZE) {
      return null;
    }
    int length = bytes.getShort(start + SETTINGS_LENGTH_OFFSET) & 0xFFFF;
    if (length > MAX_SETTINGS_BYTES) {
      throw new ProtocolException(
          "settings length " + length + " exceeds the maximum of " + MAX_SETTINGS_BYTES);
    }
    if (available < HEADER_SIZE + length) {
      return null;
    }
    int newest = bytes.get(start + NEWEST_OFFSET) & 0xFF;
    int oldest = bytes.get(start + OLDEST_OFFSET) & 0xFF;
    bytes.position(start + HEADER_SIZE + length);
    try {
      return withSettings(
          new ByteInput(bytes.array(), bytes.arrayOffset() + start + HEADER_SIZE, length),
          new Preface(newest, oldest, defaults.maxMessageBytes, defaults.maxCalls, STREAM_WINDOW));
    } catch (CodecException e) {
      throw new ProtocolException("the settings are malformed: " + e.getMessage());
    }
  }

  private static Preface withSettings(ByteInput in, Preface preface) throws ProtocolException {
    int maxMessageBytes = preface.maxMessageBytes;
    int maxCalls = preface.maxCalls;
    int streamWindow = preface.streamWindow;
    while (in.remaining() > 0) {
      long number = in.readVarint();
      long length = in.readVarint();
      if (length < 0 || length > in.remaining()) {
        throw new ProtocolException("setting " + number + " has " + length + " bytes");
      }
      int end = in.remaining() - (int) length;
      if (number == SETTING_MAX_MESSAGE_BYTES) {
        maxMessageBytes = limit("maxMessageBytes", in.readVarint());
      } else if (number == SETTING_MAX_CALLS) {
        maxCalls = limit("maxCalls", in.readVarint());
      } else if (number == SETTING_STREAM_WINDOW) {
        streamWindow = limit("streamWindow", in.readVarint());
      }
      in.skip(in.remaining() - end);
    }
    return new Preface(preface.newest, preface.oldest, maxMessageBytes, maxCalls, streamWindow);
  }

  private static int limit(String name, long value) throws ProtocolException {
    if (value < 1 || value > Integer.MAX_VALUE) {
      throw new ProtocolException(name + "=" + value + ", must be from 1 to 2147483647");
    }
    return (int) value;
  }

  /**
   * Returns whether both sides have a version in common. They use the newest such version.
   *
   * @param other the preface of the other side
   * @return whether they can talk
   */
  public boolean isCompatibleWith(Preface other) {
    return Math.min(newest, other.newest) >= Math.max(oldest, other.oldest);
  }
}
