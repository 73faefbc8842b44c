package io.ashlar.benchmarks.kv;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.ashlar.benchmarks.remote.Polling;
import io.ashlar.benchmarks.storage.TemporaryFolder;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * etcd with its default, linearizable reads. The client calls the leader, which saves it a hop. It
 * needs the program {@code etcd}. The client builds its few messages from their field numbers, so
 * the build needs no {@code protoc}.
 */
final class EtcdStore implements ReplicatedStore {
  private static final MethodDescriptor<Empty, Empty> PUT =
      method("KV/Put", MethodDescriptor.MethodType.UNARY);
  private static final MethodDescriptor<Empty, Empty> RANGE =
      method("KV/Range", MethodDescriptor.MethodType.UNARY);
  private static final MethodDescriptor<Empty, Empty> STATUS =
      method("Maintenance/Status", MethodDescriptor.MethodType.UNARY);
  private static final MethodDescriptor<Empty, Empty> WATCH =
      method("Watch/Watch", MethodDescriptor.MethodType.BIDI_STREAMING);

  // The fields of a WatchResponse.
  private static final int WATCH_ID = 2;
  private static final int CREATED = 3;
  private static final int EVENTS = 11;

  // The fields of a StatusResponse, and of its header.
  private static final int HEADER = 1;
  private static final int VERSION = 2;
  private static final int LEADER = 4;
  private static final int MEMBER_ID = 2;

  // The field of a RangeResponse, and that of its KeyValue.
  private static final int ENTRIES = 2;
  private static final int VALUE = 5;

  private final boolean usesFsync;

  private EtcdStore(boolean usesFsync) {
    this.usesFsync = usesFsync;
  }

  /** Promises as much as the Raft map in memory. */
  static ReplicatedStore withoutFsync() {
    return new EtcdStore(/* usesFsync= */ false);
  }

  /** etcd's default: a write returns when a majority has forced it to its disks. */
  static ReplicatedStore withFsync() {
    return new EtcdStore(/* usesFsync= */ true);
  }

  private static MethodDescriptor<Empty, Empty> method(
      String name, MethodDescriptor.MethodType type) {
    MethodDescriptor.Marshaller<Empty> fields = ProtoUtils.marshaller(Empty.getDefaultInstance());
    return MethodDescriptor.newBuilder(fields, fields)
        .setType(type)
        .setFullMethodName("etcdserverpb." + name)
        .build();
  }

  /** Returns a message with the fields 1, 2 and so on. */
  private static Empty message(ByteString... values) {
    UnknownFieldSet.Builder fields = UnknownFieldSet.newBuilder();
    for (int i = 0; i < values.length; i++) {
      fields.mergeLengthDelimitedField(i + 1, values[i]);
    }
    return Empty.newBuilder().setUnknownFields(fields.build()).build();
  }

  /** A member needs a second address for its peers, which is a socket file in a shared folder. */
  @Override
  public Closeable serve(int index, List<Integer> ports) throws IOException {
    Path shared = Path.of(System.getProperty("java.io.tmpdir"));
    TemporaryFolder data = new TemporaryFolder();
    int port = ports.get(index);
    String members =
        ports.stream().map(each -> each + "=" + peerUrl(each)).collect(Collectors.joining(","));
    Process etcd =
        new ProcessBuilder(
                "etcd",
                "--name=" + port,
                "--data-dir=" + data.path(),
                "--unsafe-no-fsync=" + !usesFsync,
                "--listen-client-urls=http://127.0.0.1:" + port,
                "--advertise-client-urls=http://127.0.0.1:" + port,
                "--listen-peer-urls=" + peerUrl(port),
                "--initial-advertise-peer-urls=" + peerUrl(port),
                "--initial-cluster=" + members)
            .directory(shared.toFile())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    return () -> {
      etcd.destroyForcibly().onExit().join();
      Files.deleteIfExists(shared.resolve("localhost:" + port));
      data.close();
    };
  }

  private static String peerUrl(int port) {
    return "unix://localhost:" + port;
  }

  @Override
  public Client connect(List<Integer> ports) {
    throw new UnsupportedOperationException("this adapter has only reads, writes and watches");
  }

  @Override
  public Registers connectToRegisters(List<Integer> ports) {
    throw new UnsupportedOperationException("this adapter has only reads, writes and watches");
  }

