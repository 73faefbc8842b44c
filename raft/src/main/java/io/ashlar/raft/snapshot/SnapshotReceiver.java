package io.ashlar.raft.snapshot;

import io.ashlar.storage.log.CorruptionException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Writes a snapshot that arrives from another member. Used by one thread at a time. */
public final class SnapshotReceiver {
  private static final int MAX_MANIFEST_BYTES = 1 << 26;

  /**
   * We fsync after this many bytes, because one fsync of a large file would stall the log's fsyncs
   * for seconds.
   */
  private static final int SYNC_BYTES = 2 << 20;

  private final SnapshotStore store;
  private final Path state;

  /** The bytes received so far, while the manifest is still incomplete. */
  private byte[] head = new byte[0];

  private @Nullable Manifest manifest;

  /** The file that is being written, by its place in the manifest. */
  private int fileIndex;

  private long fileOffset;
  private long unsyncedBytes;
  private CRC32C checksum = new CRC32C();

  SnapshotReceiver(SnapshotStore store, Path state) {
    this.store = store;
    this.state = state;
  }

  /**
   * Writes the next bytes.
   *
   * @param bytes the next part of the snapshot's byte stream
   * @throws IOException if the disk fails
   * @throws CorruptionException if a file is corrupt
   */
  public void write(ByteBuffer bytes) throws IOException {
    Manifest known = manifest != null ? manifest : readManifest(bytes);
    if (known == null) {
      return;
    }
    while (fileIndex < known.files().size()) {
      Manifest.Item item = known.files().get(fileIndex);
      append(item, bytes);
      if (fileOffset < item.size()) {
        return;
      } else if ((int) checksum.getValue() != item.checksum()) {
        throw SnapshotStore.corrupt(item.name());
      }
      fileIndex++;
      fileOffset = 0;
      checksum = new CRC32C();
    }
  }

  /** Collects the manifest, which can take several pieces, and returns it once it is complete. */
  private @Nullable Manifest readManifest(ByteBuffer bytes) {
    int collected = head.length;
    head = Arrays.copyOf(head, collected + bytes.remaining());
    bytes.get(head, collected, bytes.remaining());
    if (head.length < Integer.BYTES) {
      return null;
    }
    int length = ByteBuffer.wrap(head).getInt();
    if (length < 0 || length > MAX_MANIFEST_BYTES) {
      throw new CorruptionException("the manifest of a snapshot has " + length + " bytes");
    }
    int end = Integer.BYTES + length;
    if (head.length < end) {
      return null;
    }
    Manifest complete = Manifest.decode(Arrays.copyOfRange(head, Integer.BYTES, end));
    bytes.position(bytes.position() - (head.length - end));
    head = new byte[0];
    manifest = complete;
    return complete;
  }

  private void append(Manifest.Item item, ByteBuffer bytes) throws IOException {
    Path path = state.resolveSibling(item.name()).normalize();
    if (!path.startsWith(state.resolve("..").normalize())) {
      throw new CorruptionException(
          "a snapshot has the file " + item.name() + " outside its folder");
    }
    if (item.name().endsWith("/")) {
      Files.createDirectories(path);
      return;
    } else if (fileOffset == 0) {
      Files.createDirectories(path.getParent());
    }
    ByteBuffer part = bytes.duplicate();
    part.limit((int) Math.min(part.limit(), part.position() + item.size() - fileOffset));
    bytes.position(part.limit());
    checksum.update(part.duplicate());
    unsyncedBytes += part.remaining();
    try (FileChannel channel =
        FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      while (part.hasRemaining()) {
        fileOffset += channel.write(part, fileOffset);
      }
      if (unsyncedBytes >= SYNC_BYTES) {
        unsyncedBytes = 0;
        channel.force(false);
      }
    }
  }

  /**
   * Makes the snapshot durable, once all of it was written.
   *
   * @return the snapshot
   * @throws IOException if the disk fails
   * @throws CorruptionException if bytes are missing
   */
  public Snapshot complete() throws IOException {
    if (manifest == null || fileIndex < manifest.files().size()) {
      throw new CorruptionException("a received snapshot is not complete");
    }
    return store.complete(state, manifest);
  }

  /**
   * Deletes what was written.
   *
   * @throws IOException if that fails
   */
  public void abandon() throws IOException {
    store.abandon(state);
  }
}
