package io.ashlar.benchmarks.proxy;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** Finds and runs installed programs. */
final class Programs {
  private Programs() {}

  /** Searches the PATH, and then /usr/sbin, where Debian installs nginx. */
  static String find(String name) throws IOException {
    String folders = System.getenv("PATH") + File.pathSeparator + "/usr/sbin";
    return Pattern.compile(File.pathSeparator)
        .splitAsStream(folders)
        .map(folder -> Path.of(folder, name))
        .filter(Files::isExecutable)
        .findFirst()
        .orElseThrow(() ->
            new IOException(
                "The proxy's benchmark needs " + name + ". Install it, and put it on the PATH."))
        .toString();
  }

  /** Runs a command to its end, and returns its output. */
  static String run(List<String> command) throws IOException, InterruptedException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    if (process.waitFor() != 0) {
      throw new IOException(command.get(0) + " has failed:\n" + output);
    }
    return output;
  }
}
