package io.ashlar.testkit.recovery;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** A toy store of one number, which is the name of a file. */
final class CounterFile implements AutoCloseable {
  private final Path directory;
  private final boolean syncs;
  private long value;
  private boolean isWritable = true;

  CounterFile(Path directory, boolean syncs) {
    this.directory = directory;
    this.syncs = syncs;
    try {
      Files.createDirectories(directory);
      try (Stream<Path> files = Files.list(directory)) {
        value =
            files.mapToLong(file -> Long.parseLong(file.getFileName().toString())).max().orElse(0);
      }
      FileChannel.open(directory.resolve(Long.toString(value)), CREATE, WRITE).close();
      for (Path named = directory; named != null; named = named.getParent()) {
        force(named);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void force(Path directory) throws IOException {
    try (FileChannel names = FileChannel.open(directory, READ)) {
      Thread.interrupted();
      names.force(true);
    } catch (ClosedByInterruptException e) {
      force(directory);
    }
  }

  /** The content means nothing, but gives faults a write to strike. */
  private static void scribble(Path file) throws IOException {
    Thread.interrupted();
    try {
      Files.write(file, new byte[20]);
    } catch (ClosedByInterruptException e) {
      scribble(file);
    }
  }

  synchronized void add(long amount) {
    if (!isWritable) {
      throw new UncheckedIOException(new IOException("an earlier write has failed"));
    }
    isWritable = false;
    try {
      scribble(directory.resolve(Long.toString(value)));
      Files.move(
          directory.resolve(Long.toString(value)),
          directory.resolve(Long.toString(value + amount)),
          ATOMIC_MOVE);
      if (syncs) {
        force(directory);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    value += amount;
    isWritable = true;
  }

  synchronized long value() {
    return value;
  }

  synchronized boolean isWritable() {
    return isWritable;
  }

  @Override
  public void close() {
    try {
      if (syncs) {
        force(directory);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
