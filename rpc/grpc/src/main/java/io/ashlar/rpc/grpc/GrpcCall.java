package io.ashlar.rpc.grpc;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.rpc.StatusCode;
import io.ashlar.rpc.call.Failure;
import io.ashlar.rpc.call.MethodSignature;
import io.ashlar.rpc.server.Admission;
import io.ashlar.rpc.server.ServedCall;
import io.ashlar.rpc.server.ServedStream;
import io.ashlar.rpc.stream.ReceiveWindows;
import io.ashlar.rpc.wire.FrameLayout;
import io.ashlar.rpc.wire.FrameSource;
import io.ashlar.rpc.wire.ProtocolException;
import io.ashlar.rpc.wire.StreamCarrier;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;

/**
 * Connects a gRPC call to the {@link ServedCall} that executes it, and translates their flow
 * control: the credit for requests becomes {@code request(1)}, and {@code isReady()} becomes credit
 * for results. Whatever gRPC buffers for the call counts against the memory budget. Confined to the
 * connection's event loop.
 */
final class GrpcCall extends ServerCall.Listener<ByteInput> implements StreamCarrier {
  /**
   * gRPC reports a call as ready while fewer than this many bytes are unsent. The fixed memory
   * charge of a stream covers these bytes.
   */
  private static final int READY_THRESHOLD_BYTES = 128;

  /** The memory of the objects that gRPC and Netty keep for each unsent message of any size. */
  private static final int MESSAGE_OVERHEAD_BYTES = 256;

  /** The longest encoding of a 32-bit length. */
  private static final int MAX_VARINT_BYTES = 5;

  /**
   * Stands for a message that is too large or could not be decompressed. It consists of one zero
   * byte, which is not valid Protobuf.
   */
  static final ByteInput UNREADABLE = new ByteInput(new byte[1], 0, 1);

  private final ServerCall<ByteInput, ByteInput> grpc;
  private final ServedCall call;
  private final MethodSignature signature;
  private final Admission admission;
  private final ScheduledExecutorService loop;
  private final Runnable onRemoved;
  private final Http2Stream stream = Http2Stream.current();

  /** The only request message, which is kept until the client half-closes the call. */
  private @Nullable ByteInput request;

  private boolean hasArguments;
  private boolean isMessageRequested;
  private long requestCredit = ReceiveWindows.MIN;

  // The parts of the call's memory reservation that account for gRPC's buffers.
  private long arrivingBytes;
  private long unsentBytes;
  private long unsentOverheadBytes;

  private boolean sentHeaders;
  private boolean sentStatus;
  private boolean hasHandlerEnded;
  private boolean isStreamClosed;

  GrpcCall(
      ServerCall<ByteInput, ByteInput> grpc,
      ServedCall call,
      MethodSignature signature,
      Admission admission,
      ScheduledExecutorService loop,
      Runnable onRemoved) {
    grpc.setOnReadyThreshold(READY_THRESHOLD_BYTES);
    this.grpc = grpc;
    this.call = call;
    this.signature = signature;
    this.admission = admission;
    this.loop = loop;
    this.onRemoved = onRemoved;
  }

  void open(int metadataBytes) {
    stream.onReceived(this::onReceived);
    if (!admission.openIncomplete(call, metadataBytes, 0)) {
      return;
    }
    if (signature.parameterStream() == null) {
      // Request two messages, so that an invalid second one is detected instead of staying
      // buffered.
      grpc.request(2);
    } else if (tryReserve(Http2Stream.WINDOW_BYTES)) {
      // The whole flow-control window is reserved, because the client can fill it unnoticed while
      // no message is requested.
      if (signature.parameters().isEmpty()) {
        start(new ByteInput(new byte[0], 0, 0));
      }
      requestMessage();
    }
  }

  private void onReceived(long totalBytes) {
    long addedBytes = totalBytes - arrivingBytes;
    if (addedBytes > 0 && tryReserve(addedBytes)) {
      arrivingBytes = totalBytes;
    }
  }

  private boolean tryReserve(long bytes) {
    boolean fits = call.memory().tryReserve(bytes);
    if (!fits) {
      admission.abort(call, Failure.OVER_BUDGET);
    }
    return fits;
  }

  @Override
  public void onMessage(ByteInput message) {
    if (message.equals(UNREADABLE)) {
      admission.abort(
          call,
          Failure.rejected(
              StatusCode.RESOURCE_EXHAUSTED,
              "a compressed message is corrupt, or exceeds maxMessageBytes of the server"));
      return;
    }
    isMessageRequested = false;
    if (hasArguments) {
      call.memory().release(arrivingBytes); // From now on, the stream counts the message.
    }
    arrivingBytes = 0;
    stream.clearReceived();
    if (signature.parameterStream() == null) {
      if (request != null) {
        fail("the method takes only one request message");
      }
      request = message;
      return;
    }
    if (hasArguments) {
      deliver(message);
    } else {
      start(message);
    }
    requestMessage();
  }

  private void start(ByteInput arguments) {
    hasArguments = true;
    admission.onBody(call, arguments);
    admission.flush();
  }

