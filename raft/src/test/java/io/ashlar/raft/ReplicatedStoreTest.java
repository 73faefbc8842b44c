package io.ashlar.raft;

import static io.ashlar.raft.TestCluster.result;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ashlar.storage.lsm.LsmStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A key-value store on disk that three members keep the same. Its snapshots are backups. */
@Tag("ci")
class ReplicatedStoreTest {
  /** The state of one member. */
  private static final class ReplicatedStore implements StateMachine, AutoCloseable {
    private final Path directory;
    private LsmStore store;

    /** Begins empty, as every state does. The snapshot and the commands after it follow. */
    ReplicatedStore(Path directory) {
      this.directory = directory;
      store = LsmStore.open(directory.resolve("empty"));
    }

    static byte[] put(String key, String value) {
      byte[] keyBytes = key.getBytes(UTF_8);
      byte[] valueBytes = value.getBytes(UTF_8);
      return ByteBuffer.allocate(1 + keyBytes.length + valueBytes.length)
          .put((byte) keyBytes.length)
          .put(keyBytes)
          .put(valueBytes)
          .array();
    }

    @Override
    public byte[] apply(long index, byte[] command) {
      ByteBuffer in = ByteBuffer.wrap(command);
      byte[] key = new byte[in.get()];
      in.get(key);
      byte[] value = new byte[in.remaining()];
      in.get(value);
      store.put(key, value);
      return value;
    }

    String get(String key) {
      return store.get(key.getBytes(UTF_8), value -> UTF_8.decode(value).toString());
    }

    /** A backup links the tables instead of copying them, so nothing is left to do later. */
    @Override
    public SnapshotTask snapshot(Path folder) {
      store.backup(folder.resolve("store"));
      return () -> {};
    }

    @Override
    public void restore(Path folder) throws IOException {
      store.close();
      Path restored = Files.createTempDirectory(directory, "restored-");
      try (Stream<Path> files = Files.list(folder.resolve("store"))) {
        for (Path file : files.toList()) {
          Files.copy(file, restored.resolve(file.getFileName().toString()));
        }
      }
      store = LsmStore.open(restored);
    }

    @Override
    public void close() {
      store.close();
    }
  }

  @TempDir Path directory;

  private final Map<String, ReplicatedStore> stores = new TreeMap<>();

  @Test
  void aMemberThatWasAwayGetsABackupAndTheCommandsAfterIt() throws IOException {
    try (TestCluster cluster = new TestCluster(directory, "alpha", "beta", "gamma")) {
      for (String name : List.of("alpha", "beta", "gamma")) {
        start(cluster, name);
      }
      put(cluster, "owl", "night");
      cluster.stop("gamma");
      for (int i = 0; i < 500; i++) {
        put(cluster, "bird " + i, "song " + i);
      }
      for (String name : List.of("alpha", "beta")) {
        result(cluster.node(name).snapshot());
        cluster.stop(name);
        start(cluster, name);
      }
      put(cluster, "lark", "morning");

      RaftNode gamma = start(cluster, "gamma");
      await().until(() -> gamma.leadership().leader().isPresent());
      String lark = result(gamma.read(() -> stores.get("gamma").get("lark")));

      assertThat(lark).isEqualTo("morning");
      assertThat(stores.get("gamma").get("owl")).isEqualTo("night");
      assertThat(stores.get("gamma").get("bird 499")).isEqualTo("song 499");
      assertThat(gamma.runtime().commandsApplied()).isLessThan(500);
    } finally {
      stores.values().forEach(ReplicatedStore::close);
    }
  }

  private RaftNode start(TestCluster cluster, String name) throws IOException {
    ReplicatedStore old = stores.remove(name);
    if (old != null) {
      old.close();
    }
    ReplicatedStore store = new ReplicatedStore(Files.createTempDirectory(directory, name));
    stores.put(name, store);
    return cluster.start(name, options -> options.stateMachine(store));
  }

  private static void put(TestCluster cluster, String key, String value) {
    ProposalResult result;
    do {
      result = result(cluster.awaitLeader().propose(ReplicatedStore.put(key, value)));
    } while (!(result instanceof ProposalResult.Committed));
  }
}
