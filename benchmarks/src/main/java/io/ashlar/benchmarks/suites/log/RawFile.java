package io.ashlar.benchmarks.suites.log;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The physical limit of a synced write: bytes are appended to a file with allocated blocks and its
 * final length, and fsynced. At the end of the file, it starts again. For one thread.
 */
public final class RawFile implements LogSubject {
  private static final int LENGTH = 32 << 20;

  private final ByteBuffer buffer = ByteBuffer.allocateDirect(1 << 20);
  private @Nullable FileChannel opened; // set once, before any other call
  private int position;

  /** Creates a file that is not open yet. */
  public RawFile() {}

  @Override
  public void open(Path folder, boolean forced, Reader reader) {
    try {
      FileChannel file =
          FileChannel.open(
              folder.resolve("log"),
              StandardOpenOption.CREATE,
              StandardOpenOption.READ,
              StandardOpenOption.WRITE);
      opened = file;
      read(file, reader);
      file.position(file.size());
      while (file.position() < LENGTH) {
        file.write(buffer.clear());
      }
      file.force(true);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Reads records up to the first one that begins with a zero. */
  private static void read(FileChannel file, Reader reader) throws IOException {
    byte[] record = new byte[RECORD_BYTES];
    while (file.read(ByteBuffer.wrap(record)) == RECORD_BYTES && record[0] != 0) {
      reader.read(record, 0, RECORD_BYTES);
    }
  }

  private FileChannel file() {
    return Objects.requireNonNull(opened, "not open");
  }

  /** Appends bytes, at most 1 MiB, and fsyncs them to disk. */
  public void forceAll(byte[]... parts) {
    buffer.clear();
    for (byte[] part : parts) {
      buffer.put(part);
    }
    write(buffer.flip());
    try {
      file().force(false);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void write(ByteBuffer bytes) {
    if (position + bytes.remaining() > LENGTH) {
      position = 0;
    }
    try {
      while (bytes.hasRemaining()) {
        position += file().write(bytes, position);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void force(byte[] record) {
    forceAll(record);
  }

  @Override
  public void append(byte[] record, int times) {
    for (int i = 0; i < times; i++) {
      write(buffer.clear().put(record).flip());
    }
  }

  /** Does nothing: the file has a fixed length. */
  @Override
  public void release() {}

  @Override
  public void close() {
    try {
      file().close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
