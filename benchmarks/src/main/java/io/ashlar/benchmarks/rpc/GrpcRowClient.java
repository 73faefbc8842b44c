package io.ashlar.benchmarks.rpc;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Empty;
import com.google.protobuf.WireFormat;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;

/**
 * A gRPC-Java client of both gRPC servers. They number their fields differently, so it decodes each
 * field by its wire type alone.
 */
final class GrpcRowClient implements RowProtocol.Client {
  static final String SERVICE = "bench.Rows";

  /** gRPC's stubs request one message at a time, which costs a thread switch for each. */
  private static final int MESSAGES_PER_REQUEST = 64;

  private static final MethodDescriptor<Empty, Long> LIST =
      method("list", MethodType.UNARY, new TextLength(GrpcRowClient::readList));
  private static final MethodDescriptor<Empty, Long> STREAM =
      method("stream", MethodType.SERVER_STREAMING, new TextLength(GrpcRowClient::readRow));

  private final ManagedChannel channel;

  GrpcRowClient(int port) {
    channel =
        NettyChannelBuilder.forAddress(EchoProtocol.HOST.getHostAddress(), port)
            .usePlaintext()
            .build();
  }

  static <T> MethodDescriptor<Empty, T> method(
      String name, MethodType type, MethodDescriptor.Marshaller<T> response) {
    return MethodDescriptor.newBuilder(ProtoUtils.marshaller(Empty.getDefaultInstance()), response)
        .setType(type)
        .setFullMethodName(SERVICE + "/" + name)
        .build();
  }

  @Override
  public long list() {
    return ClientCalls.blockingUnaryCall(
        channel, LIST, CallOptions.DEFAULT, Empty.getDefaultInstance());
  }

  @Override
  public long stream() {
    ClientCall<Empty, Long> call = channel.newCall(STREAM, CallOptions.DEFAULT);
    CompletableFuture<Long> result = new CompletableFuture<>();
    call.start(
        new ClientCall.Listener<>() {
          private long total;
          private int received;

          @Override
          public void onMessage(Long length) {
            total += length;
            if (++received % MESSAGES_PER_REQUEST == 0) {
              call.request(MESSAGES_PER_REQUEST);
            }
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            if (status.isOk()) {
              result.complete(total);
            } else {
              result.completeExceptionally(status.asRuntimeException());
            }
          }
        },
        new Metadata());
    call.request(MESSAGES_PER_REQUEST);
    call.sendMessage(Empty.getDefaultInstance());
    call.halfClose();
    return result.join();
  }

  private static long readList(CodedInputStream in) throws IOException {
    long length = 0;
    while (in.readTag() != 0) {
      int outerLimit = in.pushLimit(in.readRawVarint32());
      length += readRow(in);
      in.popLimit(outerLimit);
    }
    return length;
  }

  private static long readRow(CodedInputStream in) throws IOException {
    long length = 0;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      if (WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
        length += in.readStringRequireUtf8().length();
      } else {
        in.readInt64();
      }
    }
    return length;
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }

  private interface MessageParser {
    long parse(CodedInputStream in) throws IOException;
  }

  /** Reads a message, and returns the total length of its strings. */
  private record TextLength(MessageParser parser) implements MethodDescriptor.Marshaller<Long> {
    @Override
    public Long parse(InputStream stream) {
      try {
        // gRPC's streams know their length, as Protobuf's marshaller also assumes.
        byte[] bytes = new byte[stream.available()];
        int length = stream.readNBytes(bytes, 0, bytes.length);
        return parser.parse(CodedInputStream.newInstance(bytes, 0, length));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public InputStream stream(Long value) {
      throw new UnsupportedOperationException("a client sends no responses");
    }
  }
}
