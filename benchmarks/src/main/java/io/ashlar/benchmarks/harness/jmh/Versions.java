package io.ashlar.benchmarks.harness.jmh;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The versions of the libraries on the class paths of the forks, read from the names of their jars.
 * So a report only names versions that were really run.
 *
 * @param libraries folder of the class paths, {@code target/lib}
 */
public record Versions(Path libraries) {

  /** The version of a library that has not been built yet. */
  public static final String UNKNOWN = "unknown";

  /**
   * Returns the version of the artifact on the peer's class path, or {@link #UNKNOWN} before it is
   * built.
   */
  public String of(String suite, String peer, String artifact) {
    try (Stream<Path> files = Files.list(libraries.resolve(suite).resolve(peer))) {
      return files
          .map(file -> file.getFileName().toString())
          .flatMap(name -> version(name, artifact).stream())
          .findFirst()
          .orElse(UNKNOWN);
    } catch (IOException e) {
      return UNKNOWN;
    }
  }

  private static Optional<String> version(String name, String artifact) {
    String start = artifact + "-";
    boolean matches =
        name.startsWith(start)
            && name.endsWith(".jar")
            && Character.isDigit(name.charAt(start.length()));
    return matches
        ? Optional.of(name.substring(start.length(), name.length() - ".jar".length()))
        : Optional.empty();
  }
}
