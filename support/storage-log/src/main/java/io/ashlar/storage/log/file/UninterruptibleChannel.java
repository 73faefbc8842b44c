package io.ashlar.storage.log.file;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.ashlar.storage.log.StorageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A file that stays usable when threads are interrupted, and that always transfers the full number
 * of bytes.
 *
 * <p>An interrupt during I/O closes a {@link FileChannel} for all threads. Reads and writes in this
 * class specify their position, so they can be repeated: the file is reopened, and the thread's
 * interrupt status is restored when the operation ends. The file must not be renamed while it is
 * open.
 *
 * <h2>Fsync</h2>
 *
 * An fsync cannot simply be retried. If it fails and an interrupt arrives at the same time, the
 * channel reports only the interrupt. The operating system has then reported its error and
 * forgotten it, so the next {@code force} succeeds although bytes are lost (Rebello et al., ATC
 * 2020). However, Linux reports an error once to each descriptor that was open when it occurred.
 * This class therefore opens a second channel, and no caller's thread ever uses it. After an
 * interrupt, a dedicated thread fsyncs the second channel, and its result is the one that counts.
 *
 * <p>The second channel is opened together with the first one. Running out of file descriptors
 * therefore fails the open, which is safe to retry, rather than an fsync, which is not.
 *
 * <p>Any number of threads may read and write concurrently, but only one at a time may fsync. Every
 * I/O error is thrown as a {@link StorageException} that names the file.
 */
public final class UninterruptibleChannel implements AutoCloseable {
  /**
   * The largest number of bytes passed to a channel at once. For heap arrays the JDK copies through
   * a direct buffer. It caches that buffer per thread, or per carrier thread, at the size of the
   * largest transfer so far.
   */
  private static final int LARGEST_TRANSFER = 1 << 17;

  private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(1 << 16).asReadOnlyBuffer();

  private final Path path;
  private final FileIdentity identity;

  /** The options for reopening the file. They never create it. */
  private final StandardOpenOption[] options;

  /** The limit on open files that may close this one between uses, or null if it stays open. */
  private final @Nullable OpenFiles bound;

  /** The second channel, or null if the file is only read. */
  private final @Nullable FileChannel secondChannel;

  /** Held while the file is reopened or closed. Also guards assignments to {@link #channel}. */
  private final ReentrantLock opening = new ReentrantLock();

  private volatile FileChannel channel;

  @GuardedBy("opening")
  private boolean closed;

  private UninterruptibleChannel(
      FileIdentity identity,
      FileChannel channel,
      @Nullable FileChannel secondChannel,
      @Nullable OpenFiles bound,
      StandardOpenOption... options) {
    this.identity = identity;
    this.path = identity.path();
    this.channel = channel;
    this.secondChannel = secondChannel;
    this.bound = bound;
    this.options = options;
  }

  /**
   * Opens a file for reading.
   *
   * @param path an existing file
   * @return the open file, which cannot be fsynced
   */
  public static UninterruptibleChannel openToRead(Path path) {
    return openToRead(path, null);
  }

  /**
   * Opens a file for reading, and closes another one if too many are open.
   *
   * @param path an existing file
   * @param bound bounds the number of open files, or null for no bound
   * @return the open file, which cannot be fsynced
   */
  public static UninterruptibleChannel openToRead(Path path, @Nullable OpenFiles bound) {
    UninterruptibleChannel opened;
    try {
      FileIdentity identity = FileIdentity.read(path);
      FileChannel channel = FileChannel.open(path, StandardOpenOption.READ);
      opened = new UninterruptibleChannel(identity, channel, null, bound, StandardOpenOption.READ);
    } catch (IOException e) {
      throw new StorageException("cannot open " + path, e);
    }
    if (bound != null) {
      bound.opened(opened);
    }
    return opened;
  }

  /**
   * Opens a directory to fsync the names in it.
   *
   * @param directory an existing directory
   * @return the open directory
   */
  public static UninterruptibleChannel openToForce(Path directory) {
    return openTwice(directory, StandardOpenOption.READ);
  }

