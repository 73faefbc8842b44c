package io.ashlar.network.peer;

import static org.awaitility.Awaitility.await;

import io.ashlar.network.TcpTransport;
import io.ashlar.network.Transport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** The contract over TCP. */
class TcpPeersTest extends PeersContractTest {
  private final Set<Integer> ports = new HashSet<>();

  @Override
  String newAddress(String machine) {
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      int port = free.getLocalPort();
      return ports.add(port) ? "localhost:" + port : newAddress(machine);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  Transport newTransport(String machine, String name) {
    return TcpTransport.ofDefaults();
  }

  @Override
  void waitUntil(BooleanSupplier condition) {
    await()
        .atMost(Duration.ofSeconds(60))
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(2))
        .until(condition::getAsBoolean);
  }

  @Override
  boolean isLoopback() {
    return true;
  }
}
