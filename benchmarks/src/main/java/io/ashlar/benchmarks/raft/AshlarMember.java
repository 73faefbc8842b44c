package io.ashlar.benchmarks.raft;

import io.ashlar.benchmarks.remote.Polling;
import io.ashlar.network.Cluster;
import io.ashlar.raft.ProposalResult;
import io.ashlar.raft.RaftNode;
import io.ashlar.raft.SnapshotTask;
import io.ashlar.raft.StateMachine;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Ashlar with its defaults, which include snapshots. With a store, it takes snapshots at a fixed
 * interval instead of by log size, to match SOFAJRaft.
 */
final class AshlarMember implements CounterMember {
  private final RaftNode node;
  private final @Nullable LsmStateMachine store;
  private final ScheduledExecutorService snapshots = Executors.newSingleThreadScheduledExecutor();

  AshlarMember(Workload workload, int index, List<Integer> ports, Path folder) {
    String[] members =
        IntStream.range(0, ports.size())
            .mapToObj(member -> "member" + member + "=127.0.0.1:" + ports.get(member))
            .toArray(String[]::new);
    Cluster cluster = Cluster.of("member" + index, members).withDirectory(folder);
    if (workload == Workload.COUNTER) {
      store = null;
      node = RaftNode.builder(cluster).stateMachine(new Counter()).build();
    } else {
      store = new LsmStateMachine(folder.resolve("store"));
      node = RaftNode.builder(cluster).stateMachine(store).maxLogBytes(Long.MAX_VALUE).build();
      long seconds = Workload.SNAPSHOT_SECONDS;
      // Stagger the members' snapshots, as SOFAJRaft does.
      long first = seconds / 2 + index * seconds / (2L * ports.size());
      Future<?> _ = snapshots.scheduleAtFixedRate(this::snapshot, first, seconds, TimeUnit.SECONDS);
    }
  }

  private void snapshot() {
    CompletableFuture<Long> _ = node.snapshotAsync(); // The member logs a failure.
  }

  private static final class Counter implements StateMachine {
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
  public void becomeLeader() {
    if (!node.awaitLeader().equals(node.name())) {
      node.client().transferLeadership(node.name());
    }
    Polling.await("the leadership", () -> node.leadership().token().isPresent());
  }

  @Override
  public CompletableFuture<Long> propose(byte[] command) {
    return node.proposeAsync(command).thenApply(AshlarMember::counterOf);
  }

  private static long counterOf(ProposalResult result) {
    if (result instanceof ProposalResult.Committed committed) {
      return ByteBuffer.wrap(committed.result()).getLong();
    }
    throw new IllegalStateException("the command was not committed: " + result);
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    return Objects.requireNonNull(store).get(key);
  }

  @Override
  public void close() {
    snapshots.shutdownNow();
    try (store) {
      node.close();
    }
  }
}
