package io.ashlar.rpc.wire;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import io.ashlar.rpc.Metadata;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Encodes or decodes the metadata of one connection. Consecutive calls usually have the same
 * metadata, so the last value is kept in both forms, unless a peer has sent a large one. Confined
 * to the connection's thread.
 */
public final class MetadataFormat {
  /** Limits the cached value, because it does not count against any memory budget. */
  private static final int MAX_KEPT_BYTES = 4 << 10;

  private Metadata last = Metadata.empty();

  /** The entries of the last value, without their length. */
  private byte[] encoded = new byte[0];

  private int lastSize;

  /** Creates the format of a connection. */
  public MetadataFormat() {}

  /** Writes metadata. */
  public void write(Metadata metadata, ByteOutput out) {
    if (!metadata.equals(last)) {
      ByteOutput entries = new ByteOutput(64);
      metadata
          .asMap()
          .forEach((key, value) -> {
            entries.writeText(key);
            entries.writeText(value);
          });
      encoded = entries.toByteArray();
      last = metadata;
    }
    out.writeVarint(encoded.length);
    out.writeBytes(encoded, 0, encoded.length);
  }

  /** Returns the encoded size of the metadata that was read last. */
  public int lastSize() {
    return lastSize;
  }

  /** Reads metadata. The length is checked before anything is copied. */
  public Metadata read(ByteInput in) {
    long length = in.readVarint();
    if (length < 0 || length > Metadata.MAX_BYTES || length > in.remaining()) {
      throw new CodecException(
          "metadata size " + length + " exceeds the frame or the maximum of " + Metadata.MAX_BYTES);
    }
    int start = in.position();
    int end = start + (int) length;
    lastSize = (int) length;
    in.skip(lastSize);
    if (Arrays.equals(in.array(), start, end, encoded, 0, encoded.length)) {
      return last;
    }
    Metadata metadata = decode(new ByteInput(in.array(), start, lastSize));
    if (lastSize <= MAX_KEPT_BYTES) {
      last = metadata;
      encoded = Arrays.copyOfRange(in.array(), start, end);
    }
    return metadata;
  }

  private static Metadata decode(ByteInput in) {
    Map<String, String> entries = new LinkedHashMap<>();
    while (in.remaining() > 0) {
      String key = in.readText();
      String value = in.readText();
      if (key == null || value == null) {
        throw new CodecException("the metadata has an invalid entry");
      }
      if (entries.put(key, value) != null) {
        throw new CodecException("a key occurs twice in the metadata");
      }
      if (entries.size() > Metadata.MAX_ENTRIES) {
        throw new CodecException("the metadata has more than " + Metadata.MAX_ENTRIES + " entries");
      }
    }
    try {
      return Metadata.of(entries);
    } catch (IllegalArgumentException e) {
      throw new CodecException("the metadata has an invalid entry", e);
    }
  }
}
