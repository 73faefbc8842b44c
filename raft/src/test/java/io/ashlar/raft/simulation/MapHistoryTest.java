package io.ashlar.raft.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.raft.map.MapCommands;
import io.ashlar.raft.map.MapStateMachine;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.history.HistoryRecorder;
import io.ashlar.testkit.history.KeyValueModel;
import io.ashlar.testkit.history.KeyValueModel.Append;
import io.ashlar.testkit.history.KeyValueModel.CompareAndSet;
import io.ashlar.testkit.history.KeyValueModel.Delete;
import io.ashlar.testkit.history.KeyValueModel.Get;
import io.ashlar.testkit.history.KeyValueModel.Input;
import io.ashlar.testkit.history.KeyValueModel.Put;
import io.ashlar.testkit.history.LinearizabilityChecker;
import io.ashlar.testkit.history.Reply;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.simulation.Simulation;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Clients of the replicated map in clusters whose members fail. There must be one order of all
 * operations that explains every response.
 */
class MapHistoryTest {
  private static final int SEEDS =
      Integer.getInteger("ashlar.raft.map.seeds", Tier.select(4, 30, 10_000));

  private static final int CLIENTS = 5;

  private static RaftSimulation simulation() {
    return RaftSimulation.withClients(MapStateMachine::new, MapHistoryTest::start);
  }

  private static Runnable start(Simulation simulation, SimulatedCluster cluster) {
    HistoryRecorder<Input, Reply<String>> recorder = new HistoryRecorder<>();
    for (int i = 0; i < CLIENTS; i++) {
      new Client(simulation, cluster, recorder).next();
    }
    return () ->
        LinearizabilityChecker.ofDefaults(new KeyValueModel())
            .assertLinearizable(recorder.history());
  }

  @Test
  void firstSeeds() {
    for (long seed = 1; seed <= 5; seed++) {
      assertThat(MutantsTest.Trial.failureOf(simulation(), seed)).isEmpty();
    }
  }

  @Test
  void everyHistoryIsLinearizable() {
    System.out.println(
        simulation()
            .runner()
            .demanding("a command was sent again", "a session has expired", "a client gave up")
            .sweep(6, SEEDS));
  }

  /** Makes one operation after the other, and repeats each until it is answered. */
  private static final class Client {
    private static final int KEYS = 4;
    private static final int MAX_PAUSE_MILLIS = 200;
    private static final int RETRY_MILLIS = 250;
    private static final int ATTEMPTS = 12;

    private final Simulation simulation;
    private final SimulatedCluster cluster;
    private final HistoryRecorder<Input, Reply<String>> recorder;
    private final SeededRandom random;
    private int process;

    /** The session, 0 if there is none. */
    private long session;

    private long sequence;

    /** Counts the operations, so that late responses are not taken for later ones. */
    private int operation;

    private int attempts;

    private HistoryRecorder.@Nullable Call<Input, Reply<String>> call;

    /** A value that this client has seen, as a guess for its next compare-and-set. */
    private String seen = "";

    Client(
        Simulation simulation,
        SimulatedCluster cluster,
        HistoryRecorder<Input, Reply<String>> recorder) {
      this.simulation = simulation;
      this.cluster = cluster;
      this.recorder = recorder;
      this.process = recorder.newProcess();
      this.random = simulation.random("client " + process);
    }

    void next() {
      attempts = 0;
      operation++;
      if (random.nextInt(10) == 0) {
        cluster.propose(member(), MapCommands.tick(random.nextInt(5_000)), result -> {});
      }
      if (session == 0) {
        propose(MapCommands.open(), number -> session = number.orElseThrow());
        return;
      }
      Input input = draw();
      HistoryRecorder.Call<Input, Reply<String>> begun = recorder.invoke(process, input);
      call = begun;
      if (input instanceof Get) {
        read(input, begun);
      } else {
        sequence++;
        propose(
            MapCommands.change(input, session, sequence), number -> changed(input, begun, number));
      }
    }

    private Input draw() {
      String key = "key" + random.nextInt(KEYS);
      String value = process + "." + sequence + ";";
      return switch (random.nextInt(10)) {
        case 0 -> new Delete(key);
        case 1, 2 -> new Put(key, value);
        case 3, 4 -> new CompareAndSet(key, seen, value);
        case 5, 6 -> new Append(key, value);
        default -> new Get(key);
      };
    }

    private int member() {
      int leader = cluster.audit().newestLeader();
      return leader == 0 || random.nextInt(3) == 0 ? 1 + random.nextInt(cluster.size()) : leader;
    }

    private void read(Input input, HistoryRecorder.Call<Input, Reply<String>> begun) {
      int number = operation;
      attempt(() ->
          cluster.read(
              member(),
              store -> {
                if (operation == number) {
                  seen = MapCommands.get(store, input.key());
                  begun.ok(Reply.value(seen));
                  pause();
                }
              }));
    }

    /** Sends a command. A response to any of its attempts is one to all. */
    private void propose(byte[] command, Consumer<OptionalLong> answered) {
      int number = operation;
      attempt(() ->
          cluster.propose(
              member(),
              command,
              result -> {
                if (operation == number) {
                  answered.accept(MapCommands.number(result));
                  pause();
                }
              }));
    }

    private void changed(
        Input input, HistoryRecorder.Call<Input, Reply<String>> begun, OptionalLong number) {
      if (number.isPresent()) {
        begun.ok(
            input instanceof CompareAndSet ? Reply.doneIf(number.getAsLong() != 0) : Reply.done());
        return;
      }
      simulation.reached("a session has expired");
      session = 0;
      if (attempts == 1) {
        begun.fail();
      } else {
        unknown(begun); // an earlier attempt can have been executed before
      }
    }

    private void unknown(HistoryRecorder.Call<Input, Reply<String>> begun) {
      begun.unknown();
      process = recorder.newProcess();
    }

    /** Tries something until there is a response, or for some seconds. */
    private void attempt(Runnable action) {
      int number = operation;
      attempts++;
      action.run();
      later(
          () -> {
            if (operation != number) {
              return;
            } else if (attempts < ATTEMPTS) {
              simulation.reached("a command was sent again");
              attempt(action);
            } else {
              giveUp();
            }
          },
          RETRY_MILLIS);
    }

    private void giveUp() {
      HistoryRecorder.Call<Input, Reply<String>> open = call;
      if (open != null && session != 0) {
        simulation.reached("a client gave up");
        unknown(open);
      }
      session = 0; // an attempt can still arrive, and no other command must get its number
      pause();
    }

    private void pause() {
      operation++;
      later(this::next, random.nextInt(MAX_PAUSE_MILLIS));
    }

    private void later(Runnable task, int millis) {
      Object unused = simulation.executor().schedule(task, millis, TimeUnit.MILLISECONDS);
    }
  }
}
