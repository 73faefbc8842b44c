package io.ashlar.examples.launcher;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A node in a JVM of its own, with the class path of this one. */
final class ChildProcess implements Incarnation {
  private static final int SHOWN_LINES = 10;

  private final Process process;
  private final Path log;
  private final Path readyFile;

  ChildProcess(Class<? extends Node> type, Settings settings, List<String> javaOptions) {
    log = Path.of(settings.directory() + ".log");
    readyFile = Path.of(settings.directory() + ".ready");
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(javaOptions);
    command.addAll(List.of("-cp", System.getProperty("java.class.path")));
    command.addAll(List.of(NodeMain.class.getName(), type.getName(), readyFile.toString()));
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    builder.environment().putAll(settings.asMap());
    try {
      Files.deleteIfExists(readyFile);
      process = builder.start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public boolean isReady() {
    if (!process.isAlive()) {
      throw new IllegalStateException(
          "a node exited with code " + process.exitValue() + "; " + log + " ends with\n" + tail());
    }
    return Files.exists(readyFile);
  }

  private String tail() {
    try {
      List<String> lines = new String(Files.readAllBytes(log), UTF_8).lines().toList();
      return String.join(
          "\n", lines.subList(Math.max(0, lines.size() - SHOWN_LINES), lines.size()));
    } catch (IOException e) {
      return e.toString();
    }
  }

  @Override
  public boolean isAlive() {
    return process.isAlive();
  }

  @Override
  public void kill() {
    process.destroyForcibly();
  }

  @Override
  public void signal(String name) {
    try {
      // The shell's own kill exists on every Unix, unlike the program.
      Process kill = new ProcessBuilder("sh", "-c", "kill -" + name + " " + process.pid()).start();
      if (kill.onExit().join().exitValue() != 0 && process.isAlive()) {
        throw new IllegalStateException("kill -" + name + " failed for " + this);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("signals need a Unix shell", e);
    }
  }

  @Override
  public String toString() {
    return "pid " + process.pid() + ", log " + log;
  }
}
