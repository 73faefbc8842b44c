package io.ashlar.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import io.ashlar.conventions.LogCapture;
import io.ashlar.kv.generated.Scripts;
import io.ashlar.kv.generated.SimulatedNodes;
import io.ashlar.kv.memory.MemoryBudget;
import io.ashlar.kv.topology.Request;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.FileFault;
import io.ashlar.testkit.files.OperationKind;
import io.ashlar.testkit.simulation.CrashKind;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Particular faults in virtual time. */
class ScriptedFaultsTest {
  @Test
  void absentReplicaBlocksThePurgeAndABackupRevivesNothing() {
    Scripts.run(BucketStorage.SYNC, Scripts::absentReplicaBlocksThePurgeAndABackupRevivesNothing);
  }

  /** The node keeps sending heartbeats, so those alone do not show that it is unfit. */
  @Test
  void siblingWritesAvoidAReplicaWhoseDiskHangs() {
    Scripts.run(
        BucketStorage.SYNC,
        script -> {
          script.nodes.add(SimulatedNodes.CLIENT, script.nodes.founders);
          script.nodes.hangDisk("n1");
          script.runFor(2_000);

          for (String process : List.of(SimulatedNodes.CLIENT, "n1")) {
            for (String key : IntStream.range(0, 20).mapToObj(i -> "k" + i).toList()) {
              assertThat(
                      script.nodes.call(
                          process, at -> at.all().putAsync(key, "v", at.all().emptyContext(key))))
                  .isCompleted();
              script.runFor(10);
            }
          }
          assertThat(script.nodes.toString()).contains("n1 is serving with a stalled disk");
        });
  }

  @Test
  void scanHidesAValueWhoseDeletionOneReplicaHasMissed() {
    Scripts.run(BucketStorage.MEMORY, Scripts::scanHidesAValueWhoseDeletionOneReplicaHasMissed);
  }

  @Test
  void oldReplicasFormNoQuorumAfterTheSwitch() {
    Scripts.run(BucketStorage.MEMORY, Scripts::oldReplicasFormNoQuorumAfterTheSwitch);
  }

  @Test
  void newReplicaServesOnlyAfterItsCopy() {
    Scripts.run(BucketStorage.MEMORY, Scripts::newReplicaServesOnlyAfterItsCopy);
  }

  @Test
  @Tag("long")
  void cancelledMoveDeletesNothing() {
    Scripts.run(BucketStorage.OS_BUFFERED, Scripts::cancelledMoveDeletesNothing);
  }

  @Test
  void oppositeChangesOfTwoKeysChangeTheTree() {
    Scripts.oppositeChangesOfTwoKeysChangeTheTree();
  }

  @Test
  void returningNodeCopiesOnlyWhatItHasMissed() {
    Scripts.run(
        BucketStorage.OS_BUFFERED,
        script -> {
          script.putAll("n0", 0, 2_000, "v".repeat(1_000));
          script.nodes.await("all agree", script.nodes::haveConverged);
          script.stop("n2", CrashKind.PROCESS_KILL);
          script.putAll("n0", 0, 20, "new");
          script.start("n2");
          long before = script.repairBytes();

          script.nodes.await("all agree", script.nodes::haveConverged);

          assertThat(script.nodes.server("n2").stats.repairedCells.sum()).isEqualTo(20);
          assertThat(script.repairBytes() - before)
              .as("bytes, of 2,000,000 that are stored")
              .isLessThan(15_000);
        });
  }

  @Test
  @Tag("long")
  void interruptedMoveResumesWithoutCopyingTwice() {
    Scripts.run(
        BucketStorage.SYNC,
        script -> {
          script.putAll("n0", 0, 1_000, "v".repeat(2_000));
          script.nodes.options = builder -> ((KvNodeBuilder) builder).repairBytesPerSecond(1 << 17);
          script.beginReplacement();
          script.runFor(9_000);
          long copied = script.nodes.server("n3").stats.repairedCells.sum();

          script.restart("n3", CrashKind.POWER_LOSS);
          script.nodes.awaitHealthy();

          assertThat(copied).isBetween(100L, 1_000L);
          assertThat(script.nodes.server("n3").stats.repairedCells.sum()).isEqualTo(1_001 - copied);
        });
  }

