package io.ashlar.kv;

import static io.ashlar.kv.generated.SimulatedNodes.sizeOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.kv.generated.Scripts;
import io.ashlar.kv.generated.SimulatedNodes.Incarnation;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.simulation.CrashKind;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** A full disk rejects only what needs space. The disks are simulated, and so is the time. */
class FullDiskTest {
  /** Too little for any value, except one that a read must write back. */
  private static final long SCARCE_BYTES = 3 << 20;

  @Test
  void fullDisksServeReadsAndDeletionsOfEveryModelAlsoAfterARestart() {
    Scripts.run(
        BucketStorage.SYNC,
        script -> {
          script.put("n0", "k", "value");
          script.call("n0", at -> at.last().putAsync("k", "value"));
          script.call("n0", at -> at.all().putAsync("k", "first", at.all().emptyContext("k")));
          Context first = script.call("n0", at -> at.all().getAsync("k")).context();
          script.call("n0", at -> at.all().putAsync("k", "second", at.all().emptyContext("k")));
          script.nodes.await("all agree", script.nodes::haveConverged);
          fill(script, script.nodes.founders);

          assertRejected(script, at -> at.linear().putAsync("k", "v"));
          assertRejected(script, at -> at.last().putAsync("k", "v"));
          assertRejected(script, at -> at.all().putAsync("k", "v", first));
          assertThat(script.nodes.toString()).contains("too full for new values");

          script.nodes.founders.forEach(name -> script.stop(name, CrashKind.POWER_LOSS));
          script.nodes.founders.forEach(script::start);
          script.nodes.awaitHealthy();
          script.runFor(1_000);
          assertThat(script.get("n1", "k")).isEqualTo("value");
          assertThat(script.<String>call("n1", at -> at.last().getAsync("k"))).isEqualTo("value");
          script.call("n1", at -> at.linear().deleteAsync("k"));
          script.call("n1", at -> at.linear().deleteAsync("absent"));
          script.call("n1", at -> at.last().deleteAsync("k"));
          script.call("n1", at -> at.all().deleteAsync("k", first));
          assertThat(script.get("n2", "k")).isNull();
          assertThat(script.<String>call("n2", at -> at.last().getAsync("k"))).isNull();
          assertThat(script.call("n2", at -> at.all().getAsync("k")).values())
              .containsExactly("second");
          script.nodes.await("the purge", () -> script.nodes.tombstones() == 0);

          script.nodes.freeSpace.clear();
          script.runFor(1_000);
          script.put("n0", "k", "again");
        });
  }

  @Test
  void oneFullDiskStopsNoCallAndTakesTheWriteBackThatAReadNeeds() {
    Scripts.run(
        BucketStorage.OS_BUFFERED,
        script -> {
          fill(script, List.of("n2"));
          script.put("n0", "k", "value");
          script.runFor(2_000);
          assertThat(script.nodes.state("n2")).isEqualTo(NodeState.SERVING);
          assertThat(script.nodes.haveConverged()).as("n2 has the value").isFalse();

          script.stop("n1", CrashKind.PROCESS_KILL);
          assertThat(script.get("n0", "k")).isEqualTo("value");

          script.start("n1");
          script.nodes.await("all agree", script.nodes::haveConverged);
        });
  }

  @Test
  void deletionsFreeTheirSpaceAndWritesResume() {
    Scripts.run(
        BucketStorage.OS_BUFFERED,
        script -> {
          for (String name : script.nodes.founders) {
            long capacity = sizeOf(script.simulation.node(name).fileSystem().getPath("/data"));
            script.nodes.freeSpace.put(name, path -> capacity + (15 << 20) - sizeOf(path));
          }
          script.runFor(1_000);
          byte[] noise = new byte[30_000];
          SeededRandom.of(1).nextBytes(noise);
          String value = Base64.getEncoder().encodeToString(noise);
          int stored = 0;
          while (stored < 100 && isStored(script, "k" + stored, value)) {
            stored++;
            script.runFor(500);
          }
          assertThat(stored).isBetween(3, 99);
          Path tables = script.simulation.node("n0").fileSystem().getPath("/data/kv");
          long fullBytes = sizeOf(tables);

          for (int i = 0; i < stored; i++) {
            String key = "k" + i;
            script.call("n0", at -> at.linear().deleteAsync(key));
          }
          script.runFor(2_000);

          assertThat(sizeOf(tables)).isLessThan(fullBytes);
          script.put("n0", "k", value);
        });
  }

  private static boolean isStored(Scripts script, String key, String value) {
    return !script
        .nodes
        .call("n0", at -> at.linear().putAsync(key, value))
        .isCompletedExceptionally();
  }

  private static void fill(Scripts script, List<String> names) {
    names.forEach(name -> script.nodes.freeSpace.put(name, directory -> SCARCE_BYTES));
    script.runFor(1_000);
  }

  private static <T> void assertRejected(
      Scripts script, Function<Incarnation, CompletableFuture<T>> put) {
    assertThatThrownBy(() -> script.call("n0", put))
        .cause()
        .isInstanceOf(OverloadedException.class)
        .hasMessageContainingAll("had no effect", "has a full disk", "delete values");
  }
}
