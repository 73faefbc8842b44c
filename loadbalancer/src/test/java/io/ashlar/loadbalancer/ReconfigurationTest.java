package io.ashlar.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.ashlar.loadbalancer.health.ActiveChecks;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Options change while the balancer keeps the health of its endpoints. */
class ReconfigurationTest {
  private final LoadBalancer balancer =
      LoadBalancer.builder()
          .ticker(() -> 0)
          .source(EndpointSource.fixed(Endpoint.of("a", "a", 1), Endpoint.of("b", "b", 1)))
          .build();

  @AfterEach
  void close() {
    balancer.close();
  }

  private Member first() {
    return balancer.snapshot().member(0);
  }

  @Test
  void failedProbesSurviveOtherChecksAndBreakersUntilChecksAreRemoved()
      throws InterruptedException {
    CountDownLatch probed =
        new CountDownLatch(2); // A second probe follows the verdict of the first.
    Duration brief = Duration.ofMillis(1);
    balancer.setChecks(
        ActiveChecks.by(
                (endpoint, timeout) -> {
                  if (endpoint.id().equals("a")) {
                    probed.countDown();
                  }
                  return CompletableFuture.completedFuture(false);
                })
            .every(brief, brief));
    assertThat(probed.await(1, TimeUnit.MINUTES)).isTrue();

    balancer.setChecks(
        ActiveChecks.by((endpoint, timeout) -> new CompletableFuture<>())
            .within(Duration.ofHours(1)));
    balancer.setBreaker(breaker -> breaker.countWindow(10));
    assertThat(first().has(HealthReason.PROBE_FAILED)).isTrue();

    balancer.setChecks(null);
    assertThat(first().health()).isEqualTo(HealthState.HEALTHY);
  }

  @Test
  void longerSlowStartKeepsFullShares() {
    balancer.setSlowStart(Duration.ofHours(1));

    assertThat(balancer.snapshot().weight(0)).isEqualTo(ClusterSnapshot.WEIGHT_UNIT);
    balancer.close();
    assertThatIllegalStateException().isThrownBy(() -> balancer.setBreaker(null));
  }
}
