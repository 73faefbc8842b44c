package io.ashlar.benchmarks.harness.cli;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/**
 * The folders in which a run finds its files and writes its results.
 *
 * @param target the build folder of this module, {@code benchmarks/target}
 * @param adapters class path entries with the adapters, without peers
 */
public record Installation(Path target, List<Path> adapters) {

  public Installation {
    adapters = List.copyOf(adapters);
  }

  /**
   * Returns the installation that contains the given jar of the harness and, next to it, the jar of
   * the adapters.
   *
   * @throws IllegalStateException if the adapters' jar is missing
   */
  public static Installation around(Path harnessJar) {
    Path target = harnessJar.toAbsolutePath().resolveSibling("");
    try (Stream<Path> files = Files.list(target)) {
      List<Path> adapters =
          files.filter(file -> isAdapters(file.getFileName().toString())).sorted().toList();
      if (adapters.isEmpty()) {
        throw new IllegalStateException("no ashlar-benchmarks-*.jar next to " + harnessJar);
      }
      return new Installation(target, adapters);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static boolean isAdapters(String name) {
    return name.matches("ashlar-benchmarks-.*\\.jar")
        && !name.matches(".*-(sources|javadoc)\\.jar");
  }

  /** Returns the folder with the class paths of the forks. */
  public Path libraries() {
    return target.resolve("lib");
  }

  /** Returns the folder for results. */
  public Path results() {
    return target.resolve("bench");
  }

  /** Returns the file with the goals. */
  public Path goals() {
    return target.resolveSibling("goals.yaml");
  }

  /**
   * Returns a checksum of the class paths of all forks. The build is reproducible, so the same code
   * has the same checksum, and a run can only be resumed with the same code.
   */
  String code() {
    CRC32 checksum = new CRC32();
    try {
      for (Path file : files()) {
        checksum.update(Files.readAllBytes(file));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return Long.toHexString(checksum.getValue());
  }

  private List<Path> files() throws IOException {
    List<Path> files = new ArrayList<>();
    List<Path> roots = new ArrayList<>(adapters);
    if (Files.isDirectory(libraries())) {
      roots.add(libraries());
    }
    for (Path root : roots) {
      try (Stream<Path> walk = Files.walk(root)) {
        walk.filter(Files::isRegularFile).sorted(Comparator.naturalOrder()).forEach(files::add);
      }
    }
    return files;
  }
}
