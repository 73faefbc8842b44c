package io.ashlar.resilience.event;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.resilience.breaker.CircuitState;
import io.ashlar.resilience.registry.Registry;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Looks up a circuit breaker in a registry, reconfigures it, and subscribes to its events. */
@Tag("jdk")
class EventExampleTest {
  @Test
  void reconfiguredBreakerPublishesItsTransitions() {
    Queue<String> log = new ConcurrentLinkedQueue<>();
    // snippet: events
    EventStream events = EventStream.ofDefaults();
    Registry<CircuitBreaker> breakers =
        Registry.of(name -> CircuitBreaker.builder().name(name).onTransition(events).build());
    events.subscribe(event -> log.add(event.name()));
    breakers.get("stock").reconfigure(options -> options.failureRate(0.3)); // keeps what it counted
    String text = breakers.get("stock").describe();
    // end

    breakers.get("stock").transitionTo(CircuitState.FORCED_OPEN);

    assertThat(text).startsWith("circuit breaker stock");
    eventually(() -> assertThat(log).contains("stock"));
  }
}