  private void deliver(ByteInput message) {
    ByteOutput framed = new ByteOutput(message.remaining() + MAX_VARINT_BYTES);
    framed.writeVarint(message.remaining());
    framed.writeBytes(message.array(), message.position(), message.remaining());
    requestCredit -= framed.size();
    passToStream(FrameLayout.MESSAGES, framed);
  }

  private void requestMessage() {
    if (!isMessageRequested && requestCredit > 0 && !sentStatus) {
      isMessageRequested = true;
      grpc.request(1);
    }
  }

  @Override
  public void onHalfClose() {
    ByteInput onlyRequest = request;
    request = null;
    if (onlyRequest != null) {
      start(onlyRequest);
    } else if (hasArguments
        || (signature.parameterStream() != null && signature.parameters().isEmpty())) {
      passToStream(FrameLayout.END, new ByteOutput(0));
    } else {
      fail("the call has no request message");
    }
  }

  private void fail(String problem) {
    admission.abort(call, Failure.rejected(StatusCode.INVALID_ARGUMENT, problem));
  }

  private void passToStream(int frameType, ByteOutput body) {
    try {
      ((ServedStream) call).onFrame(frameType, new ByteInput(body.array(), 0, body.size()));
    } catch (ProtocolException e) {
      throw new IllegalStateException("the adapter has broken a rule of streams", e);
    }
  }

  @Override
  public void writeCredit(int streamNumber, long bytes) {
    requestCredit += bytes;
    requestMessage();
  }

  @Override
  public void writeMessages(int streamNumber, ByteInput batch) {
    long overheadBytes = countMessages(batch) * MESSAGE_OVERHEAD_BYTES;
    if (!tryReserve(batch.remaining() + overheadBytes)) {
      return;
    }
    unsentOverheadBytes += overheadBytes;
    unsentBytes += batch.remaining();
    while (batch.remaining() > 0) {
      int length = (int) batch.readVarint();
      send(new ByteInput(batch.array(), batch.position(), length));
      batch.skip(length);
    }
    onReady();
  }

  private static long countMessages(ByteInput batch) {
    ByteInput rest = new ByteInput(batch.array(), batch.position(), batch.remaining());
    long count = 0;
    while (rest.remaining() > 0) {
      rest.skip((int) rest.readVarint());
      count++;
    }
    return count;
  }

  private void send(ByteInput message) {
    if (!sentHeaders) {
      sentHeaders = true;
      grpc.sendHeaders(new Metadata());
    }
    grpc.sendMessage(message);
  }

  @Override
  public void onReady() {
    if (unsentBytes > 0 && grpc.isReady()) {
      ByteOutput credit = new ByteOutput(MAX_VARINT_BYTES);
      credit.writeVarint(unsentBytes);
      call.memory().release(unsentBytes + unsentOverheadBytes);
      unsentBytes = 0;
      unsentOverheadBytes = 0;
      passToStream(FrameLayout.CREDIT, credit);
    }
  }

  /** Sends the outcome of a call that has ended. */
  void respond() {
    hasHandlerEnded = true;
    request = null;
    call.beginResponse();
    if (isStreamClosed) {
      remove();
      return;
    } else if (sentStatus) {
      return;
    }
    Metadata trailers;
    try {
      trailers = GrpcHeaders.trailersOf(call.responseMetadata());
    } catch (IllegalArgumentException e) {
      sendStatus(
          Status.INTERNAL.withDescription("cannot send the response metadata: " + e.getMessage()),
          new Metadata());
      return;
    }
    Failure failure = call.failure();
    if (failure == null && signature.resultStream() == null) {
      send(new ByteInput(call.response().array(), 0, call.response().size()));
    }
    if (failure != null) {
      failure.retryAfterNanos().ifPresent(nanos -> GrpcHeaders.putPushback(trailers, nanos));
    }
    sendStatus(failure == null ? Status.OK : GrpcHeaders.statusOf(failure), trailers);
  }

  /**
   * Ends the call with a status or, if messages may be unsent, with a reset. A status would wait
   * behind those messages, and would not free their memory.
   */
  void abort(Failure reason) {
    if (sentStatus
        || (sentHeaders && reason.code() == StatusCode.RESOURCE_EXHAUSTED)
        || unsentBytes > 0) {
      sentStatus = true;
      stream.reset();
    } else {
      sendStatus(GrpcHeaders.statusOf(reason), new Metadata());
    }
  }

  private void sendStatus(Status status, Metadata trailers) {
    sentStatus = true;
    grpc.close(status, trailers);
  }

  @Override
  public void onCancel() {
    if (!hasHandlerEnded) {
      admission.cancel(call);
    }
    onComplete();
  }

  @Override
  public void onComplete() {
    isStreamClosed = true;
    if (hasHandlerEnded) {
      remove();
    }
  }

  private void remove() {
    admission.close(call);
    onRemoved.run();
  }

  @Override
  public ScheduledExecutorService executor() {
    return loop;
  }

  @Override
  public void schedule(FrameSource source) {
    admission.execute(source::transmit);
  }

  @Override
  public boolean splitsMessages() {
    return false;
  }
}
