package io.ashlar.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.DeadlineExceededException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member holds a poll for two seconds, but the public query must outlast that time. */
class LongPollTest {
  private static final byte[] QUERY = {1};

  /** Responds to a query with the latest command, as soon as there is one. */
  private static final class Mailbox implements StatelessMachine {
    private byte[] latest;

    @Override
    public byte[] apply(long index, byte[] command) {
      latest = command;
      return command;
    }

    @Override
    public Supplier<byte[]> poll(byte[] query) {
      return () -> latest;
    }
  }

  private final VirtualGroup group =
      new VirtualGroup((node, options) -> options.stateMachine(new Mailbox()));
  private final RaftClient client = group.node("alpha").client();

  @ParameterizedTest
  @ValueSource(ints = {5, 500, 2_000, 9_000})
  void queryWaitsForItsResult(int millis) {
    CompletableFuture<byte[]> poll = client.queryAsync(QUERY);
    group.run(millis);
    assertThat(poll).isNotDone();

    group.result(client.callAsync(new byte[] {42}));
    group.run(200);

    assertThat(poll.getNow(null)).containsExactly(42);
  }

  @Test
  void queryWithoutAResultEndsAtTheClientsTimeout() {
    CompletableFuture<byte[]> poll = client.queryAsync(QUERY);

    group.run(9_900);
    assertThat(poll).isNotDone();
    group.run(200);

    assertThatThrownBy(() -> poll.getNow(null))
        .cause()
        .isInstanceOf(DeadlineExceededException.class)
        .hasMessage("the state machine had no result for the query within 10000 ms");
  }

  @Test
  void deadlineThatIsShorterThanOnePollEndsTheQueryInTheSameWay() {
    Deadline deadline = Deadline.after(Duration.ofMillis(500), group.simulation.ticker());
    CompletableFuture<byte[]> poll = deadline.call(() -> client.queryAsync(QUERY));

    group.run(600);

    assertThatThrownBy(() -> poll.getNow(null)).hasCauseInstanceOf(DeadlineExceededException.class);
  }

  @Test
  void queryThatLosesItsGroupReportsTheMissingLeader() {
    CompletableFuture<byte[]> poll = client.queryAsync(QUERY);
    group.run(500);

    group.kill("beta");
    group.kill("gamma");

    assertThatThrownBy(() -> group.result(poll)).hasCauseInstanceOf(NoLeaderException.class);
  }
}
