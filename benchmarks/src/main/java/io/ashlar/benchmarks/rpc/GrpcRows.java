package io.ashlar.benchmarks.rpc;

import com.google.protobuf.Empty;
import com.google.protobuf.Field;
import com.google.protobuf.Type;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Iterator;

/**
 * gRPC-Java with its defaults. Protobuf's own generated classes {@code Type} and {@code Field}
 * serve as the list and the row, so the build needs no {@code protoc}.
 */
final class GrpcRows implements RowProtocol {
  private static final MethodDescriptor<Empty, Type> LIST =
      GrpcRowClient.method(
          "list", MethodType.UNARY, ProtoUtils.marshaller(Type.getDefaultInstance()));
  private static final MethodDescriptor<Empty, Field> STREAM =
      GrpcRowClient.method(
          "stream", MethodType.SERVER_STREAMING, ProtoUtils.marshaller(Field.getDefaultInstance()));

  @Override
  public Closeable serve(int port) throws IOException {
    ServerServiceDefinition service =
        ServerServiceDefinition.builder(GrpcRowClient.SERVICE)
            .addMethod(LIST, ServerCalls.asyncUnaryCall((_, response) -> list(response)))
            .addMethod(
                STREAM, ServerCalls.asyncServerStreamingCall((_, response) -> stream(response)))
            .build();
    Server server =
        NettyServerBuilder.forAddress(new InetSocketAddress(EchoProtocol.HOST, port))
            .addService(service)
            .build()
            .start();
    return server::shutdownNow;
  }

  private static void list(StreamObserver<Type> response) {
    Type.Builder list = Type.newBuilder();
    ROWS.forEach(row -> list.addFields(messageOf(row)));
    response.onNext(list.build());
    response.onCompleted();
  }

  /** Follows the flow control, as Ashlar's streams do, instead of buffering the whole stream. */
  private static void stream(StreamObserver<Field> response) {
    ServerCallStreamObserver<Field> stream = (ServerCallStreamObserver<Field>) response;
    Iterator<Row> rows = ROWS.iterator();
    stream.setOnReadyHandler(() -> {
      while (rows.hasNext() && stream.isReady()) {
        stream.onNext(messageOf(rows.next()));
        if (!rows.hasNext()) {
          stream.onCompleted();
        }
      }
    });
  }

  private static Field messageOf(Row row) {
    return Field.newBuilder()
        .setNumber(row.id())
        .setName(row.name())
        .setTypeUrl(row.email())
        .setPacked(row.active())
        .build();
  }

  @Override
  public Client connect(int port) {
    return new GrpcRowClient(port);
  }
}
