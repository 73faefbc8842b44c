package io.ashlar.conventions;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Ports for servers whose addresses must be known before they start. Thread-safe.
 *
 * <p>Binding port 0 and closing the socket can return the same port twice, and an outgoing
 * connection can take such a port while its server is stopped. So these ports are consecutive, and
 * lie below the ephemeral range.
 */
public final class FreePorts {
  private static final int MIN_PORT = 15_000;
  private static final int COUNT = 17_000;

  /** Starts at a random port, because other JVMs run tests at the same time. */
  private static final AtomicInteger NEXT =
      new AtomicInteger(ThreadLocalRandom.current().nextInt(COUNT));

  private FreePorts() {}

  /** {@return a loopback port that is free now, and that no recent call has returned} */
  public static int next() {
    for (int attempt = 0; attempt < COUNT; attempt++) {
      int port = MIN_PORT + NEXT.getAndIncrement() % COUNT;
      try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
        return socket.getLocalPort();
      } catch (IOException inUse) {
        // Tries the next one.
      }
    }
    throw new IllegalStateException("no free port from " + MIN_PORT + " on");
  }
}
