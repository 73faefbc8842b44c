package io.ashlar.loadbalancer.proxy.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.loadbalancer.Endpoint;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class DiscoveryTest {
  @AutoClose("shutdownNow")
  private final ScheduledExecutorService scheduler = Executors.newSingleThreadScheduledExecutor();

  @Test
  void eachAddressOfANameGetsItsWholeWeight() {
    AtomicReference<List<Endpoint>> published = new AtomicReference<>();
    Discovery discovery = new Discovery(scheduler, published::set);
    discovery.declare(
        List.of(Endpoint.of("app", "localhost", 80).withWeight(3)), Duration.ofHours(1));

    discovery.onResolved("localhost", List.of(found("10.0.0.1"), found("10.0.0.2")));

    assertThat(published.get()).extracting(Endpoint::weight).containsExactly(3, 3);
  }

  private static Endpoint found(String address) {
    return new Endpoint(address, new InetSocketAddress(address, 0), 1, "", 0, Map.of());
  }
}
