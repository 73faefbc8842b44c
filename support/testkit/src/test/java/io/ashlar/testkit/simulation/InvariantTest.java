package io.ashlar.testkit.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import io.ashlar.testkit.history.HistoryRecorder;
import io.ashlar.testkit.history.LinearizabilityChecker;
import io.ashlar.testkit.history.RegisterModel;
import io.ashlar.testkit.history.RegisterModel.Input;
import io.ashlar.testkit.history.RegisterModel.Read;
import io.ashlar.testkit.history.RegisterModel.Write;
import io.ashlar.testkit.history.Reply;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A violation is found when it happens, and its report shows the events before it. */
class InvariantTest {
  private static final Duration MINUTE = Duration.ofSeconds(60);

  /** Two nodes that send a growing number to each other every 100 ms. */
  private static int[] count(Simulation simulation) {
    int[] count = {0};
    simulation.addNode("listener", node -> node.onMessage((from, message) -> count[0]++));
    simulation.addNode(
        "speaker",
        node ->
            node.executor()
                .scheduleAtFixedRate(
                    () -> node.send("listener", ("number " + count[0]).getBytes(UTF_8)),
                    100,
                    100,
                    TimeUnit.MILLISECONDS));
    return count;
  }

  @Test
  void aConditionIsCheckedAfterEachEvent() {
    Simulation simulation = Simulation.of(1);
    int[] count = count(simulation);
    simulation.always("fewer than five messages", () -> count[0] < 5);

    assertThatThrownBy(() -> simulation.runFor(MINUTE))
        .isInstanceOf(InvariantViolatedError.class)
        .hasMessageContaining("\"fewer than five messages\" does not hold after PT0.50");
    InvariantViolatedError again =
        catchThrowableOfType(
            InvariantViolatedError.class, () -> simulation.runFor(Duration.ofSeconds(1)));
    assertThat(again.at()).isGreaterThan(Duration.ofMillis(500));
    assertThat(again.invariant()).isEqualTo("fewer than five messages");
  }

  @Test
  void aReportShowsMessagesAsTextAndNotesApartFromThem() {
    SimulationCheck check =
        SimulationCheck.of(simulation -> {
          int[] count = count(simulation);
          simulation.describeMessages(bytes -> new String(bytes, UTF_8));
          simulation.trace().note("the beginning");
          simulation.always("fewer than 300 messages", () -> count[0] < 300);
          simulation.runFor(MINUTE);
        });

    SimulationFailedError found =
        catchThrowableOfType(SimulationFailedError.class, () -> check.check(1));

    assertThat(found.schedule().notes())
        .as("600 messages do not push it out")
        .anyMatch(note -> note.endsWith("the beginning"));
    assertThat(found.schedule().lastEvents())
        .noneMatch(event -> event.contains("the beginning"))
        .anyMatch(event -> event.endsWith("speaker > listener message arrives #300: number 299"));
    assertThat(found.getMessage().lines().count()).isLessThanOrEqualTo(60);
  }

  /** As in the JDK, a future keeps the exception of its task, and a periodic task just stops. */
  @Test
  void aReportShowsExceptionsThatNoCallerHasSeen() {
    SimulationCheck check =
        SimulationCheck.of(simulation -> {
          simulation.addNode(
              "leader",
              node ->
                  node.executor()
                      .scheduleAtFixedRate(
                          () -> {
                            throw new IllegalStateException("no heartbeat");
                          },
                          1,
                          1,
                          TimeUnit.SECONDS));
          simulation.runFor(MINUTE);
          throw new AssertionError("the leader is silent");
        });

    SimulationFailedError found =
        catchThrowableOfType(SimulationFailedError.class, () -> check.check(1));

    assertThat(found.schedule().notes())
        .last(STRING)
        .isEqualTo(
            "1.000000000s  leader: a future keeps java.lang.IllegalStateException: no heartbeat");
  }

  @Test
  void aDescriptionThatFailsDoesNotHideTheReport() {
    Simulation simulation = Simulation.of(1);
    count(simulation);
    simulation.describeMessages(bytes -> {
      throw new IllegalArgumentException("bad");
    });
    simulation.runFor(Duration.ofMillis(150));

    assertThat(simulation.trace().messages(1).get(0))
        .endsWith("8 B, not described: java.lang.IllegalArgumentException: bad");
  }

  @Test
  void reductionPreservesTheViolatedInvariant() {
    SimulationCheck check =
        SimulationCheck.of(simulation -> {
          simulation.addNode("a", node -> {});
          SimulatedNode b = simulation.addNode("b", node -> {});
          simulation.faults().budget(FaultBudget.ofQuorum(5));
          simulation
              .faults()
              .plan(
                  new PlannedFault(
                      FaultKind.PROCESS_KILL,
                      Duration.ofSeconds(1),
                      Duration.ZERO,
                      List.of("b"),
                      0));
          simulation.always("b is up", b::isUp);
          simulation.always("it is early", () -> simulation.elapsed().getSeconds() < 2);
          simulation.executor().schedule(() -> {}, 3, TimeUnit.SECONDS);
          simulation.runFor(MINUTE);
        });

    SimulationFailedError found =
        catchThrowableOfType(SimulationFailedError.class, () -> check.check(1));

    assertThat(found.schedule().faults()).hasSize(1);
    assertThat(found).hasMessageContaining("\"b is up\"");
  }

  /**
   * The register forgets its value after one second, and the history is checked after sixty. Fails
   * if the report shows the events of second 59.
   */
  @Test
  void aViolationOfTheHistoryIsReportedWithTheEventsBeforeIt() {
    SimulationCheck check =
        SimulationCheck.of(simulation -> {
          HistoryRecorder<Input<Integer>, Reply<Integer>> recorder = new HistoryRecorder<>();
          simulation.addNode("store", InvariantTest::forgetfulRegister);
          simulation.addNode(
              "client",
              RecordingClient.of(
                  recorder,
                  List.of("store"),
                  new ReplicatedRegister.Requests(),
                  random -> random.nextInt(50) == 0 ? new Write<>(7) : new Read<>()));
          simulation.faults().budget(FaultBudget.ofQuorum(3));
          simulation
              .faults()
              .plan(
                  new PlannedFault(
                      FaultKind.PROCESS_KILL,
                      Duration.ofSeconds(2),
                      Duration.ofMillis(50),
                      List.of("store"),
                      0));
          simulation.runFor(MINUTE);
          LinearizabilityChecker.ofDefaults(new RegisterModel<>(0))
              .assertLinearizable(recorder.history());
        });

    SimulationFailedError found =
        catchThrowableOfType(SimulationFailedError.class, () -> check.check(1));

    assertThat(found.schedule().faults()).hasSize(1);
    assertThat(found.schedule().lastEvents())
        .isNotEmpty()
        .allMatch(event -> event.matches("[12]\\..*"));
    assertThat(found.schedule().notes()).anyMatch(note -> note.contains("fault: PROCESS_KILL"));
    assertThat(found.getMessage())
        .startsWith("NotLinearizableError: not linearizable")
        .containsPattern("read -> 0, which would be 7\nyet by now this one had returned");
  }

  private static void forgetfulRegister(SimulatedNode node) {
    int[] value = {0};
    node.onMessage((from, bytes) -> {
      Message request = Message.of(bytes);
      value[0] = request.at(1) == 0 ? value[0] : request.at(1);
      node.send(
          from, new Message(Message.Type.RESPONSE, new int[] {request.at(0), 1, value[0]}).bytes());
    });
  }
}
