package io.ashlar.benchmarks.harness.fork;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The folder in which forks of a run share files, such as a filled store. */
public final class SharedFolder {
  private static final String PROPERTY = "io.ashlar.benchmarks.shared";

  private SharedFolder() {}

  /** Returns the flag that passes the folder to a child JVM. */
  public static String flag(Path folder) {
    return "-D" + PROPERTY + "=" + folder;
  }

  /**
   * Redirects this folder's flag to a subfolder, because an earlier build may have other file
   * formats. Any other flag is returned unchanged.
   */
  public static String forEarlierBuild(String flag) {
    String prefix = flag(Path.of(""));
    if (!flag.startsWith(prefix)) {
      return flag;
    }
    try {
      return flag(Files.createDirectories(Path.of(flag.substring(prefix.length()), "before")));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the folder, or null if this JVM does not belong to a run. */
  public static @Nullable Path path() {
    String folder = System.getProperty(PROPERTY);
    return folder == null ? null : Path.of(folder);
  }
}
