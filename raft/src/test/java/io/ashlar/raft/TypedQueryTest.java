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

  private RaftNode start(StateMachine state) {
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

  /** A result with half of an emoji stopped all members, and again after every restart. */
  @Test
  void resultThatCannotBeEncodedFailsOnlyItsCall() {
    CommandTypes<String, String> texts = CommandTypes.of(String.class, String.class);
    StateMachine initials =
        new TypedStateMachine<>(texts) {
          @Override
          protected String execute(long index, String name) {
            return name.substring(0, 1);
          }
        };
    try (RaftNode node = start(initials)) {
      assertThatThrownBy(() -> node.client().call(texts, Character.toString(0x1F600)))
          .isInstanceOf(UnknownOutcomeException.class)
          .hasMessageContainingAll("was applied once", "surrogate");

      assertThat(node.client().call(texts, "Ada")).isEqualTo("A");
    }
  }

  /** A state machine returned its own array, and the next command changed the earlier results. */
  @Test
  void resultsDoNotChangeWithTheArrayOfTheStateMachine() {
    StateMachine register =
        new StateMachine() {
          private final byte[] value = new byte[1];

          @Override
          public byte[] apply(long index, byte[] command) {
            value[0] = command[0];
            return value;
          }

          @Override
          public byte[] query(byte[] query) {
            return value;
          }
        };
    try (RaftNode node = start(register)) {
      byte[] written = node.client().call(new byte[] {1});
      byte[] read = node.client().query(new byte[1]);

      node.client().call(new byte[] {2});

      assertThat(written).containsExactly(1);
      assertThat(read).containsExactly(1);
    }
  }
}
