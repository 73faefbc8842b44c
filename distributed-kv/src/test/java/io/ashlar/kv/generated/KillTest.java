package io.ashlar.kv.generated;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.kv.Bucket;
import io.ashlar.kv.KvNode;
import io.ashlar.kv.LocalCluster;
import io.ashlar.kv.NotEnoughReplicasException;
import io.ashlar.kv.UnknownOutcomeException;
import io.ashlar.network.Cluster;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.process.ChildJvm;
import io.ashlar.testkit.process.ChildOutputOnFailure;
import io.ashlar.testkit.process.KillCycles;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three nodes in three JVMs. Node a writes and is killed again and again; every third time its disk
 * is lost as well. Node b is stopped by a signal during every third incarnation of node a, and
 * continues afterwards. Node c, in this JVM, must then find all that was acknowledged.
 */
@Tag("long")
@Tag("generated")
@ExtendWith(ChildOutputOnFailure.class)
class KillTest {
  private static final int CYCLES = Tier.select(1, 2, 50);

  @TempDir Path directory;

  private final Map<String, String> members = new TreeMap<>();
  private int cycle;
  private int checked;

  private ChildJvm.Builder child(Class<?> mainClass, String name) {
    List<String> arguments = new ArrayList<>(List.of(name, directory.resolve(name).toString()));
    members.forEach((member, address) -> arguments.add(member + "=" + address));
    return ChildJvm.builder(mainClass)
        .jvmArguments("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx128m")
        .arguments(arguments.toArray(String[]::new))
        .timeLimit(Duration.ofMinutes(5)); // A busy machine may forget it for a while.
  }

  @Seeds(1)
  void killedStoppedAndEmptiedNodesLoseNothing(SeededRandom random) {
    for (String name : List.of("a", "b", "c")) {
      members.put(name, LocalCluster.freeAddress());
    }
    try (ChildJvm b = child(Server.class, "b").start();
        KvNode c = Server.start("c", directory.resolve("c"), members)) {
      Bucket<String, String> bucket = c.bucket("kills", String.class, String.class);

      List<String> written =
          KillCycles.builder(child(Writer.class, "a"), random)
              .cycles(CYCLES)
              .acknowledgements(100, 300)
              .build()
              .run(acknowledged -> check(bucket, acknowledged, b));

      System.out.println("kill -9: " + CYCLES + " kills, " + written.size() + " writes kept");
    }
  }

  private void check(Bucket<String, String> bucket, List<String> acknowledged, ChildJvm b)
      throws IOException {
    b.resume();
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .ignoreExceptionsInstanceOf(NotEnoughReplicasException.class)
        .until(() -> bucket.get(acknowledged.get(0)) != null);
    List<CompletableFuture<String>> reads = new ArrayList<>();
    for (String key : acknowledged.subList(checked, acknowledged.size())) {
      reads.add(bucket.getAsync(key));
      if (reads.size() % 1_000 == 0) {
        reads.get(reads.size() - 1).join();
      }
    }
    for (int i = 0; i < reads.size(); i++) {
      assertThat(reads.get(i).join()).isEqualTo(acknowledged.get(checked + i));
    }
    checked = acknowledged.size();
    cycle++;
    if (cycle % 3 == 0) {
      LocalCluster.delete(directory.resolve("a"));
    }
    if (cycle % 3 == 1 && cycle < CYCLES) {
      b.suspend();
    }
  }

  /** Runs a node until it is killed. */
  static final class Server {
    private Server() {}

    static KvNode start(String name, Path directory, Map<String, String> members) {
      return KvNode.builder(
              Cluster.of(
                      name,
                      members.entrySet().stream().map(Object::toString).toArray(String[]::new))
                  .withDirectory(directory))
          .build();
    }

    static KvNode start(String[] arguments) {
      Map<String, String> members = new TreeMap<>();
      for (int i = 2; i < arguments.length; i++) {
        String[] member = arguments[i].split("=", 2);
        members.put(member[0], member[1]);
      }
      return start(arguments[0], Path.of(arguments[1]), members);
    }

    public static void main(String[] arguments) throws InterruptedException {
      KvNode node = start(arguments);
      Thread.currentThread().join();
      node.close();
    }
  }

  /** Writes new keys without end, and prints each one that is acknowledged. */
  static final class Writer {
    private Writer() {}

    public static void main(String[] arguments) {
      KvNode node = Server.start(arguments);
      Bucket<String, String> bucket = node.bucket("kills", String.class, String.class);
      LocalCluster.awaitServing(node);
      long incarnation = System.nanoTime();
      for (int number = 0; ; number++) {
        String key = incarnation + "-" + number;
        try {
          bucket.put(key, key);
        } catch (NotEnoughReplicasException | UnknownOutcomeException e) {
          continue; // The others are stopped, or not there yet.
        }
        System.out.println(key);
      }
    }
  }
}
