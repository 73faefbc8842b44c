package io.ashlar.storage.log.file;

import io.ashlar.storage.log.CorruptionException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * A read-only file, such as a table, for any number of concurrent threads. It stays usable when
 * threads are interrupted: see {@link UninterruptibleChannel}. The file must not be renamed while
 * it is open.
 */
public final class ReadableFile implements AutoCloseable {
  private final UninterruptibleChannel channel;

  private ReadableFile(UninterruptibleChannel channel) {
    this.channel = channel;
  }

  /**
   * Opens a file.
   *
   * @param path an existing file
   * @return the open file
   * @throws io.ashlar.storage.log.StorageException if it cannot be opened
   */
  public static ReadableFile open(Path path) {
    return new ReadableFile(UninterruptibleChannel.openToRead(path));
  }

  /**
   * Opens a file, and closes another one if too many are open.
   *
   * @param path an existing file
   * @param bound bounds the number of open files
   * @return the open file
   * @throws io.ashlar.storage.log.StorageException if it cannot be opened
   */
  public static ReadableFile open(Path path, OpenFiles bound) {
    return new ReadableFile(UninterruptibleChannel.openToRead(path, bound));
  }

  /** Returns the file's path. */
  public Path path() {
    return channel.path();
  }

  /** Returns the file's size in bytes, as reported by the operating system. */
  public long size() {
    return channel.size();
  }

  /**
   * Reads exactly the given number of bytes.
   *
   * @param position the offset in the file, at least 0
   * @param target the destination array
   * @param offset the index of the first byte in the array
   * @param length the number of bytes
   * @throws CorruptionException if the file is too short
   * @throws io.ashlar.storage.log.StorageException if reading fails
   */
  public void read(long position, byte[] target, int offset, int length) {
    int count = channel.read(ByteBuffer.wrap(target, offset, length), position);
    if (count < length) {
      throw new CorruptionException(
          path() + " ends at " + (position + count) + ", before " + (position + length));
    }
  }

  /**
   * Reads a whole small file.
   *
   * @param path an existing file
   * @param longest the maximum size in bytes
   * @return its bytes
   * @throws CorruptionException if the file is larger
   * @throws io.ashlar.storage.log.StorageException if reading fails
   */
  public static byte[] readAll(Path path, int longest) {
    try (ReadableFile file = open(path)) {
      long size = file.size();
      if (size > longest) {
        throw new CorruptionException(
            path + " has " + size + " bytes, which exceeds the maximum of " + longest);
      }
      byte[] bytes = new byte[(int) size];
      file.read(0, bytes, 0, bytes.length);
      return bytes;
    }
  }

  /** Closes the file. Idempotent. */
  @Override
  public void close() {
    channel.close();
  }

  @Override
  public String toString() {
    return path().toString();
  }
}
