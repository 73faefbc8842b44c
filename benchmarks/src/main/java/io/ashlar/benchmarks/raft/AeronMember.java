package io.ashlar.benchmarks.raft;

import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.archive.ArchiveThreadingMode;
import io.aeron.cluster.ClusteredMediaDriver;
import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.codecs.CloseReason;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.aeron.driver.ThreadingMode;
import io.aeron.logbuffer.Header;
import io.aeron.samples.cluster.ClusterConfig;
import io.ashlar.benchmarks.remote.Polling;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Aeron Cluster with shared threads and an fsync for each write to its archive. Commands reach the
 * leader through shared memory. It takes no snapshots.
 */
final class AeronMember implements CounterMember {
  private record Proposal(DirectBuffer command, CompletableFuture<Long> result) {}

  private final Counter counter = new Counter();
  private final Queue<Proposal> unsent = new ConcurrentLinkedQueue<>();

  /** Confined to the client's thread. Responses arrive in the order of their commands. */
  private final Queue<Proposal> sent = new ArrayDeque<>();

  /** The running components, most recently started first, which is the order for closing them. */
  private final ArrayDeque<AutoCloseable> components = new ArrayDeque<>();

  private final String driverFolder;
  private volatile boolean isClosed;

  /** Aeron derives all its ports from the first one. */
  AeronMember(int index, List<Integer> ports, Path folder) {
    List<String> hosts = Collections.nCopies(ports.size(), "127.0.0.1");
    ClusterConfig config =
        ClusterConfig.create(0, index, hosts, hosts, ports.get(0), folder.toFile(), counter);
    driverFolder = config.mediaDriverContext().aeronDirectoryName();
    config
        .mediaDriverContext()
        .threadingMode(ThreadingMode.SHARED)
        .sharedIdleStrategy(idle())
        .dirDeleteOnStart(true)
        .dirDeleteOnShutdown(true)
        .termBufferSparseFile(true)
        .mtuLength(8_192)
        .ipcTermBufferLength(4 << 20);
    config
        .archiveContext()
        .threadingMode(ArchiveThreadingMode.SHARED)
        .idleStrategySupplier(AeronMember::idle)
        .fileSyncLevel(1)
        .catalogFileSyncLevel(1);
    config
        .consensusModuleContext()
        .fileSyncLevel(1)
        .idleStrategySupplier(AeronMember::idle)
        .appointedLeaderId(LEADER)
        .isIpcIngressAllowed(true)
        .ingressChannel("aeron:udp?term-length=1m")
        .logChannel("aeron:udp?term-length=4m");
    components.push(
        ClusteredMediaDriver.launch(
            config.mediaDriverContext(), config.archiveContext(), config.consensusModuleContext()));
    components.push(
        ClusteredServiceContainer.launch(
            config.clusteredServiceContext().idleStrategySupplier(AeronMember::idle)));
  }

  /**
   * Returns an idle strategy that yields twice and then parks for 50 to 200 microseconds. It never
   * spins, because spinning threads would starve each other on a machine with few cores.
   */
  private static IdleStrategy idle() {
    return new BackoffIdleStrategy(0, 2, 50_000, 200_000);
  }

  private static final class Counter implements ClusteredService {
    private final UnsafeBuffer response = new UnsafeBuffer(new byte[Long.BYTES]);
    private long value;
    private volatile boolean isLeader;

    @Override
    @SuppressWarnings("ThreadPriorityCheck") // The client needs a core to drain the buffer.
    public void onSessionMessage(
        ClientSession session,
        long time,
        DirectBuffer buffer,
        int offset,
        int length,
        Header header) {
      response.putLong(0, ++value);
      while (session.offer(response, 0, Long.BYTES) < 0 && !session.isClosing()) {
        Thread.yield();
      }
    }

    @Override
    public void onRoleChange(Cluster.Role role) {
      isLeader = role == Cluster.Role.LEADER;
    }

    @Override
    public void onStart(Cluster cluster, Image snapshot) {}

    @Override
    public void onSessionOpen(ClientSession session, long time) {}

    @Override
    public void onSessionClose(ClientSession session, long time, CloseReason reason) {}

    @Override
    public void onTimerEvent(long id, long time) {}

    @Override
    public void onTakeSnapshot(ExclusivePublication snapshot) {}

    @Override
    public void onTerminate(Cluster cluster) {}
  }

  @Override
  public void becomeLeader() {
    Polling.await("the leadership", () -> counter.isLeader);
    AeronCluster client =
        AeronCluster.connect(
            new AeronCluster.Context()
                .aeronDirectoryName(driverFolder)
                .ingressChannel("aeron:ipc")
                .egressChannel("aeron:ipc")
                .messageTimeoutNs(TimeUnit.SECONDS.toNanos(20))
                .egressListener((session, time, buffer, offset, length, header) ->
                    sent.remove().result().complete(buffer.getLong(offset))));
    Thread thread = new Thread(() -> sendAndReceive(client), "aeron-client");
    thread.start();
    components.push(client);
    components.push(thread::join);
  }

  /** Aeron's client is not thread-safe, and receives responses only when it is polled. */
  private void sendAndReceive(AeronCluster client) {
    IdleStrategy idle = idle();
    while (!isClosed) {
      int work = client.pollEgress();
      for (Proposal next = unsent.peek(); next != null; next = unsent.peek()) {
        if (client.offer(next.command(), 0, next.command().capacity()) < 0) {
          break;
        }
        sent.add(unsent.remove());
        work++;
      }
      idle.idle(work);
    }
  }

  @Override
  public CompletableFuture<Long> propose(byte[] command) {
    CompletableFuture<Long> result = new CompletableFuture<>();
    unsent.add(new Proposal(new UnsafeBuffer(command), result));
    return result;
  }

  @Override
  public void close() {
    isClosed = true;
    CloseHelper.quietCloseAll(components);
  }
}
