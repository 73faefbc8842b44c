package io.ashlar.resilience.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ashlar.cache.Cache;
import io.ashlar.resilience.CallRejectedException;
import io.ashlar.resilience.Guard;
import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.resilience.limiter.RateLimiter;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** A cache gives each tenant a breaker and a rate limit of its own. */
class GuardForEachKeyExampleTest {
  @Test
  void brokenTenantDoesNotAffectTheOthers() throws IOException {
    // snippet: guard for each key
    Cache<String, Guard> guards =
        Cache.builder()
            .maximumSize(10_000)
            .build(tenant ->
                CircuitBreaker.ofDefaults(tenant)
                    .around(RateLimiter.of(100, Duration.ofMinutes(1))));
    // end

    for (int i = 0; i < 100; i++) {
      assertThat(catchThrowable(() -> guards.get("broken").call(() -> deliver("broken"))))
          .isNotNull();
    }

    assertThat(catchThrowable(() -> guards.get("broken").call(() -> deliver("broken"))))
        .isInstanceOf(CallRejectedException.class);
    assertThat(guards.get("acme").call(() -> deliver("acme"))).isEqualTo(200);
  }

  private static int deliver(String tenant) throws IOException {
    if (tenant.equals("broken")) {
      throw new IOException("connection refused");
    }
    return 200;
  }
}
