package io.ashlar.kv.generated;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/**
 * Makes the Linux kernel drop the packets from one local process to another. It changes the routing
 * rules, so it must run in a network namespace of its own.
 *
 * <p>Each process resolves {@code localhost} to a loopback address of its own, and each node
 * listens on all addresses. A packet's address therefore identifies the process that has opened its
 * connection, and its port the node that has accepted it.
 */
final class PartitionableNetwork {
  /** Runs the rest of a command line in a new network namespace, without needing privileges. */
  static final List<String> IN_NAMESPACE = List.of("unshare", "--map-root-user", "--net");

  /** Rules are applied in the order of their preference, and local delivery must come later. */
  private static final String SET_UP =
      "ip link set lo up && ip rule add pref 100 lookup local && ip rule del pref 0";

  private static final String DROP = "ip rule add pref 10 ipproto tcp %s blackhole";

  /** The port of each node. A process with a higher number is a client. */
  private final List<Integer> ports;

  PartitionableNetwork(List<Integer> ports) {
    this.ports = ports;
  }

  /** Returns whether this machine has the programs, the kernel features and the permissions. */
  static boolean isSupported() {
    try {
      run(
          String.join(" ", IN_NAMESPACE)
              + " sh -c '%s && %s'".formatted(SET_UP, DROP.formatted("dport 1")));
      return true;
    } catch (UncheckedIOException e) {
      return false;
    }
  }

  /** Prepares a namespace that {@link #IN_NAMESPACE} has just created. */
  static void setUpNamespace() {
    run(SET_UP);
  }

  static String localhostOf(int process) {
    return "127.0.0." + (10 + process);
  }

  /** Drops the packets from one process to another, but not those in the other direction. */
  void cut(int from, int to) {
    if (to < ports.size()) {
      run(DROP.formatted("to " + localhostOf(from) + " dport " + ports.get(to)));
    }
    if (from < ports.size()) {
      run(DROP.formatted("from " + localhostOf(to) + " sport " + ports.get(from)));
    }
  }

  void heal() {
    run("while ip rule del pref 10; do :; done");
  }

  private static void run(String script) {
    try {
      ProcessBuilder builder = new ProcessBuilder("sh", "-c", script).redirectErrorStream(true);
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
}
