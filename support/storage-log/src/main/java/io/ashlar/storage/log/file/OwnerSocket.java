package io.ashlar.storage.log.file;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.storage.log.StorageException;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.ConnectException;
import java.net.SocketException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A Unix domain socket in a store's directory that proves that the owning process is alive.
 *
 * <p>POSIX releases a process's file lock when the process closes any descriptor of the lock file,
 * so a backup job that merely reads the directory would admit a second process. A listening socket
 * cannot be lost in that way, and the kernel closes it when the process dies. Unlike a process id,
 * it also works between containers that share a volume.
 *
 * <p>The owner never accepts a connection, so it needs no thread. Where the file system has no
 * sockets, only the file lock protects the directory.
 */
final class OwnerSocket {
  static final String PREFIX = "OWNER-";

  /** Operating systems limit the path of a socket to a little more than this. */
  private static final int MAX_PATH_BYTES = 100;

  private static final int BACKLOG = 4096;

  /** The JDK's logger, because this module has no dependencies. */
  private static final Logger LOG = System.getLogger(OwnerSocket.class.getName());

  private final Path file;
  private final ServerSocketChannel listener;

  private final Object inode;

  private OwnerSocket(Path file, ServerSocketChannel listener) throws IOException {
    inode = Files.getAttribute(file, "unix:ino");
    this.file = file;
    this.listener = listener;
  }

  /** Returns whether a running process has claimed a directory. */
  static boolean isClaimed(Path directory) {
    if (!isNeeded(directory)) {
      return false;
    }
    try {
      Path file = fileIn(directory);
      return StoreDirectory.exists(file) && withAddress(file, OwnerSocket::hasListener);
    } catch (IOException e) {
      throw new StorageException(
          "cannot find out whether another process has opened " + directory, e);
    }
  }

  private static boolean hasListener(UnixDomainSocketAddress address) throws IOException {
    try (SocketChannel probe = SocketChannel.open(StandardProtocolFamily.UNIX)) {
      probe.configureBlocking(false);
      try {
        probe.connect(address);
        return true;
      } catch (ConnectException refused) {
        return false;
      } catch (SocketException backlogIsFull) {
        return true;
      }
    }
  }

  /** Claims a directory whose file lock the caller holds. Returns null if no socket is possible. */
  static @Nullable OwnerSocket claim(Path directory) {
    if (!isNeeded(directory)) {
      return null;
    }
    try (DirectoryStream<Path> leftovers = Files.newDirectoryStream(directory, PREFIX + "[0-9]*")) {
      for (Path leftover : leftovers) {
        Files.delete(leftover);
      }
      return listen(fileIn(directory));
    } catch (IOException e) {
      LOG.log(
          Level.WARNING,
          "Cannot create a socket in {0} ({1}). If this process reads the file LOCK, a second process can open the store",
          directory,
          e);
      return null;
    }
  }

  private static OwnerSocket listen(Path file) throws IOException {
    ServerSocketChannel listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    try {
      withAddress(file, address -> listener.bind(address, BACKLOG));
      // The next owner may run as another user, and must be able to see that this one has died.
      Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-rw-rw-"));
      return new OwnerSocket(file, listener);
    } catch (Throwable e) {
      listener.close();
      throw e;
    }
  }

  /**
   * Returns whether a directory needs a socket. Windows keeps a lock when the lock file is read,
   * and in-memory file systems are not shared between processes, so neither needs one.
   */
  private static boolean isNeeded(Path directory) {
    return directory.getFileSystem().equals(FileSystems.getDefault())
        && directory.getFileSystem().supportedFileAttributeViews().contains("unix");
  }

  /**
   * Returns the socket's path. Its name contains the directory's inode number, so a hard link to
   * the socket in a backup does not make the backup appear to be in use.
   */
  private static Path fileIn(Path directory) throws IOException {
    return directory.resolve(
        PREFIX + Long.toUnsignedString((Long) Files.getAttribute(directory, "unix:ino")));
  }

  private interface SocketAction<R> {
    R run(UnixDomainSocketAddress address) throws IOException;
  }

  /**
   * Runs an action on a socket's address, through a temporary symbolic link if its path is too
   * long.
   */
  private static <R> R withAddress(Path file, SocketAction<R> action) throws IOException {
    if (file.toString().getBytes(UTF_8).length <= MAX_PATH_BYTES) {
      return action.run(UnixDomainSocketAddress.of(file));
    }
    Path folder =
        Stream.of("/tmp", "/dev/shm")
            .map(Path::of)
            .filter(Files::isWritable)
            .findFirst()
            .orElse(Path.of(System.getProperty("java.io.tmpdir")));
    Path link =
        Files.createSymbolicLink(folder.resolve("ashlar-" + UUID.randomUUID()), file.getParent());
    try {
      return action.run(UnixDomainSocketAddress.of(link.resolve(file.getFileName())));
    } finally {
      Files.delete(link);
    }
  }

  /** Gives up the claim. */
  void close() {
    try (listener) {
      // After a restore into this directory, the name may belong to the socket of a new owner.
      if (inode.equals(Files.getAttribute(file, "unix:ino"))) {
        Files.delete(file);
      }
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "Cannot delete " + file + "; the next owner will delete it", e);
    }
  }
}
