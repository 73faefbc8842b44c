package io.ashlar.benchmarks.resilience;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** All guards must do the same work, or their times cannot be compared. */
class MeasuredAsyncGuardsTest {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  @ParameterizedTest
  @ValueSource(strings = {"ashlar", "resilience4j"})
  void timeLimitAndPipelineEndACallThatHangs(String library) {
    MeasuredAsyncGuards guards = MeasuredAsyncGuards.of(library);
    Duration limit = Duration.ofMillis(1);

    for (var guarded :
        List.of(
            guards.timeLimit(limit, CompletableFuture::new),
            guards.asyncPipeline(limit, CompletableFuture::new))) {
      assertThat(guarded.get().handle((result, failure) -> failure != null))
          .succeedsWithin(PATIENCE)
          .isEqualTo(true);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"ashlar", "resilience4j"})
  void pipelineRetriesAFailedCall(String library) {
    AtomicInteger calls = new AtomicInteger();
    var guarded =
        MeasuredAsyncGuards.of(library)
            .asyncPipeline(
                PATIENCE,
                () ->
                    calls.incrementAndGet() < MeasuredGuards.ATTEMPTS
                        ? CompletableFuture.failedFuture(
                            new UncheckedIOException(new ConnectException("the service is down")))
                        : CompletableFuture.completedFuture("result"));

    assertThat(guarded.get()).succeedsWithin(PATIENCE).isEqualTo("result");
    assertThat(calls).hasValue(MeasuredGuards.ATTEMPTS);
  }
}
