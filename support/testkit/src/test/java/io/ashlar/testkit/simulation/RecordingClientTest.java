package io.ashlar.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.testkit.history.HistoryRecorder;
import io.ashlar.testkit.history.Operation;
import io.ashlar.testkit.history.Operation.Outcome;
import io.ashlar.testkit.history.RegisterModel.Input;
import io.ashlar.testkit.history.RegisterModel.Write;
import io.ashlar.testkit.history.Reply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RecordingClientTest {
  private final Simulation simulation = Simulation.of(3);
  private final HistoryRecorder<Input<Integer>, Reply<Integer>> recorder =
      HistoryRecorder.timedBy(simulation.ticker());
  private final List<String> asked = new ArrayList<>();

  /** Adds a server that responds, rejects (0), or keeps silent (-1). */
  private void server(String name, int response) {
    simulation.addNode(
        name,
        node ->
            node.onMessage((from, bytes) -> {
              asked.add(name);
              if (response >= 0) {
                int request = Message.of(bytes).at(0);
                node.send(
                    from,
                    new Message(Message.Type.RESPONSE, new int[] {request, response, 0}).bytes());
              }
            }));
  }

  private List<Operation<Input<Integer>, Reply<Integer>>> run(List<String> servers) {
    simulation.addNode(
        "client",
        RecordingClient.of(
                recorder, servers, new ReplicatedRegister.Requests(), r -> new Write<>(1))
            .withTimeout(Duration.ofMillis(300))
            .withPause(Latency.constant(Duration.ofMillis(5))));
    simulation.runFor(Duration.ofSeconds(2));
    return recorder.history().operations();
  }

  @Test
  void triesTheServersInTurnUntilOneAccepts() {
    server("follower", 0);
    server("leader", 1);

    List<Operation<Input<Integer>, Reply<Integer>>> operations = run(List.of("follower", "leader"));

    assertThat(operations).hasSizeGreaterThan(100);
    assertThat(operations.subList(0, 100))
        .allMatch(operation -> operation.outcome() == Outcome.OK && operation.process() == 0);
    assertThat(asked.stream().filter("follower"::equals).count()).isLessThan(2);
  }

  @Test
  void recordsATimeOutAsUnknownAndContinuesAsANewProcess() {
    List<String> servers = List.of("dead 1", "dead 2", "dead 3", "alive");
    servers.forEach(name -> server(name, name.equals("alive") ? 1 : -1));

    List<Operation<Input<Integer>, Reply<Integer>>> operations = run(servers);

    List<Integer> timedOut =
        operations.stream()
            .filter(operation -> operation.outcome() == Outcome.UNKNOWN)
            .limit(operations.get(operations.size() / 2).process())
            .map(Operation::process)
            .toList();
    assertThat(timedOut).isNotEmpty().startsWith(0).doesNotHaveDuplicates();
  }

  @Test
  void ignoresAResponseToAnEarlierIncarnation() {
    simulation.addNode(
        "slow",
        node ->
            node.onMessage((from, bytes) -> {
              byte[] response =
                  new Message(Message.Type.RESPONSE, new int[] {Message.of(bytes).at(0), 1, 0})
                      .bytes();
              node.executor().schedule(() -> node.send(from, response), 200, TimeUnit.MILLISECONDS);
            }));
    SimulatedNode client =
        simulation.addNode(
            "client",
            RecordingClient.of(
                    recorder,
                    List.of("slow"),
                    new ReplicatedRegister.Requests(),
                    random -> new Write<>(1))
                .withPause(Latency.constant(Duration.ofMillis(5))));
    simulation.runFor(Duration.ofMillis(150));
    client.crash(CrashKind.PROCESS_KILL);
    client.restart();
    simulation.runFor(Duration.ofMillis(100));

    assertThat(recorder.history().operations())
        .hasSize(2)
        .allMatch(operation -> operation.outcome() == Outcome.UNKNOWN);
  }

  @Test
  void givesUpWhenEveryServerRejects() {
    server("one", 0);
    server("other", 0);

    assertThat(run(List.of("one", "other"))).hasSize(7).allMatch(o -> o.outcome() != Outcome.OK);
    assertThat(asked).contains("one", "other").hasSizeLessThan(400);
    assertThatIllegalArgumentException()
        .isThrownBy(() ->
            RecordingClient.of(
                recorder, List.of(), new ReplicatedRegister.Requests(), r -> new Write<>(1)));
  }

  /**
   * Fails if a future keeps the exception, because the client would then stop, and its short
   * history would pass.
   */
  @Test
  void exceptionFromTheGeneratorOfOperationsFailsTheRun() {
    server("leader", 1);
    simulation.addNode(
        "client",
        RecordingClient.of(
            recorder,
            List.of("leader"),
            new ReplicatedRegister.Requests(),
            random -> {
              throw new IllegalStateException("no operation");
            }));

    assertThatThrownBy(() -> simulation.runFor(Duration.ofSeconds(2))).hasMessage("no operation");
  }
}
