package io.ashlar.raft.examples;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.raft.CommandTypes;
import io.ashlar.raft.DurableStateMachine;
import io.ashlar.raft.SnapshotTask;
import io.ashlar.raft.Snapshotter;
import io.ashlar.raft.TypedStateMachine;
import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.storage.lsm.WriteBatch;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Objects;

/** A replicated state that can be far larger than the heap: values in an LSM store. */
public final class StoreMachine extends TypedStateMachine<StoreMachine.Append, Integer>
    implements DurableStateMachine, AutoCloseable {
  /** Appends bytes to the value of a key. The result is the new length of the value. */
  public record Append(String key, byte[] bytes) {}

  public static final CommandTypes<Append, Integer> TYPES =
      CommandTypes.of(Append.class, Integer.class);

  /** The key of the applied index. No string in UTF-8 begins with this byte. */
  private static final byte[] APPLIED = {(byte) 0xFF};

  private final Path directory;
  private LsmStore store;

  public StoreMachine(Path directory) {
    super(TYPES);
    this.directory = directory;
    this.store = LsmStore.open(directory);
  }

  public byte[] get(String key) {
    return Objects.requireNonNullElse(store.get(key.getBytes(UTF_8)), new byte[0]);
  }

  @Override
  protected Integer execute(long index, Append command) {
    byte[] old = get(command.key());
    byte[] value =
        ByteBuffer.allocate(old.length + command.bytes().length)
            .put(old)
            .put(command.bytes())
            .array();
    byte[] applied = ByteBuffer.allocate(Long.BYTES).putLong(index).array();
    // One batch keeps the value and the index in step. Raft's log makes an fsync unnecessary.
    store.write(new WriteBatch().put(command.key().getBytes(UTF_8), value).put(APPLIED, applied));
    return value.length;
  }

  @Override
  public long appliedIndex() {
    byte[] applied = store.get(APPLIED);
    return applied == null ? 0 : ByteBuffer.wrap(applied).getLong();
  }

  @Override
  public void clear() {
    store.write(new WriteBatch().deleteRange(new byte[0], APPLIED).delete(APPLIED));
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
        store = LsmStore.open(directory);
      }
    };
  }

  // end

  @Override
  public void close() {
    store.close();
  }
}
