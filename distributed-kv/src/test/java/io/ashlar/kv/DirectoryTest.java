package io.ashlar.kv;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import io.ashlar.conventions.LogCapture;
import io.ashlar.kv.node.Server;
import io.ashlar.network.Cluster;
import io.ashlar.storage.lsm.LsmStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The directories that a node rejects, and the space that it frees in its own. */
class DirectoryTest {
  @TempDir Path directory;

  private static Bucket<String, String> capitals(KvStore store) {
    return store.bucket("capitals", String.class, String.class);
  }

  @Test
  void directoryOfAnotherNodeIsRejectedAndReleased() {
    try (LocalCluster cluster = LocalCluster.onDisk(directory, UnaryOperator.identity(), "ada")) {
      KvNode ada = cluster.startAll().get(0);
      capitals(ada).put("France", "Paris");
      ada.close();
      Cluster other =
          Cluster.of("bob", "bob=" + cluster.members.get("ada"))
              .withDirectory(directory.resolve("ada"));

      assertThatThrownBy(() -> KvNode.builder(other).build())
          .isInstanceOf(KvException.class)
          .hasMessageContaining("belongs to the node ada");

      assertThat(capitals(cluster.start("ada")).get("France")).isEqualTo("Paris");
    }
  }

  @Test
  @Tag("long")
  void nodeThatGainsADirectoryFailsAndIsNotReady() {
    try (LocalCluster cluster = LocalCluster.inMemory("ada", "bob", "cyd");
        LogCapture log = LogCapture.of(Server.class).quiet().level(Level.WARN)) {
      cluster.startAll().get(0).close();

      KvNode ada =
          cluster.add(KvNode.builder(cluster.cluster("ada").withDirectory(directory)).build());

      eventually(() -> assertThat(ada.state()).isEqualTo(NodeState.FAILED));
      log.awaitMessage("its cluster keeps data only in memory");
      assertThat(ada.isReady()).isFalse();
    }
  }

  @Test
  void directoryOfAnEarlierReleaseIsRejected() {
    try (LsmStore store = LsmStore.open(directory.resolve("ada/kv"))) {
      store.put(new byte[] {-1, -1, 0}, new byte[1]);
    }
    try (LocalCluster cluster = LocalCluster.onDisk(directory, UnaryOperator.identity(), "ada")) {
      assertThatThrownBy(() -> cluster.start("ada")).hasMessageContaining("earlier release");
    }
  }

  @Test
  void failedStartReleasesTheDirectoryAndThePort() throws IOException {
    try (LocalCluster cluster = LocalCluster.onDisk(directory, UnaryOperator.identity(), "ada");
        LogCapture log = LogCapture.of(LsmStore.class).quiet().level(Level.WARN)) {
      KvNode ada = cluster.startAll().get(0);
      capitals(ada).put("France", "Paris");
      ada.close();
      try (Stream<Path> files = Files.walk(directory.resolve("ada/kv"))) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          Files.write(file, new byte[(int) Math.min(Files.size(file), 4_096)]);
        }
      }

      for (int attempt = 0; attempt < 2; attempt++) {
        assertThatThrownBy(() -> cluster.start("ada"))
            .isInstanceOf(KvException.class)
            .hasMessageContaining("Empty it");
      }
      assertThat(log.messages()).noneMatch(line -> line.contains("is open"));
    }
  }

  @Test
  @Tag("long")
  void dropFreesTheDiskAndAClientRejectsABackupWithLargeValues() throws IOException {
    try (LocalCluster cluster =
        LocalCluster.onDisk(directory, builder -> builder.storeMemoryBytes(8 << 20), "ada")) {
      KvNode ada = cluster.startAll().get(0);
      Bucket<Integer, byte[]> files = ada.bucket("files", Integer.class, byte[].class);
      byte[] value = new byte[1 << 20];
      for (int key = 0; key < 12; key++) {
        new Random(key).nextBytes(value);
        files.put(key, value);
      }
      Path backup = directory.resolve("backup");
      ada.backup(backup);

      files.drop();

      await()
          .atMost(LocalCluster.PATIENCE)
          .ignoreExceptions()
          .until(() -> tableBytes(directory.resolve("ada/kv")) < 1 << 20);
      assertThatThrownBy(() -> cluster.connect().restore(backup))
          .hasMessageContaining("through a node");
    }
  }

  private static long tableBytes(Path store) throws IOException {
    try (Stream<Path> files = Files.list(store)) {
      return files
          .filter(file -> file.toString().endsWith(".sst"))
          .mapToLong(file -> file.toFile().length())
          .sum();
    }
  }
}
