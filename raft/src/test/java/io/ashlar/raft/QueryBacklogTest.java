package io.ashlar.raft;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.testkit.simulation.SimulatedNode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What a client's query may wait for before its member rejects the attempt. */
class QueryBacklogTest {
  private final List<String> executed = new ArrayList<>();

  /** The tasks of alpha's state machine thread, which runs them only when a test says so. */
  private final List<Runnable> heldTasks = new ArrayList<>();

  private boolean isHolding;

  /** The time that queries have taken, which only the held tasks see on their clock. */
  private long queryNanos;

  private boolean isInHeldTask;

  private final VirtualGroup group = new VirtualGroup(this::configure);
  private final RaftClient client = group.node("alpha").client();

  @Test
  void queryKeepsItsPlaceBehindCommands() {
    List<CompletableFuture<byte[]>> calls = queriesAndThenACommand(1);

    group.run(5_000);
    runHeldTasks();

    calls.forEach(group::result);
    assertThat(executed).containsExactly("query", "command");
  }

  @Test
  void queryIsSentAgainBehindASecondOfOtherQueries() {
    List<CompletableFuture<byte[]>> calls = queriesAndThenACommand(5);

    runHeldTasks();

    calls.forEach(group::result);
    assertThat(executed).containsExactly("query", "query", "query", "command", "query", "query");
  }

  private List<CompletableFuture<byte[]>> queriesAndThenACommand(int queries) {
    group.result(client.callAsync(new byte[1]));
    group.run(100);
    executed.clear();
    isHolding = true;
    List<CompletableFuture<byte[]>> calls = new ArrayList<>();
    Stream.generate(() -> client.queryAsync(new byte[1])).limit(queries).forEach(calls::add);
    group.run(100);
    calls.add(client.callAsync("command".getBytes(UTF_8)));
    group.run(100);
    return calls;
  }

  private void runHeldTasks() {
    isHolding = false;
    group
        .simulation
        .node("alpha")
        .executor("state")
        .execute(() -> {
          isInHeldTask = true;
          heldTasks.forEach(Runnable::run);
          isInHeldTask = false;
        });
  }

  private void configure(SimulatedNode node, RaftNodeBuilder builder) {
    if (!node.name().equals("alpha")) {
      builder.stateMachine(StatelessMachine.of((index, command) -> command));
      return;
    }
    Executor stateThread =
        task -> {
          if (isHolding) {
            heldTasks.add(task);
          } else {
            node.executor("state").execute(task);
          }
        };
    builder
        .stateMachine(new Recorder())
        .executors(purpose -> purpose.equals("state") ? stateThread : node.executor(purpose))
        .ticker(() -> node.clock().ticker().getAsLong() + (isInHeldTask ? queryNanos : 0));
  }

  private final class Recorder implements StatelessMachine {
    @Override
    public byte[] apply(long index, byte[] command) {
      executed.add(new String(command, UTF_8));
      return command;
    }

    @Override
    public byte[] query(byte[] query) {
      executed.add("query");
      queryNanos += MILLISECONDS.toNanos(400);
      return query;
    }
  }
}
