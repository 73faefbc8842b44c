package io.ashlar.benchmarks.suites.raft;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.rpc.SupportedRpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;
import org.jspecify.annotations.Nullable;

/**
 * Apache Ratis over gRPC. Requests enter at the leader without a client in between. Contrary to the
 * defaults, one force covers as many entries as are waiting, and commits write no entries of their
 * own. Two options that cost throughput are off: the read lock of the log, and the composition of
 * appends.
 */
public final class RatisCluster implements Cluster {
  private static final int BATCH = 4_096;
  private static final RaftGroupId GROUP = RaftGroupId.randomId();

  private final List<RaftServer> servers = new ArrayList<>();
  private final ClientId client = ClientId.randomId();
  private final AtomicLong calls = new AtomicLong();

  /** Set by {@link #start}. */
  private @Nullable RaftServer leader;

  /** Called by name. */
  public RatisCluster() {}

  private static final class Counter extends BaseStateMachine {
    private volatile long value;

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
      var entry = transaction.getLogEntry();
      updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
      long next = value + 1;
      value = next;
      return CompletableFuture.completedFuture(message(next));
    }

    /** Returns up to where Ratis may purge its log. Saves nothing: no member is started again. */
    @Override
    public long takeSnapshot() {
      return getLastAppliedTermIndex().getIndex();
    }

    @Override
    public CompletableFuture<Message> query(Message request) {
      return CompletableFuture.completedFuture(message(value));
    }

    private static Message message(long value) {
      ByteString bytes =
          UnsafeByteOperations.unsafeWrap(ByteBuffer.allocate(Long.BYTES).putLong(0, value));
      return () -> bytes;
    }
  }

  @Override
  public void start(Path folder) {
    List<RaftPeer> peers = new ArrayList<>();
    int[] ports = Ports.free();
    for (int port : ports) {
      peers.add(
          RaftPeer.newBuilder().setId("member-" + port).setAddress("127.0.0.1:" + port).build());
    }
    try {
      for (int i = 0; i < ports.length; i++) {
        RaftServer server =
            RaftServer.newBuilder()
                .setServerId(peers.get(i).getId())
                .setGroup(RaftGroup.valueOf(GROUP, peers))
                .setStateMachine(new Counter())
                .setProperties(properties(folder.resolve("member-" + i), ports[i]))
                .build();
        server.start();
        servers.add(server);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    leader = Cluster.awaitLeader(servers, RatisCluster::leads);
  }

  private static RaftProperties properties(Path folder, int port) {
    RaftProperties properties = new RaftProperties();
    RaftConfigKeys.Rpc.setType(properties, SupportedRpcType.GRPC);
    GrpcConfigKeys.Server.setPort(properties, port);
    // While so many are outstanding, the leader sends a heartbeat whenever a command arrives.
    GrpcConfigKeys.Server.setLeaderOutstandingAppendsMax(properties, 64);
    RaftServerConfigKeys.setStorageDir(properties, List.of(folder.toFile()));
    RaftServerConfigKeys.Log.setForceSyncNum(properties, BATCH);
    // Not with asynchronous flushes: each small write would cause a force of its own.
    RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
    RaftServerConfigKeys.Log.setReadLockEnabled(properties, false);
    RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(properties, false);
    RaftServerConfigKeys.Read.setOption(properties, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
    RaftServerConfigKeys.Read.setLeaderLeaseEnabled(properties, false);
    // Entries that travel together cost less. With 1 ms, a third fewer commands are committed.
    RaftServerConfigKeys.Log.Appender.setWaitTimeMin(
        properties, TimeDuration.ONE_MILLISECOND.multiply(12));
    shareHeap(properties);
    return properties;
  }

  /** Limits how much each of the three members remembers, because they have one heap. */
  private static void shareHeap(RaftProperties properties) {
    RaftServerConfigKeys.RetryCache.setExpiryTime(properties, TimeDuration.ONE_SECOND);
    RaftServerConfigKeys.Log.setSegmentSizeMax(properties, SizeInBytes.valueOf("8MB"));
    RaftServerConfigKeys.Log.setSegmentCacheNumMax(properties, 2);
    RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, true);
    RaftServerConfigKeys.Snapshot.setAutoTriggerThreshold(properties, 100_000);
    // The leader needs the entry before the next one that it sends.
    RaftServerConfigKeys.Log.setPurgePreservationLogNum(properties, 10_000);
    // A garbage collection stops all members, and must not cause an election.
    RaftServerConfigKeys.Rpc.setTimeoutMin(properties, TimeDuration.ONE_SECOND);
    RaftServerConfigKeys.Rpc.setTimeoutMax(properties, TimeDuration.ONE_SECOND.multiply(2));
  }

  private static boolean leads(RaftServer server) {
    try {
      return server.getDivision(GROUP).getInfo().isLeaderReady();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Code over gRPC is slow for a quarter of a minute. */
  @Override
  public double warmUpFactor() {
    return 1.5;
  }

  @Override
  public void command(byte[] command, Callback callback) {
    ByteString bytes = UnsafeByteOperations.unsafeWrap(command);
    send(() -> bytes, RaftClientRequest.writeRequestType(), callback);
  }

  @Override
  public void read(Callback callback) {
    send(Message.EMPTY, RaftClientRequest.readRequestType(), callback);
  }

  private void send(Message message, RaftClientRequest.Type type, Callback callback) {
    RaftServer server = Objects.requireNonNull(leader, "not started");
    RaftClientRequest request =
        RaftClientRequest.newBuilder()
            .setClientId(client)
            .setServerId(server.getId())
            .setGroupId(GROUP)
            .setCallId(calls.incrementAndGet())
            .setMessage(message)
            .setType(type)
            .build();
    try {
      // RaftServer itself would pass the request to another thread, and wait for that thread. Most
      // requests come from the thread that applies commands, so each wait would delay all others.
      var division = (RaftClientAsynchronousProtocol) server.getDivision(GROUP);
      Object unused =
          division
              .submitClientRequestAsync(request)
              .whenComplete((reply, failure) -> report(reply, failure, callback));
    } catch (IOException e) {
      callback.failed(e.toString());
    }
  }

  private static void report(
      @Nullable RaftClientReply reply, @Nullable Throwable failure, Callback callback) {
    if (reply != null && reply.isSuccess()) {
      callback.counted(reply.getMessage().getContent().asReadOnlyByteBuffer().getLong());
    } else {
      callback.failed(failure != null ? failure.toString() : String.valueOf(reply));
    }
  }

  @Override
  public void close() {
    try {
      for (RaftServer server : servers) {
        server.close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
