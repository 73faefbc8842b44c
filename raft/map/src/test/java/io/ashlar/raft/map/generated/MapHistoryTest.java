package io.ashlar.raft.map.generated;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.raft.NoLeaderException;
import io.ashlar.raft.map.MapStateMachine;
import io.ashlar.raft.map.ReplicatedMap;
import io.ashlar.raft.map.VirtualGroup;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.history.HistoryRecorder;
import io.ashlar.testkit.history.KeyValueModel;
import io.ashlar.testkit.history.LinearizabilityChecker;
import io.ashlar.testkit.history.Reply;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Weight;
import io.ashlar.testkit.simulation.FaultKind;
import io.ashlar.testkit.simulation.LinkConditions;
import io.ashlar.testkit.simulation.Simulation;
import io.ashlar.testkit.simulation.SimulationCheck;
import io.ashlar.testkit.simulation.Swarm;
import io.ashlar.testkit.simulation.SweepPlan;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The map's operations are linearizable while members crash and the network is partitioned. */
@Tag("long")
@Tag("generated")
class MapHistoryTest {
  private static final int CALLS = 400;
  private static final int MAX_PAUSE_MILLIS = 200;

  @Test
  void everyHistoryIsLinearizable() {
    System.out.println(
        SimulationCheck.of(MapHistoryTest::run)
            .withOptions(options -> options.disk(node -> CrashFileSystem.create()))
            .demanding("Get", "Put", "Append", "Delete", "CompareAndSet")
            .sweep(SweepPlan.ofProperties(1, Tier.select(1, 12, 2_000))));
  }

  private static void run(Simulation simulation) {
    VirtualGroup group = new VirtualGroup(simulation, name -> new MapStateMachine());
    SeededRandom random = simulation.random("clients");
    HistoryRecorder<KeyValueModel.Input, Reply<String>> recorder = new HistoryRecorder<>();
    Map<FaultKind, Duration> intervals = new EnumMap<>(FaultKind.class);
    Stream.of(FaultKind.PARTITION, FaultKind.CONNECTION_RESET, FaultKind.POWER_LOSS)
        .forEach(kind -> intervals.put(kind, Duration.ofSeconds(10)));
    simulation
        .faults()
        .unleash(new Swarm(LinkConditions.ofDefaults(), intervals), Duration.ofSeconds(30));

    for (int i = 0; i < CALLS; i++) {
      String member = VirtualGroup.NAMES.get(random.nextInt(VirtualGroup.NAMES.size()));
      KeyValueModel.Input input = draw(random, i + ";");
      simulation
          .node(member)
          .executor()
          .execute(() -> {
            var call = recorder.invoke(recorder.newProcess(), input);
            send(group.map(member), input)
                .whenComplete((reply, failure) -> {
                  if (failure == null) {
                    simulation.reached(input.getClass().getSimpleName());
                    call.ok(reply);
                  } else if (failure.getCause() instanceof NoLeaderException) {
                    call.fail();
                  } else {
                    call.unknown();
                  }
                });
          });
      group.run(random.nextInt(MAX_PAUSE_MILLIS));
    }

    LinearizabilityChecker.ofDefaults(new KeyValueModel()).assertLinearizable(recorder.history());
  }

  private enum Step {
    DELETE,
    PUT,
    PUT_IF_ABSENT,
    APPEND,
    @Weight(4)
    GET
  }

  private static KeyValueModel.Input draw(SeededRandom random, String value) {
    String key = "key" + random.nextInt(16);
    return switch (Choices.sample(random, Step.class)) {
      case DELETE -> new KeyValueModel.Delete(key);
      case PUT -> new KeyValueModel.Put(key, value);
      case PUT_IF_ABSENT -> new KeyValueModel.CompareAndSet(key, "", value);
      case APPEND -> new KeyValueModel.Append(key, value);
      case GET -> new KeyValueModel.Get(key);
    };
  }

  private static CompletableFuture<Reply<String>> send(
      ReplicatedMap map, KeyValueModel.Input input) {
    String key = input.key();
    if (input instanceof KeyValueModel.Put put) {
      return map.putAsync(key, put.value().getBytes(UTF_8)).thenApply(existed -> Reply.done());
    } else if (input instanceof KeyValueModel.Append append) {
      return map.appendAsync(key, append.suffix().getBytes(UTF_8))
          .thenApply(existed -> Reply.done());
    } else if (input instanceof KeyValueModel.CompareAndSet swap) {
      return map.compareAndSetAsync(key, null, swap.replacement().getBytes(UTF_8))
          .thenApply(Reply::doneIf);
    } else if (input instanceof KeyValueModel.Delete) {
      return map.deleteAsync(key).thenApply(existed -> Reply.done());
    }
    return map.getAsync(key)
        .thenApply(found -> Reply.value(found == null ? "" : new String(found, UTF_8)));
  }
}
