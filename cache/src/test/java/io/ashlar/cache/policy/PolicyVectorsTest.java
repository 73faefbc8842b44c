package io.ashlar.cache.policy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each rule in a few requests one can follow by hand. Begin reading here. */
@Tag("jdk")
class PolicyVectorsTest {

  @Test
  void lruEvictsTheLeastRecentlyUsedEntry() {
    assertThat(new PolicyDriver(PolicyFactory.LRU, 2).request(1, 2, 1, 3, 4).evicted)
        .containsExactly(2L, 1L);
  }

  @Test
  void lfuEvictsTheLeastFrequentlyUsedEntryAndBreaksTiesByRecency() {
    assertThat(new PolicyDriver(PolicyFactory.LFU, 2).request(1, 2, 1, 3, 3, 4).evicted)
        .containsExactly(2L, 1L);
  }

  @Test
  void sieveKeepsAVisitedEntryInPlace() {
    PolicyDriver owner = new PolicyDriver(PolicyFactory.SIEVE, 3).request('A', 'B', 'C', 'A', 'D');

    assertThat(owner.evicted).containsExactly((long) 'B');
    // The hand stands at C; D and then A come after it.
    assertThat(owner.request('E', 'F', 'G').evicted)
        .containsExactly((long) 'B', (long) 'C', (long) 'D', (long) 'E');
  }

  @Test
  void s3FifoKeepsOneHitWondersOutOfTheMainQueue() {
    PolicyDriver owner = new PolicyDriver(PolicyFactory.S3_FIFO, 10);
    for (long key = 1; key <= 20; key++) {
      owner.request(key);
    }

    assertThat(owner.evicted).containsExactly(1L, 2L, 3L, 4L, 5L, 6L, 7L, 8L, 9L, 10L);
    // 5 comes back as a ghost, so it goes to main, and outlives a scan that 11 to 20 do not.
    owner.request(5);
    for (long key = 30; key < 39; key++) {
      owner.request(key);
    }
    assertThat(owner.keys).contains(5L).doesNotContain(11L, 20L);
  }

  @Test
  void arcKeepsReusedEntriesDuringAScan() {
    PolicyDriver owner = new PolicyDriver(PolicyFactory.ARC, 4).request(1, 2, 1, 2);

    owner.request(10, 11, 12, 13, 14, 15, 16);

    assertThat(owner.keys).contains(1L, 2L);
    assertThat(owner.evicted).containsExactly(10L, 11L, 12L, 13L, 14L);
  }

  @Test
  void arcGrowsItsRecencyListOnAGhostHit() {
    PolicyDriver owner = new PolicyDriver(PolicyFactory.ARC, 4).request(1, 2, 1, 2, 10, 11, 12, 13);

    // 10 left too early: it is fetched from the ghosts, and the border moves towards what is new.
    owner.request(10, 11);

    assertThat(owner.keys).contains(10L, 11L);
    ((Arc) owner.policy).verify();
  }

  @Test
  void policiesAndTheirFactoriesPrintTheStandardNames() {
    List<PolicyFactory> factories =
        List.of(
            PolicyFactory.LRU,
            PolicyFactory.LFU,
            PolicyFactory.ARC,
            PolicyFactory.SIEVE,
            PolicyFactory.S3_FIFO);

    assertThat(factories).hasToString("[LRU, LFU, ARC, SIEVE, S3-FIFO]");
    assertThat(factories)
        .allSatisfy(factory -> assertThat(factory).hasToString(factory.create(1).name()));
  }

  @Test
  void lfuReportsViolationsOfTheProtocol() {
    Lfu lfu = new Lfu(1);

    assertThatThrownBy(lfu::evict).hasMessage("nothing to evict");
    lfu.add(0, 0, 1);
    assertThatThrownBy(() -> lfu.use(3)).hasMessage("id=3, is not tracked by this policy");
  }
}