  @Test
  @Tag("long")
  void expiredValuesFreeTheirMemory() {
    Scripts.run(
        BucketStorage.MEMORY,
        script -> {
          MemoryBudget budget = script.nodes.incarnation("n1").store().runtime.budget;
          for (int key = 0; key < 50; key++) {
            String name = "k" + key;
            script.call(
                "n0",
                at -> at.linear().putAsync(name, "v".repeat(100_000), Duration.ofSeconds(10)));
          }
          assertThat(budget.used()).isGreaterThan(4_000_000);

          script.stop("n2", CrashKind.PROCESS_KILL);
          script.runFor(11_000);

          assertThat(budget.used()).as("while a replica is away").isLessThan(100_000);
          script.start("n2");
          script.nodes.await(
              "the purge", () -> script.nodes.areHealthy() && script.nodes.tombstones() == 0);
        });
  }

  @Test
  void restoredNodeLosesNoNewSibling() {
    Scripts.run(
        BucketStorage.OS_BUFFERED,
        script -> {
          Context nothing = script.call("n0", at -> at.all().getAsync("k")).context();
          script.restart("n0", CrashKind.PROCESS_KILL); // makes its backup
          for (int i = 0; i < 2; i++) {
            script.call(
                "n0",
                at ->
                    at.all()
                        .getAsync("k")
                        .thenCompose(read -> at.all().putAsync("k", "old", read.context())));
          }
          script.nodes.restoreBackup("n0");
          script.start("n0");
          script.runFor(100);

          script.call("n0", at -> at.all().putAsync("k", "new", nothing));

          script.nodes.await("all agree", script.nodes::haveConverged);
          assertThat(script.call("n1", at -> at.all().getAsync("k")).values())
              .containsExactlyInAnyOrder("old", "new");
        });
  }

  @Test
  void bucketsServeWhileTheMetadataGroupHasNoMajority() {
    Scripts.run(
        BucketStorage.MEMORY,
        script -> {
          script.nodes.add(SimulatedNodes.CLIENT, script.nodes.founders);
          script.runFor(1_000);
          script.simulation.network().partition(List.of("n0"), List.of("n1", "n2"));
          script.simulation.network().partition(List.of("n1"), List.of("n2"));
          script.runFor(10_000);

          script.put(SimulatedNodes.CLIENT, "k", "v");

          assertThat(script.get(SimulatedNodes.CLIENT, "k")).isEqualTo("v");
          assertThat(
                  script.nodes.call(
                      SimulatedNodes.CLIENT,
                      at -> at.store().bucket("new", String.class, String.class).getAsync("k")))
              .failsWithin(Duration.ZERO)
              .withThrowableThat()
              .withMessageContaining("could not be opened");
        });
  }

  @Test
  void clientWithoutPermissionCannotChangeTheMembers() {
    Scripts.run(
        BucketStorage.MEMORY,
        script -> {
          script.nodes.add(SimulatedNodes.CLIENT, script.nodes.founders);
          script.runFor(1_000);

          CompletableFuture<?> change =
              script.nodes.call(
                  SimulatedNodes.CLIENT,
                  at -> at.store().runtime.requestAsync(ClusterChange.join("n3=n3:7000").request));

          assertThat(change)
              .failsWithin(Duration.ZERO)
              .withThrowableThat()
              .withMessageContaining("administrator");
        });
  }

  @Test
  void writeThatTooFewReplicasAcknowledgeHasAnUnknownOutcome() {
    Scripts.run(
        BucketStorage.MEMORY,
        script -> {
          script.simulation.network().partition(List.of("n0"), List.of("n1", "n2"));

          assertThat(script.nodes.call("n0", at -> at.last().putAsync("k", "v")))
              .failsWithin(Duration.ZERO)
              .withThrowableThat()
              .withCauseInstanceOf(UnknownOutcomeException.class)
              .withMessageContaining("1 of 2 required replicas");

          script.simulation.network().heal();
          script.runFor(5_000);
          assertThat(script.nodes.call("n1", at -> at.last().getAsync("k")))
              .isCompletedWithValue("v");
        });
  }

  @Test
  void cashMachineThatIsCutOffRejectsOrOverdraws() {
    Scripts.run(
        BucketStorage.MEMORY,
        script -> {
          script.call("n0", at -> at.last().withQuorums(3, 3).putAsync("balance", "100"));
          script.simulation.network().partition(List.of("n2"), List.of("n0", "n1"));
          script.call("n0", at -> at.last().putAsync("balance", "0"));

          assertThat(script.nodes.call("n2", at -> at.last().getAsync("balance")))
              .isCompletedExceptionally();
          assertThat(script.nodes.call("n2", at -> at.last().withQuorums(1, 1).getAsync("balance")))
              .isCompletedWithValue("100");
        });
  }

