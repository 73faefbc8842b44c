package io.ashlar.loadbalancer.policy;

import static io.ashlar.loadbalancer.hash.Keys.members;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.loadbalancer.hash.HashRing;
import io.ashlar.loadbalancer.hash.Murmur3;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class BoundedLoadTest {
  private final HashRing<String> ring = HashRing.of(members(20), 150);

  /** Half of all requests ask for one key; without a bound its owner would have half of them. */
  @Test
  void letsAHotKeySpillOver() {
    BoundedLoad bounded = new BoundedLoad(ring, 1.25);
    SplittableRandom random = new SplittableRandom(1);
    long[] loads = new long[20];
    Deque<Integer> underWay = new ArrayDeque<>();
    int atHome = 0;
    for (int i = 0; i < 100_000; i++) {
      long hash = Murmur3.hash64(random.nextBoolean() ? 0 : random.nextLong());

      int owner = bounded.ownerIndex(hash, index -> loads[index], underWay.size());

      loads[owner]++;
      underWay.add(owner);
      atHome += owner == ring.ownerIndex(hash) ? 1 : 0;
      assertThat(loads[owner]).isLessThanOrEqualTo((long) Math.ceil(1.25 * underWay.size() / 20));
      if (underWay.size() > 200) {
        loads[underWay.remove()]--;
      }
    }
    assertThat(Arrays.stream(loads).sum()).isEqualTo(underWay.size());
    assertThat(atHome).isGreaterThan(30_000);
  }

  @Test
  void stillFindsAnEndpointWhenTheTotalIsOutOfDate() {
    BoundedLoad bounded = new BoundedLoad(ring, 1.25);

    int owner = bounded.ownerIndex(1, index -> index == 13 ? 99 : 100, 0);

    assertThat(owner).isEqualTo(13);
  }

  @Test
  void skipsAnUnavailableEndpoint() {
    BoundedLoad bounded = new BoundedLoad(ring, 1.25);

    assertThat(bounded.ownerIndex(1, index -> index == 5 ? 1_000 : -1, 1_000)).isEqualTo(5);
    assertThat(bounded.ownerIndex(1, index -> -1, 0)).isEqualTo(-1);
  }

  @Test
  void rejectsAnImpossibleBound() {
    assertThatThrownBy(() -> new BoundedLoad(ring, 1)).hasMessageContaining("factor=1.0");
  }
}
