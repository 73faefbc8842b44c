package io.ashlar.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import io.ashlar.conventions.LogCapture;
import io.ashlar.resilience.Outcome;
import java.util.List;
import org.junit.jupiter.api.Test;

class HealthTrackerTest {
  @Test
  void publishesAChangeOfHealthEvenIfLoggingFails() {
    LoadBalancer balancer =
        LoadBalancer.builder()
            .source(EndpointSource.fixed(Endpoint.of("a", "a", 1), Endpoint.of("b", "b", 1)))
            .build();

    BrokenLog.during(
        LoadBalancer.class,
        () -> {
          for (int i = 0; i < 5; i++) {
            balancer.lease(0, endpoint -> endpoint.id().equals("a")).close(Outcome.FAILURE);
          }
        });

    assertThat(balancer.pick().endpoint().id()).isEqualTo("b");
    assertThat(balancer.snapshot().availableCount()).isEqualTo(1);
  }

  @Test
  void logsHealthChangesWithEndpointAndStates() {
    LogCapture log = LogCapture.of(LoadBalancer.class);
    try (log) {
      LoadBalancer balancer =
          LoadBalancer.builder()
              .name("health-log-test")
              .source(EndpointSource.fixed(Endpoint.of("a", "a", 1), Endpoint.of("b", "b", 1)))
              .build();
      for (int i = 0; i < 5; i++) {
        balancer.lease(0, endpoint -> endpoint.id().equals("a")).close(Outcome.FAILURE);
      }
    }

    List<ILoggingEvent> events =
        log.events().stream()
            .filter(event -> event.getFormattedMessage().contains("health-log-test"))
            .toList();
    assertThat(events).hasSize(1);
    assertThat(events.get(0).getLevel()).isEqualTo(Level.WARN);
    assertThat(events.get(0).getFormattedMessage())
        .startsWith("a of health-log-test was HEALTHY, is UNHEALTHY: ");
  }
}
