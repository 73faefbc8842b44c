package io.ashlar.examples.shop.observe;

import io.ashlar.resilience.Deadline;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** A third-party server as a child process. It ends with this JVM, even after a {@code kill -9}. */
public final class Server implements AutoCloseable {
  /**
   * A shell script that runs its arguments, and kills them when this JVM exits. A background
   * subshell blocks on reading standard input, a pipe from this JVM, and sends the kill when the
   * pipe closes.
   */
  private static final String KILL_WITH_PARENT =
      "exec 3<&0; (read -r _ <&3; kill -9 $$) >/dev/null 2>&1 & exec \"$@\" </dev/null 3<&-";

  private static final Duration TIME_LIMIT = Duration.ofMinutes(5);

  private final Process process;
  private final URI url;
  private final Path log;

  Server(int port, Path log, List<String> command) throws IOException {
    this.log = log;
    url = URI.create("http://127.0.0.1:" + port);
    List<String> words = new ArrayList<>(List.of("sh", "-c", KILL_WITH_PARENT, "sh"));
    words.addAll(command);
    process =
        new ProcessBuilder(words).redirectErrorStream(true).redirectOutput(log.toFile()).start();
  }

  /** {@return a program on the {@code PATH}} */
  public static Optional<String> find(String program) {
    return Stream.of(
            Objects.requireNonNullElse(System.getenv("PATH"), "").split(File.pathSeparator, -1))
        .map(folder -> Path.of(folder, program))
        .filter(Files::isExecutable)
        .map(Path::toString)
        .findFirst();
  }

  /**
   * Returns the command of a JVM that saves CPU time for the shop by skipping the optimizing
   * compiler, and ignores the machine's locale.
   */
  static List<String> java(String... arguments) {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    return Stream.concat(
            Stream.of(
                java,
                "-XX:TieredStopAtLevel=1",
                "-Xmx512m",
                "-Duser.language=en",
                "-Duser.country=US"),
            Stream.of(arguments))
        .toList();
  }

  URI url() {
    return url;
  }

  /** Waits until a path responds, and returns the server's address. */
  URI awaitReady(String path) throws IOException {
    Deadline deadline = Deadline.after(TIME_LIMIT);
    while (true) {
      try {
        Http.text(url.resolve(path));
        return url;
      } catch (IOException e) {
        if (!process.isAlive() || deadline.hasPassed()) {
          throw new IOException("it does not start; see " + log, e);
        }
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(300));
      }
    }
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
