package io.ashlar.benchmarks.suites.raft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.option.ReadOnlyOption;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * SOFAJRaft with its log in RocksDB, each write forced. Its statistics are off, and proposals enter
 * the log in larger batches than by default.
 */
public final class JraftCluster implements Cluster {
  private static final int BATCH = 256;
  private static final int ATTEMPTS = 100;

  private final List<RaftGroupService> services = new ArrayList<>();
  private final Map<Node, Counter> members = new LinkedHashMap<>();

  /** Set by {@link #start}. */
  private @Nullable Node leader;

  private @Nullable Counter counter;

  /** Called by name. */
  public JraftCluster() {}

  private static final class Counter extends StateMachineAdapter {
    private volatile long value;

    @Override
    public void onApply(Iterator entries) {
      long next = value;
      for (; entries.hasNext(); entries.next()) {
        value = ++next;
        if (entries.done() instanceof Command command) {
          command.callback.counted(next);
        }
      }
    }
  }

  /** Is run by JRaft only if the command has failed. */
  private record Command(Callback callback) implements Closure {
    @Override
    public void run(Status status) {
      callback.failed(status.toString());
    }
  }

  @Override
  public void start(Path folder) {
    List<PeerId> peers =
        Arrays.stream(Ports.free()).mapToObj(port -> new PeerId("127.0.0.1", port)).toList();
    for (PeerId peer : peers) {
      Path own = directory(folder.resolve("member-" + peer.getPort()));
      Counter state = new Counter();
      RaftOptions raft = new RaftOptions();
      raft.setSync(true);
      raft.setOpenStatistics(false);
      raft.setApplyBatch(BATCH);
      raft.setReadOnlyOptions(ReadOnlyOption.ReadOnlySafe);
      NodeOptions options = new NodeOptions();
      options.setRaftOptions(raft);
      options.setInitialConf(new Configuration(peers));
      options.setFsm(state);
      options.setLogUri(own.resolve("log").toString());
      options.setRaftMetaUri(own.resolve("meta").toString());
      RaftGroupService service = new RaftGroupService("counter", peer, options);
      members.put(service.start(), state);
      services.add(service);
    }
    Node elected = Cluster.awaitLeader(members.keySet(), Node::isLeader);
    leader = elected;
    counter = members.get(elected);
  }

  private static Path directory(Path folder) {
    try {
      return Files.createDirectory(folder);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Node leader() {
    return Objects.requireNonNull(leader, "not started");
  }

  @Override
  public void command(byte[] command, Callback callback) {
    leader().apply(new Task(ByteBuffer.wrap(command), new Command(callback)));
  }

  @Override
  public void read(Callback callback) {
    read(callback, ATTEMPTS);
  }

  /** Under load, a confirmation by the followers can come too late, and the read is repeated. */
  private void read(Callback callback, int attempts) {
    Counter read = Objects.requireNonNull(counter, "not started");
    leader()
        .readIndex(
            new byte[0],
            new ReadIndexClosure() {
              @Override
              public void run(Status status, long index, byte[] context) {
                if (status.isOk()) {
                  callback.counted(read.value);
                } else if (attempts > 1) {
                  read(callback, attempts - 1);
                } else {
                  callback.failed(status.toString());
                }
              }
            });
  }

  @Override
  public void close() {
    services.forEach(RaftGroupService::shutdown);
    try {
      for (RaftGroupService service : services) {
        service.join();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
