package io.ashlar.loadbalancer.hash;

import static io.ashlar.loadbalancer.hash.Keys.hashes;
import static io.ashlar.loadbalancer.hash.Keys.member;
import static io.ashlar.loadbalancer.hash.Keys.members;
import static io.ashlar.loadbalancer.hash.Keys.movedNeedlessly;
import static io.ashlar.loadbalancer.hash.Keys.spread;
import static io.ashlar.loadbalancer.hash.Keys.without;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class AnchorTableTest {

  /** The promise of this placement: ten million keys, and a random one leaves. */
  @Test
  @Tag("ci")
  void hasEqualSharesAndMovesNothingNeedlesslyWhicheverMemberLeaves() {
    long[] keys = hashes(10_000_000, 1);
    List<KeyOwner<String>> members = members(100);
    AnchorTable<String> before = AnchorTable.of(members, 200);

    AnchorTable<String> after = before.with(without(members, "n42"));

    assertThat(spread(before, keys)).isLessThanOrEqualTo(0.01);
    assertThat(spread(after, keys)).isLessThanOrEqualTo(0.01);
    assertThat(movedNeedlessly(before, after, "n42", keys)).isZero();
  }

  @Test
  void keepsBothThroughAnyHistory() {
    SplittableRandom random = new SplittableRandom(2);
    long[] keys = hashes(20_000, 2);
    List<KeyOwner<String>> members = members(20);
    AnchorTable<String> table = AnchorTable.of(members, 40);
    for (int step = 0; step < 200; step++) {
      boolean leave = members.size() > 1 && (members.size() == 40 || random.nextInt(2) == 0);
      String changed = leave ? members.get(random.nextInt(members.size())).id() : "new" + step;
      List<KeyOwner<String>> next = new ArrayList<>(without(members, changed));
      if (!leave) {
        next.add(random.nextInt(next.size() + 1), member(changed, 1));
      }

      AnchorTable<String> after = table.with(next);

      assertThat(movedNeedlessly(table, after, changed, keys)).as("step %d", step).isZero();
      // Chance alone spreads 500 keys by 4 %.
      assertThat(spread(after, keys)).as("step %d", step).isLessThan(0.08);
      members = next;
      table = after;
    }
  }

  @Test
  void givesKeysBackToAnEndpointThatReturnsFirst() {
    List<KeyOwner<String>> members = members(10);
    AnchorTable<String> before = AnchorTable.of(members, 16);

    AnchorTable<String> after = before.with(without(members, "n3")).with(members);

    for (long hash : hashes(10_000, 3)) {
      assertThat(after.owner(hash)).isEqualTo(before.owner(hash));
    }
  }

  @Test
  void allowsReplacingAllMembersTogether() {
    AnchorTable<String> table = AnchorTable.of(members(3), 3).with(List.of(member("new", 1)));

    assertThat(table.owner(1)).isEqualTo("new");
    assertThat(table.ownerIndex(1, index -> true)).isZero();
  }

  @Test
  void rejectsWhatItCannotSeat() {
    assertThatThrownBy(() -> AnchorTable.of(members(3), 2)).hasMessageContaining("members=3");
    assertThatThrownBy(() -> AnchorTable.of(members(3), 0)).hasMessageContaining("capacity=0");
    assertThatThrownBy(() -> AnchorTable.of(List.of(member("a", 1), member("b", 2)), 2))
        .hasMessageContaining("weights=[1.0, 2.0], must be equal");
  }
}
