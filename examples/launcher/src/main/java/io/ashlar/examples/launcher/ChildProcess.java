package io.ashlar.examples.launcher;

import io.ashlar.testkit.process.ChildJvm;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A node in a JVM of its own, with the class path of this one. */
final class ChildProcess implements Incarnation {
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
