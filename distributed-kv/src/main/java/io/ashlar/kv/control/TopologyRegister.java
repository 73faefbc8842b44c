package io.ashlar.kv.control;

import io.ashlar.kv.protocol.Fields;
import io.ashlar.kv.topology.Topology;
import io.ashlar.raft.SnapshotTask;
import io.ashlar.raft.StateMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of the metadata group: a register with compare-and-set. Each command is a whole
 * topology, and takes effect only if it is newer than the current topology. The leader computes
 * each topology, so nodes of different releases cannot disagree on the result of a command.
 */
final class TopologyRegister implements StateMachine {
  private static final String FILE = "topology";

  private final Consumer<Topology> listener;
  private Topology topology = Topology.NONE;

  TopologyRegister(Consumer<Topology> listener) {
    this.listener = listener;
  }

  @Override
  public byte @Nullable [] apply(long index, byte[] command) {
    Topology next = Topology.read(Fields.input(command));
    if (!topology.exists()
        || (next.clusterId() == topology.clusterId() && next.isNewerThan(topology))) {
      set(next);
    }
    return null;
  }

  private void set(Topology next) {
    topology = next;
    listener.accept(next);
  }

  @Override
  public SnapshotTask snapshot(Path folder) {
    Topology current = topology;
    return () -> Files.write(folder.resolve(FILE), current.encode());
  }

  @Override
  public void restore(Path folder) throws IOException {
    set(Topology.read(Fields.input(Files.readAllBytes(folder.resolve(FILE)))));
  }
}
