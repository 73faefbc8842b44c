package io.ashlar.examples.microblog.platform;

import io.ashlar.resilience.breaker.CircuitBreaker;
import java.time.Duration;

/** The options of all circuit breakers, which recover quickly because faults are short here. */
public final class Breakers {
  private Breakers() {}

  /** {@return a closed breaker} */
  public static CircuitBreaker named(String name) {
    return CircuitBreaker.builder(name)
        .countWindow(6)
        .minimumCalls(3)
        .probes(2)
        .openWait(Duration.ofSeconds(1), 1.5, Duration.ofSeconds(3))
        .build();
  }
}
