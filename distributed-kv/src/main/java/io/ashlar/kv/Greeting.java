package io.ashlar.kv;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The first bytes of a connection in each direction: who speaks, and what for.
 *
 * <pre>
 * offset  size  field
 *      0     4  magic 41 53 48 4B ("ASHK")
 *      4     1  version
 *      5     1  purpose
 *      6     2  length of the rest
 *      8        cluster, life (8 bytes each), name, text
 * </pre>
 *
 * @param purpose one of the constants
 * @param cluster identifies the cluster and its members
 * @param life differs for each start of the node
 * @param name the name of the node
 * @param text the address at which the node accepts connections, or the reason of a refusal
 */
record Greeting(int purpose, long cluster, long life, String name, String text) {
  /** The connection is used for messages. */
  static final int LINK = 1;

  /** The other node should connect to the given address. The connection ends. */
  static final int KNOCK = 2;

  /** The other node is refused. The connection ends. */
  static final int REFUSAL = 3;

  private static final int MAGIC = 0x4153484B;
  private static final int VERSION = 1;
  private static final int HEADER_SIZE = 8;
  private static final int MOST_BYTES = 4096;

  byte[] encode() {
    ByteOutput rest = new ByteOutput(64);
    rest.writeLong(cluster);
    rest.writeLong(life);
    rest.writeText(name);
    rest.writeText(text);
    ByteOutput out = new ByteOutput(HEADER_SIZE + rest.size());
    out.writeInt(MAGIC);
    out.writeByte(VERSION);
    out.writeByte(purpose);
    out.writeByte(rest.size() >>> 8);
    out.writeByte(rest.size());
    out.writeBytes(rest.array(), 0, rest.size());
    return out.toByteArray();
  }

  /**
   * Reads a greeting.
   *
   * @param bytes is moved behind the greeting, if it is complete
   * @return the greeting, or null if bytes are missing
   * @throws IOException if this is no greeting of a version that this code knows
   */
  static @Nullable Greeting read(ByteBuffer bytes) throws IOException {
    int start = bytes.position();
    for (int i = 0; i < Math.min(4, bytes.remaining()); i++) {
      if (bytes.get(start + i) != (byte) (MAGIC >>> (24 - 8 * i))) {
        throw new IOException("it speaks another protocol");
      }
    }
    if (bytes.remaining() < HEADER_SIZE) {
      return null;
    }
    if (bytes.get(start + 4) != VERSION) {
      throw new IOException(
          "it speaks version " + bytes.get(start + 4) + " of the protocol, this node " + VERSION);
    }
    int length = bytes.getShort(start + 6) & 0xFFFF;
    if (length > MOST_BYTES) {
      throw new IOException("its greeting has " + length + " bytes, allowed are " + MOST_BYTES);
    }
    if (bytes.remaining() < HEADER_SIZE + length) {
      return null;
    }
    bytes.position(start + HEADER_SIZE + length);
    int offset = bytes.arrayOffset() + start + HEADER_SIZE;
    try {
      ByteInput in = new ByteInput(bytes.array(), offset, length);
      long cluster = in.readLong();
      long life = in.readLong();
      return new Greeting(bytes.get(start + 5), cluster, life, text(in), text(in));
    } catch (CodecException e) {
      throw new IOException("its greeting is malformed: " + e.getMessage());
    }
  }

  private static String text(ByteInput in) {
    String text = in.readText();
    return text == null ? "" : text;
  }
}
