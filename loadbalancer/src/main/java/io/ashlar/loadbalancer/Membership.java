package io.ashlar.loadbalancer;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The members of a balancer. Not thread-safe: guarded by the balancer's lock.
 *
 * <p>A member that is no longer listed is remembered while it has running calls. So an endpoint
 * that disappears for a moment, because a registry has a problem, returns with the correct count.
 */
final class Membership {
  private final Function<Endpoint, Member> newMember;

  /** By endpoint id: the listed members, and those that have left but still have running calls. */
  private final Map<String, Member> known = new HashMap<>();

  private List<Endpoint> endpoints = List.of();
  private List<Member> members = List.of();
  private Map<String, Integer> indices = Map.of();
  private long topology;

  Membership(Function<Endpoint, Member> newMember) {
    this.newMember = newMember;
  }

  /** Returns whether the list has changed. Copies it, because its source may reuse it. */
  boolean update(List<Endpoint> listed) {
    List<Endpoint> latest = List.copyOf(listed);
    if (latest.equals(endpoints)) {
      return false;
    }
    requireDistinctIds(latest);
    forgetDeparted(); // Their calls may have ended since the last update.
    members = latest.stream().map(this::updateOrCreateMember).toList();
    indices =
        IntStream.range(0, latest.size())
            .boxed()
            .collect(Collectors.toMap(index -> latest.get(index).id(), index -> index));
    if (!topologyKey(latest).equals(topologyKey(endpoints))) {
      topology++;
    }
    endpoints = latest;
    forgetDeparted();
    return true;
  }

  private void forgetDeparted() {
    Set<Member> present = Set.copyOf(members);
    known.values().removeIf(member -> !present.contains(member) && member.inFlight() == 0);
  }

  /** Replaces all members with new ones, which inherit drains and failed probes. */
  void renew() {
    members = members.stream().map(this::successor).toList();
    known.clear();
    members.forEach(member -> known.put(member.endpoint().id(), member));
    topology++;
  }

  private Member successor(Member member) {
    Member next = newMember.apply(member.endpoint());
    for (HealthReason reason : List.of(HealthReason.DRAINED, HealthReason.PROBE_FAILED)) {
      if (member.has(reason)) {
        next.raise(reason);
      }
    }
    return next;
  }

  static void requireDistinctIds(List<Endpoint> endpoints) {
    Set<String> ids = new HashSet<>();
    for (Endpoint endpoint : endpoints) {
      if (!ids.add(endpoint.id())) {
        throw new IllegalArgumentException("two endpoints have the id " + endpoint.id());
      }
    }
  }

  /** A new server under a known id starts with new counts, but a drain belongs to the id. */
  private Member updateOrCreateMember(Endpoint endpoint) {
    Member member = known.get(endpoint.id());
    if (member == null || !isSameServer(member.endpoint().address(), endpoint.address())) {
      Member next = newMember.apply(endpoint);
      if (member != null && member.has(HealthReason.DRAINED)) {
        next.raise(HealthReason.DRAINED);
      }
      known.put(endpoint.id(), next);
      member = next;
    }
    member.setEndpoint(endpoint);
    return member;
  }

  /** Compares host names if one of the addresses is not resolved yet. */
  private static boolean isSameServer(InetSocketAddress one, InetSocketAddress other) {
    return one.isUnresolved() == other.isUnresolved()
        ? one.equals(other)
        : one.getPort() == other.getPort()
            && one.getHostString().equalsIgnoreCase(other.getHostString());
  }

  /** Returns everything on which tables of all members depend. */
  private static List<Object> topologyKey(List<Endpoint> endpoints) {
    List<Object> topologyKey = new ArrayList<>();
    for (Endpoint endpoint : endpoints) {
      topologyKey.addAll(Arrays.asList(endpoint.id(), endpoint.address(), endpoint.weight()));
    }
    return topologyKey;
  }

  /** Returns the members in the order of the source. */
  List<Member> members() {
    return members;
  }

  /** Returns the positions of the members by id. The map never changes. */
  Map<String, Integer> indices() {
    return indices;
  }

  /** Returns the number for {@link ClusterSnapshot#topology()}. */
  long topology() {
    return topology;
  }

  Member member(String id) {
    Integer index = indices.get(id);
    if (index == null) {
      throw new IllegalArgumentException("there is no endpoint " + id);
    }
    return members.get(index);
  }
}
