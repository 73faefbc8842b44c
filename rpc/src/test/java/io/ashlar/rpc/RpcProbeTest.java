package io.ashlar.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.network.simulation.SimulatedTransport;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When a probe keeps its connection, and when it closes it, in virtual time. */
class RpcProbeTest {
  private static final Endpoint SERVER = Endpoint.of("a", "a", SimulatedCluster.PORT);

  private final SimulatedCluster cluster = new SimulatedCluster();
  private final AtomicInteger reports = new AtomicInteger();
  private RpcProbe probe;

  @BeforeEach
  void start() {
    cluster.startServer("a");
    cluster.simulation.addNode(
        "client", node -> probe = RpcProbe.of(cluster.observed(SimulatedTransport.of(node))));
    cluster.simulation.runFor(Duration.ofSeconds(1));
  }

  private void probeEverySecondFor(int seconds) {
    for (int i = 1; i <= seconds; i++) {
      probe.send(SERVER.withWeight(i), report -> reports.incrementAndGet());
      cluster.simulation.runFor(Duration.ofSeconds(1));
    }
  }

  @Test
  void keepsOneConnectionWhileItIsUsedAndClosesItAfterwards() {
    probeEverySecondFor(60);
    assertThat(reports).hasValue(60);
    assertThat(cluster.connects).hasSize(1);

    cluster.simulation.runFor(Duration.ofSeconds(25));

    assertThat(cluster.simulation.network().resetConnections("client", "a"))
        .as("open connections")
        .isZero();
  }

  @Test
  void replacesAConnectionOnWhichNoResponseArrives() {
    probeEverySecondFor(1);
    cluster.simulation.network().pause("a", "client");

    probeEverySecondFor(25);
    assertThat(cluster.connects).hasSizeGreaterThan(1);
    cluster.simulation.network().heal();
    probeEverySecondFor(1);

    assertThat(reports).hasValueGreaterThan(1);
  }
}
