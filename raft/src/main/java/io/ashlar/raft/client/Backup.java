package io.ashlar.raft.client;

import io.ashlar.raft.NoLeaderException;
import io.ashlar.raft.snapshot.Manifest;
import io.ashlar.raft.snapshot.SnapshotStore;
import io.ashlar.raft.wire.MessageFormat;
import io.ashlar.raft.wire.Request;
import io.ashlar.raft.wire.SnapshotFetch;
import io.ashlar.raft.wire.SnapshotPiece;
import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.file.RetryingFiles;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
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
   * Writes a backup using the given function to send requests, so that a simulation can supply its
   * own transport. Returns the last entry that the backup covers.
   *
   * @param sendRequest sends a request of the kind {@code BACKUP}, and returns its reply
   */
  public static long write(UnaryOperator<byte[]> sendRequest, Path file) {
    try {
      // A backup contains the whole state, so we rely on createTempFile's owner-only permissions.
      Path partial = Files.createTempFile(file.toAbsolutePath().getParent(), "backup", ".partial");
      RetryingFiles.Cleanup cleanup = new RetryingFiles.Cleanup();
      try {
        for (int attempt = 1; !tryDownload(sendRequest, partial); attempt++) {
          if (attempt == MAX_ATTEMPTS) {
            throw new NoLeaderException(
                "backup failed after "
                    + MAX_ATTEMPTS
                    + " attempts: the serving member changed during each download");
          }
        }
        long index = verify(partial);
        cleanup.rename(partial, file);
        SnapshotStore.fsync(file.toAbsolutePath().getParent());
        return index;
      } finally {
        cleanup.delete(partial);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write the backup " + file, e);
    }
  }

  /** Downloads a snapshot, or returns false if a piece of a different snapshot arrives midway. */
  private static boolean tryDownload(UnaryOperator<byte[]> sendRequest, Path file)
      throws IOException {
    try (OutputStream out = Files.newOutputStream(file)) {
      SnapshotPiece piece = fetch(sendRequest, SnapshotFetch.FIRST);
      long id = piece.id();
      long offset = 0;
      while (piece.id() == id) {
        out.write(piece.bytes());
        offset += piece.bytes().length;
        if (offset == piece.total()) {
          SnapshotStore.fsync(file);
          return true;
        }
        piece = fetch(sendRequest, new SnapshotFetch(id, offset));
      }
      return false;
    }
  }

  private static SnapshotPiece fetch(UnaryOperator<byte[]> sendRequest, SnapshotFetch fetch) {
    byte[] request =
        ByteBuffer.allocate(2 * Long.BYTES).putLong(fetch.id()).putLong(fetch.offset()).array();
    return (SnapshotPiece) MessageFormat.decodeOther(ByteBuffer.wrap(sendRequest.apply(request)));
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
