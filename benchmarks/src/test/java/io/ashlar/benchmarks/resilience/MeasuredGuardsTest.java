package io.ashlar.benchmarks.resilience;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** All guards must do the same work, or their times cannot be compared. */
@ParameterizedClass
@ValueSource(strings = {"ashlar", "resilience4j", "failsafe"})
class MeasuredGuardsTest {
  private final AtomicInteger calls = new AtomicInteger();
  private final MeasuredGuards guards;

  MeasuredGuardsTest(String library) {
    guards = MeasuredGuards.of(library);
  }

  @Test
  void breakerOpensWhenHalfOfItsWindowHasFailed() {
    Supplier<String> guarded = guards.breaker(() -> failIf(calls.incrementAndGet() > 50));

    for (int i = 0; i < 50; i++) {
      assertThat(guarded.get()).isEqualTo("result");
    }
    for (int i = 0; i < 100; i++) {
      assertThatThrownBy(guarded::get).isInstanceOf(RuntimeException.class);
    }

    assertThat(calls).hasValue(MeasuredGuards.WINDOW_CALLS);
  }

  @Test
  void pipelineRetriesAFailedCall() {
    Supplier<String> guarded =
        guards.pipeline(() -> failIf(calls.incrementAndGet() < MeasuredGuards.ATTEMPTS));

    assertThat(guarded.get()).isEqualTo("result");
    assertThat(calls).hasValue(MeasuredGuards.ATTEMPTS);
  }

  @Test
  void rateLimiterGrantsOnlyItsPermits() {
    BooleanSupplier limiter = guards.rateLimiter(3, Duration.ofHours(1));

    assertThat(Stream.generate(limiter::getAsBoolean).limit(4))
        .containsExactly(true, true, true, false);
  }

  private static String failIf(boolean fails) {
    if (fails) {
      throw new UncheckedIOException(new ConnectException("the service is down"));
    }
    return "result";
  }
}
