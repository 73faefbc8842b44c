package io.ashlar.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.ashlar.resilience.Outcome;
import io.ashlar.resilience.ResilienceException;
import io.ashlar.resilience.timeout.TimeLimitExceededException;
import io.ashlar.resilience.timeout.TimeLimiter;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class LeaseTest {
  private final VirtualTime time = new VirtualTime();
  private final Endpoint endpoint = Endpoint.of("a", "10.0.0.1", 8080);
  private final LoadBalancer balancer =
      LoadBalancer.builder().source(EndpointSource.fixed(endpoint)).ticker(time).build();
  private final Member member = balancer.pick();

  @ParameterizedTest
  @EnumSource(Outcome.class)
  void everyOutcomeEndsTheCall(Outcome outcome) {
    Lease lease = balancer.lease();

    lease.close(outcome);
    lease.close(outcome, 5);
    lease.close();

    assertThat(member.inFlight()).isZero();
    assertThat(lease).hasToString("closed lease of a HEALTHY, 0 in flight");
  }

  @Test
  void closingWithoutAnOutcomeCountsAsAFailure() {
    assertThatThrownBy(() ->
            balancer.call(any -> {
              throw new IllegalStateException("connection reset");
            }))
        .hasMessage("connection reset");

    assertThat(member.inFlight()).isZero();
    assertThat(member.totals().failed()).isOne();
  }

  /** Fails if an outcome is reported with the end of the work: a dead endpoint never ends any. */
  @Test
  void reportsATimeoutWhileTheWorkContinues() {
    TimeLimiter limiter = TimeLimiter.builder(Duration.ofMillis(5)).ticker(() -> 0).build();
    CompletableFuture<Integer> work = new CompletableFuture<>();

    assertThatThrownBy(() -> limiter.callAsync(() -> balancer.callAsync(any -> work)).join())
        .hasCauseInstanceOf(TimeLimitExceededException.class);

    assertThat(member.totals().failed()).isEqualTo(1);
    assertThat(member.inFlight()).as("the work goes on").isEqualTo(1);
    work.complete(1);
    assertThat(member.inFlight()).isZero();
    assertThat(member.totals().calls()).isEqualTo(1);
  }

  /** The same for a blocking call that ignores interrupts. */
  @Test
  void reportsATimeoutWhileABlockingCallContinues() {
    CompletableFuture<Integer> end = new CompletableFuture<>();
    CountDownLatch begun = new CountDownLatch(1);
    TimeLimiter limiter =
        TimeLimiter.builder(Duration.ofMillis(5))
            .ticker(() -> 0)
            .executor(task -> {
              new Thread(task).start();
              Awaitility.await().until(() -> begun.getCount() == 0); // The time starts now.
            })
            .build();

    assertThatThrownBy(() ->
            limiter.call(() ->
                balancer.call(any -> {
                  begun.countDown();
                  while (!end.isDone()) {
                    Thread.onSpinWait();
                  }
                  return 1;
                })))
        .isInstanceOf(ResilienceException.class);

    assertThat(member.inFlight()).isEqualTo(1);
    assertThat(member.totals().failed()).isEqualTo(1);
    end.complete(1);
    Awaitility.await().atMost(Duration.ofSeconds(20)).until(() -> member.inFlight() == 0);
  }

  @Test
  void measuresLatencyFromLeaseToClose() {
    Lease lease = balancer.lease();
    time.advance(Duration.ofMillis(20));

    lease.close(Outcome.SUCCESS);

    assertThat(member.latencyNanos()).isCloseTo(20e6, within(10.0));
  }

  @Test
  void usesTheReportedLatency() {
    Lease lease = balancer.lease();
    time.advance(Duration.ofSeconds(30)); // a long body after quick headers

    lease.close(Outcome.SUCCESS, 3_000_000);

    assertThat(member.latencyNanos()).isCloseTo(3e6, within(10.0));
  }

  @Test
  void staysOpenAfterAnInvalidReport() {
    Lease lease = balancer.lease();

    assertThatIllegalArgumentException()
        .isThrownBy(() -> lease.close(Outcome.SUCCESS, -1))
        .withMessageContaining("latencyNanos=-1");

    assertThat(lease.close(Outcome.SUCCESS)).isTrue();
  }
}
