package io.ashlar.storage.log.file;

import io.ashlar.storage.log.StorageException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * A new file that only grows, such as a table or manifest while it is written. It stays usable when
 * threads are interrupted: see {@link UninterruptibleChannel}. After a failed append or fsync,
 * every later one fails as well, because the content of the file is then unknown and a second fsync
 * would only appear to succeed. Used by one thread at a time.
 */
public final class AppendableFile implements AutoCloseable {
  private final UninterruptibleChannel channel;
  private long size;
  private @Nullable Throwable failure;

  private AppendableFile(UninterruptibleChannel channel) {
    this.channel = channel;
  }

  /**
   * Creates a file. Fails if the path exists, because an existing file may be shared with a
   * checkpoint.
   *
   * @param path a path at which no file exists
   * @return the empty file
   * @throws StorageException if the file exists or cannot be created
   */
  public static AppendableFile create(Path path) {
    return new AppendableFile(UninterruptibleChannel.create(path));
  }

  /** Returns the file's path. */
  public Path path() {
    return channel.path();
  }

  /** Returns the number of bytes appended so far. */
  public long size() {
    return size;
  }

  /**
   * Appends bytes. When this method returns, the operating system has them, so they survive a kill
   * of the process.
   *
   * @param source the source array
   * @param offset the index of the first byte
   * @param length the number of bytes
   * @throws StorageException if the append or any earlier operation failed
   */
  public void append(byte[] source, int offset, int length) {
    ByteBuffer bytes = ByteBuffer.wrap(source, offset, length);
    attempt(() -> channel.write(bytes, size));
    size += length;
  }

  /**
   * Makes the file's content durable, but not its name: see {@link StoreDirectory#force()}.
   *
   * @throws StorageException if the content may not be durable, or an earlier operation failed
   */
  public void force() {
    attempt(() -> channel.force(true));
  }

  private void attempt(Runnable operation) {
    if (failure != null) {
      throw new StorageException(path() + " is unusable after an earlier failure", failure);
    }
    try {
      operation.run();
    } catch (Throwable e) {
      failure = e;
      throw e;
    }
  }

  /** Closes the file without syncing it. Idempotent. */
  @Override
  public void close() {
    channel.close();
  }

  @Override
  public String toString() {
    return path().toString();
  }
}
