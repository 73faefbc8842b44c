package io.ashlar.storage.lsm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.history.HistoryRecorder;
import io.ashlar.testkit.history.LinearizabilityChecker;
import io.ashlar.testkit.history.RegisterModel;
import io.ashlar.testkit.history.RegisterModel.Input;
import io.ashlar.testkit.history.RegisterModel.Read;
import io.ashlar.testkit.history.RegisterModel.Write;
import io.ashlar.testkit.history.Reply;
import io.ashlar.testkit.simulation.FaultBudget;
import io.ashlar.testkit.simulation.FaultKind;
import io.ashlar.testkit.simulation.LinkConditions;
import io.ashlar.testkit.simulation.RecordingClient;
import io.ashlar.testkit.simulation.SimulatedNode;
import io.ashlar.testkit.simulation.Simulation;
import io.ashlar.testkit.simulation.SimulationCheck;
import io.ashlar.testkit.simulation.SimulationResult;
import io.ashlar.testkit.simulation.Swarm;
import io.ashlar.testkit.simulation.SweepResult;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A store on a simulated node: the foundation of every protocol that keeps its state in one. */
@Tag("long")
class SimulatedNodeTest {
  private static final Duration TIME = Duration.ofSeconds(30);
  private static final byte[] KEY = "register".getBytes(UTF_8);

  /**
   * Opens a store that follows the node's clock. Nothing on a simulated node may wait for another
   * task, so flushes and compactions run on the calling thread.
   */
  private static LsmStore open(SimulatedNode node, int memTableBytes) {
    LsmOptions options =
        Buffered.options()
            .executor(Runnable::run)
            .clock(node.clock())
            .ticker(node.clock().ticker())
            .random(node.random())
            .memTableBytes(memTableBytes)
            .memoryBytes(32 << 20)
            .build();
    return LsmStore.open(node.fileSystem().getPath("/db"), options);
  }

  /** Two numbers: that of the request, and a value to write or 0 to read. */
  private static byte[] message(int request, int value) {
    return ByteBuffer.allocate(8).putInt(request).putInt(value).array();
  }

  private static final class Requests
      implements RecordingClient.Protocol<Input<Integer>, Reply<Integer>> {
    private int lastWrite;

    @Override
    public byte[] request(int number, Input<Integer> input) {
      int value = input instanceof Write<Integer> write ? write.value() : 0;
      lastWrite = value == 0 ? lastWrite : number;
      return message(number, value);
    }

    @Override
    public RecordingClient.Response<Reply<Integer>> response(byte[] bytes) {
      ByteBuffer message = ByteBuffer.wrap(bytes);
      int number = message.getInt();
      return new RecordingClient.Response<>(
          number, number == lastWrite ? Reply.done() : Reply.value(message.getInt()));
    }
  }

  private static void survives(Simulation simulation, WriteOptions writeOptions) {
    simulation.addNode(
        "store",
        node -> {
          LsmStore store = open(node, 1 << 12);
          node.onMessage((from, bytes) -> {
            ByteBuffer message = ByteBuffer.wrap(bytes);
            int request = message.getInt();
            int value = message.getInt();
            if (value != 0) {
              store.write(new WriteBatch().put(KEY, message(0, value)), writeOptions);
            }
            byte[] stored = store.get(KEY);
            int read = stored == null ? 0 : ByteBuffer.wrap(stored).getInt(4);
            node.send(from, message(request, read));
          });
        });
    HistoryRecorder<Input<Integer>, Reply<Integer>> recorder = new HistoryRecorder<>();
    int[] written = {0};
    simulation.addNode(
        "client",
        RecordingClient.of(
                recorder,
                List.of("store"),
                new Requests(),
                random -> random.nextBoolean() ? new Read<>() : new Write<>(++written[0]))
            .withTimeout(Duration.ofMillis(50)));
    simulation.faults().targets(List.of("store")).budget(FaultBudget.ofQuorum(3));
    simulation
        .faults()
        .unleash(
            new Swarm(
                LinkConditions.ofDefaults(),
                Map.of(
                    FaultKind.POWER_LOSS, Duration.ofMillis(500),
                    FaultKind.POWER_LOSS_AT_OPERATION, Duration.ofSeconds(2),
                    FaultKind.KILL_AT_OPERATION, Duration.ofSeconds(2))),
            TIME);
    simulation.runFor(TIME);

    assertThat(recorder.history().size()).isGreaterThan(500);
    LinearizabilityChecker.ofDefaults(new RegisterModel<>(0))
        .assertLinearizable(recorder.history());
  }

  private static SimulationCheck check(WriteOptions options) {
    return SimulationCheck.of(simulation -> survives(simulation, options))
        .withOptions(builder -> builder.disk(node -> CrashFileSystem.create()));
  }

  @Test
  void losesNoSyncedWriteWhenTheNodeLosesPower() {
    SweepResult result = check(WriteOptions.sync()).sweep(1, 3);

    System.out.println(result);
    assertThat(result.faultCounts().get(FaultKind.POWER_LOSS)).isGreaterThan(50);
  }

  /** Shows that the test above can fail. */
  @Test
  void losesWritesThatAreNotSynced() {
    assertThat(check(Buffered.WRITES).run(1).passed()).isFalse();
  }

  /** A follower that catches up writes many megabytes at once; a flush must not wait for a task. */
  @Test
  void takesTwentyMegabytesInOneEvent() {
    SimulationResult result =
        SimulationCheck.of(
                simulation -> {
                  simulation.addNode(
                      "follower",
                      node -> {
                        try (LsmStore store = open(node, 1 << 20)) {
                          for (int i = 0; i < 20_000; i++) {
                            store.put(("key" + i).getBytes(UTF_8), new byte[1_000]);
                          }
                        }
                      });
                  simulation.runFor(TIME);
                })
            .withOptions(builder -> builder.disk(node -> CrashFileSystem.create()))
            .run(1);

    assertThat(result.failure()).isNull();
  }
}
