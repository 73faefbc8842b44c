package io.ashlar.loadbalancer.policy;

import io.ashlar.loadbalancer.Lease;
import io.ashlar.loadbalancer.LoadBalancer;
import io.ashlar.loadbalancer.LoadBalancerBuilder;
import io.ashlar.loadbalancer.VirtualTime;
import io.ashlar.resilience.Outcome;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/** Calls in virtual time to a balancer whose chance comes from a seed. */
final class Calls {
  final VirtualTime time = new VirtualTime();
  final LoadBalancer balancer;
  private final Map<String, Integer> counts = new HashMap<>();
  private int total;

  Calls(String policy, Consumer<LoadBalancerBuilder> options) {
    SplittableRandom random = new SplittableRandom(5);
    LoadBalancerBuilder builder =
        LoadBalancer.builder()
            .policy(Policies.named(policy))
            .withoutBreaker()
            .ticker(time)
            .random(() -> random);
    options.accept(builder);
    this.balancer = builder.build();
  }

  /** One call after the other; each takes as long as its endpoint says. */
  Calls oneByOne(int number, Map<String, Integer> millis) {
    for (int i = 0; i < number; i++) {
      Lease lease = begin();
      time.advance(Duration.ofMillis(millis.getOrDefault(lease.endpoint().id(), 1)));
      lease.close(Outcome.SUCCESS);
    }
    return this;
  }

  /** Keeps this many calls in flight: the oldest ends before each new one. */
  Calls together(int atATime, int number) {
    Deque<Lease> open = new ArrayDeque<>();
    for (int i = 0; i < number; i++) {
      if (open.size() == atATime) {
        open.remove().close(Outcome.SUCCESS);
      }
      time.advance(Duration.ofMillis(1));
      open.add(begin());
    }
    open.forEach(lease -> lease.close(Outcome.SUCCESS));
    return this;
  }

  private Lease begin() {
    Lease lease = balancer.lease();
    counts.merge(lease.endpoint().id(), 1, Integer::sum);
    total++;
    return lease;
  }

  /** The part of all calls that an endpoint got since the last {@link #forget}. */
  double share(String id) {
    return counts.getOrDefault(id, 0) / (double) total;
  }

  Calls forget() {
    counts.clear();
    total = 0;
    return this;
  }
}
