package io.ashlar.examples.simulators.balancing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.ashlar.loadbalancer.hash.HashRing;
import io.ashlar.loadbalancer.hash.KeyOwner;
import io.ashlar.loadbalancer.hash.MaglevTable;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RingAnalyzerTest {

  @Test
  void measuresSharesAgainstWeights() {
    MaglevTable<String> table =
        MaglevTable.of(List.of(member("a", 1), member("b", 3), member("none", 0)), 65_537);

    KeyDistribution balance = RingAnalyzer.balance(table);

    assertThat(balance.share(1)).isCloseTo(0.75, within(0.001));
    assertThat(balance.deviation()).isLessThan(0.001);
  }

  @Test
  void reportsWhichKeysMoveBetweenMembers() {
    List<KeyOwner<String>> members = members(10);
    HashRing<String> all = HashRing.of(members, 150);
    HashRing<String> others = HashRing.of(without(members, "n3"), 150);
    double share = RingAnalyzer.balance(all).share(3);

    KeyMovement leave = RingAnalyzer.migration(all, others);
    KeyMovement join = RingAnalyzer.migration(others, all);

    assertThat(leave.moved()).isCloseTo(share, within(1e-9));
    assertThat(leave.movedNeedlessly()).isZero();
    assertThat(leave.share("n3", "n4")).isBetween(0.001, share);
    assertThat(leave.share("n5", "n4")).isZero();
    assertThat(join.moved()).isCloseTo(share, within(1e-9));
    assertThat(join.movedNeedlessly()).isZero();
    assertThatThrownBy(() -> leave.share("n1", "n3")).hasMessageContaining("id=n3 is not among");
  }

  /** Numbering members and taking the rest of a division is what all this is not. */
  @Test
  void detectsUnnecessaryKeyMovement() {
    List<KeyOwner<String>> members = members(10);

    KeyMovement migration =
        RingAnalyzer.migration(
            MaglevTable.of(members, 11), MaglevTable.of(without(members, "n0"), 11));

    assertThat(migration.movedNeedlessly()).isPositive().isLessThan(migration.moved());
  }

  private static KeyOwner<String> member(String id, double weight) {
    return new KeyOwner<>(id, weight, id);
  }

  private static List<KeyOwner<String>> members(int count) {
    return IntStream.range(0, count).mapToObj(i -> member("n" + i, 1)).toList();
  }

  private static List<KeyOwner<String>> without(List<KeyOwner<String>> members, String id) {
    return members.stream().filter(member -> !member.id().equals(id)).toList();
  }
}
