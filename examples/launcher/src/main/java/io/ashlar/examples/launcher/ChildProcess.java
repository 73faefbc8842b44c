package io.ashlar.examples.launcher;

import io.ashlar.testkit.process.ChildJvm;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** A node in a JVM of its own, with the class path of this one. */
final class ChildProcess implements Incarnation {
  private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(30);

  private final ChildJvm jvm;
  private final Path log;
  private final Path readyFile;

  ChildProcess(Class<? extends Node> type, Settings settings, String[] javaOptions) {
    log = Path.of(settings.directory() + ".log");
    readyFile = Path.of(settings.directory() + ".ready");
    try {
      Files.deleteIfExists(readyFile);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    jvm =
        ChildJvm.builder(NodeMain.class)
            .jvmArguments(javaOptions)
            .arguments(type.getName(), readyFile.toString())
            .environment(settings.asMap())
            .logTo(log)
            .terminateOnShutdown()
            .timeLimit(SHUTDOWN_TIMEOUT)
            .start();
  }

  @Override
  public boolean isReady() {
    jvm.requireAlive();
    return Files.exists(readyFile);
  }

  @Override
  public boolean isAlive() {
    return jvm.isAlive();
  }

  @Override
  public State probe() {
    if (!jvm.isAlive()) {
      return State.DOWN;
    } else if (isSuspended()) {
      return State.SILENT;
    }
    return Files.exists(readyFile) ? State.UP : State.STARTING;
  }

  /** Java has no API for this. Linux shows the state in a file, and other systems through ps. */
  private boolean isSuspended() {
    String pid = Long.toString(jvm.pid());
    try {
      if (Files.exists(Path.of("/proc/self"))) {
        // The state follows the name of the program in parentheses, and T means stopped.
        return Files.readString(Path.of("/proc", pid, "stat")).contains(") T ");
      }
      try (InputStream state =
          new ProcessBuilder("ps", "-o", "stat=", "-p", pid).start().getInputStream()) {
        return state.read() == 'T';
      }
    } catch (IOException hasEnded) {
      return false;
    }
  }

  @Override
  public void kill() {
    // ChildJvm.kill would wait, and the launcher kills several nodes at the same time.
    if (jvm.isAlive()) {
      ProcessHandle.of(jvm.pid()).ifPresent(ProcessHandle::destroyForcibly);
    }
  }

  @Override
  public void terminate() {
    jvm.terminate();
  }

  @Override
  public ChildJvm process() {
    return jvm;
  }

  @Override
  public String toString() {
    return "pid " + jvm.pid() + ", log " + log;
  }
}