  @Override
  public Entries connectToEntries(List<Integer> ports) {
    return connectToLeader(ports);
  }

  @Override
  public WatchedMap connectToWatchedMap(List<Integer> ports) {
    return connectToLeader(ports);
  }

  private static EtcdClient connectToLeader(List<Integer> ports) {
    Polling.await(
        "a leader of etcd", () -> ports.stream().anyMatch(port -> statusIfLeader(port) != null));
    for (int port : ports) {
      UnknownFieldSet status = statusIfLeader(port);
      if (status != null) {
        System.out.println("# etcd " + bytesOf(status, VERSION).toStringUtf8());
        return new EtcdClient(port);
      }
    }
    throw new IllegalStateException("etcd has lost its leader");
  }

  /** Returns the StatusResponse of a member, or null if it is not the leader. */
  private static @Nullable UnknownFieldSet statusIfLeader(int port) {
    ManagedChannel channel = channelTo(port);
    try {
      CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(10, TimeUnit.SECONDS);
      UnknownFieldSet status =
          ClientCalls.blockingUnaryCall(channel, STATUS, options, message()).getUnknownFields();
      List<Long> self = nested(status, HEADER).getField(MEMBER_ID).getVarintList();
      return status.getField(LEADER).getVarintList().equals(self) ? status : null;
    } catch (StatusRuntimeException stillStarting) {
      return null;
    } finally {
      channel.shutdownNow();
    }
  }

  private static ManagedChannel channelTo(int port) {
    return NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
  }

  private static ByteString bytesOf(UnknownFieldSet message, int field) {
    return message.getField(field).getLengthDelimitedList().getFirst();
  }

  private static UnknownFieldSet nested(UnknownFieldSet message, int field) {
    try {
      return UnknownFieldSet.parseFrom(bytesOf(message, field));
    } catch (InvalidProtocolBufferException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** All watches share one stream, as in etcd's own client. Their ids count from zero. */
  private static final class EtcdClient implements Entries, WatchedMap, StreamObserver<Empty> {
    private final ManagedChannel channel;
    private final StreamObserver<Empty> watches;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile CompletableFuture<Boolean> created = new CompletableFuture<>();

    EtcdClient(int port) {
      channel = channelTo(port);
      watches =
          ClientCalls.asyncBidiStreamingCall(
              channel.newCall(WATCH, CallOptions.DEFAULT.withWaitForReady()), this);
    }

    @Override
    public byte @Nullable [] get(long key) {
      Empty request = message(ByteString.copyFromUtf8(Long.toString(key)));
      UnknownFieldSet response =
          ClientCalls.blockingUnaryCall(channel, RANGE, CallOptions.DEFAULT, request)
              .getUnknownFields();
      return response.hasField(ENTRIES)
          ? bytesOf(nested(response, ENTRIES), VALUE).toByteArray()
          : null;
    }

    @Override
    public void put(long key, byte[] value) {
      put(Long.toString(key), value);
    }

    @Override
    public void put(String key, byte[] value) {
      Empty request = message(ByteString.copyFromUtf8(key), ByteString.copyFrom(value));
      ClientCalls.blockingUnaryCall(channel, PUT, CallOptions.DEFAULT, request);
    }

    @Override
    public void watch(String prefix, Runnable onChange) {
      ByteString start = ByteString.copyFromUtf8(prefix);
      byte[] end = start.toByteArray();
      end[end.length - 1]++;
      listeners.add(onChange);
      created = new CompletableFuture<>();
      watches.onNext(message(message(start, ByteString.copyFrom(end)).toByteString()));
      created.join();
    }

    @Override
    public void onNext(Empty response) {
      UnknownFieldSet fields = response.getUnknownFields();
      if (fields.hasField(CREATED)) {
        created.complete(true);
      }
      List<Long> id = fields.getField(WATCH_ID).getVarintList();
      Runnable listener = listeners.get(id.isEmpty() ? 0 : id.get(0).intValue());
      fields.getField(EVENTS).getLengthDelimitedList().forEach(event -> listener.run());
    }

    @Override
    public void onError(Throwable failure) {
      created.completeExceptionally(failure);
    }

    @Override
    public void onCompleted() {}

    @Override
    public void close() {
      channel.shutdownNow();
    }
  }
}
