package io.ashlar.testkit.process;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/**
 * Loopback ports for servers whose addresses must be known before they start. Thread-safe.
 *
 * <p>Binding port 0 and closing the socket can return the same port twice, and an outgoing
 * connection can take such a port while its server is stopped. The ports of this class lie below
 * the ephemeral range instead, from 10,000 to 19,999. A JVM takes them from blocks, and keeps the
 * first port of each recent block bound, so that other JVMs choose other blocks.
 */
public final class FreePorts {
  private static final int MIN_PORT = 10_000;
  private static final int BLOCK_SIZE = 40;
  private static final int BLOCKS = 250;

  /** Older reservations are released, so that a long run does not use up all blocks. */
  private static final int MAX_RESERVATIONS = 16;

  @GuardedBy("FreePorts.class")
  private static final Deque<ServerSocket> reservations = new ArrayDeque<>();

  @GuardedBy("FreePorts.class")
  private static int block = ThreadLocalRandom.current().nextInt(BLOCKS);

  @GuardedBy("FreePorts.class")
  private static int nextPort;

  @GuardedBy("FreePorts.class")
  private static int blockEnd;

  private FreePorts() {}

  /**
   * {@return a port that is free now, and that no recent call has returned}
   *
   * @throws IllegalStateException if no port is free
   */
  public static int next() {
    return nextRange(1);
  }

  /**
   * {@return the first of several consecutive free ports}
   *
   * @param count the number of ports, from 1 to 39
   * @throws IllegalArgumentException if the count is out of range
   * @throws IllegalStateException if no such ports are free
   */
  public static synchronized int nextRange(int count) {
    if (count < 1 || count >= BLOCK_SIZE) {
      throw new IllegalArgumentException(
          "count=" + count + ", must be from 1 to " + (BLOCK_SIZE - 1));
    }
    for (int attempt = 0; attempt <= BLOCKS; attempt++) {
      while (nextPort + count <= blockEnd) {
        int first = nextPort;
        nextPort += count;
        if (IntStream.range(first, nextPort).allMatch(FreePorts::isFree)) {
          return first;
        }
      }
      tryToReserveNextBlock();
    }
    throw new IllegalStateException("no " + count + " consecutive loopback ports are free");
  }

  /**
   * {@return whether a server could listen on a loopback port now}
   *
   * @param port any number; an invalid port is never free
   */
  public static boolean isFree(int port) {
    try {
      bind(port).close();
      return true;
    } catch (IOException | IllegalArgumentException unavailable) {
      return false;
    }
  }

  @GuardedBy("FreePorts.class")
  private static void tryToReserveNextBlock() {
    block = (block + 1) % BLOCKS;
    int first = MIN_PORT + block * BLOCK_SIZE;
    try {
      reservations.addLast(bind(first));
      nextPort = first + 1;
      blockEnd = first + BLOCK_SIZE;
      if (reservations.size() > MAX_RESERVATIONS) {
        reservations.removeFirst().close();
      }
    } catch (IOException reservedByAnotherProcess) {
      // The caller tries the following block.
    }
  }

  private static ServerSocket bind(int port) throws IOException {
    return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
  }
}
