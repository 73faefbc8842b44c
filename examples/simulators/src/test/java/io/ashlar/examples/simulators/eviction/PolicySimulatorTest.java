package io.ashlar.examples.simulators.eviction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.cache.policy.PolicyFactory;
import org.junit.jupiter.api.Test;

class PolicySimulatorTest {

  @Test
  void countsHitsAndRequests() {
    PolicySimulator lru = new PolicySimulator(PolicyFactory.LRU, 2);
    assertThat(lru.hitRate()).isEqualTo(1.0);

    assertThat(lru.request(1)).isFalse();
    assertThat(lru.request(2)).isFalse();
    assertThat(lru.request(1)).isTrue();
    assertThat(lru.request(3)).isFalse();
    assertThat(lru.request(2)).isFalse();

    assertThat(lru.hits()).isEqualTo(1);
    assertThat(lru.requests()).isEqualTo(5);
    assertThat(lru.hitRate()).isEqualTo(0.2);
  }

  @Test
  void rejectsACapacityItCannotHold() {
    assertThatThrownBy(() -> new PolicySimulator(PolicyFactory.LRU, 0))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("capacity=0, must be from 1 to 2^28");
    assertThatThrownBy(() -> new PolicySimulator(PolicyFactory.LRU, (1 << 28) + 1))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> new PolicySimulator((PolicyFactory) null, 1))
        .isInstanceOf(NullPointerException.class)
        .hasMessage("factory");
  }
}
