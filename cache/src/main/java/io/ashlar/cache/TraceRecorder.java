package io.ashlar.cache;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantLock;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Writes the requests of a cache into a file that a simulator can replay: {@code
 * Cache.builder().recorder(recorder)}. So policies and sizes can be compared on real requests.
 *
 * <p>A trace contains no keys, only 64 bits for each, which are the same for equal keys. So it
 * reveals no names. A {@link Long} or {@link Integer} is represented by its own value. Any other
 * key is represented by its {@code hashCode}, so among a million such keys, some hundred share a
 * number.
 *
 * <p>Thread-safe. Requests are written in the order in which they arrive, in eight bytes each,
 * compressed if the file's name ends in {@code .gz}. Recording takes a lock, which slows down a
 * cache used by many threads. It is meant for an hour of measuring, not for permanent use. A full
 * disk or a closed recorder ends the recording but never fails a request; {@link #close} reports
 * the error.
 */
public final class TraceRecorder implements AutoCloseable {
  private final Path file;
  private final ReentrantLock lock = new ReentrantLock();

  // All fields below are guarded by the lock.
  private final OutputStream out;

  private final ByteBuffer buffer = ByteBuffer.allocate(1 << 16);
  private long requests;
  private boolean closed;
  private @Nullable IOException failure;

  private TraceRecorder(Path file, OutputStream out) {
    this.file = file;
    this.out = out;
  }

  /**
   * Creates a recorder.
   *
   * @param file the file to write, which is replaced if it exists; compressed if its name ends in
   *     {@code .gz}
   * @return the recorder, which must be closed
   * @throws UncheckedIOException if the file cannot be written
   */
  public static TraceRecorder to(Path file) {
    Objects.requireNonNull(file, "file");
    try {
      OutputStream raw = new BufferedOutputStream(Files.newOutputStream(file));
      return new TraceRecorder(
          file, file.toString().endsWith(".gz") ? new GZIPOutputStream(raw, 1 << 16) : raw);
    } catch (IOException e) {
      throw new UncheckedIOException(file + ": " + reason(e), e);
    }
  }

  /**
   * Records one request.
   *
   * @param key the requested key, hit or miss
   */
  public void request(Object key) {
    long fingerprint =
        key instanceof Long || key instanceof Integer ? ((Number) key).longValue() : key.hashCode();
    lock.lock();
    try {
      if (closed || failure != null) {
        return;
      }
      if (!buffer.hasRemaining()) {
        flush();
      }
      buffer.putLong(fingerprint);
      requests++;
    } catch (IOException e) {
      failure = e;
    } finally {
      lock.unlock();
    }
  }

  /** {@return the number of recorded requests, at least 0} */
  public long requests() {
    lock.lock();
    try {
      return requests;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Writes the remaining requests and closes the file. Later requests are ignored.
   *
   * @throws UncheckedIOException if anything could not be written, now or before
   */
  @Override
  public void close() {
    lock.lock();
    try {
      if (closed) {
        return;
      }
      closed = true;
      try (out) {
        if (failure == null) {
          flush();
        }
      } catch (IOException e) {
        failure = failure == null ? e : failure;
      }
      if (failure != null) {
        throw new UncheckedIOException(file + ": " + reason(failure), failure);
      }
    } finally {
      lock.unlock();
    }
  }

  /** Returns the exception's message, which for a missing file would only repeat the path. */
  private static String reason(IOException e) {
    return e instanceof NoSuchFileException ? "no such file" : String.valueOf(e.getMessage());
  }

  private void flush() throws IOException {
    out.write(buffer.array(), 0, buffer.position());
    buffer.clear();
  }

  @Override
  public String toString() {
    return "TraceRecorder[file=" + file + ", requests=" + requests() + "]";
  }
}
