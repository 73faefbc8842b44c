package io.ashlar.raft.snapshot;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.StorageException;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The content of a snapshot. Specified in {@code docs/formats/raft.md}.
 *
 * @param id a random number. Two members can have different snapshots of the same entries, and
 *     their pieces must not be mixed
 * @param index the last entry that the snapshot covers
 * @param term the term of that entry
 * @param files all files in the order in which they are sent
 */
public record Manifest(long id, long index, long term, List<Item> files) {
  /** "ASRS", the first bytes. */
  private static final int MAGIC = 0x41535253;

  private static final byte VERSION = 2;
  private static final int HEADER_SIZE = Integer.BYTES + 1 + 3 * Long.BYTES + Integer.BYTES;

  /**
   * A file.
   *
   * @param name its path in the folder, with slashes. A final slash marks an empty folder
   * @param size its size in bytes
   * @param checksum the CRC-32C of its bytes
   */
  public record Item(String name, long size, int checksum) {}

  /** Returns the size of all files in bytes. */
  long bytes() {
    return files.stream().mapToLong(Item::size).sum();
  }

  byte[] encode() {
    int size = HEADER_SIZE + Integer.BYTES;
    for (Item file : files) {
      size += Short.BYTES + file.name.getBytes(UTF_8).length + Long.BYTES + Integer.BYTES;
    }
    ByteBuffer out = ByteBuffer.allocate(size);
    out.putInt(MAGIC).put(VERSION).putLong(id).putLong(index).putLong(term).putInt(files.size());
    for (Item file : files) {
      byte[] name = file.name.getBytes(UTF_8);
      out.putShort((short) name.length).put(name).putLong(file.size).putInt(file.checksum);
    }
    return out.putInt(checksum(out.array(), out.position())).array();
  }

  /**
   * Decodes a manifest.
   *
   * @throws CorruptionException if the bytes are corrupt
   * @throws StorageException if they have another version
   */
  static Manifest decode(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    int end = bytes.length - Integer.BYTES;
    if (end < HEADER_SIZE || in.getInt() != MAGIC || in.getInt(end) != checksum(bytes, end)) {
      throw new CorruptionException("the manifest of a snapshot is corrupt");
    }
    byte version = in.get();
    if (version != VERSION) {
      throw new StorageException(
          "a snapshot was written in version "
              + version
              + " of its format, but this release supports version "
              + VERSION,
          null);
    }
    try {
      long id = in.getLong();
      long index = in.getLong();
      long term = in.getLong();
      List<Item> files = new ArrayList<>();
      for (int count = in.getInt(); count > 0; count--) {
        byte[] name = new byte[in.getShort() & 0xFFFF];
        in.get(name);
        files.add(new Item(new String(name, UTF_8), in.getLong(), in.getInt()));
      }
      return new Manifest(id, index, term, List.copyOf(files));
    } catch (BufferUnderflowException e) {
      throw new CorruptionException("the manifest of a snapshot is too short", e);
    }
  }

  /**
   * Reads a snapshot in the form in which it is transferred, and compares all checksums.
   *
   * @throws CorruptionException if one differs
   */
  public static Manifest verify(InputStream in) throws IOException {
    Manifest manifest = decode(in.readNBytes(new DataInputStream(in).readInt()));
    byte[] buffer = new byte[1 << 16];
    for (Item file : manifest.files) {
      CRC32C checksum = new CRC32C();
      for (long left = file.size; left > 0; left -= buffer.length) {
        checksum.update(buffer, 0, in.readNBytes(buffer, 0, (int) Math.min(left, buffer.length)));
      }
      if ((int) checksum.getValue() != file.checksum) {
        throw SnapshotStore.corrupt(file.name);
      }
    }
    return manifest;
  }

  private static int checksum(byte[] bytes, int length) {
    CRC32C checksum = new CRC32C();
    checksum.update(bytes, 0, length);
    return (int) checksum.getValue();
  }
}
