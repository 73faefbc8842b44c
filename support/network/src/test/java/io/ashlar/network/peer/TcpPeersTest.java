package io.ashlar.network.peer;

import static org.awaitility.Awaitility.await;

import io.ashlar.network.TcpTransport;
import io.ashlar.network.Transport;
import io.ashlar.testkit.process.FreePorts;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;

/** The contract over TCP. */
@Tag("long")
class TcpPeersTest extends PeersContractTest {

  @Override
  String newAddress(String machine) {
    return "localhost:" + FreePorts.next();
  }

  @Override
  Transport newTransport(String machine, String name) {
    return TcpTransport.ofDefaults();
  }

  @Override
  void waitUntil(BooleanSupplier condition) {
    await().pollInSameThread().pollInterval(Duration.ofMillis(2)).until(condition::getAsBoolean);
  }

  @Override
  boolean isLoopback() {
    return true;
  }
}
