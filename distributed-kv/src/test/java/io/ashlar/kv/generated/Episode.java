package io.ashlar.kv.generated;

import static io.ashlar.kv.generated.Background.EXPIRING_VALUES;
import static io.ashlar.kv.generated.Background.MOVE;

import io.ashlar.kv.BucketStorage;
import io.ashlar.kv.generated.Ledger.Change;
import io.ashlar.kv.generated.Stage.Outage;
import io.ashlar.kv.topology.Model;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.simulation.CrashKind;
import io.ashlar.testkit.simulation.NodeDisk;
import io.ashlar.testkit.simulation.SimulationCheck;
import java.nio.file.FileSystem;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Short simulations, each of which steers a new cluster into one kind of situation that random
 * faults rarely produce. The seed determines the episode, the cluster, the keys, the victims, the
 * timing and the {@link Background}s. The {@link Ledger} checks all episodes in the same way.
 */
@SuppressWarnings("ImmutableEnumChecker") // method references without state
enum Episode {
  PARTIAL_WRITE(OrderingEpisodes::partialWrite),
  LOSS_BESIDE_A_LAGGING_REPLICA(DurabilityEpisodes::lossBesideALaggingReplica),
  ONE_OUTAGE(AvailabilityEpisodes::oneOutage),
  CRASH_OF_ALL_NODES(DurabilityEpisodes::crashOfAllNodes),
  WRONG_CLOCK(ClockEpisodes::wrongClock),
  BACKUP(AdministrationEpisodes::backup, MOVE, EXPIRING_VALUES),
  OLD_DIRECTORY(DurabilityEpisodes::oldDirectory),
  FULL_DISKS(AvailabilityEpisodes::fullDisks),
  LARGE_READS(AvailabilityEpisodes::largeReads),
  UNRESPONSIVE_PEER(AvailabilityEpisodes::unresponsivePeer),
  CONCURRENT_CALLS(OrderingEpisodes::concurrentCalls, MOVE),
  SIMULTANEOUS_WRITES(OrderingEpisodes::simultaneousWrites, MOVE),
  LOST_ACKNOWLEDGEMENT(DurabilityEpisodes::lostAcknowledgement),
  LOST_RESPONSES(OrderingEpisodes::lostResponses),
  DELAYED_WRITE(OrderingEpisodes::delayedWrite, MOVE),
  FAILING_DISKS(DurabilityEpisodes::failingDisks, MOVE),
  LARGE_REPAIR(DurabilityEpisodes::largeRepair),
  DROP(AdministrationEpisodes::drop),
  OUTDATED_ADMINISTRATOR(AdministrationEpisodes::outdatedAdministrator, MOVE, EXPIRING_VALUES),
  MEMBERSHIP_CHANGES(MoveEpisodes::membershipChanges, MOVE),
  WRITES_DURING_A_MOVE(MoveEpisodes::writesDuringAMove, MOVE),
  MISSED_SWITCH(MoveEpisodes::missedSwitch, MOVE),
  LOSS_DURING_A_COPY(MoveEpisodes::lossDuringACopy, MOVE),
  FEW_CLOCKS(ClockEpisodes::fewClocks, MOVE),
  CLOCK_AHEAD(ClockEpisodes::clockAhead),
  EXHAUSTED_SPACE(AvailabilityEpisodes::exhaustedSpace),
  CLOSE(DurabilityEpisodes::close),
  CONTENTION(ConditionalEpisodes::contention),
  RIVAL_PROPOSERS(ConditionalEpisodes::rivalProposers, MOVE),
  UNDECIDED_WRITES(ConditionalEpisodes::undecidedWrites, MOVE),
  ABANDONED_WRITES(ConditionalEpisodes::abandonedWrites);

  /** In this seed, a rival completes a write whose own proposer has been preempted. */
  static final long SEED_OF_A_PREEMPTED_WRITE = RIVAL_PROPOSERS.seedIn(16);

