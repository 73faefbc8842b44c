package io.ashlar.testkit.redis;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The program that {@link RedisServer} starts. The search runs once, and accepts a binary only if
 * it can print its version, because a binary built for another system or C library would not run.
 */
final class RedisBinary {
  /** The first version with client-side caching, RESP3 and access control lists. */
  static final int OLDEST_VERSION = 6;

  private static final List<String> NAMES = List.of("redis-server", "valkey-server");
  private static final Pattern VERSION = Pattern.compile("v=(\\d+)\\.");

  private static final Optional<String> FOUND = search(System.getenv().getOrDefault("PATH", ""));

  private RedisBinary() {}

  /** Returns the path of the program, or empty if none runs on this machine. */
  static Optional<String> find() {
    return FOUND;
  }

  /** Searches the folders of a {@code PATH} for Redis or Valkey. */
  static Optional<String> search(String path) {
    for (String folder : path.split(File.pathSeparator, -1)) {
      for (String name : NAMES) {
        String installed = new File(folder, name).getAbsolutePath();
        if (version(installed) >= OLDEST_VERSION) {
          return Optional.of(installed);
        }
      }
    }
    return Optional.empty();
  }

  /** Returns the major version that a program prints, or 0 if it does not run. */
  static int version(String binary) {
    if (!new File(binary).canExecute()) {
      return 0;
    }
    try {
      Process process = new ProcessBuilder(binary, "--version").redirectErrorStream(true).start();
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      Matcher version = VERSION.matcher(output);
      return version.find() ? Integer.parseInt(Objects.requireNonNull(version.group(1))) : 0;
    } catch (IOException e) {
      return 0;
    }
  }
}
