package io.ashlar.examples.clusters;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Three Linux network namespaces on a bridge, each of which runs one process. This process must
 * itself run behind {@link #UNSHARE}, so that it needs no privileges and leaves the machine's own
 * network alone. Not thread-safe.
 */
final class Hosts implements AutoCloseable {
  static final int COUNT = 3;
  static final List<String> UNSHARE = List.of("unshare", "--map-root-user", "--net", "--mount");

  private final Map<Integer, Process> running = new HashMap<>();

  Hosts() {
    shell("mount -t tmpfs none /run; ip link set lo up; ip link add hub up type bridge");
    shell("ip address add 10.0.0.100/24 dev hub");
    for (int host = 0; host < COUNT; host++) {
      shell(
          """
          ip netns add HOST
          ip link add HOST up master hub type veth peer name eth0 netns HOST
          nsenter --net=/run/netns/HOST sh -ec 'ip link set lo up; ip link set eth0 up; ip address add ADDRESS/24 dev eth0'
          """
              .replace("HOST", name(host))
              .replace("ADDRESS", address(host)));
    }
  }

  static String name(int host) {
    return "host" + host;
  }

  static String address(int host) {
    return "10.0.0." + (host + 1);
  }

  void start(int host, List<String> command, Path log) throws IOException {
    List<String> words = new ArrayList<>(List.of("nsenter", "--net=/run/netns/" + name(host)));
    words.addAll(command);
    ProcessBuilder builder = new ProcessBuilder(words).redirectErrorStream(true);
    running.put(
        host, builder.redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile())).start());
  }

  void kill(int host) {
    Process process = running.remove(host);
    if (process != null) {
      process.destroyForcibly().onExit().join();
    }
  }

  /** Sends a signal, such as {@code STOP}. */
  void signal(int host, String signal) {
    shell("kill -" + signal + " " + Objects.requireNonNull(running.get(host)).pid());
  }

  /** Silently drops all packets from and to a host. */
  void cutOff(int host) {
    shell("ip link set " + name(host) + " nomaster");
  }

  void reconnect(int host) {
    shell("ip link set " + name(host) + " master hub");
  }

  private static void shell(String script) {
    try {
      ProcessBuilder builder = new ProcessBuilder("sh", "-ec", script).redirectErrorStream(true);
      builder.environment().merge("PATH", ":/usr/sbin:/sbin", String::concat);
      Process process = builder.start();
      String output = new String(process.getInputStream().readAllBytes(), UTF_8);
      if (process.onExit().join().exitValue() != 0) {
        throw new IOException(script + " has failed: " + output);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Kills all processes. */
  @Override
  public void close() {
    List.copyOf(running.keySet()).forEach(this::kill);
  }
}
