package io.ashlar.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import io.ashlar.conventions.LogCapture;
import io.ashlar.kv.generated.Scripts;
import io.ashlar.kv.protocol.KeyLayout;
import io.ashlar.kv.replica.Replica;
import io.ashlar.kv.storage.Shard;
import io.ashlar.kv.version.Cell;
import io.ashlar.testkit.simulation.CrashKind;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Replicas whose cells were changed behind the protocol's back, as a bug or bad memory would. */
@Tag("long")
class DivergenceTest {
  /** Replaces the only cell of a bucket on one node. */
  private static void tamper(
      Scripts script, String node, String bucket, UnaryOperator<@Nullable Cell> change) {
    int id = script.nodes.topology().bucket(bucket).id();
    for (Shard shard : script.nodes.server(node).shards()) {
      List<byte[]> keys = new ArrayList<>();
      if (KeyLayout.bucket(shard.prefix) == id) {
        shard.scan(shard.prefix, (key, cell) -> keys.add(key));
      }
      keys.forEach(key -> shard.replace(key, shard.get(key), change.apply(shard.get(key).copy())));
    }
  }

  private static Cell truncated(Cell cell) {
    return new Cell(cell.array, 0, cell.length - 2);
  }

  private static void raiseFloors(Scripts script) {
    IntStream.range(0, 30)
        .forEach(key -> script.call("n0", at -> at.linear().deleteAsync("other " + key)));
    script.nodes.await("the purge", () -> script.nodes.tombstones() == 0);
  }

  @Test
  void valueThatIsMissingBelowTheFloorRaisesAnAlarmAndSurvivesOnTheOtherReplicas() {
    try (LogCapture log = LogCapture.of(Replica.class).quiet().level(Level.WARN)) {
      Scripts.run(
          BucketStorage.MEMORY,
          script -> {
            raiseFloors(script);
            tamper(script, "n1", "linear", cell -> null);

            IntStream.range(0, 30)
                .forEach(key -> script.call("n0", at -> at.linear().deleteAsync("other " + key)));
            script.runFor(15_000);
            script.beginReplacement();
            script.runFor(5_000);

            assertThat(script.nodes.server("n1").divergedShards()).isOne();
            assertThat(script.nodes.topology().isMoving()).as("the move waits").isTrue();
            assertThat(script.nodes.server("n0").shards()).anyMatch(shard -> shard.values() == 1);
            script.put("n0", "warm", "again");
            script.nodes.await("all agree", script.nodes::haveConverged);
            script.nodes.await(
                "the alarm ends", () -> script.nodes.server("n1").divergedShards() == 0);
          });
      log.awaitMessage("n1 has diverged from n0");
    }
  }

  @Test
  void unreadableCellIsRepairedFromAnotherReplica() {
    Scripts.run(
        BucketStorage.MEMORY,
        script -> {
          script.call(
              "n0",
              at ->
                  at.all().withQuorums(3, 3).putAsync("eve", "tea", at.all().emptyContext("eve")));

          tamper(script, "n0", "all", DivergenceTest::truncated);

          assertThat(script.call("n0", at -> at.all().getAsync("eve")).values())
              .containsExactly("tea");
          script.nodes.await("all agree", script.nodes::haveConverged);
        });
  }

  @Test
  void cellThatNoReplicaCanReadAffectsOnlyItsKey() {
    try (LogCapture log = LogCapture.of(Replica.class).quiet().level(Level.WARN)) {
      Scripts.run(
          BucketStorage.MEMORY,
          script -> {
            script.call(
                "n0",
                at ->
                    at.all()
                        .withQuorums(3, 3)
                        .putAsync("eve", "tea", at.all().emptyContext("eve")));
            script.nodes.founders.forEach(
                name -> tamper(script, name, "all", DivergenceTest::truncated));

            script.restart("n2", CrashKind.PROCESS_KILL);

            assertThat(script.get("n2", "warm")).isEqualTo("up");
            assertThatThrownBy(() -> script.call("n0", at -> at.all().getAsync("eve")))
                .hasMessageContaining("unreadable cell");
            script.call("n0", at -> at.all().putAsync("eve", "nuts", at.all().emptyContext("eve")));
            assertThat(script.call("n1", at -> at.all().getAsync("eve")).values())
                .containsExactly("nuts");
          });
      log.awaitMessage("n2 has diverged");
    }
  }

  private static void writeToAll(Scripts script, String key) {
    script.call(
        "n0", at -> at.all().withQuorums(3, 3).putAsync(key, "tea", at.all().emptyContext(key)));
  }

  @Test
  void scanAndBackupFailAtACellThatNoReplicaCanReadButClearRemovesIt(@TempDir Path folder) {
    Scripts.run(
        BucketStorage.MEMORY,
        script -> {
          writeToAll(script, "eve");
          script.nodes.founders.forEach(
              name -> tamper(script, name, "all", DivergenceTest::truncated));
          writeToAll(script, "ann");
          SiblingBucket<String, String> all = script.nodes.incarnation("n0").all();
          List<Function<KvStore, Object>> scans =
              List.of(store -> all.scan(""), store -> store.backup(folder.resolve("backup")));

          for (Function<KvStore, Object> scan : scans) {
            assertThatThrownBy(() -> script.nodes.callBlocking("n0", scan))
                .hasMessageContainingAll("unreadable cell for the key eve", "empty context");
          }
          assertThat(script.nodes.<Long>callBlocking("n0", store -> all.size())).isEqualTo(2);
          script.nodes.callBlocking(
              "n0",
              store -> {
                all.clear();
                assertThat(all.scan("").entries()).isEmpty();
                return assertThat(all.size()).isZero();
              });
        });
  }

  @Test
  void scanReadsAnUnreadableCellFromTheOtherReplicas() {
    for (String damaged : List.of("n0", "n1", "n2")) {
      Scripts.run(
          BucketStorage.MEMORY,
          script -> {
            writeToAll(script, "eve");
            tamper(script, damaged, "all", DivergenceTest::truncated);
            SiblingBucket<String, String> all = script.nodes.incarnation("n0").all();

            Page<String, Versions<String>> page =
                script.nodes.callBlocking("n0", store -> all.withQuorums(1, 1).scan(""));

            assertThat(page.entries().get(0).getValue().values()).containsExactly("tea");
          });
    }
  }
}
