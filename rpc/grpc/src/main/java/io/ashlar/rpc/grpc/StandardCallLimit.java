package io.ashlar.rpc.grpc;

import io.ashlar.rpc.call.Failure;
import io.ashlar.rpc.server.MemoryBudget;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;

/**
 * Counts health checks and reflection against the memory budget. These calls need no
 * authentication, and gRPC would otherwise buffer a message of the maximum size for each such call.
 */
final class StandardCallLimit implements io.grpc.ServerInterceptor {
  private static final int MAX_REQUEST_BYTES = 32 << 10;

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    Http2Stream stream = Http2Stream.current();
    MemoryBudget.Reservation memory = GrpcConnection.of(call).newReservation();
    stream.onClosed(memory::close);
    if (!memory.tryReserve(Http2Stream.WINDOW_BYTES + 2 * MAX_REQUEST_BYTES)) {
      call.close(GrpcHeaders.statusOf(Failure.OVER_BUDGET), new Metadata());
      return new ServerCall.Listener<>() {};
    }
    stream.onReceived(total -> {
      if (total > MAX_REQUEST_BYTES) {
        stream.reset();
      }
    });
    return next.startCall(call, headers);
  }
}
