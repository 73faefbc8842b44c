package io.ashlar.raft.snapshot;

import io.ashlar.raft.core.SnapshotMark;
import io.ashlar.raft.protocol.Membership;
import io.ashlar.storage.log.StorageException;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;

/**
 * A complete and durable snapshot.
 *
 * <p>It is sent as one byte stream: the length of the manifest, the manifest, and all files one
 * after the other.
 *
 * @param folder the folder with the manifest and the state
 * @param manifest what it contains
 * @param cost how many bytes this member wrote to take it, which excludes hard links. 0 if it was
 *     received, or taken before the last start
 */
public record Snapshot(Path folder, Manifest manifest, long cost) {
  /**
   * Returns the folder with the files of the state machine.
   *
   * @return the folder that the state machine has written
   */
  public Path state() {
    return folder.resolve(SnapshotStore.STATE);
  }

  /** Returns the file with the membership and the sessions. */
  public Path group() {
    return SnapshotStore.groupBeside(state());
  }

  /** Returns the membership, with which the {@link #group} file begins. */
  public Membership membership() {
    try (DataInputStream in =
        new DataInputStream(new BufferedInputStream(Files.newInputStream(group())))) {
      return Membership.decode(in.readNBytes(in.readInt()));
    } catch (IOException e) {
      throw new StorageException("cannot read " + group(), e);
    }
  }

  /**
   * Returns the last entry that the snapshot covers.
   *
   * @return its index and term
   */
  public SnapshotMark mark() {
    return new SnapshotMark(manifest.index(), manifest.term());
  }

  /**
   * Returns a piece of the byte stream.
   *
   * @param offset the first byte
   * @param length the longest piece
   * @return the piece, which is shorter at the end and empty after it
   * @throws IOException if a file cannot be read
   */
  public byte[] read(long offset, int length) throws IOException {
    ByteBuffer piece = ByteBuffer.allocate(length);
    byte[] encoded = manifest.encode();
    ByteBuffer head =
        ByteBuffer.allocate(Integer.BYTES + encoded.length).putInt(encoded.length).put(encoded);
    long begin = 0;
    if (offset < head.capacity()) {
      head.flip().position((int) offset);
      copy(head, piece);
    }
    begin += head.capacity();
    for (Manifest.Item file : manifest.files()) {
      long position = offset + piece.position() - begin;
      if (piece.hasRemaining() && position >= 0 && position < file.size()) {
        read(file, position, piece);
      }
      begin += file.size();
    }
    return piece.hasRemaining() ? Arrays.copyOf(piece.array(), piece.position()) : piece.array();
  }

  private static void copy(ByteBuffer from, ByteBuffer to) {
    from.limit(Math.min(from.limit(), from.position() + to.remaining()));
    to.put(from);
  }

  private void read(Manifest.Item file, long position, ByteBuffer piece) throws IOException {
    int limit = piece.limit();
    piece.limit((int) Math.min(limit, piece.position() + file.size() - position));
    try (FileChannel channel =
        FileChannel.open(folder.resolve(file.name()), StandardOpenOption.READ)) {
      long at = position;
      while (piece.hasRemaining()) {
        int count = channel.read(piece, at);
        if (count < 0) {
          throw new IOException(file.name() + " of the snapshot has been truncated");
        }
        at += count;
      }
    }
    piece.limit(limit);
  }

  /**
   * Returns the length of the byte stream.
   *
   * @return the number of bytes
   */
  public long length() {
    return Integer.BYTES + manifest.encode().length + manifest.bytes();
  }
}