  /** A power loss keeps nothing that was not synced, so that one attempt finds a missing fsync. */
  private static final NodeDisk STRICT_DISK =
      new NodeDisk() {
        @Override
        public FileSystem create(String node) {
          return CrashFileSystem.create();
        }

        @Override
        public FileSystem afterCrash(FileSystem before, CrashKind kind, RandomGenerator random) {
          return ((CrashFileSystem) before)
              .crash(
                  kind == CrashKind.PROCESS_KILL
                      ? CrashPolicy.PROCESS_KILL
                      : CrashPolicy.LOSE_UNSYNCED,
                  random);
        }
      };

  private final Consumer<Stage> script;
  private final List<Background> excluded;

  /** Creates an episode that cannot have some backgrounds, usually because it has its own. */
  Episode(Consumer<Stage> script, Background... excluded) {
    this.script = script;
    this.excluded = List.of(excluded);
  }

  /** Returns what the episodes must have reached after a few rounds. */
  static List<String> situations() {
    List<String> situations =
        new ArrayList<>(
            List.of(
                "3 replicas",
                "4 replicas",
                "5 replicas",
                "no directories",
                "SCAN and SIZE",
                "a value has expired",
                "a read has returned a write in progress",
                "a restart with a full disk",
                "a client was closed",
                "a node was closed",
                "a backup was restored",
                "POWER_LOSS of all nodes",
                "PROCESS_KILL of all nodes",
                "an administration through a client",
                "UnknownOutcomeException",
                "NotEnoughReplicasException",
                "OverloadedException",
                "ClockSkewException",
                SingleFaults.NO_SPACE,
                "weights",
                "zones"));
    Stream.of(values()).forEach(episode -> situations.add("episode " + episode));
    Stream.of(BucketStorage.values()).forEach(storage -> situations.add(storage.name()));
    Stream.of(Background.values()).forEach(background -> situations.add(background.name()));
    Stream.of("putIfAbsent", "compareAndSet", "compareAndDelete")
        .forEach(call -> situations.addAll(List.of(call, call + " has failed")));
    situations.add("update");
    Stream.of(Outage.values()).forEach(outage -> situations.add(outage.name()));
    Stream.of("change", "join", "leave", "replace")
        .forEach(method -> situations.add(method + "()"));
    for (Model model : Model.values()) {
      Stream.of("GET", Change.PUT, Change.DELETE, Change.ADD)
          .forEach(call -> situations.add(call + " " + model));
    }
    return situations;
  }

  /** Returns the seed that runs this episode in a round. */
  long seedIn(int round) {
    return (long) round * values().length + ordinal();
  }

  /** Returns a check in which consecutive seeds run the episodes in turn. */
  static SimulationCheck check() {
    return check(stage -> {
      Episode episode = values()[Math.floorMod(stage.simulation.seed(), values().length)];
      stage.simulation.reached("episode " + episode);
      SeededRandom random = stage.simulation.random("backgrounds");
      Stream.of(Background.values())
          .filter(background -> random.nextBoolean() && !episode.excluded.contains(background))
          .forEach(stage.backgrounds::add);
      try {
        episode.script.accept(stage);
        stage.finish();
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError(
            "%s with %d of %d nodes, %d partitions, %s, %s: %s"
                .formatted(
                    episode,
                    stage.replicas,
                    stage.founders,
                    stage.partitions,
                    stage.storage,
                    stage.backgrounds,
                    e),
            e);
      }
    });
  }

  /** Returns the check of a script. It has no planned faults that a reduction could leave out. */
  static SimulationCheck check(Consumer<Stage> script) {
    return SimulationCheck.of(
            simulation -> {
              Stage stage = new Stage(simulation);
              try {
                script.accept(stage);
              } finally {
                stage.nodes.release();
              }
            })
        .withMaxRuns(1)
        .withOptions(builder -> builder.disk(STRICT_DISK));
  }
}
