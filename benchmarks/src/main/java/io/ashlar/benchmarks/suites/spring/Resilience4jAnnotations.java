package io.ashlar.benchmarks.suites.spring;

import io.github.resilience4j.circuitbreaker.annotation.CircuitBreaker;
import io.github.resilience4j.retry.annotation.Retry;
import java.util.List;

/** Resilience4j's starter: a retry around a breaker, with default options. */
public final class Resilience4jAnnotations extends SpringSubject {
  /** The bean. */
  public static class Stock extends Lookup {
    @Override
    @Retry(name = "stock")
    @CircuitBreaker(name = "stock")
    public String find(Integer key) {
      return work(key);
    }
  }

  @Override
  Class<? extends Lookup> bean() {
    return Stock.class;
  }

  @Override
  List<String> properties() {
    return List.of(
        "resilience4j.circuitbreaker.instances.stock.sliding-window-size=100",
        "resilience4j.retry.instances.stock.wait-duration=1ms");
  }
}
