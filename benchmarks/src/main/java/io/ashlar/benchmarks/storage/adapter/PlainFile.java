package io.ashlar.benchmarks.storage.adapter;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * A baseline for one thread's durable commits: an append to a file, and an fsync. A log that
 * preallocates its file can be faster, because its fsync need not store a new size.
 */
final class PlainFile implements MeasuredStore {
  private final FileChannel file;

  PlainFile(Path folder) throws IOException {
    file =
        FileChannel.open(
            folder.resolve("data"), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
  }

  @Override
  public void commit(byte[][] keys, byte[][] values) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(keys.length * (KEY_BYTES + VALUE_BYTES));
    for (int i = 0; i < keys.length; i++) {
      bytes.put(keys[i]).put(values[i]);
    }
    bytes.flip();
    while (bytes.hasRemaining()) {
      file.write(bytes);
    }
    file.force(false);
  }

  @Override
  public Reader reader() {
    throw new UnsupportedOperationException("a plain file has no index to read from");
  }

  @Override
  public void close() {
    try {
      file.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
