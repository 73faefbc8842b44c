package io.ashlar.benchmarks.rpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;

/**
 * gRPC-Java with its defaults: Protobuf, the native transport and a pool of handlers. It makes the
 * same calls as a generated stub, so the build needs no {@code protoc}.
 */
final class GrpcEcho implements EchoProtocol {
  private static final MethodDescriptor<BytesValue, BytesValue> ECHO =
      MethodDescriptor.newBuilder(
              ProtoUtils.marshaller(BytesValue.getDefaultInstance()),
              ProtoUtils.marshaller(BytesValue.getDefaultInstance()))
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName("EchoService/echo")
          .build();

  @Override
  public Closeable serve(int port) throws IOException {
    ServerServiceDefinition service =
        ServerServiceDefinition.builder("EchoService")
            .addMethod(ECHO, ServerCalls.asyncUnaryCall(GrpcEcho::echo))
            .build();
    Server server =
        NettyServerBuilder.forAddress(new InetSocketAddress(HOST, port))
            .addService(service)
            .build()
            .start();
    return server::shutdownNow;
  }

  private static void echo(BytesValue request, StreamObserver<BytesValue> response) {
    response.onNext(request);
    response.onCompleted();
  }

  @Override
  public Client connect(int port, byte[] payload) {
    ManagedChannel channel =
        NettyChannelBuilder.forAddress(HOST.getHostAddress(), port).usePlaintext().build();
    BytesValue request = BytesValue.of(ByteString.copyFrom(payload));
    return new Client() {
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
