package io.ashlar.raft;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.network.Cluster;
import io.ashlar.raft.engine.NoState;
import io.ashlar.testkit.process.FreePorts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TypedQueryTest {
  private static final CommandTypes<Long, Long> COMMANDS = CommandTypes.of(Long.class, Long.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final String member = "alpha=localhost:" + FreePorts.next();

  // snippet: queries
  public record Times(long factor) {}

  static final QueryTypes<Times, Long> QUERIES = QueryTypes.of(Times.class, Long.class);

  static final class Sum extends QueryableStateMachine<Long, Long, Times, Long> {
    public record State(long sum) {}

    private long sum;

    Sum() {
      super(COMMANDS, QUERIES);
    }

    @Override
    protected Long execute(long index, Long summand) {
      sum += summand;
      return sum;
    }

    @Override
    protected Long read(Times query) {
      return sum * query.factor();
    }

    @Override
    protected Snapshotter snapshotter() {
      return Snapshotter.ofValue(State.class, () -> new State(sum), saved -> sum = saved.sum());
    }
  }

  // end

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
    try (RaftNode node = start(new Sum());
        RaftClient client = RaftClient.builder(Cluster.ofClient(member)).timeout(TIMEOUT).build()) {
      node.client().call(COMMANDS, 7L);

      assertThat(client.query(QUERIES, new Times(2))).isEqualTo(14);
      assertThat(client.queryAsync(QUERIES, new Times(3)).join()).isEqualTo(21);
      assertThat(client.call(COMMANDS, 1L)).isEqualTo(8);
    }
  }

  @Test
  void queryOfAStateMachineWithoutQueriesFailsAndNamesTheClassToExtend() {
    StateMachine echo =
        new TypedStateMachine<>(COMMANDS) {
          @Override
          protected Snapshotter snapshotter() {
            return new NoState();
          }

          @Override
          protected Long execute(long index, Long command) {
            return command;
          }
        };
    try (RaftNode node = start(echo)) {
      assertThatThrownBy(() -> node.client().query(QUERIES, new Times(2)))
          .hasMessageContaining("extend QueryableStateMachine");

      assertThat(node.client().call(COMMANDS, 1L)).isEqualTo(1);
    }
  }

  /** A query that is passed to call() would stop all members, and again after every restart. */
  @Test
  void queryInPlaceOfACommandDoesNotCompileNorTheReverse(@TempDir Path folder) throws IOException {
    List<String> mistakes =
        List.of(
            "client.call(commands, query);",
            "client.call(queries, query);",
            "client.callAsync(commands, query);",
            "client.callAsync(queries, query);",
            "commands.encodeCommand(query);",
            "client.query(queries, command);",
            "client.query(commands, command);",
            "client.queryAsync(queries, command);",
            "client.queryAsync(commands, command);");
    List<String> lines = new ArrayList<>(mistakes);
    lines.add(
        0,
        "import io.ashlar.raft.*; class Use { void use(RaftClient client, Long command,"
            + " String query, CommandTypes<Long, Long> commands, QueryTypes<String, Long> queries)"
            + " { client.call(commands, command); client.query(queries, query);");
    lines.add("}}");
    Path source = Files.write(folder.resolve("Use.java"), lines);
    ByteArrayOutputStream errors = new ByteArrayOutputStream();

    ToolProvider.getSystemJavaCompiler().run(null, null, errors, "-proc:none", source.toString());

    assertThat(errors.toString(UTF_8)).contains(mistakes).doesNotContain("Use.java:1:");
  }

  @Test
  void oneTypeForCommandsAndQueriesIsRejected() {
    assertThatThrownBy(() ->
            new QueryableStateMachine<>(COMMANDS, QueryTypes.of(Long.class, Long.class)) {
              @Override
              protected Snapshotter snapshotter() {
                return new NoState();
              }

              @Override
              protected Long execute(long index, Long command) {
                return command;
              }

              @Override
              protected Long read(Long query) {
                return query;
              }
            })
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("give queries a type of their own");
  }

  @Test
  void leaderRejectsAQueryThatIsDeclaredAsACommand() {
    CommandTypes<Times, Long> wrong = CommandTypes.of(Times.class, Long.class);
    try (RaftNode node = start(new Sum())) {
      assertThatThrownBy(() -> node.client().call(wrong, new Times(2)))
          .isInstanceOf(IllegalArgumentException.class);

      assertThat(node.client().call(COMMANDS, 1L)).isEqualTo(1);
    }
  }

  /**
   * Fails if a result with half of an emoji stops all members, which it would do again after every
   * restart.
   */
  @Test
  void resultThatCannotBeEncodedFailsOnlyItsCall() {
    CommandTypes<String, String> texts = CommandTypes.of(String.class, String.class);
    StateMachine initials =
        new TypedStateMachine<>(texts) {
          @Override
          protected Snapshotter snapshotter() {
            return new NoState();
          }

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

  /**
   * A state machine may return its own array. Fails if the next command then changes the earlier
   * results.
   */
  @Test
  void resultsDoNotChangeWithTheArrayOfTheStateMachine() {
    StateMachine register =
        new StatelessMachine() {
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
