package io.ashlar.benchmarks.messaging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.ashlar.benchmarks.fork.TemporaryFolder;
import io.ashlar.benchmarks.harness.MeasurementException;
import io.ashlar.benchmarks.harness.Session;
import io.ashlar.testkit.kafka.KafkaServer;
import io.ashlar.testkit.postgres.PostgresServer;
import io.ashlar.testkit.redis.RedisServer;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One PostgreSQL, Kafka and Redis for all forks of a run. A broker for each fork would be measured
 * before it is compiled. They belong to a child JVM that has their class path and ends with the
 * run.
 */
public final class Servers {
  private static final String PROPERTY = "io.ashlar.benchmarks.servers";

  /** Guarded by the class. */
  private static @Nullable String addresses;

  private Servers() {}

  /** Starts the servers, prints their addresses, and runs until its input ends. */
  public static void main(String[] arguments) throws IOException {
    String kafka =
        KafkaServer.start(
                List.of("-Xms1g", "-Xmx1g", "-XX:+UseParallelGC"), "log.segment.delete.delay.ms=0")
            .bootstrapServers();
    String redis = RedisServer.start("--appendonly", "yes", "--appendfsync", "always").uri();
    System.out.println(String.join(" ", PostgresServer.start().jdbcUrl(), kafka, redis));
    System.in.readAllBytes();
    System.exit(0);
  }

  /** Returns the flag that gives a fork the addresses, and starts the servers at the first call. */
  static synchronized String flag(Session session) {
    if (addresses == null) {
      Stream<Path> libraries =
          Stream.of("fork", MessagingSuite.NAME + "/servers").map(session.libraries()::resolve);
      String classPath =
          Stream.concat(
                  libraries.map(jars -> jars + File.separator + "*"),
                  session.adapters().stream().map(Path::toString))
              .collect(Collectors.joining(File.pathSeparator));
      Path folder = session.scratch().resolve("servers");
      Path errors = folder.resolve("log");
      try {
        new TemporaryFolder(Files.createDirectories(folder)).close(); // what the last run has left
        Files.createDirectories(folder);
        Process child =
            new ProcessBuilder(
                    session.javaCommand().toString(),
                    "-Djava.io.tmpdir=" + folder,
                    "-cp",
                    classPath,
                    Servers.class.getName())
                .redirectError(errors.toFile())
                .start();
        addresses = child.inputReader(UTF_8).readLine();
        if (addresses == null) {
          throw new IOException(Files.readString(errors));
        }
      } catch (IOException e) {
        throw new MeasurementException("cannot start the servers: " + e.getMessage(), e);
      }
    }
    return "-D" + PROPERTY + "=" + addresses;
  }

  private static String address(int index) {
    return requireNonNull(System.getProperty(PROPERTY), PROPERTY).split(" ", -1)[index];
  }

  static String postgres() {
    return address(0);
  }

  static String kafka() {
    return address(1);
  }

  static String redis() {
    return address(2);
  }
}
