package io.ashlar.raft.simulation;

import io.ashlar.raft.SnapshotTask;
import io.ashlar.raft.StateMachine;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;

/** A state machine with snapshots, whose results depend on all earlier commands and their order. */
final class ChecksumStateMachine implements StateMachine {
  private long hash;

  static RaftSimulation simulation() {
    return RaftSimulation.of(
        ChecksumStateMachine::new, random -> new byte[] {(byte) random.nextInt(256)});
  }

  @Override
  public byte[] apply(long index, byte[] command) {
    hash = 31 * hash + command[0];
    return ByteBuffer.allocate(Long.BYTES).putLong(hash).array();
  }

  @Override
  public SnapshotTask snapshot(Path folder) {
    byte[] state = ByteBuffer.allocate(200).putLong(hash).array(); // several pieces, in some runs
    return () -> Files.write(folder.resolve("state"), state);
  }

  @Override
  public void restore(Path folder) throws IOException {
    hash = ByteBuffer.wrap(Files.readAllBytes(folder.resolve("state"))).getLong();
  }
}
