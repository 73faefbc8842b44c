package io.ashlar.loadbalancer;

import java.util.List;
import java.util.stream.IntStream;

/**
 * The members with which a member is compared. Immutable.
 *
 * @param serving a sample of the members among which the policy chooses
 * @param healthy a sample of the healthy members, including backups and other zones
 * @param servingWeight the sum of the weights of all serving endpoints
 * @param zone the balancer's zone; empty if zones do not matter
 */
record PeerGroup(List<Member> serving, List<Member> healthy, long servingWeight, String zone) {
  static final PeerGroup EMPTY = new PeerGroup(List.of(), List.of(), 0, "");

  /** Each bad call visits the sample, so its size must not grow with the cluster. */
  static final int MAX_SAMPLE = 32;

  static PeerGroup of(ClusterSnapshot snapshot, String zone) {
    List<Member> serving =
        IntStream.range(0, snapshot.availableCount())
            .mapToObj(place -> snapshot.member(snapshot.available(place)))
            .toList();
    return new PeerGroup(
        sample(serving),
        sample(snapshot.members().stream().filter(Member::isHealthy).toList()),
        serving.stream().mapToLong(member -> member.endpoint().weight()).sum(),
        zone);
  }

  /** Returns whether a peer is in a later tier than a member, and so could take over from it. */
  boolean isStandbyFor(Member peer, Member member) {
    return Tiers.rank(peer.endpoint(), zone) > Tiers.rank(member.endpoint(), zone);
  }

  /** Returns evenly spaced members, including the first and the last. */
  private static List<Member> sample(List<Member> members) {
    return members.size() <= MAX_SAMPLE
        ? members
        : IntStream.range(0, MAX_SAMPLE)
            .mapToObj(i -> members.get(i * (members.size() - 1) / (MAX_SAMPLE - 1)))
            .toList();
  }
}
