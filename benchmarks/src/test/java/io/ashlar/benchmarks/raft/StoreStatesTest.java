package io.ashlar.benchmarks.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

/** Both stores apply the same put, and both snapshots contain it although no log does. */
class StoreStatesTest {
  private final byte[] put = new byte[Workload.KEY_BYTES + Workload.VALUE_BYTES];

  @TempDir Path directory;

  StoreStatesTest() {
    new Random(1).nextBytes(put);
  }

  @Test
  void backupOfTheLsmStoreContainsThePut() throws IOException {
    try (LsmStateMachine original = new LsmStateMachine(directory.resolve("original"));
        LsmStateMachine restored = new LsmStateMachine(directory.resolve("restored"))) {
      original.apply(7, put);
      original.snapshot(directory.resolve("snapshot")).write();

      restored.restore(directory.resolve("snapshot"));

      assertThat(restored.get(Workload.keyOf(put))).isEqualTo(Workload.valueOf(put));
      assertThat(restored.appliedIndex()).isEqualTo(7);
    }
  }

  @Test
  void checkpointOfRocksDbContainsThePut() throws RocksDBException, IOException {
    try (RocksDbState original = new RocksDbState(directory.resolve("original"))) {
      original.add(ByteBuffer.wrap(put));
      original.write();
      original.checkpoint(directory.resolve("snapshot"));
    }

    try (RocksDbState restored = new RocksDbState(directory.resolve("restored"))) {
      restored.restore(directory.resolve("snapshot"));
      assertThat(restored.get(Workload.keyOf(put))).isEqualTo(Workload.valueOf(put));
    }
  }
}
