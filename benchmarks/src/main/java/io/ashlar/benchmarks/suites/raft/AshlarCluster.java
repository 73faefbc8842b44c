package io.ashlar.benchmarks.suites.raft;

import io.ashlar.raft.ProposalResult;
import io.ashlar.raft.RaftNode;
import io.ashlar.raft.SnapshotTask;
import io.ashlar.raft.StateMachine;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Ashlar with its defaults. */
public final class AshlarCluster implements Cluster {
  private final Map<RaftNode, Counter> members = new LinkedHashMap<>();

  /** Set by {@link #start}. */
  private @Nullable RaftNode leader;

  private @Nullable Counter counter;

  /** Called by name. */
  public AshlarCluster() {}

  private static final class Counter implements StateMachine {
    /** Written and read by the thread of the state machine. */
    private long value;

    @Override
    public byte[] apply(long index, byte[] command) {
      return ByteBuffer.allocate(Long.BYTES).putLong(++value).array();
    }

    @Override
    public SnapshotTask snapshot(Path folder) {
      String saved = Long.toString(value);
      return () -> Files.writeString(folder.resolve("value"), saved);
    }

    @Override
    public void restore(Path folder) throws IOException {
      value = Long.parseLong(Files.readString(folder.resolve("value")));
    }
  }

  @Override
  public void start(Path folder) {
    String[] addresses = Ports.members();
    for (String address : addresses) {
      String name = address.substring(0, address.indexOf('='));
      Counter state = new Counter();
      members.put(
          RaftNode.builder(
                  io.ashlar.network.Cluster.of(name, addresses).withDirectory(folder.resolve(name)))
              .stateMachine(state)
              .build(),
          state);
    }
    RaftNode elected =
        Cluster.awaitLeader(members.keySet(), node -> node.leadership().token().isPresent());
    leader = elected;
    counter = members.get(elected);
  }

  private RaftNode leader() {
    return Objects.requireNonNull(leader, "not started");
  }

  @Override
  public void command(byte[] command, Callback callback) {
    Object unused =
        leader()
            .propose(command)
            .whenComplete((result, failure) -> {
              if (result instanceof ProposalResult.Committed committed) {
                callback.counted(ByteBuffer.wrap(committed.result()).getLong());
              } else {
                callback.failed(result + ", " + failure);
              }
            });
  }

  @Override
  public void read(Callback callback) {
    Counter read = Objects.requireNonNull(counter, "not started");
    Object unused =
        leader()
            .read(() -> read.value)
            .whenComplete((value, failure) -> {
              if (failure == null) {
                callback.counted(value);
              } else {
                callback.failed(failure.toString());
              }
            });
  }

  /** Its rate is flat after three seconds. */
  @Override
  public double warmUpFactor() {
    return 0.5;
  }

  @Override
  public void close() {
    members.keySet().forEach(RaftNode::close);
  }
}
