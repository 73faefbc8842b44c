package io.ashlar.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.network.Cluster;
import io.ashlar.testkit.process.FreePorts;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class TypedQueryTest {
  private static final CommandTypes<Long, Long> TYPES = CommandTypes.of(Long.class, Long.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final String member = "alpha=localhost:" + FreePorts.next();

  private static class Sum extends TypedStateMachine<Long, Long> {
    long sum;

    Sum() {
      super(TYPES);
    }

    @Override
    protected Long execute(long index, Long summand) {
      sum += summand;
      return sum;
    }
  }

  private RaftNode start(Sum state) {
    return RaftNode.builder(Cluster.of("alpha", member))
        .inMemory()
        .stateMachine(state)
        .timeout(TIMEOUT)
        .serveClients()
        .build();
  }

  @Test
  void outsideClientReadsWithoutChangingTheState() {
    Sum state =
        new Sum() {
          @Override
          protected Long read(Long factor) {
            return sum * factor;
          }
        };
    try (RaftNode node = start(state);
        RaftClient client = RaftClient.builder(Cluster.ofClient(member)).timeout(TIMEOUT).build()) {
      node.client().call(TYPES, 7L);

      assertThat(client.query(TYPES, 2L)).isEqualTo(14);
      assertThat(client.queryAsync(TYPES, 3L).join()).isEqualTo(21);
      assertThat(client.call(TYPES, 1L)).isEqualTo(8);
    }
  }

  @Test
  void queryOfAStateMachineWithoutReadFailsAndNamesTheMethod() {
    try (RaftNode node = start(new Sum())) {
      assertThatThrownBy(() -> node.client().query(TYPES, 2L))
          .hasMessageContaining("override read");

      assertThat(node.client().call(TYPES, 1L)).isEqualTo(1);
    }
  }
}
