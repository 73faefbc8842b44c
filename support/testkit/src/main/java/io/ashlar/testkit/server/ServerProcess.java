package io.ashlar.testkit.server;

import io.ashlar.testkit.os.JvmEnvironment;
import io.ashlar.testkit.os.Signals;
import io.ashlar.testkit.process.ChildProcessException;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The process of a server and its temporary folder. Both are cleaned up when this JVM exits. On
 * Unix, this happens even if this JVM is killed. Used by one thread at a time.
 */
public final class ServerProcess implements AutoCloseable {
  /**
   * The environment that makes a native program ignore the machine's locale. Some servers do not
   * start if the configured locale is not installed. A JVM needs system properties instead, because
   * it could not open a file with a non-ASCII name in this environment.
   */
  public static final Map<String, String> C_LOCALE = Map.of("LC_ALL", "C");

  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /** Servers to be closed when this JVM shuts down. */
  private static final Set<ServerProcess> OPEN = ConcurrentHashMap.newKeySet();

  static {
    Runtime.getRuntime()
        .addShutdownHook(new Thread(() -> OPEN.forEach(ServerProcess::close), "server killer"));
  }

  private final Launch launch;
  private volatile @Nullable Process process;

  /** Stops the shell that {@link #guard} has started for the running server. */
  private Runnable stopGuard = () -> {};

  /**
   * How a server is started and ended.
   *
   * @param command the program and its arguments
   * @param environment the variables to set in addition to those of this process
   * @param folder its working directory, which is deleted in the end
   * @param ready returns whether the server accepts requests
   * @param timeLimit the longest wait for it to become ready
   * @param finalSignal the name of the signal that ends it for good, such as {@code KILL}
   */
  public record Launch(
      List<String> command,
      Map<String, String> environment,
      Path folder,
      BooleanSupplier ready,
      Duration timeLimit,
      String finalSignal) {}

  /**
   * A step that touches files or processes.
   *
   * @param <T> the type of its result
   */
  public interface Step<T> {
    /**
     * Runs the step.
     *
     * @return its result
     * @throws IOException if it fails
     */
    T run() throws IOException;
  }

  private ServerProcess(Launch launch) {
    this.launch = launch;
  }

  /**
   * Starts a server and waits until it is ready.
   *
   * @param launch how to start it
   * @return the running server
   * @throws ChildProcessException if it ends or is not ready in time
   */
  public static ServerProcess start(Launch launch) {
    ServerProcess server = new ServerProcess(launch);
    OPEN.add(server);
    try {
      server.restart();
      return server;
    } catch (ChildProcessException e) {
      server.close();
      throw e;
    }
  }

  /** Starts the server again after {@link #kill}, and waits until it is ready. */
  public void restart() {
    if (process != null || !Files.exists(launch.folder())) {
      throw new IllegalStateException("already running, or closed: " + launch.folder());
    }
    Path log = launch.folder().resolve("log");
    ProcessBuilder builder =
        new ProcessBuilder(launch.command())
            .directory(launch.folder().toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    builder.environment().putAll(launch.environment());
    JvmEnvironment.removeConflictingCollector(builder);
    Process started = unchecked(builder::start);
    process = started;
    stopGuard = guard(started);
    long begin = System.nanoTime();
    while (!launch.ready().getAsBoolean()) {
      if (!started.isAlive() || System.nanoTime() - begin > launch.timeLimit().toNanos()) {
        throw new ChildProcessException(
            "did not respond: "
                + String.join(" ", launch.command())
                + System.lineSeparator()
                + unchecked(() -> Files.readString(log)));
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  /** As {@link #restart}, but tries again until the time limit if the server ends immediately. */
  public void restartRetrying() {
    long begin = System.nanoTime();
    while (true) {
      try {
        restart();
        return;
      } catch (ChildProcessException e) {
        kill();
        if (System.nanoTime() - begin > launch.timeLimit().toNanos()) {
          throw e;
        }
      }
    }
  }

  /**
   * Starts a shell that kills a server and deletes its files when this JVM has ended, even if that
   * was killed. The shell waits for input from this JVM, which never comes.
   *
   * @return an action that stops the shell. On Windows, no shell is started
   */
  private Runnable guard(Process server) {
    if (File.separatorChar != '/') {
      return () -> {};
    }
    String script = "read -r line; kill -" + launch.finalSignal() + " \"$0\"; rm -rf \"$@\"";
    List<String> arguments =
        List.of("sh", "-c", script, Long.toString(server.pid()), launch.folder().toString());
    return unchecked(new ProcessBuilder(arguments)::start)::destroyForcibly;
  }

  /** Kills the server and its child processes, and waits until it has ended. */
  public void kill() {
    Process killed = process;
    if (killed == null) {
      return;
    }
    process = null;
    stopGuard.run(); // first, or the guard might kill a process that reuses the pid
    List<ProcessHandle> children = killed.descendants().toList();
    killed.destroyForcibly();
    children.forEach(ProcessHandle::destroyForcibly);
    awaitEnd(killed);
  }

  private void awaitEnd(Process ending) {
    ending.onExit().orTimeout(1, TimeUnit.MINUTES).join();
  }

  /**
   * Sends a signal to the server. Unix only.
   *
   * @param name such as {@code STOP}
   */
  public void signal(String name) {
    Process target = process;
    if (target == null) {
      throw new IllegalStateException("the server is stopped: " + launch.folder());
    }
    unchecked(() -> Signals.send(name, target));
  }

  /** {@return whether the server was started and not killed since} */
  public boolean isRunning() {
    return process != null;
  }

  /** Ends the server and deletes its files. A second call has no effect. */
  @Override
  public synchronized void close() {
    Process running = process;
    if (running != null && File.separatorChar == '/') {
      signal(launch.finalSignal());
      awaitEnd(running);
    }
    kill();
    OPEN.remove(this);
    delete(launch.folder().toFile());
  }

  /**
   * Deletes a file, or a folder with its content. Does nothing if it is absent, and does not follow
   * symbolic links.
   *
   * @param file the file or folder
   */
  public static void delete(File file) {
    File[] files = Files.isSymbolicLink(file.toPath()) ? null : file.listFiles();
    if (files != null) {
      Stream.of(files).forEach(ServerProcess::delete);
    }
    file.delete();
  }

  /**
   * Runs a step.
   *
   * @param <T> the type of its result
   * @param step the step
   * @return its result
   * @throws UncheckedIOException if it fails
   */
  public static <T> T unchecked(Step<T> step) {
    try {
      return step.run();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
