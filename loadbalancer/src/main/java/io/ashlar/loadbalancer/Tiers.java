package io.ashlar.loadbalancer;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Decides which members serve calls, from their priority, zone and health.
 *
 * <p>A <em>tier</em> consists of the members that have the same priority and are either all inside
 * or all outside the caller's zone. Tiers are ordered by priority, and within a priority the
 * caller's zone comes first. They are added in that order until at least half of the included
 * members are healthy, and the healthy ones serve. If no member is healthy, the balancer is in
 * <em>panic mode</em> and ignores health, because the checks themselves may be at fault. Drained
 * members and those without a weight never serve, and count as unhealthy.
 *
 * @param serving the indices of the members that the policy gets, ascending
 * @param standbys the healthy members of the remaining tiers, in order, for calls that no serving
 *     member can take
 * @param ejected the members of each tier that are unhealthy only because they are ejected, for
 *     calls that no healthy member can take
 * @param isPanic whether health is ignored
 */
record Tiers(
    List<Integer> serving,
    List<List<Integer>> standbys,
    List<List<Integer>> ejected,
    boolean isPanic) {
  static final Tiers EMPTY = new Tiers(List.of(), List.of(), List.of(), /* isPanic= */ false);

  /**
   * Divides the members into serving members, standbys and ejected members.
   *
   * @param zone the caller's zone; empty if zones do not matter
   */
  static Tiers of(List<Member> members, String zone) {
    Map<Long, List<Integer>> tiers = new TreeMap<>();
    for (int index = 0; index < members.size(); index++) {
      tiers
          .computeIfAbsent(rank(members.get(index).endpoint(), zone), rank -> new ArrayList<>())
          .add(index);
    }
    List<Integer> serving = new ArrayList<>();
    List<List<Integer>> standbys = new ArrayList<>();
    List<List<Integer>> ejected = new ArrayList<>();
    int included = 0;
    for (List<Integer> tier : tiers.values()) {
      List<Integer> healthy =
          tier.stream().filter(index -> members.get(index).isHealthy()).toList();
      if (serving.isEmpty() || 2 * serving.size() < included) {
        serving.addAll(healthy);
        included += tier.size();
      } else {
        standbys.add(healthy);
      }
      ejected.add(tier.stream().filter(index -> members.get(index).isOnlyEjected()).toList());
    }
    if (serving.isEmpty()) {
      List<Integer> all =
          IntStream.range(0, members.size())
              .filter(index -> members.get(index).mayServe())
              .boxed()
              .toList();
      return new Tiers(all, List.of(), List.of(), !all.isEmpty());
    }
    return new Tiers(
        serving.stream().sorted().toList(),
        List.copyOf(standbys),
        List.copyOf(ejected),
        /* isPanic= */ false);
  }

  /** Returns the position of an endpoint's tier. Lower ranks are preferred. */
  static long rank(Endpoint endpoint, String zone) {
    boolean isNear = zone.isEmpty() || zone.equals(endpoint.zone());
    return 2L * endpoint.priority() + (isNear ? 0 : 1);
  }
}
