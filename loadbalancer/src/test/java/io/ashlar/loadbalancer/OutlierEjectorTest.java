package io.ashlar.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.loadbalancer.health.OutlierRules;
import io.ashlar.loadbalancer.policy.Policies;
import io.ashlar.resilience.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The way out of service and back, in virtual time. */
class OutlierEjectorTest {
  private final VirtualTime time = new VirtualTime();
  private final Set<String> failing = new HashSet<>();

  @Test
  void ejectsAfterFiveFailuresInARow() {
    LoadBalancer balancer = balancer(4, OutlierRules.ofDefaults());
    Member a = balancer.snapshot().member(0);

    call(balancer, "a", 4, Outcome.FAILURE);
    call(balancer, "a", 1, Outcome.SUCCESS);
    call(balancer, "a", 4, Outcome.TIMEOUT);
    assertThat(a.health()).isEqualTo(HealthState.HEALTHY);

    call(balancer, "a", 1, Outcome.FAILURE);
    assertThat(a.health()).isEqualTo(HealthState.UNHEALTHY);
    assertThat(a.has(HealthReason.EJECTED)).isTrue();
    assertThat(balancer.snapshot().availableCount()).isEqualTo(3);
  }

  /**
   * Ejections of 30, 60 and 90 seconds, and so on to 5 minutes. Red when the number of ejections is
   * not kept.
   */
  @Test
  void ejectsForLongerEachTime() {
    LoadBalancer balancer = balancer(4, OutlierRules.ofDefaults());

    call(balancer, "a", 5, Outcome.FAILURE);
    assertThat(secondsUntilOnTrial(balancer)).isEqualTo(30);
    call(balancer, "a", 1, Outcome.FAILURE);
    assertThat(secondsUntilOnTrial(balancer)).isEqualTo(60);
    call(balancer, "a", 1, Outcome.FAILURE);
    assertThat(secondsUntilOnTrial(balancer)).isEqualTo(90);

    for (int i = 0; i < 10; i++) {
      call(balancer, "a", 1, Outcome.FAILURE);
      secondsUntilOnTrial(balancer);
    }
    call(balancer, "a", 1, Outcome.FAILURE);
    assertThat(secondsUntilOnTrial(balancer)).isEqualTo(300);
  }

  /**
   * No caller calls anybody while it is out, so its failures are still the latest of all calls. Red
   * when the window is not emptied: then it fails on trial before its first call.
   */
  @Test
  void doesNotPenalizeAnEndpointThatReturns() {
    LoadBalancer balancer = balancer(4, OutlierRules.ofDefaults());
    Member a = balancer.snapshot().member(0);
    call(balancer, "a", 5, Outcome.FAILURE);
    time.advance(Duration.ofSeconds(31));
    call(balancer, "b", 1, Outcome.SUCCESS);
    assertThat(a.isOnTrial()).isTrue();

    call(balancer, "a", 3, Outcome.SUCCESS);
    assertThat(a.isOnTrial()).isFalse();

    call(balancer, "a", 4, Outcome.FAILURE);
    assertThat(a.health()).as("four in a row, not nine").isEqualTo(HealthState.HEALTHY);
  }

  /** Red when dates are compared by their difference, which is negative after 26 idle days. */
  @Test
  void readmitsAnEndpointThatWasEjectedAMonthAgo() {
    LoadBalancer balancer = balancer(4, OutlierRules.ofDefaults());
    call(balancer, "a", 5, Outcome.FAILURE);

    time.advance(Duration.ofDays(30));
    call(balancer, "b", 1, Outcome.SUCCESS);

    assertThat(balancer.snapshot().member(0).isOnTrial()).isTrue();
  }

  @Test
  void admitsOneCallAtATimeDuringATrial() {
    LoadBalancer balancer = balancer(2, OutlierRules.ofDefaults());
    Member a = balancer.snapshot().member(0);
    call(balancer, "a", 5, Outcome.FAILURE);
    secondsUntilOnTrial(balancer);

    List<Lease> open = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      open.add(balancer.lease());
    }

