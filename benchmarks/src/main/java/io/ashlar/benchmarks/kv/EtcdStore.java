package io.ashlar.benchmarks.kv;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.UnknownFieldSet;
import io.ashlar.benchmarks.remote.Polling;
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
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * etcd without fsync, like the Raft map in memory. It needs the program {@code etcd}. The client
 * builds its few messages from their field numbers, so the build needs no {@code protoc}.
 */
final class EtcdStore implements ReplicatedStore {
  private static final MethodDescriptor<Empty, Empty> PUT =
      method("KV/Put", MethodDescriptor.MethodType.UNARY);
  private static final MethodDescriptor<Empty, Empty> WATCH =
      method("Watch/Watch", MethodDescriptor.MethodType.BIDI_STREAMING);

  // The fields of a WatchResponse.
  private static final int WATCH_ID = 2;
  private static final int CREATED = 3;
  private static final int EVENTS = 11;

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
    Path data = Files.createTempDirectory("etcd");
    int port = ports.get(index);
    String members =
        ports.stream().map(each -> each + "=" + peerUrl(each)).collect(Collectors.joining(","));
    Process etcd =
        new ProcessBuilder(
                "etcd",
                "--name=" + port,
                "--data-dir=" + data,
                "--unsafe-no-fsync",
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
      try (Stream<Path> files = Files.walk(data)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    };
  }

  private static String peerUrl(int port) {
    return "unix://localhost:" + port;
  }

  @Override
  public Client connect(List<Integer> ports) {
    throw new UnsupportedOperationException("etcd takes part only in watches");
  }

  @Override
  public Registers connectToRegisters(List<Integer> ports) {
    throw new UnsupportedOperationException("etcd takes part only in watches");
  }

  @Override
  public WatchedMap connectToWatchedMap(List<Integer> ports) {
    EtcdClient client = new EtcdClient(ports.get(0));
    Polling.await("etcd", client::tryPut);
    return client;
  }

  /** All watches share one stream, as in etcd's own client. Their ids count from zero. */
  private static final class EtcdClient implements WatchedMap, StreamObserver<Empty> {
    private final ManagedChannel channel;
    private final StreamObserver<Empty> watches;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile CompletableFuture<Boolean> created = new CompletableFuture<>();

    EtcdClient(int port) {
      channel = NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
      watches =
          ClientCalls.asyncBidiStreamingCall(
              channel.newCall(WATCH, CallOptions.DEFAULT.withWaitForReady()), this);
    }

    boolean tryPut() {
      try {
        put("ready", new byte[1]);
        return true;
      } catch (StatusRuntimeException stillStarting) {
        return false;
      }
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
