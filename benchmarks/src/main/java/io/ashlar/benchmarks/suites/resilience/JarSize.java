package io.ashlar.benchmarks.suites.resilience;

import io.ashlar.benchmarks.harness.fork.Adapters;
import io.ashlar.benchmarks.harness.fork.Conformance;
import io.ashlar.benchmarks.harness.fork.Counting;
import java.io.File;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Measures the size in kilobytes of the jars with a system's own code, without its dependencies.
 */
public final class JarSize implements Counting, Conformance {
  static final String KILOBYTES = "size";

  private static final double KILOBYTE = 1_000;

  /** Creates a count. The child calls it by name. */
  public JarSize() {}

  /** Our jar. */
  public static final class Ashlar implements Supplier<List<String>> {
    @Override
    public List<String> get() {
      return List.of("ashlar-resilience");
    }
  }

  /** The jars with the mechanisms that both systems have, and the jars that these share. */
  public static final class Resilience4j implements Supplier<List<String>> {
    @Override
    public List<String> get() {
      return List.of(
          "resilience4j-core",
          "resilience4j-circuitbreaker",
          "resilience4j-ratelimiter",
          "resilience4j-bulkhead",
          "resilience4j-retry",
          "resilience4j-timelimiter");
    }
  }

  @Override
  public void check(String adapter) {
    names(adapter).forEach(JarSize::bytes);
  }

  @Override
  public Map<String, Double> count(String adapter) {
    long bytes = names(adapter).stream().mapToLong(JarSize::bytes).sum();
    return Map.of(KILOBYTES, bytes / KILOBYTE);
  }

  private static List<String> names(String adapter) {
    return Adapters.create(adapter, Supplier.class).get() instanceof List<?> names
        ? names.stream().map(String::valueOf).toList()
        : List.of();
  }

  private static long bytes(String name) {
    return Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
        .map(File::new)
        .filter(file -> file.getName().matches(name + "-[0-9].*\\.jar"))
        .mapToLong(File::length)
        .findFirst()
        .orElseThrow(() -> new AssertionError("no jar " + name + " on the class path"));
  }
}
