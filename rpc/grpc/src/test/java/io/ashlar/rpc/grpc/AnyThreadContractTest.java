package io.ashlar.rpc.grpc;

import static io.ashlar.conventions.BlockingCall.PATIENCE;

import com.google.protobuf.Empty;
import io.ashlar.conventions.AnyThreadContract;
import io.ashlar.conventions.BlockingCall;
import io.ashlar.conventions.BlockingCall.Waiting;
import io.ashlar.conventions.Subject;
import io.ashlar.rpc.RpcName;
import io.ashlar.rpc.RpcServer;
import io.grpc.CallOptions;
import io.grpc.InsecureChannelCredentials;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;

/** The rules of {@code docs/threads.md}, for a gRPC port whose handler can hang. */
class AnyThreadContractTest extends AnyThreadContract {
  private static final MethodDescriptor.Marshaller<Empty> EMPTY =
      ProtoUtils.marshaller(Empty.getDefaultInstance());
  private static final MethodDescriptor<Empty, Empty> PING =
      MethodDescriptor.newBuilder(EMPTY, EMPTY)
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName("demo.Pings/ping")
          .build();

  @RpcName("demo.Pings")
  interface Pings {
    void ping();
  }

  @Override
  protected Stream<BlockingCall> calls() {
    // The caller waits in gRPC-Java's blocking stub, which does not let a pool add a spare thread.
    return Stream.of(
        BlockingCall.of("GRPC_CALL", (subject, _) -> connect(subject))
            .withWaiting(Waiting.IN_A_DRIVER));
  }

  private static void connect(Subject subject) {
    Pings pings = () -> subject.respond(true);
    RpcServer server = subject.own(RpcServer.builder().service(Pings.class, pings).build());
    GrpcServer grpc = subject.own(GrpcServer.builder(server).build());
    ReflectiveClient client =
        subject.own(new ReflectiveClient(grpc.port(), InsecureChannelCredentials.create()));
    // The server rejects calls beyond its maxCalls, as a guard would, and the client is not ours.
    Semaphore permits = new Semaphore(400);
    subject.call =
        _ -> {
          permits.acquire();
          try {
            ClientCalls.blockingUnaryCall(
                client.channel,
                PING,
                CallOptions.DEFAULT.withDeadlineAfter(PATIENCE),
                Empty.getDefaultInstance());
          } finally {
            permits.release();
          }
        };
  }
}
