package io.ashlar.rpc.client;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.rpc.Metadata;
import io.ashlar.rpc.StatusCode;
import io.ashlar.rpc.call.Failure;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A call whose caller does not wait. It ends with its handler, or when it is written if the server
 * does not answer such calls.
 */
final class OneWayCall extends ClientCall {
  private static final Logger LOG = LoggerFactory.getLogger(OneWayCall.class);

  private final OneWayRoom room;

  OneWayCall(
      Router router,
      OneWayRoom room,
      RemoteMethod method,
      ByteOutput message,
      Metadata metadata,
      long startNanos,
      long deadlineNanos) {
    super(router, method, message, metadata, startNanos, deadlineNanos);
    this.room = room;
  }

  @Override
  void succeed(ByteInput result) {
    room.leave(this);
  }

  /** The log is the only trace, because no caller learns of the failure. */
  @Override
  void fail(Failure failure) {
    room.leave(this);
    if (failure.code() == StatusCode.CANCELLED && failure.maybeExecuted()) {
      return; // the client was closed after it had sent the call
    }
    long failures = method().stats().failures();
    if ((failures & (failures - 1)) == 0) {
      LOG.warn(
          "{} one-way calls of {} have failed, the last one with {}: {}",
          failures,
          method().name(),
          failure.code(),
          failure.message());
    }
  }
}
