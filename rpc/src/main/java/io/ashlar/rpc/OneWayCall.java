package io.ashlar.rpc;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A call whose caller does not wait. It ends with its handler, or when it is written if the server
 * does not answer such calls.
 */
final class OneWayCall extends ClientCall {
  private static final Logger LOG = LoggerFactory.getLogger(OneWayCall.class);

  OneWayCall(
      RemoteMethod method,
      ByteOutput message,
      Metadata metadata,
      long startNanos,
      long deadlineNanos) {
    super(method, message, metadata, startNanos, deadlineNanos);
  }

  @Override
  void succeed(ByteInput result) {
    method().client().oneWayRoom().leave(this);
  }

  /** The log is the only trace, because no caller learns of the failure. */
  @Override
  void fail(Failure failure) {
    method().client().oneWayRoom().leave(this);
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
