package io.ashlar.benchmarks.resilience;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The guards of one library, with the same settings in all of them. Each library has a class of its
 * own, so that a fork loads no other library.
 */
interface MeasuredGuards {
  /** A circuit opens if half of the last 100 calls have failed. There is no rule for slow calls. */
  int WINDOW_CALLS = 100;

  int ATTEMPTS = 3;
  Duration BACKOFF = Duration.ofMillis(1);

  /** The limit of the bulkhead, which is more than the number of threads. */
  int CONCURRENT_CALLS = 16;

  static MeasuredGuards of(String library) {
    return switch (library) {
      case "ashlar" -> new AshlarGuards();
      case "resilience4j" -> new Resilience4jGuards();
      case "failsafe" -> new FailsafeGuards();
      default -> throw new IllegalArgumentException("unknown library: " + library);
    };
  }

  /** Returns the call inside a circuit breaker. */
  Supplier<String> breaker(Supplier<String> call);

  /** Returns the call inside a retry, a circuit breaker and a bulkhead, from the outside in. */
  Supplier<String> pipeline(Supplier<String> call);

  /** Returns a rate limiter that tries to acquire one permit, and does not wait. */
  BooleanSupplier rateLimiter(int permits, Duration period);
}
