package io.ashlar.benchmarks.suites.raft;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * Ports that are free now, below those that the system gives to outgoing connections. One of those
 * could take the port of a member while it is stopped.
 */
final class Ports {
  private static final int LOWEST = 15_000;
  private static final int HIGHEST = 32_000;

  private Ports() {}

  /** Returns a port for each member. */
  static int[] free() {
    return free(Cluster.MEMBERS);
  }

  static int[] free(int count) {
    return new Random()
        .ints(LOWEST, HIGHEST)
        .distinct()
        .filter(Ports::isFree)
        .limit(count)
        .toArray();
  }

  /** Returns the members as Ashlar's configuration names them. */
  static String[] members() {
    int[] ports = free();
    return IntStream.range(0, ports.length)
        .mapToObj(member -> "member" + member + "=localhost:" + ports[member])
        .toArray(String[]::new);
  }

  private static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return socket.isBound();
    } catch (IOException e) {
      return false;
    }
  }
}
