package io.ashlar.loadbalancer.proxy.log;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Appends to a file by its name. After the file was renamed or deleted, the next write creates a
 * new one, so log rotation needs no signal. Not thread-safe.
 */
final class LogFile extends OutputStream {
  private final Path path;
  private OutputStream out;

  /** Identifies the open file; null on file systems without such keys. */
  private @Nullable Object key;

  LogFile(Path path) throws IOException {
    this.path = path;
    this.out = open();
  }

  private OutputStream open() throws IOException {
    OutputStream opened =
        Files.newOutputStream(path, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    key = currentKey();
    return opened;
  }

  private @Nullable Object currentKey() {
    try {
      return Files.readAttributes(path, BasicFileAttributes.class).fileKey();
    } catch (IOException missing) {
      return new Object();
    }
  }

  @Override
  public void write(int single) throws IOException {
    write(new byte[] {(byte) single}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    if (!Objects.equals(key, currentKey())) {
      OutputStream rotated = out;
      out = open();
      rotated.close();
    }
    out.write(bytes, offset, length);
  }

  @Override
  public void close() throws IOException {
    out.close();
  }
}
