package io.ashlar.benchmarks.suites.raft;

import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.archive.ArchiveThreadingMode;
import io.aeron.cluster.ClusteredMediaDriver;
import io.aeron.cluster.codecs.CloseReason;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.aeron.driver.ThreadingMode;
import io.aeron.logbuffer.Header;
import io.aeron.samples.cluster.ClusterConfig;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Aeron Cluster with shared threads and an fsync of each write to its archive. Commands enter at
 * the leader through shared memory. A read is a command, because Aeron has no other linearizable
 * one.
 */
public final class AeronCluster implements Cluster {
  private static final byte[] READ = new byte[1];

  private final List<AutoCloseable> open = new ArrayList<>();
  private final Queue<Map.Entry<byte[], Callback>> unsent = new ConcurrentLinkedQueue<>();

  /** Confined to the client's thread. Responses arrive in order. */
  private final Queue<Callback> sent = new ArrayDeque<>();

  private volatile boolean isClosed;

  /** Called by name. */
  public AeronCluster() {}

  /** Threads that spin would starve each other on a machine with few processors. */
  private static IdleStrategy idle() {
    return new BackoffIdleStrategy(0, 2, 50_000, 200_000);
  }

  private static final class Counter implements ClusteredService {
    private final UnsafeBuffer response = new UnsafeBuffer(new byte[Long.BYTES]);
    private long value;
    private volatile boolean leads;

    @Override
    @SuppressWarnings("ThreadPriorityCheck") // the client shares the cores, and must drain
    public void onSessionMessage(
        ClientSession session,
        long time,
        DirectBuffer buffer,
        int offset,
        int length,
        Header header) {
      response.putLong(0, length == READ.length ? value : ++value);
      while (session.offer(response, 0, Long.BYTES) < 0 && !session.isClosing()) {
        Thread.yield();
      }
    }

    @Override
    public void onRoleChange(io.aeron.cluster.service.Cluster.Role role) {
      leads = role == io.aeron.cluster.service.Cluster.Role.LEADER;
    }

    @Override
    public void onStart(io.aeron.cluster.service.Cluster cluster, Image snapshot) {}

    @Override
    public void onSessionOpen(ClientSession session, long time) {}

    @Override
    public void onSessionClose(ClientSession session, long time, CloseReason reason) {}

    @Override
    public void onTimerEvent(long id, long time) {}

    @Override
    public void onTakeSnapshot(ExclusivePublication snapshot) {}

    @Override
    public void onTerminate(io.aeron.cluster.service.Cluster cluster) {}
  }

  @Override
  public void start(Path folder) {
    List<String> hosts = Collections.nCopies(MEMBERS, "localhost");
    int port = Ports.free()[0];
    Map<Counter, String> drivers = new LinkedHashMap<>();
    for (int id = 0; id < MEMBERS; id++) {
      Counter counter = new Counter();
      ClusterConfig config =
          ClusterConfig.create(0, id, hosts, hosts, port, folder.toFile(), counter);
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
          .idleStrategySupplier(AeronCluster::idle)
          .fileSyncLevel(1)
          .catalogFileSyncLevel(1);
      config
          .consensusModuleContext()
          .fileSyncLevel(1)
          .idleStrategySupplier(AeronCluster::idle)
          .isIpcIngressAllowed(true)
          .ingressChannel("aeron:udp?term-length=1m")
          .logChannel("aeron:udp?term-length=4m");
      open.add(
          0,
          ClusteredMediaDriver.launch(
              config.mediaDriverContext(),
              config.archiveContext(),
              config.consensusModuleContext()));
      open.add(
          0,
          ClusteredServiceContainer.launch(
              config.clusteredServiceContext().idleStrategySupplier(AeronCluster::idle)));
      drivers.put(counter, config.mediaDriverContext().aeronDirectoryName());
    }
    var client =
        io.aeron.cluster.client.AeronCluster.connect(
            new io.aeron.cluster.client.AeronCluster.Context()
                .aeronDirectoryName(
                    drivers.get(Cluster.awaitLeader(drivers.keySet(), counter -> counter.leads)))
                .ingressChannel("aeron:ipc")
                .egressChannel("aeron:ipc")
                .messageTimeoutNs(TimeUnit.SECONDS.toNanos(20))
                .egressListener((session, time, buffer, offset, length, header) ->
                    sent.remove().counted(buffer.getLong(offset))));
    Thread thread = new Thread(() -> serve(client), "client");
    thread.start();
    open.add(0, client);
    open.add(0, thread::join);
  }

  private void serve(io.aeron.cluster.client.AeronCluster client) {
    IdleStrategy idle = idle();
    UnsafeBuffer buffer = new UnsafeBuffer();
    while (!isClosed) {
      int work = client.pollEgress();
      for (var next = unsent.peek(); next != null; next = unsent.peek()) {
        buffer.wrap(next.getKey());
        if (client.offer(buffer, 0, buffer.capacity()) < 0) {
          break;
        }
        sent.add(unsent.remove().getValue());
        work++;
      }
      idle.idle(work);
    }
  }

  @Override
  public void command(byte[] command, Callback callback) {
    unsent.add(Map.entry(command, callback));
  }

  @Override
  public void read(Callback callback) {
    command(READ, callback);
  }

  @Override
  public void close() {
    isClosed = true;
    CloseHelper.quietCloseAll(open);
  }
}
