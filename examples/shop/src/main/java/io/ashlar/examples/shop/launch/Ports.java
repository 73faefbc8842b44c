package io.ashlar.examples.shop.launch;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/** Loopback ports for services whose addresses must be known before they start. */
final class Ports {
  /** Below the ephemeral range, so no outgoing connection takes the port of a killed service. */
  private static final AtomicInteger NEXT =
      new AtomicInteger(ThreadLocalRandom.current().nextInt(13_200, 13_900));

  private Ports() {}

  static int next() {
    return IntStream.generate(NEXT::getAndIncrement)
        .filter(port -> !isListening(port))
        .findFirst()
        .orElseThrow();
  }

  static boolean isListening(int port) {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      return socket.isConnected();
    } catch (IOException refused) {
      return false;
    }
  }
}
