package io.ashlar.testkit.kafka;

import static io.ashlar.testkit.server.ServerProcess.unchecked;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.ashlar.testkit.process.ChildProcessException;
import io.ashlar.testkit.process.FreePorts;
import io.ashlar.testkit.server.ServerProcess;
import java.io.DataInputStream;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A real Kafka broker on a free loopback port: one child JVM that is also its own KRaft controller.
 *
 * <p>It needs {@code org.apache.kafka:kafka_2.13}, version 4, on the class path. A start takes some
 * seconds and 350 MB, so tests should use the {@linkplain #shared shared} broker. It keeps its
 * files in a temporary folder, and is stopped when this JVM exits. On Unix, this happens even if
 * this JVM is killed. Topics are created on first use with 4 partitions, and groups rebalance
 * without a delay.
 *
 * <p>A broker can be killed and started again on the same port, by one thread at a time.
 */
public final class KafkaServer implements AutoCloseable {
  /** The maximum time to wait for a broker to respond or exit. */
  public static final Duration TIME_LIMIT = Duration.ofMinutes(3);

  /** Short tests end before the optimizing compiler pays off. */
  private static final List<String> QUICK_START =
      List.of("-Xmx384m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");

  /** Kafka converts its settings to upper case in the default locale, which fails in Turkish. */
  private static final List<String> ENGLISH = List.of("-Duser.language=en", "-Duser.country=US");

  /** An ApiVersions request of version 0: length, API key, version, correlation id, no client. */
  private static final byte[] API_VERSIONS = {0, 0, 0, 10, 0, 18, 0, 0, 0, 0, 0, 1, -1, -1};

  private static final int REPLY_LIMIT_MILLIS = 1_000;

  private static final String SETTINGS =
      """
      process.roles=broker,controller
      controller.listener.names=CONTROLLER
      log.dirs=data
      num.partitions=4
      offsets.topic.num.partitions=1
      offsets.topic.replication.factor=1
      transaction.state.log.num.partitions=1
      transaction.state.log.replication.factor=1
      transaction.state.log.min.isr=1
      group.initial.rebalance.delay.ms=0
      group.min.session.timeout.ms=100
      log.cleaner.dedupe.buffer.size=2097152
      # A killed broker can register again only after its old session has expired.
      broker.heartbeat.interval.ms=500
      broker.session.timeout.ms=3000
      """;

  /** What {@code kafka-storage.sh format} writes; running it would cost a second JVM. */
  private static final String FORMAT = "version=1\ncluster.id=YXNobGFyLXRlc3RraXQtMQ\n";

  private static final String LOGGING =
      """
      <configuration>
        <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
          <encoder><pattern>%d %level %logger - %msg%n</pattern></encoder>
        </appender>
        <root level="WARN"><appender-ref ref="console"/></root>
      </configuration>
      """;

  @GuardedBy("KafkaServer.class")
  private static @Nullable KafkaServer shared;

  private final int port;
  private final ServerProcess process;

  private KafkaServer(int port, ServerProcess process) {
    this.port = port;
    this.process = process;
  }

  /**
   * Returns the one broker that the tests of this JVM share, and starts it at the first call. Each
   * test uses topics of its own. A test that kills the broker must restart it, and tests must not
   * close it.
   *
   * @return the running broker
   */
  public static synchronized KafkaServer shared() {
    if (shared == null) {
      shared = start();
    }
    return shared;
  }

  /**
   * Starts a broker with a small heap and without the optimizing compiler.
   *
   * @param settings such as {@code "num.partitions=1"}; they override the defaults
   * @return the running broker
   * @throws ChildProcessException if the broker ends or does not respond within {@link #TIME_LIMIT}
   */
  public static KafkaServer start(String... settings) {
    return start(QUICK_START, settings);
  }

  /**
   * Starts a broker whose topics and offsets outlive it, for example for a development setup.
   *
   * @param directory the data directory, which is created if necessary. Existing data in it is
   *     reused
   * @return the running broker
   * @throws ChildProcessException as {@link #start(String...)}
   */
  public static KafkaServer startIn(Path directory) {
    unchecked(() -> format(directory, 1));
    return start("log.dirs=" + directory.toAbsolutePath().toString().replace('\\', '/'));
  }

  /**
   * Starts a broker with the given JVM options, for example for a benchmark.
   *
   * @param jvmOptions such as {@code -Xmx1g}
   * @param settings as for {@link #start(String...)}
   * @return the running broker
   * @throws ChildProcessException as {@link #start(String...)}
   */
  public static KafkaServer start(List<String> jvmOptions, String... settings) {
    return startNode(1, List.of(FreePorts.next()), jvmOptions, settings);
  }

  /**
   * Starts brokers that form one cluster. Each of them holds a replica of every partition, and a
   * write needs a majority.
   *
   * @param size the number of brokers, usually 3
   * @return the running brokers, in the order of their node ids, which begin with 1
   * @throws CompletionException if a broker does not start
   */
  public static List<KafkaServer> startCluster(int size) {
    List<Integer> controllerPorts = Stream.generate(FreePorts::next).limit(size).toList();
    String replication =
        String.format(
            Locale.ROOT,
            """
            default.replication.factor=%1$d
            offsets.topic.replication.factor=%1$d
            transaction.state.log.replication.factor=%1$d
            min.insync.replicas=%2$d
            transaction.state.log.min.isr=%2$d
            """,
            size,
            size / 2 + 1);
    // No broker responds before a majority of the controllers runs, so all start at once.
    List<CompletableFuture<KafkaServer>> starting =
        IntStream.rangeClosed(1, size)
            .mapToObj(node ->
                CompletableFuture.supplyAsync(
                    () -> startNode(node, controllerPorts, QUICK_START, replication),
                    work -> new Thread(work).start()))
            .toList();
    return starting.stream().map(CompletableFuture::join).toList();
  }

  private static KafkaServer startNode(
      int node, List<Integer> controllerPorts, List<String> jvmOptions, String... settings) {
    int port = FreePorts.next();
    Path folder = unchecked(() -> configure(node, controllerPorts, port, settings));
    // The broker runs in its own folder, and a class path can be too long for a command line.
    String classPath =
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
            .map(entry -> new File(entry).getAbsolutePath().replace('\\', '/'))
            .collect(Collectors.joining(File.pathSeparator, "-cp \"", "\""));
    unchecked(() -> Files.writeString(folder.resolve("classpath"), classPath));

    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(ENGLISH);
    command.addAll(jvmOptions);
    command.add("-Dlogback.configurationFile=" + folder.resolve("logback.xml"));
    command.addAll(List.of("@classpath", "kafka.Kafka", "server.properties"));
    ServerProcess.Launch launch =
        new ServerProcess.Launch(
            command, Map.of(), folder, () -> responds(port), TIME_LIMIT, "KILL");
    return new KafkaServer(port, ServerProcess.start(launch));
  }

  private static Path configure(
      int node, List<Integer> controllerPorts, int port, String... settings) throws IOException {
    Path folder = Files.createTempDirectory("kafka-" + port + "-");
    String voters =
        IntStream.range(0, controllerPorts.size())
            .mapToObj(i -> (i + 1) + "@127.0.0.1:" + controllerPorts.get(i))
            .collect(Collectors.joining(","));
    String addresses =
        String.format(
            Locale.ROOT,
            """
            node.id=%d
            listeners=PLAINTEXT://127.0.0.1:%d,CONTROLLER://127.0.0.1:%d
            controller.quorum.voters=%s
            """,
            node,
            port,
            controllerPorts.get(node - 1),
            voters);
    Files.writeString(
        folder.resolve("server.properties"), addresses + SETTINGS + String.join("\n", settings));
    Files.writeString(folder.resolve("logback.xml"), LOGGING);
    format(folder.resolve("data"), node);
    return folder;
  }

  private static Path format(Path data, int node) throws IOException {
    Path file = Files.createDirectories(data).resolve("meta.properties");
    return Files.exists(file) ? file : Files.writeString(file, FORMAT + "node.id=" + node);
  }

  private static boolean responds(int port) {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout(REPLY_LIMIT_MILLIS);
      socket.getOutputStream().write(API_VERSIONS);
      new DataInputStream(socket.getInputStream()).readInt();
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /** {@return the value of {@code bootstrap.servers} for clients} */
  public String bootstrapServers() {
    return "127.0.0.1:" + port;
  }

  /** Kills this broker, as {@code kill -9} does, and waits until it has ended. */
  public void kill() {
    process.kill();
  }

  /**
   * Starts this broker again after {@link #kill}, and waits until it responds.
   *
   * @throws IllegalStateException if it is running or closed
   * @throws ChildProcessException as {@link #start(String...)}
   */
  public void restart() {
    process.restart();
  }

  /** Suspends this broker: it keeps its connections and does not respond. Unix only. */
  public void suspend() {
    process.signal("STOP");
  }

  /** Resumes this broker after {@link #suspend}. */
  public void resume() {
    process.signal("CONT");
  }

  /** Kills this broker and deletes its temporary files. A second call has no effect. */
  @Override
  public void close() {
    process.close();
  }

  @Override
  public String toString() {
    return "KafkaServer[" + bootstrapServers() + (process.isRunning() ? "]" : ", stopped]");
  }
}
