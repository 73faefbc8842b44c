package io.ashlar.raft.examples;

import static io.ashlar.storage.log.StorageCodec.bytes;
import static io.ashlar.storage.log.StorageCodec.longs;
import static io.ashlar.storage.log.StorageCodec.strings;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.network.Cluster;
import io.ashlar.raft.CommandTypes;
import io.ashlar.raft.DurableStateMachine;
import io.ashlar.raft.RaftNode;
import io.ashlar.raft.SnapshotTask;
import io.ashlar.raft.Snapshotter;
import io.ashlar.raft.TypedStateMachine;
import io.ashlar.storage.log.Durability;
import io.ashlar.storage.lsm.LsmOptions;
import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.storage.lsm.TypedStore;
import io.ashlar.storage.lsm.WriteBatch;
import io.ashlar.storage.lsm.WriteOptions;
import io.ashlar.testkit.process.FreePorts;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three members replicate an LSM store. Everything that they need is in this file. */
public class ReplicatedStoreExampleTest {
  /** A replicated state that can be far larger than the heap: values in an LSM store. */
  public static final class StoreMachine extends TypedStateMachine<StoreMachine.Append, Integer>
      implements DurableStateMachine, AutoCloseable {
    /** Appends bytes to the value of a key. The result is the new length of the value. */
    public record Append(String key, byte[] bytes) {}

    public static final CommandTypes<Append, Integer> TYPES =
        CommandTypes.of(Append.class, Integer.class);

    private static final String APPLIED = "applied";

    private final Path directory;
    private LsmStore store;
    private TypedStore<String, byte[]> values;
    private TypedStore<String, Long> indexes;

    /** Only for the tests: shows which commands a member had to replay. */
    private int commandsExecuted;

    /** Only for the tests: shows how much a member found on its disk. */
    private final long indexAtStart;

    public StoreMachine(Path directory) {
      super(TYPES);
      this.directory = directory;
      open();
      indexAtStart = appliedIndex();
    }

    /** A view belongs to one open store, so a restore needs new views too. */
    private void open() {
      // Raft has synced each command already, and replays those that the store loses.
      WriteOptions buffered = WriteOptions.ofDefaults().with(Durability.OS_BUFFERED);
      store = LsmStore.open(directory, LsmOptions.builder().writeOptions(buffered).build());
      values = store.typed("values", strings(), bytes());
      indexes = store.typed("indexes", strings(), longs());
    }

    public byte[] get(String key) {
      return values.getOrDefault(key, new byte[0]);
    }

    @Override
    protected Integer execute(long index, Append command) {
      byte[] old = get(command.key());
      byte[] value =
          ByteBuffer.allocate(old.length + command.bytes().length)
              .put(old)
              .put(command.bytes())
              .array();
      // One batch keeps the value and the index in step. Raft's log makes an fsync unnecessary.
      store.write(new WriteBatch().put(values, command.key(), value).put(indexes, APPLIED, index));
      commandsExecuted++;
      return value.length;
    }

    @Override
    public long appliedIndex() {
      return indexes.getOrDefault(APPLIED, 0L);
    }

    @Override
    public void clear() {
      // One batch here too: a crash between two deletions would leave an index without its values.
      store.write(new WriteBatch().deleteRange(values, null, null).delete(indexes, APPLIED));
    }

    // snippet: store
    @Override
    protected Snapshotter snapshotter() {
      return new Snapshotter() {
        @Override
        public SnapshotTask snapshot(Path folder) {
          LsmStore current = store;
          return () -> current.backup(folder);
        }

        @Override
        public void restore(Path folder) {
          store.close();
          LsmStore.restore(folder, directory);
          open();
        }
      };
    }

    // end

    @Override
    public void close() {
      store.close();
    }
  }

  private final String members =
      "alpha=localhost:%d,beta=localhost:%d,gamma=localhost:%d"
          .formatted(FreePorts.next(), FreePorts.next(), FreePorts.next());

  @TempDir Path directory;

  private record Member(RaftNode node, StoreMachine store) implements AutoCloseable {
    int append(String key, String text) {
      return node.client()
          .call(StoreMachine.TYPES, new StoreMachine.Append(key, text.getBytes(UTF_8)));
    }

    String get(String key) {
      return node.read(() -> new String(store.get(key), UTF_8));
    }

    int commandsExecuted() {
      return node.read(() -> store.commandsExecuted);
    }

    @Override
    public void close() {
      node.close(); // first, because it uses the store
      store.close();
    }
  }

  private Member start(String name, String disk) {
    Path home = directory.resolve(disk);
    StoreMachine store = new StoreMachine(home.resolve("store"));
    Cluster cluster = Cluster.of(name, members).withDirectory(home);
    return new Member(
        RaftNode.builder(cluster).stateMachine(store).timeout(Duration.ofMinutes(1)).build(),
        store);
  }

  @Test
  void memberWithANewDiskReceivesABackupOfTheStoreAndTheCommandsAfterIt() {
    try (Member alpha = start("alpha", "disk1");
        Member beta = start("beta", "disk2")) {
      try (Member gamma = start("gamma", "disk3")) {
        gamma.append("owl", "hoo");
        assertThat(gamma.get("owl")).isEqualTo("hoo");
      }
      for (Member member : List.of(alpha, beta)) {
        assertThat(member.get("owl")).isEqualTo("hoo");
        member.node().snapshotAsync().join();
      }
      alpha.append("owl", "-hoo");

      try (Member gamma = start("gamma", "disk4")) {
        assertThat(gamma.store().indexAtStart).as("the store begins empty").isZero();
        assertThat(gamma.get("owl")).isEqualTo("hoo-hoo");
        assertThat(gamma.commandsExecuted()).as("only the one after the backup").isOne();
      }
    }
  }

  @Test
  void restartedMemberContinuesWithItsOwnStore() {
    try (Member alpha = start("alpha", "disk1");
        Member beta = start("beta", "disk2")) {
      try (Member gamma = start("gamma", "disk3")) {
        gamma.append("owl", "hoo");
        assertThat(gamma.get("owl")).isEqualTo("hoo");
      }
      alpha.append("owl", "-hoo");
      beta.append("owl", "!");

      try (Member gamma = start("gamma", "disk3")) {
        assertThat(gamma.get("owl")).isEqualTo("hoo-hoo!");
        assertThat(gamma.commandsExecuted()).as("only the two that it has missed").isEqualTo(2);
      }
    }
  }
}