  @Test
  void wrongClockBlocksOnlyTimestampedWritesAndExpiresNothing() {
    Scripts.run(
        BucketStorage.MEMORY,
        script -> {
          script.call("n0", at -> at.linear().putAsync("session", "v", Duration.ofMinutes(30)));
          script.simulation.node("n0").clock().jump(Duration.ofHours(1));
          script.runFor(5_000);

          assertThat(script.nodes.call("n0", at -> at.last().putAsync("k", "v")))
              .failsWithin(Duration.ZERO)
              .withThrowableThat()
              .withCauseInstanceOf(ClockSkewException.class);
          script.put("n0", "k", "linearizable");
          assertThat(script.get("n1", "session")).isEqualTo("v");
          assertThat(script.nodes.toString()).contains("correct the clock");
        });
  }

  @Test
  void nodeThatCannotWriteReportsItAndCatchesUpAfterARestart() {
    try (LogCapture log = LogCapture.of("io.ashlar").quiet().level(Level.WARN)) {
      Scripts.run(
          BucketStorage.SYNC,
          script -> {
            CrashFileSystem disk = (CrashFileSystem) script.simulation.node("n2").fileSystem();
            disk.inject(FileFault.noSpace(), operation -> operation.kind() == OperationKind.WRITE);

            script.put("n2", "k", "v");
            script.runFor(1_000);
            assertThat(script.nodes.state("n2")).isEqualTo(NodeState.FAILED);
            assertThat(script.nodes.toString()).contains("n2 cannot write to its disk");
            assertThat(script.get("n2", "k")).isEqualTo("v");

            disk.clearFaults();
            script.restart("n2", CrashKind.PROCESS_KILL);
            script.nodes.await("all agree", script.nodes::haveConverged);
          });
      log.awaitMessage("n2 cannot write to its disk");
    }
  }

  /** The new replica must not finish its pulls against the empty node, and adopt the old floors. */
  @Test
  void lostDiskDuringAJoinLosesNoKey() {
    IntStream.range(0, Tier.select(1, Scripts.DISK_LOSS_VARIANTS, Scripts.DISK_LOSS_VARIANTS))
        .forEach(variant ->
            Scripts.run(
                BucketStorage.OS_BUFFERED,
                scripts -> scripts.lostDiskDuringAJoinLosesNoKey(variant)));
  }

  @Test
  void groupOnDisksIsReplacedOnlyAtAnOperatorsRequest() {
    Scripts.run(
        BucketStorage.SYNC,
        script -> {
          Runnable recover =
              () ->
                  script.call(
                      "n1",
                      at -> at.store().runtime.requestAsync(new Request.Recover(0, List.of())));
          assertThatThrownBy(recover::run).hasMessageContaining("nothing to recover");
          script.stop("n0", CrashKind.DISK_LOSS);
          script.stop("n1", CrashKind.DISK_LOSS);
          script.start("n1");
          script.runFor(5_000);
          assertThatThrownBy(recover::run).hasMessageContaining("needs all of [n0, n1, n2]");
          script.start("n0");
          script.runFor(30_000);
          assertThat(script.nodes.state("n0")).isEqualTo(NodeState.STARTING);

          recover.run();
          recover.run();

          script.nodes.awaitHealthy();
          assertThat(script.nodes.topology().generation()).isOne();
          assertThat(script.get("n0", "warm")).isEqualTo("up");
        });
  }

  /** The group once shrank to two voters while it waited for the new node. */
  @Test
  void metadataGroupSurvivesALostDiskWhileAReplacementHasNotStarted() {
    Scripts.run(
        BucketStorage.OS_BUFFERED,
        script -> {
          script.nodes.request("n0", ClusterChange.replace("n2", SimulatedNodes.member("n3")));
          script.runFor(5_000);

          script.restart("n1", CrashKind.DISK_LOSS);

          assertThat(script.get("n1", "warm")).isEqualTo("up");
        });
  }

  /**
   * Others do not pull from a node that is catching up, so its extra writes keep the roots apart.
   */
  @Test
  void nodeThatIsAheadCatchesUpOverSlowLinks() {
    Scripts.run(
        BucketStorage.OS_BUFFERED,
        64,
        script -> {
          script.simulation.network().partition(List.of("n0"), List.of("n1", "n2"));
          script.runFor(5_000);
          IntStream.range(0, 30)
              .forEach(key ->
                  script.call("n0", at -> at.last().withQuorums(1, 1).putAsync("k" + key, "v")));
          script.stop("n0", CrashKind.PROCESS_KILL);
          script.simulation.network().heal();
          Stream.of("n1", "n2")
              .forEach(
                  name -> script.simulation.network().conditions(name, "n0", Scripts.delay(300)));

          script.start("n0");

          script.nodes.await("all agree", script.nodes::haveConverged);
        });
  }
}
