package io.ashlar.loadbalancer;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;

/**
 * The reason why a call goes to an endpoint, and the state of all endpoints at that moment. {@link
 * #toString} returns a human-readable table.
 *
 * <p>Later releases may add components, so use the accessors rather than a constructor or a record
 * pattern.
 *
 * @param endpoint the chosen endpoint
 * @param policy the name of the policy
 * @param reason the reason in words
 * @param panic whether health is ignored
 * @param candidates all endpoints, in the order of the source
 */
public record PickExplanation(
    Endpoint endpoint, String policy, String reason, boolean panic, List<Candidate> candidates) {
  /**
   * The state of an endpoint at the moment of the choice.
   *
   * @param endpoint the endpoint
   * @param health the state that results from all reasons
   * @param reasons why the endpoint is not healthy; empty if it is
   * @param available whether it could be picked
   * @param weight its current weight, reduced during a slow start
   * @param inFlight running calls
   * @param latencyNanos the expected duration of a call
   */
  public record Candidate(
      Endpoint endpoint,
      HealthState health,
      Set<HealthReason> reasons,
      boolean available,
      double weight,
      int inFlight,
      double latencyNanos) {}

  static PickExplanation of(RoutingSnapshot view, int index) {
    ClusterSnapshot snapshot = view.snapshot();
    List<Candidate> candidates = new ArrayList<>();
    for (int i = 0; i < snapshot.size(); i++) {
      candidates.add(candidate(snapshot, i));
    }
    return new PickExplanation(
        snapshot.member(index).endpoint(),
        view.policy(),
        view.picker().reason(index),
        snapshot.isPanic(),
        List.copyOf(candidates));
  }

  private static Candidate candidate(ClusterSnapshot snapshot, int index) {
    Member member = snapshot.member(index);
    Set<HealthReason> reasons = new TreeSet<>();
    for (HealthReason reason : HealthReason.values()) {
      if (member.has(reason)) {
        reasons.add(reason);
      }
    }
    return new Candidate(
        member.endpoint(),
        member.health(),
        reasons,
        snapshot.isAvailable(index),
        snapshot.weight(index) / (double) ClusterSnapshot.WEIGHT_UNIT,
        member.inFlight(),
        member.latencyNanos());
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder();
    text.append(endpoint.id()).append(" by ").append(policy).append(": ").append(reason);
    text.append(panic ? " (panic: health is ignored)\n" : "\n");
    for (Candidate candidate : candidates) {
      text.append(
          String.format(
              Locale.ROOT,
              "%s %-12s %-9s weight %-6.2f in flight %-4d latency %8.2f ms %s%n",
              candidate.endpoint.equals(endpoint) ? ">" : " ",
              candidate.endpoint.id(),
              candidate.health,
              candidate.weight,
              candidate.inFlight,
              candidate.latencyNanos / 1e6,
              candidate.reasons.isEmpty() ? "" : candidate.reasons));
    }
    return text.toString();
  }
}
