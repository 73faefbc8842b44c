package io.ashlar.loadbalancer.hash;

import static io.ashlar.loadbalancer.hash.Keys.hashes;
import static io.ashlar.loadbalancer.hash.Keys.member;
import static io.ashlar.loadbalancer.hash.Keys.members;
import static io.ashlar.loadbalancer.hash.Keys.movedNeedlessly;
import static io.ashlar.loadbalancer.hash.Keys.without;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RendezvousTest {

  @Test
  void givesSharesByWeight() {
    List<KeyOwner<String>> members =
        List.of(member("a", 1), member("b", 2), member("c", 0.5), member("d", 6.5));
    Rendezvous<String> placement = Rendezvous.of(members);
    double[] counts = new double[4];

    for (long hash : hashes(400_000, 1)) {
      counts[placement.ownerIndex(hash)] += 1 / 400_000.0;
    }

    // Four standard deviations of chance are 0.003 at most.
    for (int i = 0; i < 4; i++) {
      assertThat(counts[i])
          .isBetween(members.get(i).weight() / 10 - 0.003, members.get(i).weight() / 10 + 0.003);
    }
  }

  @Test
  void movesOnlyKeysOfAnEndpointThatChanges() {
    List<KeyOwner<String>> members = members(20);
    long[] keys = hashes(100_000, 2);
    Rendezvous<String> before = Rendezvous.of(members);
    List<KeyOwner<String>> heavier = new ArrayList<>(without(members, "n3"));
    heavier.add(member("n3", 2));

    assertThat(movedNeedlessly(before, Rendezvous.of(without(members, "n3")), "n3", keys)).isZero();
    assertThat(movedNeedlessly(before, Rendezvous.of(heavier), "n3", keys)).isZero();
  }

  @Test
  void skipsAnUnavailableMemberAsIfItHadLeft() {
    List<KeyOwner<String>> members = members(20);
    Rendezvous<String> all = Rendezvous.of(members);
    Rendezvous<String> others = Rendezvous.of(without(members, "n7"));

    for (long hash : hashes(10_000, 3)) {
      int index = all.ownerIndex(hash, candidate -> candidate != 7);
      assertThat(members.get(index).value()).isEqualTo(others.owner(hash));
    }
    assertThat(all.ownerIndex(1, candidate -> false)).isEqualTo(-1);
  }
}
