package io.ashlar.examples.microblog.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.kv.NodeState;
import io.ashlar.raft.NodeStatus;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HealthTest {
  @ParameterizedTest
  @CsvSource(
      useHeadersInDisplayName = true,
      textBlock =
          """
          leader, member, failed, store,       alive, serves, ready
          n2,     true,   false,  SERVING,     true,  true,   true
          n2,     true,   false,  CATCHING_UP, true,  true,   false
          n2,     false,  false,  SERVING,     true,  true,   false
                , true,   false,  SERVING,     true,  false,  false
          n2,     true,   true,   SERVING,     false, false,  false
          n2,     true,   false,  FAILED,      false, false,  false
          """)
  void eachProbeIsStricterThanTheOneBefore(
      String leader,
      boolean isMemberReady,
      boolean hasFailed,
      NodeState store,
      boolean isAlive,
      boolean canServe,
      boolean isReady) {
    NodeStatus member = new NodeStatus(1, false, Optional.ofNullable(leader), 1, 1, 1, true, 1);

    Health health = new Health(member, hasFailed, isMemberReady, store, store == NodeState.SERVING);

    assertThat(List.of(health.isAlive(), health.canServe(), health.isReady()))
        .containsExactly(isAlive, canServe, isReady);
  }
}
