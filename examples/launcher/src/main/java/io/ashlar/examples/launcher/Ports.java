package io.ashlar.examples.launcher;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/** Consecutive loopback ports, for nodes whose addresses must be known before they start. */
public final class Ports {
  private static final int BLOCK = 32;

  /** The first port of each block in use stays bound, so that no other JVM chooses that block. */
  private static final List<ServerSocket> RESERVATIONS = new CopyOnWriteArrayList<>();

  private Ports() {}

  /**
   * Returns the first of up to 31 free ports. They lie below the ephemeral range, so that no
   * outgoing connection takes the port of a node that is down.
   */
  public static int findFree(int count) {
    for (int attempt = 0; attempt < 1_000 && count < BLOCK; attempt++) {
      int block = 10_000 + BLOCK * ThreadLocalRandom.current().nextInt(100);
      try {
        RESERVATIONS.add(new ServerSocket(block, 1, InetAddress.getLoopbackAddress()));
      } catch (IOException reserved) {
        continue;
      }
      if (IntStream.rangeClosed(block + 1, block + count).allMatch(Ports::isFree)) {
        return block + 1;
      }
    }
    throw new IllegalStateException("no " + count + " consecutive ports are free");
  }

  /** Returns the first of some ports, or throws if one of them is in use. */
  public static int requireFree(int first, int count) {
    for (int port = first; port < first + count; port++) {
      if (!isFree(port)) {
        throw new IllegalStateException(
            "port "
                + port
                + " is not available; set PORT to the first of "
                + count
                + " free ports");
      }
    }
    return first;
  }

  private static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return socket.isBound();
    } catch (IOException | IllegalArgumentException unavailable) {
      return false;
    }
  }
}
