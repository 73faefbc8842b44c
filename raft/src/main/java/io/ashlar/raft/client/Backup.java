package io.ashlar.raft.client;

import io.ashlar.raft.NoLeaderException;
import io.ashlar.raft.snapshot.Manifest;
import io.ashlar.raft.snapshot.SnapshotStore;
import io.ashlar.raft.wire.MessageFormat;
import io.ashlar.raft.wire.Request;
import io.ashlar.raft.wire.SnapshotFetch;
import io.ashlar.raft.wire.SnapshotPiece;
import io.ashlar.storage.log.CorruptionException;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.function.UnaryOperator;

/** Downloads a new snapshot of the group into one file. */
public final class Backup {
  /** A download starts again if the member that serves it fails. */
  private static final int MAX_ATTEMPTS = 5;

  private Backup() {}

  /** Writes the file atomically, and returns the last entry that it covers. Blocks. */
  public static long write(Caller caller, Path file) {
    return write(
        request ->
            caller.await(() -> caller.call(Request.Kind.BACKUP, request, caller.adminNanos())),
        file);
  }

  /**
   * Does the same with any way of waiting, such as that of a simulation.
   *
   * @param group sends a request of the kind {@code BACKUP}, and returns its reply
   */
  public static long write(UnaryOperator<byte[]> group, Path file) {
    try {
      // Only the owner can read a temporary file, and a backup has the whole state.
      Path partial = Files.createTempFile(file.toAbsolutePath().getParent(), "backup", ".partial");
      try {
        for (int attempt = 1; !tryDownload(group, partial); attempt++) {
          if (attempt == MAX_ATTEMPTS) {
            throw new NoLeaderException(
                "the member that served the backup has changed during each of "
                    + MAX_ATTEMPTS
                    + " downloads");
          }
        }
        long index = verify(partial);
        Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
        SnapshotStore.fsync(file.toAbsolutePath().getParent());
        return index;
      } finally {
        Files.deleteIfExists(partial);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write the backup " + file, e);
    }
  }

  private static boolean tryDownload(UnaryOperator<byte[]> group, Path file) throws IOException {
    try (OutputStream out = Files.newOutputStream(file)) {
      SnapshotPiece piece = fetch(group, new SnapshotFetch(0, 0));
      long id = piece.id();
      for (long offset = 0; piece.id() == id; piece = fetch(group, new SnapshotFetch(id, offset))) {
        out.write(piece.bytes());
        offset += piece.bytes().length;
        if (offset == piece.total()) {
          SnapshotStore.fsync(file);
          return true;
        }
      }
      return false;
    }
  }

  private static SnapshotPiece fetch(UnaryOperator<byte[]> group, SnapshotFetch fetch) {
    byte[] request =
        ByteBuffer.allocate(2 * Long.BYTES).putLong(fetch.id()).putLong(fetch.offset()).array();
    return (SnapshotPiece) MessageFormat.decodeOther(ByteBuffer.wrap(group.apply(request)));
  }

  private static long verify(Path file) throws IOException {
    try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
      return Manifest.verify(in).index();
    } catch (CorruptionException e) {
      throw new CorruptionException(
          e.getMessage()
              + ". If that happens again, the member that served it has a corrupt state: use the client of another member",
          e);
    }
  }
}
