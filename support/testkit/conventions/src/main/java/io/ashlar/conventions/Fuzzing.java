package io.ashlar.conventions;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs a fuzz target: a public class with a method {@code public static void
 * fuzzerTestOneInput(byte[])} that throws if an input reveals a bug.
 */
public final class Fuzzing {
  private static final int DEFAULT_SECONDS = 600;
  private static final int MAX_CHANGED_BYTES = 4;

  /** The names of the jars that the fuzz targets and their fixtures use. */
  private static final String NEEDED_JARS =
      "(ashlar|jazzer|slf4j-api|assertj|opentest4j|junit-platform-commons"
          + "|jackson|protobuf|netty|jctools).*";

  private Fuzzing() {}

  /**
   * Passes each sample to a target, followed by copies in which a few bytes are changed at random.
   * This needs no fuzzer.
   *
   * @param target throws if an input reveals a bug
   * @param samples valid inputs, and inputs that have failed in the past
   * @param random chooses the changes
   * @param count the number of changed copies
   */
  public static void mutate(
      Consumer<byte[]> target, List<byte[]> samples, RandomGenerator random, int count) {
    samples.forEach(target);
    for (int i = 0; i < count; i++) {
      byte[] input = samples.get(random.nextInt(samples.size())).clone();
      for (int left = random.nextInt(MAX_CHANGED_BYTES); left >= 0; left--) {
        input[random.nextInt(input.length)] = (byte) random.nextInt();
      }
      target.accept(input);
    }
  }

  /**
   * Runs coverage-guided fuzzing with Jazzer, which {@code -Psoak} puts on the class path, in a JVM
   * with a heap of 128 MB. It takes ten minutes, or {@code ashlar.fuzz.seconds}. The log, the
   * corpus and any failing input are left in {@code target/fuzz}.
   *
   * @param target the class of the fuzz target
   * @param samples the first inputs
   * @throws IOException if the files cannot be written
   * @throws InterruptedException if the thread is interrupted
   */
  public static void withJazzer(Class<?> target, List<byte[]> samples)
      throws IOException, InterruptedException {
    Path folder = Path.of("target", "fuzz", target.getSimpleName());
    Path corpus = Files.createDirectories(folder.resolve("corpus"));
    for (int i = 0; i < samples.size(); i++) {
      Files.write(corpus.resolve("sample-" + i), samples.get(i));
    }
    Path log = folder.resolve("jazzer.log");
    Process jazzer =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx128m",
                "-XX:+ExitOnOutOfMemoryError",
                "-cp",
                smallClassPath(),
                "com.code_intelligence.jazzer.Jazzer",
                "--target_class=" + target.getName(),
                "--instrumentation_includes=io.ashlar.**",
                "--instrumentation_excludes=io.ashlar.testkit.**",
                "--reproducer_path=" + folder,
                "-artifact_prefix=" + folder + "/",
                "-max_total_time=" + Integer.getInteger("ashlar.fuzz.seconds", DEFAULT_SECONDS),
                corpus.toString())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      if (jazzer.waitFor() != 0) {
        throw new AssertionError("Jazzer has failed, see " + log.toAbsolutePath());
      }
    } finally {
      jazzer.destroyForcibly();
    }
  }

  /** Jazzer indexes all classes when it starts, and those of all test libraries exceed the heap. */
  private static String smallClassPath() {
    return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
        .filter(entry -> !entry.endsWith(".jar") || new File(entry).getName().matches(NEEDED_JARS))
        .collect(Collectors.joining(File.pathSeparator));
  }
}
