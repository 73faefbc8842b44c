package io.ashlar.examples.shop.observe;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Follows the log files of a directory, as Filebeat does. It identifies a file by its inode, so a
 * rotation neither skips nor repeats lines. A position advances only after its lines were
 * delivered: the files are the buffer while the destination is down. Not thread-safe.
 */
final class LogTail {
  private static final int MAX_BATCH_BYTES = 1 << 20;

  /** A line, and the offset at which it begins. */
  record Line(Path file, long offset, String text) {}

  /** Receives lines. If it throws, it gets them again. */
  interface Destination {
    void deliver(List<Line> lines) throws IOException;
  }

  private final Path directory;
  private final String glob;
  private final Map<Object, Long> positions = new HashMap<>();

  LogTail(Path directory, String glob) {
    this.directory = directory;
    this.glob = glob;
  }

  /** Delivers all complete lines that are new. */
  void poll(Destination destination) throws IOException {
    Set<Object> present = new HashSet<>();
    boolean isComplete = true;
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, glob)) {
      for (Path file : files) {
        try {
          present.add(follow(file, destination));
        } catch (NoSuchFileException rotated) {
          isComplete = false;
        }
      }
    }
    if (isComplete) {
      positions.keySet().retainAll(present); // A new file may get the inode of a deleted one.
    }
  }

  /** Delivers the new lines of one file, and returns the file's identity. */
  private Object follow(Path file, Destination destination) throws IOException {
    Object key = identity(file);
    try (FileChannel channel = FileChannel.open(file)) {
      if (!key.equals(identity(file))) {
        throw new NoSuchFileException(file + " was rotated while it was opened");
      }
      long end = channel.size();
      long position = positions.getOrDefault(key, 0L);
      position = position > end ? 0 : position; // The file was truncated.
      positions.put(key, position);
      while (position < end) {
        ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(MAX_BATCH_BYTES, end - position));
        channel.read(bytes, position);
        List<Line> lines = new ArrayList<>();
        int used = split(file, position, bytes, lines);
        if (used == 0) {
          break; // The last line is still being written.
        }
        destination.deliver(lines);
        position += used;
        positions.put(key, position);
      }
    }
    return key;
  }

  /** Returns the number of bytes in complete lines. A line that fills a whole batch is cut. */
  private static int split(Path file, long position, ByteBuffer buffer, List<Line> lines) {
    int start = 0;
    for (int i = 0; i < buffer.position(); i++) {
      if (buffer.get(i) == '\n' || i - start == MAX_BATCH_BYTES - 1) {
        byte[] text = new byte[i - start];
        buffer.get(start, text);
        lines.add(new Line(file, position + start, new String(text, UTF_8)));
        start = i + 1;
      }
    }
    return start;
  }

  private static Object identity(Path file) throws IOException {
    return Objects.requireNonNullElse(
        Files.readAttributes(file, BasicFileAttributes.class).fileKey(), file);
  }
}
