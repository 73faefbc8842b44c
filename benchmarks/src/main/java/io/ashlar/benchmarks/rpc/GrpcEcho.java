package io.ashlar.benchmarks.rpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import io.grpc.CallOptions;
import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.InsecureServerCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCredentials;
import io.grpc.ServerServiceDefinition;
import io.grpc.TlsChannelCredentials;
import io.grpc.TlsServerCredentials;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Iterator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * gRPC-Java with its defaults: Protobuf, the native transport, BoringSSL and a pool of handlers. It
 * makes the same calls as a generated stub, so the build needs no {@code protoc}.
 *
 * <p>Its direct variant runs handlers and callbacks on the event loop. That is gRPC's fastest
 * setting, but is only safe for code that never blocks.
 */
final class GrpcEcho implements StreamingProtocol {
  private static final MethodDescriptor<BytesValue, BytesValue> ECHO =
      MethodDescriptor.newBuilder(
              ProtoUtils.marshaller(BytesValue.getDefaultInstance()),
              ProtoUtils.marshaller(BytesValue.getDefaultInstance()))
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName("EchoService/echo")
          .build();

  private static final MethodDescriptor<BytesValue, BytesValue> REPEAT =
      ECHO.toBuilder()
          .setType(MethodDescriptor.MethodType.SERVER_STREAMING)
          .setFullMethodName("EchoService/repeat")
          .build();

  private final boolean isDirect;

  private GrpcEcho(boolean isDirect) {
    this.isDirect = isDirect;
  }

  static EchoProtocol withDefaults() {
    return new GrpcEcho(/* isDirect= */ false);
  }

  static EchoProtocol withDirectExecutor() {
    return new GrpcEcho(/* isDirect= */ true);
  }

  @Override
  public Closeable serve(int port, @Nullable Identity identity) throws IOException {
    ServerServiceDefinition service =
        ServerServiceDefinition.builder("EchoService")
            .addMethod(ECHO, ServerCalls.asyncUnaryCall(GrpcEcho::echo))
            .addMethod(REPEAT, ServerCalls.asyncServerStreamingCall(GrpcEcho::repeat))
            .build();
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(
                new InetSocketAddress(HOST, port), serverCredentials(identity))
            .addService(service);
    Server server = (isDirect ? builder.directExecutor() : builder).build().start();
    return server::shutdownNow;
  }

  private static void echo(BytesValue request, StreamObserver<BytesValue> response) {
    response.onNext(request);
    response.onCompleted();
  }

  /** Follows the flow control, as Ashlar's streams do, instead of buffering the whole stream. */
  private static void repeat(BytesValue request, StreamObserver<BytesValue> response) {
    ServerCallStreamObserver<BytesValue> stream = (ServerCallStreamObserver<BytesValue>) response;
    AtomicInteger left = new AtomicInteger(MESSAGES);
    stream.setOnReadyHandler(() -> {
      while (left.get() > 0 && stream.isReady()) {
        stream.onNext(request);
        if (left.decrementAndGet() == 0) {
          stream.onCompleted();
        }
      }
    });
  }

  private static ServerCredentials serverCredentials(@Nullable Identity identity)
      throws IOException {
    if (identity == null) {
      return InsecureServerCredentials.create();
    }
    try {
      KeyManagerFactory keys =
          KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
      keys.init(identity.load(), identity.password());
      return TlsServerCredentials.newBuilder().keyManager(keys.getKeyManagers()).build();
    } catch (GeneralSecurityException e) {
      throw new IOException(e);
    }
  }

  private static ChannelCredentials clientCredentials(@Nullable Identity identity)
      throws IOException {
    if (identity == null) {
      return InsecureChannelCredentials.create();
    }
    try {
      TrustManagerFactory trust =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      trust.init(identity.load());
      return TlsChannelCredentials.newBuilder().trustManager(trust.getTrustManagers()).build();
    } catch (GeneralSecurityException e) {
      throw new IOException(e);
    }
  }

  @Override
  public StreamingClient connect(int port, byte[] payload, @Nullable Identity identity)
      throws IOException {
    NettyChannelBuilder builder =
        NettyChannelBuilder.forAddress(HOST.getHostAddress(), port, clientCredentials(identity));
    ManagedChannel channel = (isDirect ? builder.directExecutor() : builder).build();
    BytesValue request = BytesValue.of(ByteString.copyFrom(payload));
    return new StreamingClient() {
      @Override
      public long download() {
        long bytes = 0;
        Iterator<BytesValue> messages =
            ClientCalls.blockingServerStreamingCall(channel, REPEAT, CallOptions.DEFAULT, request);
        while (messages.hasNext()) {
          bytes += messages.next().getValue().size();
        }
        return bytes;
      }

      @Override
      public ByteBuffer call() {
        return ClientCalls.blockingUnaryCall(channel, ECHO, CallOptions.DEFAULT, request)
            .getValue()
            .asReadOnlyByteBuffer();
      }

      @Override
      public CompletableFuture<ByteBuffer> callAsync() {
        CompletableFuture<ByteBuffer> response = new CompletableFuture<>();
        ClientCalls.asyncUnaryCall(
            channel.newCall(ECHO, CallOptions.DEFAULT), request, new ResponseObserver(response));
        return response;
      }

      @Override
      public void close() {
        channel.shutdownNow();
      }
    };
  }

  private record ResponseObserver(CompletableFuture<ByteBuffer> response)
      implements StreamObserver<BytesValue> {
    @Override
    public void onNext(BytesValue message) {
      response.complete(message.getValue().asReadOnlyByteBuffer());
    }

    @Override
    public void onError(Throwable failure) {
      response.completeExceptionally(failure);
    }

    @Override
    public void onCompleted() {}
  }
}
