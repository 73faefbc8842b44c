package io.ashlar.rpc.grpc;

import io.grpc.Context;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import java.util.Objects;
import java.util.concurrent.TimeoutException;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Provides two things that {@code ServerCall} lacks: the size of a message that is still arriving,
 * and a way to drop unsent bytes. Confined to the connection's thread.
 */
final class Http2Stream extends ServerStreamTracer {
  /**
   * The HTTP/2 flow-control window: the bytes that a client may send on a stream before the server
   * requests them.
   */
  static final int WINDOW_BYTES = 64 << 10;

  private static final Context.Key<Http2Stream> CURRENT = Context.key("ashlar-stream");

  private Context.@Nullable CancellableContext context;
  private LongConsumer onReceived = total -> {};
  private Runnable onClosed = () -> {};
  private long wireBytes;
  private long uncompressedBytes;

  /** Returns the stream whose call is being started. */
  static Http2Stream current() {
    return CURRENT.get();
  }

  /** Sets a listener for the total size of the messages so far, including an incomplete one. */
  void onReceived(LongConsumer listener) {
    onReceived = listener;
  }

  /** Sets an action that runs when gRPC holds no more bytes of this stream. */
  void onClosed(Runnable action) {
    onClosed = action;
  }

  /**
   * Resets the stream by cancelling its context. The cause must be a timeout, because gRPC sends no
   * reset for any other cause.
   */
  void reset() {
    Objects.requireNonNull(context)
        .cancel(new TimeoutException("the server needs the stream's memory"));
  }

  @Override
  public Context filterContext(Context parent) {
    context = parent.withValue(CURRENT, this).withCancellation();
    return context;
  }

  @Override
  public void inboundWireSize(long bytes) {
    wireBytes += bytes;
    report();
  }

  @Override
  public void inboundUncompressedSize(long bytes) {
    uncompressedBytes += bytes;
    report();
  }

  private void report() {
    onReceived.accept(Math.max(wireBytes, uncompressedBytes));
  }

  /** Resets the count of received bytes to zero. */
  void clearReceived() {
    wireBytes = 0;
    uncompressedBytes = 0;
  }

  @Override
  public void streamClosed(Status status) {
    onClosed.run();
  }
}
