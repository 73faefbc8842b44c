package io.ashlar.benchmarks.raft;

import io.ashlar.raft.DurableStateMachine;
import io.ashlar.raft.SnapshotTask;
import io.ashlar.storage.log.Durability;
import io.ashlar.storage.lsm.LsmOptions;
import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.storage.lsm.WriteBatch;
import io.ashlar.storage.lsm.WriteOptions;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** {@link Workload#STORE} on an {@link LsmStore}, as the Raft guide describes it. */
final class LsmStateMachine implements DurableStateMachine, AutoCloseable {
  /** The key of the applied index and the count. It is shorter than all other keys. */
  private static final byte[] PROGRESS = {0};

  private static final LsmOptions OPTIONS =
      LsmOptions.builder().writeOptions(WriteOptions.ofDefaults().with(Durability.NONE)).build();

  private final Path directory;
  private final WriteBatch batch = new WriteBatch();
  private volatile LsmStore store;
  private long count;

  LsmStateMachine(Path directory) {
    this.directory = directory;
    store = LsmStore.open(directory, OPTIONS);
    count = progress().getLong(Long.BYTES);
  }

  private ByteBuffer progress() {
    return ByteBuffer.wrap(
        Objects.requireNonNullElse(store.get(PROGRESS), new byte[2 * Long.BYTES]));
  }

  byte @Nullable [] get(byte[] key) {
    return store.get(key);
  }

  @Override
  public byte[] apply(long index, byte[] command) {
    byte[] progress = ByteBuffer.allocate(2 * Long.BYTES).putLong(index).putLong(++count).array();
    batch.clear();
    store.write(
        batch.put(Workload.keyOf(command), Workload.valueOf(command)).put(PROGRESS, progress));
    return Arrays.copyOfRange(progress, Long.BYTES, progress.length);
  }

  @Override
  public long appliedIndex() {
    return progress().getLong(0);
  }

  @Override
  public void clear() {
    throw new UnsupportedOperationException("no member of a benchmark loses its log");
  }

  @Override
  public SnapshotTask snapshot(Path folder) {
    LsmStore current = store;
    return () -> current.backup(folder);
  }

  @Override
  public void restore(Path folder) {
    store.close();
    LsmStore.restore(folder, directory);
    store = LsmStore.open(directory, OPTIONS);
    count = progress().getLong(Long.BYTES);
  }

  @Override
  public void close() {
    store.close();
  }
}
