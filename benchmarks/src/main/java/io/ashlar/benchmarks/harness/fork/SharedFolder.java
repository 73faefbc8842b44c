package io.ashlar.benchmarks.harness.fork;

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

  /** Returns the folder, or null if this JVM does not belong to a run. */
  public static @Nullable Path path() {
    String folder = System.getProperty(PROPERTY);
    return folder == null ? null : Path.of(folder);
  }
}
