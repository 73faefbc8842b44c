package io.ashlar.benchmarks.suites.lsm;

import io.ashlar.benchmarks.harness.fork.Counting;
import java.io.File;
import java.util.Arrays;
import java.util.Map;

/** Measures the size of a store's jar in kilobytes, without its dependencies. */
public final class JarSize implements Counting {
  static final String KILOBYTES = "size";

  private static final double KILOBYTE = 1_000;

  /** Creates a count. The child calls it by name. */
  public JarSize() {}

  @Override
  public Map<String, Double> count(String adapter) {
    long bytes =
        Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
            .filter(entry -> entry.matches(".*(ashlar-storage-lsm|rocksdbjni)-[0-9.]+[^/]*\\.jar"))
            .mapToLong(entry -> new File(entry).length())
            .findFirst()
            .orElseThrow(() -> new AssertionError("no jar of " + adapter + " on the class path"));
    return Map.of(KILOBYTES, bytes / KILOBYTE);
  }
}
