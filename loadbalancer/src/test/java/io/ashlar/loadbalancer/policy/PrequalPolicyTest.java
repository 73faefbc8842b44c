package io.ashlar.loadbalancer.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.EndpointSource;
import io.ashlar.loadbalancer.Member;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class PrequalPolicyTest {
  private final Map<String, LoadReport> servers = new HashMap<>();
  private int probes;

  private final Calls calls =
      new Calls(
          "prequal",
          builder ->
              builder
                  .source(EndpointSource.fixed(Picks.endpoints(1, 1, 1, 1, 1)))
                  .policy(Policies.prequal(this::probe)));

  private void probe(Endpoint endpoint, Consumer<LoadReport> callback) {
    probes++;
    callback.accept(servers.getOrDefault(endpoint.id(), new LoadReport(5, 10_000_000)));
  }

  @Test
  void takesTheFastestThatIsNotHot() {
    servers.put("a", new LoadReport(4, 2_000_000));
    servers.put("b", new LoadReport(90, 1_000_000)); // faster still, but not for long

    calls.oneByOne(200, Map.of()).forget().oneByOne(1_000, Map.of());

    // Three of five servers are asked for each call, and a response is good for one.
    assertThat(calls.share("a")).isBetween(0.5, 0.7);
    assertThat(calls.share("b")).as("a fifth would be its share").isLessThan(0.05);
    assertThat(probes).isEqualTo(3 * 1_200);
    assertThat(calls.balancer.explain(0).reason()).contains("calls in flight");
  }

  @Test
  void takesTheOneWithTheFewestCallsWhenAllAreHot() {
    servers.put("c", new LoadReport(2, 90_000_000));

    calls.oneByOne(5, Map.of()); // the bound has not moved far from 0

    assertThat(calls.share("c")).isGreaterThan(0.5);
  }

  @Test
  void countsItsOwnCallsSinceTheReport() {
    calls.balancer.setPolicy(Policies.random()); // which does not probe
    Member member = calls.balancer.snapshot().member(0);
    member.report(new LoadReport(3, 1_000_000));
    assertThat(member.reportedInFlight()).isEqualTo(3);

    calls.balancer.lease(0, endpoint -> endpoint.id().equals("a"));
    assertThat(member.reportedInFlight()).isEqualTo(4);

    calls.time.advance(Duration.ofSeconds(2));
    calls.balancer.lease(0, endpoint -> endpoint.id().equals("b"));
    assertThat(member.reportedInFlight()).as("too old").isEqualTo(-1);
    assertThat(member.reportedLatencyNanos()).isEqualTo(-1);
  }
}
