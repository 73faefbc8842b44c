package io.ashlar.network.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.network.Transport;
import io.ashlar.network.TransportContractTest;
import io.ashlar.testkit.simulation.Simulation;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Connections between simulated nodes, in virtual time. */
class SimulatedTransportTest extends TransportContractTest {
  private final Simulation simulation = Simulation.of(1);
  private Transport client;
  private Transport server;

  @BeforeEach
  void startNodes() {
    simulation.addNode("client", node -> client = SimulatedTransport.of(node));
    simulation.addNode("server", node -> server = SimulatedTransport.of(node));
    await(() -> client != null && server != null);
  }

  @Override
  protected Transport client() {
    return client;
  }

  @Override
  protected Transport server() {
    return server;
  }

  @Override
  protected InetSocketAddress address() {
    return InetSocketAddress.createUnresolved("server", 7000);
  }

  @Override
  protected void await(BooleanSupplier condition) {
    assertThat(simulation.runUntil(condition, Duration.ofMinutes(10))).isTrue();
  }

  @Test
  void unknownNodeIsNamed() {
    Recorder handler = new Recorder();

    client.connect(InetSocketAddress.createUnresolved("nowhere", 1), connection -> handler);

    await(() -> handler.closed() != null);
    assertThat(handler.closed()).hasMessageContaining("nowhere");
  }

  @Test
  void closedTransportRejectsConnections() {
    client.close();

    assertThatThrownBy(() -> client.connect(address(), connection -> new Recorder()))
        .isInstanceOf(IllegalStateException.class);
  }
}
