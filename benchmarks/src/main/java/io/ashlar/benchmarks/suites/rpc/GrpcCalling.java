package io.ashlar.benchmarks.suites.rpc;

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
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.function.Consumer;

/** gRPC-Java at its best: Protobuf messages, direct executors on both sides, native transport. */
public final class GrpcCalling implements Calling {
  private static final MethodDescriptor<BytesValue, BytesValue> ECHO =
      MethodDescriptor.<BytesValue, BytesValue>newBuilder()
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName("bench.Echo/echo")
          .setRequestMarshaller(ProtoUtils.marshaller(BytesValue.getDefaultInstance()))
          .setResponseMarshaller(ProtoUtils.marshaller(BytesValue.getDefaultInstance()))
          .build();

  private final BytesValue message = BytesValue.of(ByteString.copyFrom(Calling.payload()));
  private final Server server;
  private final ManagedChannel channel;

  /** Called by name. */
  public GrpcCalling() throws IOException {
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .directExecutor()
            .addService(
                ServerServiceDefinition.builder("bench.Echo")
                    .addMethod(
                        ECHO,
                        ServerCalls.asyncUnaryCall((request, response) -> {
                          response.onNext(request);
                          response.onCompleted();
                        }))
                    .build())
            .build()
            .start();
    channel =
        NettyChannelBuilder.forAddress("localhost", server.getPort())
            .usePlaintext()
            .directExecutor()
            .build();
  }

  @Override
  public void call(Consumer<byte[]> callback) {
    ClientCalls.asyncUnaryCall(
        channel.newCall(ECHO, CallOptions.DEFAULT), message, new Observer(callback));
  }

  private record Observer(Consumer<byte[]> consumer) implements StreamObserver<BytesValue> {
    @Override
    public void onNext(BytesValue value) {
      consumer.accept(value.getValue().toByteArray());
    }

    @Override
    public void onError(Throwable failure) {
      throw new AssertionError(failure);
    }

    @Override
    public void onCompleted() {}
  }

  @Override
  public byte[] callAndWait() {
    return ClientCalls.blockingUnaryCall(channel, ECHO, CallOptions.DEFAULT, message)
        .getValue()
        .toByteArray();
  }

  @Override
  public void close() {
    channel.shutdownNow();
    server.shutdownNow();
  }
}