    assertThat(a.inFlight()).isEqualTo(1);
    open.forEach(lease -> lease.close(Outcome.SUCCESS));
    assertThat(a.inFlight()).isZero();
  }

  /**
   * Red when a trial wants nothing else in flight: then a long stream keeps it out indefinitely.
   */
  @Test
  void startsATrialWhileAnOlderCallIsInFlight() {
    LoadBalancer balancer = balancer(4, OutlierRules.ofDefaults());
    Member a = balancer.snapshot().member(0);
    Lease stream = balancer.lease(0, endpoint -> endpoint.id().equals("a"));
    call(balancer, "a", 5, Outcome.FAILURE);
    secondsUntilOnTrial(balancer);

    List<Lease> open = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      open.add(balancer.lease());
    }

    assertThat(a.inFlight()).as("the stream and one call").isEqualTo(2);
    open.forEach(lease -> lease.close(Outcome.SUCCESS));
    assertThat(stream.close(Outcome.SUCCESS)).isTrue();
    assertThat(a.inFlight()).isZero();
  }

  /** Red if a trial only ends with its calls: then the endpoint never gets another one. */
  @Test
  void returnsToServiceAlthoughItsCallsNeverEnd() {
    LoadBalancer balancer = balancer(4, OutlierRules.ofDefaults());
    Member a = balancer.snapshot().member(0);
    call(balancer, "a", 5, Outcome.FAILURE);
    secondsUntilOnTrial(balancer);

    for (int i = 0; i < 400; i++) { // WebSockets, one every ten seconds
      balancer.lease();
      time.advance(Duration.ofSeconds(10));
    }

    assertThat(a.isOnTrial()).isFalse();
    assertThat(a.inFlight()).as("a fair share would be 100").isBetween(50, 100);
  }

  /** The first call is a stream, and all others are short. */
  @Test
  void triesShortCallsAlongsideAStream() {
    LoadBalancer balancer = balancer(4, OutlierRules.ofDefaults());
    Member a = balancer.snapshot().member(0);
    call(balancer, "a", 5, Outcome.FAILURE);
    secondsUntilOnTrial(balancer);
    Lease stream = balancer.lease(0, endpoint -> endpoint.id().equals("a"));

    time.advance(Duration.ofSeconds(31));
    call(balancer, "b", 1, Outcome.SUCCESS);
    call(balancer, "a", 2, Outcome.SUCCESS);

    assertThat(a.isOnTrial()).isFalse();
    assertThat(stream.close(Outcome.SUCCESS)).isTrue();
    assertThat(a.inFlight()).isZero();
  }

  /**
   * Calls that hung when it was ejected time out one by one. Red when that is held against an
   * endpoint that is back: then it is ejected again, and for longer.
   */
  @Test
  void trialIgnoresTheOutcomesOfEarlierCalls() {
    LoadBalancer balancer = balancer(4, OutlierRules.ofDefaults());
    Member a = balancer.snapshot().member(0);
    List<Lease> hanging = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      hanging.add(balancer.lease(0, endpoint -> endpoint.id().equals("a")));
    }
    call(balancer, "a", 5, Outcome.FAILURE);
    secondsUntilOnTrial(balancer);

    hanging.subList(0, 5).forEach(lease -> lease.close(Outcome.TIMEOUT));
    assertThat(a.isOnTrial()).isTrue();

    call(balancer, "a", 3, Outcome.SUCCESS);
    hanging.forEach(lease -> lease.close(Outcome.TIMEOUT));
    time.advance(Duration.ofSeconds(2));
    call(balancer, "b", 1, Outcome.SUCCESS);
    assertThat(a.isOnTrial()).isFalse();
    assertThat(a.health()).isEqualTo(HealthState.HEALTHY);
    assertThat(a.totals().failed()).as("but it is counted").isEqualTo(35);
  }

  /** Red when a trial rejects calls that have nowhere else to go. */
  @Test
  void takesAllCallsOnTrialWhenNoOtherEndpointCan() {
    LoadBalancer balancer = balancer(2, OutlierRules.ofDefaults());
    call(balancer, "a", 5, Outcome.FAILURE);
    secondsUntilOnTrial(balancer);

    balancer.drain("b");

    for (int i = 0; i < 10; i++) {
      assertThat(balancer.lease().endpoint().id()).isEqualTo("a");
    }
  }

  @Test
  void ejectionMultiplierDecaysOverTime() {
    LoadBalancer balancer = balancer(4, OutlierRules.ofDefaults());
    call(balancer, "a", 5, Outcome.FAILURE);
    secondsUntilOnTrial(balancer);
    call(balancer, "a", 3, Outcome.SUCCESS);
    traffic(balancer, 31);

    call(balancer, "a", 5, Outcome.FAILURE);

    assertThat(secondsUntilOnTrial(balancer)).isEqualTo(30);
  }

  /** However small the part is, one may be out; but never the last. */
  @ParameterizedTest
  @CsvSource({"1, 0", "2, 1", "3, 1", "6, 1", "7, 2", "10, 3"})
  void respectsTheMaximumEjectedShare(int endpoints, int out) {
    LoadBalancer balancer = balancer(endpoints, OutlierRules.ofDefaults());
    balancer.snapshot().members().forEach(member -> failing.add(member.endpoint().id()));

    traffic(balancer, 5);

    assertThat(unhealthy(balancer)).isEqualTo(out);
  }

  @Test
  void ejectsByTheShareOfFailuresInTheWindow() {
    LoadBalancer balancer = balancer(4, OutlierRules.ofDefaults());

    int calls = 0;
    while (unhealthy(balancer) == 0) { // every other one fails, never two in a row
      assertThat(calls).isLessThan(60);
      call(balancer, "a", 1, Outcome.FAILURE);
      time.advance(Duration.ofMillis(200));
      balancer.lease(0, endpoint -> endpoint.id().equals("b")).close(Outcome.NONE);
      if (unhealthy(balancer) == 0) {
        call(balancer, "a", 1, Outcome.SUCCESS);
      }
      calls += 2;
    }

    assertThat(calls).as("not before there are enough calls").isGreaterThanOrEqualTo(20);
  }

  /** Red when the window stands still without calls: then a new day begins with an ejection. */
  @Test
  void ejectsNoEndpointForOldFailures() {
    LoadBalancer balancer = balancer(4, OutlierRules.ofDefaults());
    for (int i = 0; i < 20; i++) { // all at the same time, so nothing looks at them
      call(balancer, "a", 1, Outcome.FAILURE);
      call(balancer, "a", 1, Outcome.SUCCESS);
    }

    time.advance(Duration.ofHours(12));
    call(balancer, "b", 1, Outcome.SUCCESS);

    assertThat(unhealthy(balancer)).isZero();
  }

  /**
   * An endpoint that is gone for a moment while it is out and has a call in flight. Red when its
   * ejection is forgotten, but not taken back: then it is out indefinitely. Or when its five
   * failures are not forgotten: then the next look at it ejects it again.
   */
  @Test
  void readdedEndpointHasNoEjectionHistory() {
    List<Endpoint> both = List.of(Endpoint.of("a", "a", 80), Endpoint.of("b", "b", 80));
    EndpointFeed feed = new EndpointFeed(both);
    LoadBalancer balancer = LoadBalancer.builder().source(feed).ticker(time).build();
    Member a = balancer.snapshot().member(0);
    balancer.lease(0, endpoint -> endpoint.id().equals("a"));
    call(balancer, "a", 5, Outcome.FAILURE);
    assertThat(a.health()).isEqualTo(HealthState.UNHEALTHY);

    feed.publish(both.subList(1, 2));
    feed.publish(both);

    assertThat(balancer.snapshot().member(0)).isSameAs(a);
    assertThat(a.health()).isEqualTo(HealthState.HEALTHY);

    time.advance(Duration.ofSeconds(1));
    call(balancer, "b", 1, Outcome.SUCCESS);
    assertThat(a.health()).isEqualTo(HealthState.HEALTHY);
  }

  @Test
  void ejectsNoEndpointWithoutRules() {
    LoadBalancer balancer = balancer(4, OutlierRules.none());
    failing.add("a");

    traffic(balancer, 20);

    assertThat(unhealthy(balancer)).isZero();
  }

  private LoadBalancer balancer(int endpoints, OutlierRules rules) {
    List<Endpoint> list = new ArrayList<>();
    for (int i = 0; i < endpoints; i++) {
      list.add(Endpoint.of(Character.toString('a' + i), "10.0.0." + i, 80));
    }
    return LoadBalancer.builder()
        .source(EndpointSource.fixed(list))
        .policy(Policies.roundRobin())
        .random(() -> () -> 0)
        .outliers(rules)
        .ticker(time)
        .build();
  }

  private void call(LoadBalancer balancer, String id, int times, Outcome outcome) {
    for (int i = 0; i < times; i++) {
      balancer.lease(0, endpoint -> endpoint.id().equals(id)).close(outcome);
    }
  }

  /** A hundred calls a second. */
  private void traffic(LoadBalancer balancer, int seconds) {
    for (int i = 0; i < 100 * seconds; i++) {
      Lease lease = balancer.lease();
      time.advance(Duration.ofMillis(10));
      lease.close(failing.contains(lease.endpoint().id()) ? Outcome.FAILURE : Outcome.SUCCESS);
    }
  }

  private long secondsUntilOnTrial(LoadBalancer balancer) {
    Member a = balancer.snapshot().member(0);
    assertThat(a.health()).isEqualTo(HealthState.UNHEALTHY);
    long start = time.getAsLong();
    while (!a.isOnTrial()) {
      time.advance(Duration.ofMillis(100));
      balancer.lease(0, endpoint -> endpoint.id().equals("b")).close(Outcome.NONE);
    }
    return Math.round((time.getAsLong() - start) / 1e9);
  }

  private static long unhealthy(LoadBalancer balancer) {
    return balancer.snapshot().members().stream()
        .filter(member -> member.health() == HealthState.UNHEALTHY)
        .count();
  }
}
