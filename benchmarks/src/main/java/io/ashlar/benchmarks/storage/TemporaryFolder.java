package io.ashlar.benchmarks.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/**
 * A new folder that is deleted when it is closed. It is under {@code target} in the working
 * directory, because /tmp is often in memory, where an fsync costs nothing.
 */
public final class TemporaryFolder implements AutoCloseable {
  private final Path path;

  public TemporaryFolder() throws IOException {
    Path target = Files.createDirectories(Path.of("target").toAbsolutePath());
    path = Files.createTempDirectory(target, "benchmark-store-");
  }

  public Path path() {
    return path;
  }

  @Override
  public void close() throws IOException {
    try (Stream<Path> files = Files.walk(path)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
