package io.ashlar.benchmarks.suites.resilience;

import io.ashlar.benchmarks.harness.fork.Adapters;
import java.util.function.Supplier;

/**
 * A mechanism around a call: a circuit breaker, a bulkhead, a retry, or several of them. Each
 * subject has one final class. It builds the mechanism once and uses the fastest way in which the
 * system can make calls, so no subject pays for the interface of another one.
 */
public interface Guard {

  /**
   * Returns a new mechanism around the call.
   *
   * @param body the guarded call; several threads may make it at the same time
   */
  Guarded around(Supplier<String> body);

  /** Returns a new adapter of the given class. */
  static Guard named(String adapter) {
    return Adapters.create(adapter, Guard.class);
  }

  /**
   * A guarded call.
   *
   * @param mechanism the mechanism, whose object graph is measured
   * @param call makes the call; throws the exception of the body, or the system's own if it rejects
   *     the call
   */
  record Guarded(Object mechanism, Supplier<String> call) {}
}
