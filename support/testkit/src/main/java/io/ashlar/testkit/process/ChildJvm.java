package io.ashlar.testkit.process;

import io.ashlar.testkit.os.JvmEnvironment;
import io.ashlar.testkit.os.Signals;
import io.ashlar.testkit.process.LineCollector.Wait;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A running child JVM, by default with the same Java and the same class path as this one.
 *
 * <p>Each complete line that the child prints to standard output counts as an
 * <em>acknowledgement</em>. A final line without a line break, which a kill can leave behind, is
 * ignored. Standard output and standard error are drained continuously, so the child never blocks
 * on them. A wait for lines or for the exit continues as long as the child acknowledges new lines,
 * so that a slow machine fails no test. After the time limit without progress, it throws a {@link
 * ChildProcessException} that names the command and shows the output.
 *
 * <p>No child outlives its test: {@link #close} kills it, this JVM's shutdown kills it, and if this
 * JVM is itself killed the child notices and halts. Processes that the child starts are not
 * tracked.
 *
 * <p>Thread-safe.
 */
public final class ChildJvm implements AutoCloseable {
  private static final int MAX_ERROR_LINES = 400;
  private static final int REPORTED_LINES = 20;

  /** The exit code of a killed process: of signal 9 on Unix, of TerminateProcess on Windows. */
  private static final int KILLED = File.separatorChar == '/' ? 128 + 9 : 1;

  /** The running children, which end when this JVM shuts down. */
  private static final Set<ChildJvm> RUNNING = ConcurrentHashMap.newKeySet();

  private static final Set<Consumer<ChildJvm>> OBSERVERS = ConcurrentHashMap.newKeySet();

  static {
    Runtime.getRuntime().addShutdownHook(new Thread(ChildJvm::endAll, "child JVM killer"));
  }

  private final Process process;
  private final String command;
  private final Duration timeLimit;
  private final long timeLimitNanos;
  private final @Nullable Path log;
  private final boolean terminatesOnShutdown;
  private final OutputStream input;
  private final Executor inputWriter;
  private final LineCollector output;
  private final LineCollector errors;

  private ChildJvm(Process process, String command, Builder options) {
    this.process = process;
    this.command = command;
    timeLimit = options.timeLimit;
    log = options.log;
    terminatesOnShutdown = options.terminatesOnShutdown;
    timeLimitNanos = TimeUnit.NANOSECONDS.convert(timeLimit);
    input = process.getOutputStream();
    String name = "child JVM " + process.pid();
    inputWriter = oneThread(name + " input");
    output =
        new LineCollector(
            process.getInputStream(), name + " output", Integer.MAX_VALUE, System::nanoTime);
    errors =
        new LineCollector(
            process.getErrorStream(), name + " errors", MAX_ERROR_LINES, System::nanoTime);
  }

  /** Passes the running children to an observer, and then each child that starts. */
  static void addObserver(Consumer<ChildJvm> observer) {
    OBSERVERS.add(observer);
    RUNNING.forEach(observer);
  }

  static void removeObserver(Consumer<ChildJvm> observer) {
    OBSERVERS.remove(observer);
  }

  private static void endAll() {
    RUNNING.stream().map(ChildJvm::endOnShutdown).toList().forEach(CompletableFuture::join);
  }

  /** Begins to end this child, so that all children use their grace periods at the same time. */
  CompletableFuture<Process> endOnShutdown() {
    if (!terminatesOnShutdown) {
      return CompletableFuture.completedFuture(process.destroyForcibly());
    }
    terminate();
    return process
        .onExit()
        .completeOnTimeout(process, timeLimitNanos, TimeUnit.NANOSECONDS)
        .thenApply(Process::destroyForcibly);
  }

  /** One daemon thread, which ends by itself when there is nothing to do. */
  private static Executor oneThread(String name) {
    return new ThreadPoolExecutor(
        0,
        1,
        1,
        TimeUnit.SECONDS,
        new LinkedBlockingQueue<>(),
        task -> {
          Thread thread = new Thread(task, name);
          thread.setDaemon(true);
          return thread;
        });
  }

  /**
   * Returns a builder for a child JVM.
   *
   * @param mainClass has a {@code public static void main(String[])}; need not be public itself
   * @return a builder with the defaults
   */
  public static Builder builder(Class<?> mainClass) {
    return builder(mainClass.getName());
  }

  /**
   * Returns a builder for a child JVM whose main class need not be on this JVM's class path.
   *
   * @param mainClass the binary name of the main class
   * @return a builder with the defaults
   */
  public static Builder builder(String mainClass) {
    return new Builder(mainClass);
  }

  /** {@return the child's process id} */
  public long pid() {
    return process.pid();
  }

  /** {@return whether the child runs} */
  public boolean isAlive() {
    return process.isAlive();
  }

  /**
   * Writes a line to the child's standard input. If the pipe is full because the child is not
   * reading, the child is killed when the time limit expires.
   *
   * @param line without line break
   * @throws ChildProcessException if the child has exited or closed its input, or if the time limit
   *     passes
   */
  public void send(String line) {
    feed(
        "took no input \"" + line + "\"",
        () -> {
          input.write((line + "\n").getBytes(StandardCharsets.UTF_8));
          input.flush();
        });
  }

  /**
   * Closes the child's standard input.
   *
   * @throws ChildProcessException if it cannot be closed, or the time limit passes
   */
  public void endInput() {
    feed("did not let its input be closed", input::close);
  }

  /** Runs a blocking operation on the child's input in another thread, up to the time limit. */
  private void feed(String failureMessage, Feed feed) {
    FutureTask<Boolean> task =
        new FutureTask<>(() -> {
          feed.run();
          return true;
        });
    inputWriter.execute(task);
    try {
      task.get(timeLimitNanos, TimeUnit.NANOSECONDS);
    } catch (ExecutionException e) {
      throw new ChildProcessException(describe(failureMessage), e);
    } catch (TimeoutException e) {
      ChildProcessException tooLate = new ChildProcessException(describe(failureMessage), e);
      process.destroyForcibly();
      throw tooLate;
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  private interface Feed {
    void run() throws IOException;
  }

  /**
   * Returns the whole lines that the child has printed so far, oldest first.
   *
   * @return a copy
   */
  public List<String> acknowledged() {
    return output.lines();
  }

  /**
   * Waits until the child has acknowledged a number of lines.
   *
   * @param count the total number of lines since the child started
   * @return the whole lines so far, at least that many
   * @throws ChildProcessException if the child exits first, or is silent for the time limit
   */
  public List<String> awaitAcknowledged(int count) {
    if (!uninterrupted(() -> output.awaitLines(count, timeLimitNanos))) {
      throw new ChildProcessException(
          describe("acknowledged " + acknowledged().size() + " of " + count + " lines"));
    }
    return acknowledged();
  }

  /**
   * Waits until the child has ended by itself.
   *
   * @return its exit code
   * @throws ChildProcessException if the child keeps running, and is silent for the time limit
   */
  public int awaitExit() {
    Wait exit = () -> process.waitFor(timeLimitNanos, TimeUnit.NANOSECONDS);
    if (!uninterrupted(() -> output.retryWhileLinesArrive(exit))) {
      throw new ChildProcessException(describe("did not end"));
    }
    drain();
    return process.exitValue();
  }

  /**
   * Waits until the child has ended with the exit code 0.
   *
   * @throws ChildProcessException with the last output if the child fails or the time limit passes
   */
  public void awaitSuccess() {
    if (awaitExit() != 0) {
      throw new ChildProcessException(report("failed"));
    }
  }

  /**
   * Kills the child immediately, by SIGKILL on Unix ({@link Process#destroyForcibly}): no shutdown
   * hook runs and no buffer is flushed. Returns when it is dead and all it has acknowledged has
   * been read.
   *
   * @return the exit code, 137 on Unix if the child was still running
   * @throws ChildProcessException if it is not dead within the time limit
   */
  public int kill() {
    // Use the handle, because Process.destroyForcibly() closes the pipes and loses unread output.
    process.toHandle().destroyForcibly();
    return awaitExit();
  }

  /**
   * Kills the child as {@link #kill} does, and makes sure that this is what has ended it.
   *
   * @throws ChildProcessException if it had ended by itself
   */
  void killWhileItRuns() {
    boolean ran = process.isAlive();
    int code = kill();
    if (!ran || code != KILLED) {
      throw new ChildProcessException(report("ended by itself before it was killed"));
    }
  }

  /**
   * Asks the child to end, by SIGTERM on Unix, so that its shutdown hooks run. This does not wait:
   * call {@link #awaitExit} for that.
   */
  public void terminate() {
    process.toHandle().destroy();
  }

  /**
   * Stops all threads of the child, as a long garbage collection does. Its connections stay open.
   *
   * @throws ChildProcessException if the child has ended, or this system is not a Unix
   */
  public void suspend() {
    signal("STOP");
  }

  /**
   * Resumes the child after {@link #suspend}.
   *
   * @throws ChildProcessException if the child has ended, or this system is not a Unix
   */
  public void resume() {
    signal("CONT");
  }

  private void signal(String name) {
    requireAlive();
    try {
      Signals.send(name, process);
    } catch (IOException e) {
      throw new ChildProcessException("sending SIG" + name + " needs a Unix shell", e);
    }
  }

  /**
   * Checks that the child still runs. Call this while waiting for a server, to fail early if its
   * start has failed.
   *
   * @throws ChildProcessException with the exit code and the last output if the child has ended
   */
  public void requireAlive() {
    if (!process.isAlive()) {
      drain();
      throw new ChildProcessException(report("is no longer running"));
    }
  }

  /** Kills the child if it runs. Idempotent. */
  @Override
  public void close() {
    kill();
  }

  /** {@return the child's state, command and last output, for the message of a failing test} */
  public String report() {
    return report(Long.toString(pid()));
  }

  private void drain() {
    RUNNING.remove(this);
    if (!uninterrupted(() -> output.awaitEnd(deadline()) && errors.awaitEnd(deadline()))) {
      throw new ChildProcessException(describe("ended, but a process it started holds its output"));
    }
  }

  private long deadline() {
    return System.nanoTime() + timeLimitNanos;
  }

  private boolean uninterrupted(Wait wait) {
    try {
      return wait.await();
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  private ChildProcessException interrupted(InterruptedException cause) {
    process.destroyForcibly();
    Thread.currentThread().interrupt();
    return new ChildProcessException(describe("was killed, as its waiter was interrupted"), cause);
  }

  private String describe(String what) {
    return report(what + " within " + timeLimit);
  }

  private String report(String what) {
    String state = process.isAlive() ? "runs" : "has exited with " + process.exitValue();
    return "child " + what + "; it " + state + "\ncommand: " + command + "\n" + lastOutput();
  }

  private String lastOutput() {
    if (log == null) {
      return "output:\n" + tail(output.lines()) + "errors:\n" + tail(errors.lines());
    }
    try {
      return log
          + ":\n"
          + tail(new String(Files.readAllBytes(log), StandardCharsets.UTF_8).lines().toList());
    } catch (IOException e) {
      return "cannot read its log: " + e;
    }
  }

  private static String tail(List<String> lines) {
    StringBuilder tail = new StringBuilder();
    int from = Math.max(0, lines.size() - REPORTED_LINES);
    if (from > 0) {
      tail.append("  ... ").append(from).append(" lines, then\n");
    }
    lines.subList(from, lines.size()).forEach(line -> tail.append("  ").append(line).append('\n'));
    return tail.toString();
  }

  /**
   * Configures and starts a {@link ChildJvm}. Not thread-safe; may start any number of children.
   */
  public static final class Builder {
    private final String mainClass;
    private Path javaHome = Path.of(System.getProperty("java.home"));
    private String classPath = System.getProperty("java.class.path");
    private final List<String> jvmArguments = new ArrayList<>();
    private final List<String> arguments = new ArrayList<>();
    private final Map<String, String> environment = new HashMap<>();
    private Duration timeLimit = Duration.ofMinutes(2);
    private @Nullable Path log;
    private boolean terminatesOnShutdown;

    private Builder(String mainClass) {
      this.mainClass = Objects.requireNonNull(mainClass, "mainClass");
    }

    /**
     * Sets the JDK of the child. By default, it is the JDK that runs this JVM.
     *
     * @param home the folder that contains {@code bin/java}
     * @return this builder
     */
    public Builder javaHome(Path home) {
      javaHome = Objects.requireNonNull(home, "home");
      return this;
    }

    /**
     * Sets the child's class path. By default, it is the class path of this JVM.
     *
     * @param entries in the syntax of {@code java -cp}; must include this module
     * @return this builder
     */
    public Builder classPath(String entries) {
      classPath = Objects.requireNonNull(entries, "entries");
      return this;
    }

    /**
     * Adds options of the JVM, such as {@code -Xmx64m}; none by default. A garbage collector that
     * is selected here replaces one that the child would inherit from {@code JAVA_TOOL_OPTIONS}.
     *
     * @param options the options
     * @return this builder
     */
    public Builder jvmArguments(String... options) {
      jvmArguments.addAll(List.of(options));
      return this;
    }

    /**
     * Adds arguments of the main class; none by default.
     *
     * @param values the arguments
     * @return this builder
     */
    public Builder arguments(String... values) {
      arguments.addAll(List.of(values));
      return this;
    }

    /**
     * Adds environment variables to those that the child inherits from this JVM.
     *
     * @param variables the values by name
     * @return this builder
     */
    public Builder environment(Map<String, String> variables) {
      environment.putAll(variables);
      return this;
    }

    /**
     * Appends the standard output and standard error of the child to a file instead of keeping them
     * in memory. Use this for a server that runs for a long time. Such a child acknowledges no
     * lines.
     *
     * @param file created if it is absent; its folder must exist
     * @return this builder
     */
    public Builder logTo(Path file) {
      log = Objects.requireNonNull(file, "file");
      return this;
    }

    /**
     * Lets the child stop gracefully when this JVM shuts down: it is {@linkplain ChildJvm#terminate
     * terminated}, and killed only after the time limit. If this JVM is killed, the child runs its
     * shutdown hooks and exits. By default, it is killed immediately.
     *
     * @return this builder
     */
    public Builder terminateOnShutdown() {
      terminatesOnShutdown = true;
      return this;
    }

    /**
     * Sets how long a wait for the child may last without progress; two minutes by default.
     *
     * @param limit more than zero
     * @return this builder
     */
    public Builder timeLimit(Duration limit) {
      if (limit.isZero() || limit.isNegative()) {
        throw new IllegalArgumentException("timeLimit=" + limit + ", must be > 0");
      }
      this.timeLimit = limit;
      return this;
    }

    /**
     * Starts a child.
     *
     * @return the child, to be closed
     * @throws ChildProcessException if the JVM cannot be started
     */
    public ChildJvm start() {
      List<String> words = new ArrayList<>();
      words.add(javaHome.resolve("bin").resolve("java").toString());
      words.addAll(jvmArguments);
      if (terminatesOnShutdown) {
        words.add("-D" + ChildMain.GRACEFUL + "=true");
      }
      words.add(ChildMain.class.getName());
      words.add(Long.toString(ProcessHandle.current().pid()));
      words.add(mainClass);
      words.addAll(arguments);
      String command = String.join(" ", words);
      ProcessBuilder builder = new ProcessBuilder(words);
      if (log != null) {
        builder.redirectErrorStream(true).redirectOutput(Redirect.appendTo(log.toFile()));
      }
      builder.environment().putAll(environment);
      JvmEnvironment.removeConflictingCollector(builder);
      // The class path is not an argument, because it would make error messages very long.
      builder.environment().put("CLASSPATH", classPath);
      try {
        ChildJvm child = new ChildJvm(builder.start(), command, this);
        RUNNING.add(child);
        OBSERVERS.forEach(observer -> observer.accept(child));
        return child;
      } catch (IOException e) {
        throw new ChildProcessException("cannot start " + command, e);
      }
    }
  }
}
