package io.ashlar.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.loadbalancer.policy.Policies;
import io.ashlar.resilience.Outcome;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a balancer learns of an endpoint, and how it forgets. */
class MemberTest {
  private final VirtualTime time = new VirtualTime();
  private final LoadBalancer balancer =
      LoadBalancer.builder()
          .source(
              EndpointSource.fixed(
                  Endpoint.of("a", "10.0.0.1", 80), Endpoint.of("b", "10.0.0.2", 80)))
          .policy(Policies.roundRobin())
          .random(() -> () -> 0)
          .ticker(time)
          .withoutBreaker()
          .build();
  private final Member a = balancer.snapshot().member(0);
  private final Member b = balancer.snapshot().member(1);

  @Test
  void latencyEstimateRisesImmediatelyAndDecaysSlowly() {
    call("a", Outcome.SUCCESS, 60);
    call("a", Outcome.SUCCESS, 100);
    assertThat(millis(a)).isEqualTo(100);

    for (int i = 0; i < 10; i++) {
      call("a", Outcome.SUCCESS, 10);
    }
    assertThat(millis(a)).isBetween(90L, 98L);
  }

  @Test
  void oneLongCallAtMostDoublesTheLatencyEstimate() {
    call("a", Outcome.SUCCESS, 10);

    call("a", Outcome.SUCCESS, 20_000);

    assertThat(millis(a)).isEqualTo(20);
  }

  @Test
  void oneLongErrorReplyAtMostDoublesTheLatencyEstimate() {
    call("a", Outcome.SUCCESS, 10);

    balancer.leaseEndpoint("a").orElseThrow().closeWithErrorReply(Outcome.SUCCESS, 20_000_000_000L);

    assertThat(millis(a)).isEqualTo(20);
  }

  @Test
  void lastingSlownessShowsAfterAFewCalls() {
    call("a", Outcome.SUCCESS, 10);

    for (int i = 0; i < 5; i++) {
      call("a", Outcome.SUCCESS, 300);
    }

    assertThat(millis(a)).isEqualTo(300);
  }

  /**
   * A server that was slow once. Fails if an estimate does not fade: it stays at a second
   * indefinitely, and no caller sends it a call that could tell otherwise.
   */
  @Test
  void slowResponseDecaysOverTime() {
    call("b", Outcome.SUCCESS, 10);
    for (int i = 0; i < 10; i++) {
      call("a", Outcome.SUCCESS, 1_000);
      call("b", Outcome.SUCCESS, 10);
    }

    for (int i = 0; i < 1_000; i++) {
      call("b", Outcome.SUCCESS, 10); // ten seconds without a call to a
    }

    assertThat(millis(a)).isLessThan(30);
  }

  /**
   * A job that runs once a month, in a process that stays. Fails if a date that has wrapped around
   * is taken for one of now: then the slow response counts for weeks.
   */
  @ParameterizedTest
  @ValueSource(ints = {1, 30, 50})
  void decaysAfterAnyNumberOfIdleDays(int days) {
    call("b", Outcome.SUCCESS, 10);
    call("a", Outcome.SUCCESS, 10_000);

    time.advance(Duration.ofDays(days));
    call("b", Outcome.SUCCESS, 10);

    assertThat(millis(a)).isEqualTo(10);
  }

  /** Fails if it fades to 0: then all calls go to the one that was not called for a while. */
  @Test
  void doesNotBecomeFasterThanTheOthersByBeingIdle() {
    call("a", Outcome.SUCCESS, 10);

    for (int i = 0; i < 1_000; i++) {
      call("b", Outcome.SUCCESS, 10);
    }

    assertThat(millis(a)).isEqualTo(10);
  }

  @Test
  void newMemberStartsWithTheMeanLatency() {
    call("b", Outcome.SUCCESS, 10);

    assertThat(millis(a)).isEqualTo(10);
  }

  @Test
  void failuresAloneProduceNoLatencyEstimate() {
    call("b", Outcome.SUCCESS, 10);

    call("a", Outcome.FAILURE, 1);

    assertThat(millis(a)).isEqualTo(10);
  }

  @Test
  void fastFailureDoesNotLowerTheLatencyEstimate() {
    call("a", Outcome.SUCCESS, 100);
    time.advance(Duration.ofMillis(500));
    long before = millis(a);

    call("a", Outcome.FAILURE, 1);

    assertThat(millis(a)).isBetween(before - 2, before);
  }

  private void call(String id, Outcome outcome, long millis) {
    Lease lease = balancer.lease(0, endpoint -> endpoint.id().equals(id));
    time.advance(Duration.ofMillis(millis));
    lease.close(outcome);
  }

  private static long millis(Member member) {
    return Math.round(member.latencyNanos() / 1e6);
  }
}
