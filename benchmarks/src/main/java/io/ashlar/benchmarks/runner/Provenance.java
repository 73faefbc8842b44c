package io.ashlar.benchmarks.runner;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds out what a result was measured with: the machine, the commit and a peer's version. */
final class Provenance {
  private static final Pattern PROCESSOR = Pattern.compile("(?m)^model name\\s*: (.+)$");
  private static final Pattern VERSION = Pattern.compile("\\d+(\\.\\w+)+");
  private static final String COMMAND_PREFIX = "$ ";
  private static final long BYTES_PER_GB = 1_000_000_000;

  private Provenance() {}

  /** Describes the JDK, the checked-out commit, the processor and the disk of a repository. */
  static String describe(Path root) throws IOException {
    String commit = outputOf(root, "git rev-parse --short=8 HEAD");
    return "JDK %s, %s, on %s cores of %s, with %s"
        .formatted(
            Runtime.version().feature(),
            commit.matches("\\p{XDigit}+") ? commit : "no commit",
            Runtime.getRuntime().availableProcessors(),
            processor(),
            disk(Files.getFileStore(root)));
  }

  private static String processor() throws IOException {
    Path info = Path.of("/proc/cpuinfo");
    Matcher name = PROCESSOR.matcher(Files.exists(info) ? Files.readString(info) : "");
    return name.find() ? name.group(1).strip() : System.getProperty("os.arch");
  }

  /** The stores of the benchmarks are inside the repository. A virtual disk has no model. */
  private static String disk(FileStore store) throws IOException {
    String model =
        outputOf(Path.of("."), "lsblk --inverse --noheadings --output MODEL " + store.name());
    return "%s on %s of %s GB"
        .formatted(
            store.type(),
            model.isEmpty() ? "an unnamed disk" : model,
            store.getTotalSpace() / BYTES_PER_GB);
  }

  /**
   * Returns the version of a peer, or an empty string if it has none of its own.
   *
   * @param peer the columns of its line in {@code peers.txt}
   * @param jars the folder with its class path
   */
  static String versionOf(String[] peer, Path jars) throws IOException {
    String source = peer.length > 3 ? peer[3] : firstForeignArtifact(peer[2]);
    if (source.startsWith(COMMAND_PREFIX)) {
      Matcher version = VERSION.matcher(outputOf(jars, source.substring(COMMAND_PREFIX.length())));
      return version.find() ? version.group() : "";
    }
    Pattern jar = Pattern.compile(Pattern.quote(source) + "-(\\d[^-]*).*\\.jar");
    try (Stream<Path> files = Files.list(jars)) {
      return files
          .map(file -> jar.matcher(file.getFileName().toString()))
          .filter(Matcher::matches)
          .map(match -> match.group(1))
          .findFirst()
          .orElse("");
    }
  }

  private static String firstForeignArtifact(String dependencies) {
    List<String> first = List.of(dependencies.split("[ :]", -1));
    return dependencies.contains(":") && !first.getFirst().startsWith("ashlar") ? first.get(1) : "";
  }

  /** Returns what a command prints, or an empty string if it fails or is not installed. */
  private static String outputOf(Path directory, String command) {
    try {
      Process process =
          new ProcessBuilder(command.split(" ", -1))
              .directory(directory.toFile())
              .redirectErrorStream(true)
              .start();
      String output = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
      return process.onExit().join().exitValue() == 0 ? output : "";
    } catch (IOException notInstalled) {
      return "";
    }
  }
}
