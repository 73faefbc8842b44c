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
import io.ashlar.benchmarks.remote.Polling;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * SOFAJRaft with its log in RocksDB and an fsync for each write. In its favor, it takes no
 * snapshots, keeps no statistics, and appends larger batches than it does by default.
 */
final class JraftMember implements CounterMember {
  private static final int BATCH_SIZE = 256;

  private final RaftGroupService service;
  private final Node node;

  JraftMember(int index, List<Integer> ports, Path folder) {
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
    options.setFsm(new Counter());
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
  public void close() {
    service.shutdown();
    try {
      service.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
