package io.ashlar.resilience.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.resilience.Outcome;
import io.ashlar.resilience.pipeline.Pipeline;
import io.ashlar.resilience.retry.Backoff;
import io.ashlar.resilience.retry.Retry;
import io.ashlar.resilience.timeout.TimeLimiter;
import io.ashlar.testkit.simulation.Simulation;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a load balancer learns from the time limits and retries around it. */
class BalancerSupportTest {
  private final Simulation simulation = Simulation.of(1);
  private final List<Outcome> outcomes = new ArrayList<>();

  private Observation observe() {
    return new Observation(
        "endpoint",
        (result, failure) -> outcomes.add(failure == null ? Outcome.SUCCESS : Outcome.of(failure)));
  }

  @ParameterizedTest
  @CsvSource({
    "0, 10, FAILURE, FAILURE",
    "0, 200, TIMEOUT, NONE",
    "50, 200, TIMEOUT, NONE",
    "51, 200, NONE, NONE",
    "100, 0, NONE, NONE"
  })
  void blamesOneCallThatHadHalfOfTheLimit(
      int beginMillis, int latencyMillis, Outcome one, Outcome other) {
    List<Observation> calls = new ArrayList<>();
    TimeLimiter.builder(Duration.ofMillis(100))
        .ticker(simulation.ticker())
        .scheduler(simulation.executor())
        .build()
        .callAsync(() -> {
          simulation.runFor(Duration.ofMillis(beginMillis));
          calls.addAll(List.of(observe(), observe()));
          return new CompletableFuture<>();
        });

    simulation.runFor(Duration.ofMillis(latencyMillis));
    calls.forEach(call -> call.end(null, new IOException("reset")));

    assertThat(outcomes).containsExactlyInAnyOrder(one, other);
  }

  @Test
  void failureAfterTheDeadlineOfAPipelineIsTheCallsOwn() {
    Pipeline.builder()
        .deadline(Duration.ofMillis(100))
        .ticker(simulation.ticker())
        .build()
        .run(() -> {
          Observation call = observe();
          simulation.runFor(Duration.ofMillis(200));
          call.end(null, new IOException("reset"));
        });

    assertThat(outcomes).containsExactly(Outcome.FAILURE);
  }

  @Test
  void nestedRetriesRememberTheEndpointsOfEarlierAttempts() {
    Retry retry = Retry.builder().maxAttempts(2).backoff(Backoff.none()).build();
    List<Set<String>> avoided = new ArrayList<>();

    assertThatThrownBy(() ->
            retry
                .around(retry)
                .run(() -> {
                  TriedEndpoints tried = CallContext.current().tried();
                  tried.add("stock", "e" + avoided.size());
                  tried.add("stock", "e" + avoided.size());
                  tried.add("prices", "e9");
                  assertThat(tried.isRepetition()).isEqualTo(!avoided.isEmpty());
                  avoided.add(tried.earlierIds("stock"));
                  throw new IOException("reset");
                }))
        .isInstanceOf(IOException.class);

    assertThat(avoided)
        .containsExactly(Set.of(), Set.of("e0"), Set.of("e0", "e1"), Set.of("e0", "e1", "e2"));
  }
}
