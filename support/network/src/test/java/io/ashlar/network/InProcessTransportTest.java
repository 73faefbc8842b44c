package io.ashlar.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.network.simulation.InProcessTransport;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Connections within this process. */
class InProcessTransportTest extends TransportContractTest {
  private final InProcessTransport transport = InProcessTransport.ofDefaults();

  @AfterEach
  void closeTransport() {
    transport.close();
    transport.close();
  }

  @Override
  protected Transport client() {
    return transport;
  }

  @Override
  protected Transport server() {
    return transport;
  }

  @Override
  protected InetSocketAddress address() {
    return InetSocketAddress.createUnresolved("service", 0);
  }

  @Override
  protected void await(BooleanSupplier condition) {
    Awaitility.await().pollInterval(Duration.ofMillis(1)).until(condition::getAsBoolean);
  }

  @Test
  void handlerThatFailsLosesItsConnection() {
    Recorder client = connect();
    accepted().reader =
        bytes -> {
          throw new IllegalArgumentException("planned");
        };
    client.write("x");

    await(() -> accepted().closes.get() == 1 && client.closes.get() == 1);
    assertThat(accepted().cause).hasRootCauseMessage("planned");
  }

  @Test
  void nameInUseIsRejected() {
    Listener listener = transport.listen(address(), connection -> new Recorder());

    assertThatThrownBy(() -> transport.listen(listener.address(), connection -> new Recorder()))
        .isInstanceOf(UncheckedIOException.class)
        .hasMessageContaining("in use");
  }

  @Test
  void closedTransportRejectsConnectionsAndEndsItsOwn() {
    Recorder client = connect();

    transport.close();

    assertThat(client.closes).hasValue(1);
    assertThat(accepted().closes).hasValue(1);
    assertThatThrownBy(() -> transport.connect(address(), connection -> client))
        .isInstanceOf(IllegalStateException.class);
  }

  @Test
  void errorInAHandlerEndsTheConnectionInsteadOfSkippingBytes() {
    Recorder client =
        connect(recorder ->
            recorder.reader =
                bytes -> {
                  throw new AssertionError("a bug");
                });

    client.write("hello");

    await(() -> accepted().closes.get() > 0);
    assertThat(accepted().cause).isNotNull();
  }
}