  /**
   * Opens a file for reading and writing.
   *
   * @param path an existing file
   * @return the open file
   */
  public static UninterruptibleChannel openToWrite(Path path) {
    return openTwice(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
  }

  private static UninterruptibleChannel openTwice(Path path, StandardOpenOption... options) {
    try {
      FileIdentity identity = FileIdentity.read(path);
      FileChannel secondChannel = FileChannel.open(path, options);
      try {
        return new UninterruptibleChannel(
            identity, FileChannel.open(path, options), secondChannel, null, options);
      } catch (Throwable e) {
        secondChannel.close();
        throw e;
      }
    } catch (IOException e) {
      throw new StorageException("cannot open " + path, e);
    }
  }

  /**
   * Creates a file for reading and writing.
   *
   * @param path a path at which no file exists
   * @return the open file
   */
  public static UninterruptibleChannel create(Path path) {
    try {
      Files.createFile(path);
    } catch (IOException e) {
      throw new StorageException("cannot create " + path, e);
    }
    try {
      return openToWrite(path);
    } catch (Throwable e) {
      deleteAfter(e, path);
      throw e;
    }
  }

  private static void deleteAfter(Throwable reason, Path path) {
    try {
      RetryingFiles.delete(path);
    } catch (IOException e) {
      reason.addSuppressed(e);
    }
  }

  /** Returns the file's path. */
  public Path path() {
    return path;
  }

  /** Throws a {@link StorageException} if the path no longer refers to this file. */
  public void verifyIdentity() {
    identity.verify();
  }

  /** Returns the file's size in bytes. */
  public long size() {
    return runUninterruptibly("read the size of", FileChannel::size);
  }

  /**
   * Reads until the buffer is full or the file ends.
   *
   * @param target the destination buffer
   * @param position the offset in the file, at least 0
   * @return the number of bytes read, which is less than requested only at the end of the file
   */
  public int read(ByteBuffer target, long position) {
    return transfer("read", target, position, FileChannel::read);
  }

  /**
   * Writes all bytes of a buffer.
   *
   * @param source the bytes
   * @param position the offset in the file, at least 0
   * @throws StorageException if writing fails. Some of the bytes may have been written
   */
  public void write(ByteBuffer source, long position) {
    transfer("write", source, position, FileChannel::write);
  }

  /**
   * Reads or writes at a position, possibly fewer bytes than the buffer has remaining. Returns -1
   * at the end of the file.
   */
  private interface Transfer {
    int run(FileChannel channel, ByteBuffer buffer, long position) throws IOException;
  }

  private int transfer(String verb, ByteBuffer buffer, long position, Transfer transfer) {
    int start = buffer.position();
    int end = buffer.limit();
    int at = start;
    while (at < end) {
      int from = at;
      int limit = Math.min(end, from + LARGEST_TRANSFER);
      long count =
          runUninterruptibly(
              verb,
              open -> {
                // Set on each attempt, because an interrupted transfer may have moved them.
                buffer.limit(limit).position(from);
                return transfer.run(open, buffer, position + (from - start));
              });
      if (count < 0) {
        break;
      }
      at += (int) count;
    }
    buffer.limit(end).position(at);
    return at - start;
  }

  /**
   * Allocates disk space by appending zeros, because a sparse extension would only fail when it is
   * written. After a failure, the space that was already taken is given back.
   *
   * @param size the current size of the file
   * @param newSize the size afterwards
   */
  public void extend(long size, long newSize) {
    try {
      for (long at = size; at < newSize; at += ZEROS.capacity()) {
        write(ZEROS.duplicate().limit((int) Math.min(ZEROS.capacity(), newSize - at)), at);
      }
    } catch (StorageException e) {
      try {
        truncate(size);
      } catch (StorageException truncateFailure) {
        e.addSuppressed(truncateFailure);
      }
      throw e;
    }
  }

  /**
   * Truncates the file.
   *
   * @param size the new size in bytes
   */
  public void truncate(long size) {
    runUninterruptibly("truncate", open -> open.truncate(size).size());
  }

  /**
   * Maps a region of the file into memory for reading and writing.
   *
   * @param position the offset of the region
   * @param size the length of the region in bytes. The file must extend to its end, otherwise a
   *     store into the memory is lost
   * @return the memory
   * @throws UnsupportedOperationException if the file system does not support mapping
   */
  public MappedByteBuffer map(long position, int size) {
    MappedByteBuffer[] mapped = new MappedByteBuffer[1];
    runUninterruptibly(
        "map",
        open -> {
          mapped[0] = open.map(FileChannel.MapMode.READ_WRITE, position, size);
          return size;
        });
    return mapped[0];
  }

  private interface Operation {
    long run(FileChannel channel) throws IOException;
  }

  /**
   * Runs an operation, and repeats it on a reopened channel if the channel was closed, for example
   * by an interrupt. {@code verb} names the operation in the error message.
   */
  private long runUninterruptibly(String verb, Operation operation) {
    boolean interrupted = Thread.interrupted();
    try {
      while (true) {
        FileChannel open = channel;
        try {
          return operation.run(open);
        } catch (ClosedChannelException e) {
          interrupted |= Thread.interrupted();
          replace();
        }
      }
    } catch (IOException e) {
      throw new StorageException("cannot " + verb + " " + path, e);
    } finally {
      restore(interrupted);
    }
  }

  /** Reopens the file, unless another thread has already done so. */
  private void replace() throws IOException {
    opening.lock();
    try {
      requireOpen();
      if (!channel.isOpen()) {
        if (secondChannel != null) {
          verifyIdentity(); // Writes must not continue in a file that has taken this one's place.
        }
        channel = FileChannel.open(path, options);
        if (bound != null) {
          bound.opened(this);
        }
      }
    } finally {
      opening.unlock();
    }
  }

  /** Closes the file until it is used again. Operations in progress reopen it as well. */
  void closeUntilNextUse() {
    try {
      channel.close();
    } catch (IOException e) {
      throw new StorageException("cannot close " + path, e);
    }
  }

  @GuardedBy("opening")
  private void requireOpen() {
    if (closed) {
      throw new IllegalStateException(path + " is closed");
    }
  }

  private static void restore(boolean interrupted) {
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Makes all written bytes durable.
   *
   * @param metaData whether the file has grown since it was last fsynced with {@code true}
   * @throws StorageException if the bytes may not be durable. Never fsync the file again then: the
   *     second attempt would succeed although the bytes are lost
   */
  public void force(boolean metaData) {
    boolean interrupted = Thread.interrupted();
    try {
      FileChannel second = Objects.requireNonNull(secondChannel, "the file was opened read-only");
      requireStillOpen();
      try {
        channel.force(metaData);
      } catch (ClosedChannelException e) {
        interrupted |= Thread.interrupted();
        interrupted |= forceInNewThread(second, metaData);
      }
    } catch (IOException e) {
      throw new StorageException("cannot fsync " + path, e);
    } finally {
      restore(interrupted);
    }
  }

  private void requireStillOpen() {
    opening.lock();
    try {
      requireOpen();
    } finally {
      opening.unlock();
    }
  }

  /**
   * Fsyncs the file in a thread that no other code can interrupt. Returns whether the calling
   * thread was interrupted while it waited.
   */
  private static boolean forceInNewThread(FileChannel file, boolean metaData) throws IOException {
    FutureTask<Boolean> force =
        new FutureTask<>(() -> {
          file.force(metaData);
          return true;
        });
    Thread thread = new Thread(force, "ashlar-log-force");
    thread.setDaemon(true);
    thread.start();
    boolean interrupted = false;
    while (true) {
      try {
        force.get();
        return interrupted;
      } catch (InterruptedException e) {
        interrupted = true;
      } catch (ExecutionException e) {
        throw new IOException(e.getCause());
      }
    }
  }

  /** Closes the file without syncing it. Idempotent. */
  @Override
  public void close() {
    opening.lock();
    try {
      closed = true;
      if (bound != null) {
        bound.closed(this);
      }
      channel.close();
      if (secondChannel != null) {
        secondChannel.close();
      }
    } catch (IOException e) {
      throw new StorageException("cannot close " + path, e);
    } finally {
      opening.unlock();
    }
  }
}
