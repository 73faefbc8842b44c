package io.ashlar.testkit.redis;

import static io.ashlar.testkit.server.ServerProcess.unchecked;

import io.ashlar.testkit.process.ChildProcessException;
import io.ashlar.testkit.process.FreePorts;
import io.ashlar.testkit.server.ServerProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Assumptions;

/**
 * A real Redis server on a free loopback port.
 *
 * <p>The server is the {@code redis-server} or {@code valkey-server} on the {@code PATH}, which
 * must have version 6 or newer. It persists nothing unless its options say so, keeps its files in a
 * temporary folder, and is stopped when this JVM exits. On Unix, this happens even if this JVM is
 * killed. You can connect with any Redis client.
 *
 * <p>A server can be killed and started again on the same port. Used by one thread at a time.
 */
public final class RedisServer implements AutoCloseable {
  /** The maximum time to wait for a server to respond or exit. */
  public static final Duration TIME_LIMIT = Duration.ofSeconds(30);

  /** Servers of a cluster talk to each other on the port this far above their own. */
  private static final int CLUSTER_PORT_OFFSET = 10_000;

  private static final int REPLY_LIMIT_MILLIS = 1_000;

  private final int port;
  private final ServerProcess process;

  private RedisServer(int port, ServerProcess process) {
    this.port = port;
    this.process = process;
  }

  /**
   * Returns why no server can run on this machine.
   *
   * @return a sentence for a skipped test, or empty if a server can run
   */
  public static Optional<String> missing() {
    return Optional.of(
            "no redis-server runs here: install Redis 6 or newer, or Valkey, for example with"
                + " 'apt-get install redis-server' or 'brew install valkey'")
        .filter(reason -> RedisBinary.find().isEmpty());
  }

  /**
   * Starts a server and waits until it responds.
   *
   * @param options as on the command line of {@code redis-server}, such as {@code
   *     "--cluster-enabled", "yes"}; they override the defaults
   * @return the running server
   * @throws IllegalStateException if no server can run on this machine: see {@link #missing}
   * @throws ChildProcessException if the server ends or does not respond within {@link #TIME_LIMIT}
   */
  public static RedisServer start(String... options) {
    return start((port, folder) -> {
      List<String> arguments = new ArrayList<>(List.of("--port", Integer.toString(port)));
      arguments.addAll(List.of("--bind", "127.0.0.1", "--dir", folder.toString()));
      arguments.addAll(List.of("--save", "", "--appendonly", "no"));
      arguments.addAll(List.of("--repl-diskless-sync-delay", "0"));
      arguments.addAll(List.of(options));
      return arguments;
    });
  }

  /**
   * Starts a server for a test, or skips the test if no server can run on this machine. Needs JUnit
   * Jupiter.
   *
   * @param options as for {@link #start}
   * @return the running server
   * @throws ChildProcessException as {@link #start}
   */
  public static RedisServer startOrSkip(String... options) {
    missing().ifPresent(reason -> Assumptions.abort(reason));
    return start(options);
  }

  /**
   * Starts a sentinel that monitors a primary under the name {@code main}: two sentinels must agree
   * that it is down, after half a second without a response.
   *
   * @param primary the server to watch
   * @return the running sentinel
   * @throws ChildProcessException as {@link #start}
   */
  public static RedisServer startSentinel(RedisServer primary) {
    return start((port, folder) -> {
      Path file = folder.resolve("sentinel.conf");
      Files.write(
          file,
          List.of(
              "port " + port,
              "bind 127.0.0.1",
              "dir \"" + folder + "\"",
              "sentinel monitor main 127.0.0.1 " + primary.port + " 2",
              "sentinel down-after-milliseconds main 500",
              "sentinel failover-timeout main 3000"));
      return List.of(file.toString(), "--sentinel");
    });
  }

  /** The arguments of a server, given its port and folder. */
  private interface Arguments {
    List<String> of(int port, Path folder) throws IOException;
  }

  private static RedisServer start(Arguments arguments) {
    String binary =
        RedisBinary.find().orElseThrow(() -> new IllegalStateException(missing().orElse("")));
    int port = freePort();
    Path folder = unchecked(() -> Files.createTempDirectory("redis-" + port + "-"));
    List<String> command = new ArrayList<>(List.of(binary));
    command.addAll(unchecked(() -> arguments.of(port, folder)));
    ServerProcess.Launch launch =
        new ServerProcess.Launch(
            command, ServerProcess.C_LOCALE, folder, () -> responds(port), TIME_LIMIT, "KILL");
    return new RedisServer(port, ServerProcess.start(launch));
  }

  /** Returns a port that is free together with its cluster port. */
  private static int freePort() {
    return IntStream.generate(FreePorts::next)
        .filter(port -> FreePorts.isFree(port + CLUSTER_PORT_OFFSET))
        .findFirst()
        .orElseThrow();
  }

  /**
   * Starts this server again after {@link #kill}, on the same port, and waits until it responds.
   *
   * @throws IllegalStateException if it is running or closed
   * @throws ChildProcessException as {@link #start}
   */
  public void restart() {
    process.restart();
  }

  private static boolean responds(int port) {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout(REPLY_LIMIT_MILLIS);
      socket.getOutputStream().write("PING\r\n".getBytes(StandardCharsets.US_ASCII));
      byte[] reply = socket.getInputStream().readNBytes(5);
      // The latter is the beginning of NOAUTH: the server is ready and wants a password.
      return List.of("+PONG", "-NOAU").contains(new String(reply, StandardCharsets.US_ASCII));
    } catch (IOException e) {
      return false;
    }
  }

  /** Kills this server, as {@code kill -9} does, and waits until it has ended. */
  public void kill() {
    process.kill();
  }

  /** Suspends this server: it keeps its connections and does not respond. Unix only. */
  public void suspend() {
    process.signal("STOP");
  }

  /** Resumes this server after {@link #suspend}. */
  public void resume() {
    process.signal("CONT");
  }

  /**
   * Returns the port of this server.
   *
   * @return the port on the loopback address
   */
  public int port() {
    return port;
  }

  /**
   * Returns the address for clients.
   *
   * @return {@code redis://127.0.0.1:port}
   */
  public String uri() {
    return "redis://127.0.0.1:" + port;
  }

  /** Kills this server and deletes its files. A second call has no effect. */
  @Override
  public void close() {
    process.close();
  }

  @Override
  public String toString() {
    return "RedisServer[" + uri() + (process.isRunning() ? "]" : ", stopped]");
  }
}
