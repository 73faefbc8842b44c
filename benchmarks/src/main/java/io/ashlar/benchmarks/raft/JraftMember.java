package io.ashlar.benchmarks.raft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.ElectionPriority;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import io.ashlar.benchmarks.remote.Polling;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;

/**
 * SOFAJRaft with its log in RocksDB and an fsync for each write. It is tuned for speed: it keeps no
 * statistics, appends larger batches than it does by default, and takes no snapshots of a counter.
 */
final class JraftMember implements CounterMember {
  private static final int BATCH_SIZE = 256;

  private final RaftGroupService service;
  private final Node node;
  private final @Nullable RocksDbState store;

  JraftMember(Workload workload, int index, List<Integer> ports, Path folder) {
    List<PeerId> peers = new ArrayList<>();
    for (int port : ports) {
      int priority = peers.size() == LEADER ? 1 : ElectionPriority.NotElected;
      peers.add(new PeerId("127.0.0.1", port, 0, priority));
    }
    RaftOptions raft = new RaftOptions();
    raft.setSync(true);
    raft.setOpenStatistics(false);
    raft.setApplyBatch(BATCH_SIZE);
    NodeOptions options = new NodeOptions();
    options.setRaftOptions(raft);
    options.setElectionPriority(peers.get(index).getPriority());
    options.setInitialConf(new Configuration(peers));
    if (workload == Workload.COUNTER) {
      store = null;
      options.setFsm(new Counter());
    } else {
      store = openStore(folder.resolve("store"));
      options.setFsm(new Store(store));
      options.setSnapshotUri(folder.resolve("snapshots").toString());
      options.setSnapshotIntervalSecs(Workload.SNAPSHOT_SECONDS);
    }
    options.setLogUri(folder.resolve("log").toString());
    options.setRaftMetaUri(folder.resolve("meta").toString());
    service = new RaftGroupService("counter", peers.get(index), options);
    node = service.start();
  }

  private static final class Counter extends StateMachineAdapter {
    private long value;

    @Override
    public void onApply(Iterator entries) {
      for (; entries.hasNext(); entries.next()) {
        value++;
        if (entries.done() instanceof Proposal proposal) {
          proposal.result().complete(value);
        }
      }
    }
  }

  private static RocksDbState openStore(Path directory) {
    try {
      return new RocksDbState(directory);
    } catch (RocksDBException e) {
      throw new IllegalStateException(e);
    }
  }

  /**
   * The state machine of {@link Workload#STORE}. Snapshots omit the command count, because only the
   * leader counts commands, and it never loads a snapshot.
   */
  private static final class Store extends StateMachineAdapter {
    private static final String CHECKPOINT = "checkpoint";

    private final RocksDbState state;
    private final List<Proposal> proposals = new ArrayList<>();
    private long count;

    Store(RocksDbState state) {
      this.state = state;
    }

    @Override
    public void onApply(Iterator entries) {
      try {
        for (; entries.hasNext(); entries.next()) {
          state.add(entries.getData());
          if (entries.done() instanceof Proposal proposal) {
            proposals.add(proposal);
          }
        }
        state.write();
      } catch (RocksDBException e) {
        throw new IllegalStateException(e);
      }
      proposals.forEach(proposal -> proposal.result().complete(++count));
      proposals.clear();
    }

    @Override
    public boolean onSnapshotLoad(SnapshotReader reader) {
      try {
        state.restore(Path.of(reader.getPath(), CHECKPOINT));
        return true;
      } catch (RocksDBException | IOException e) {
        throw new IllegalStateException(e);
      }
    }

    @Override
    public void onSnapshotSave(SnapshotWriter writer, Closure done) {
      try {
        state.checkpoint(Path.of(writer.getPath(), CHECKPOINT));
        for (File file :
            Objects.requireNonNull(new File(writer.getPath(), CHECKPOINT).listFiles())) {
          writer.addFile(CHECKPOINT + "/" + file.getName());
        }
        done.run(Status.OK());
      } catch (RocksDBException e) {
        throw new IllegalStateException(e);
      }
    }
  }

  /** JRaft itself runs this closure only if the command has failed. */
  private record Proposal(CompletableFuture<Long> result) implements Closure {
    @Override
    public void run(Status status) {
      result.completeExceptionally(new IllegalStateException(status.toString()));
    }
  }

  @Override
  public void becomeLeader() {
    Polling.await("the leadership", node::isLeader);
  }

  @Override
  public CompletableFuture<Long> propose(byte[] command) {
    CompletableFuture<Long> result = new CompletableFuture<>();
    node.apply(new Task(ByteBuffer.wrap(command), new Proposal(result)));
    return result;
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    try {
      return Objects.requireNonNull(store).get(key);
    } catch (RocksDBException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void close() {
    service.shutdown();
    try (store) {
      service.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
