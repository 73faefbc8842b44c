package io.ashlar.loadbalancer.hash;

import static io.ashlar.loadbalancer.hash.Keys.hashes;
import static io.ashlar.loadbalancer.hash.Keys.member;
import static io.ashlar.loadbalancer.hash.Keys.members;
import static io.ashlar.loadbalancer.hash.Keys.movedNeedlessly;
import static io.ashlar.loadbalancer.hash.Keys.without;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MaglevTableTest {

  @Test
  void slotCountsDifferByAtMostOne() {
    int[] slots = slots(MaglevTable.of(members(100), 65_537), 65_537);

    assertThat(Arrays.stream(slots).min()).hasValue(655);
    assertThat(Arrays.stream(slots).max()).hasValue(656);
  }

  @Test
  void assignsSlotsByWeight() {
    List<KeyOwner<String>> members =
        List.of(member("a", 1), member("b", 2), member("c", 0.5), member("d", 3));

    int[] slots = slots(MaglevTable.of(members, 65_537), 65_537);

    for (int i = 0; i < slots.length; i++) {
      assertThat((double) slots[i])
          .isBetween(
              65_537 * members.get(i).weight() / 6.5 - 3,
              65_537 * members.get(i).weight() / 6.5 + 3);
    }
  }

  /** One hash in the middle of each slot. */
  private static int[] slots(MaglevTable<String> table, int size) {
    int[] counts = new int[table.members().size()];
    for (long slot = 0; slot < size; slot++) {
      long middle = ((slot << 32) + (1L << 31)) / size;
      counts[table.ownerIndex(middle << 32)]++;
    }
    return counts;
  }

  @Test
  void movesFewKeysNeedlessly() {
    List<KeyOwner<String>> members = members(100);
    long[] keys = hashes(200_000, 1);
    MaglevTable<String> before = MaglevTable.of(members, 65_537);

    for (String left : List.of("n0", "n50", "n99")) {
      MaglevTable<String> after = MaglevTable.of(without(members, left), 65_537);
      assertThat(movedNeedlessly(before, after, left, keys) / 200_000.0).isLessThan(0.007);
    }
  }

  @Test
  void placementDoesNotDependOnMemberOrder() {
    List<KeyOwner<String>> shuffled = new ArrayList<>(members(30));
    Collections.shuffle(shuffled, new Random(3));

    MaglevTable<String> one = MaglevTable.of(members(30), 4_099);
    MaglevTable<String> other = MaglevTable.of(shuffled, 4_099);

    for (long hash : hashes(10_000, 3)) {
      assertThat(one.owner(hash)).isEqualTo(other.owner(hash));
    }
  }

  @Test
  void skipsAnUnavailableMemberWithoutMovingOtherKeys() {
    MaglevTable<String> table = MaglevTable.of(members(5), 521);

    for (long hash : hashes(10_000, 4)) {
      int owner = table.ownerIndex(hash);
      int now = table.ownerIndex(hash, index -> index != 2);
      assertThat(now).isNotEqualTo(2);
      assertThat(owner == 2 || owner == now).isTrue();
      assertThat(table.ownerIndex(hash, index -> index == 4)).isEqualTo(4);
      assertThat(table.ownerIndex(hash, index -> false)).isEqualTo(-1);
    }
  }

  @Test
  void acceptsTheSmallestTableSize() {
    assertThat(slots(MaglevTable.of(members(2), 2), 2)).containsExactly(1, 1);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 7, 65_536, 100_000_007})
  void rejectsATableThatIsTooSmallTooLargeOrNotPrime(int slots) {
    assertThatThrownBy(() -> MaglevTable.of(members(10), slots))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("slots=" + slots);
  }
}
