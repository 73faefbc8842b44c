package io.ashlar.rpc.server;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.rpc.StatusCode;
import io.ashlar.rpc.call.Failure;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Checks the limits of one connection, in either protocol: the number of its calls and streams, the
 * size of their metadata, their memory, and the time that a body may take to arrive. A call that
 * has passed them is {@linkplain ServedCall#start started}.
 *
 * <p>A call counts against its limit until its handler has returned, even if the caller has
 * cancelled it long before. Otherwise a client could start work without bound by cancelling each
 * call immediately (CVE-2023-44487, "rapid reset"). A handler's future may never complete, so a
 * cancelled call does not wait for it; the handler stops that work in {@code onCancel}.
 *
 * <p>Confined to the connection's thread, unless stated otherwise.
 */
public final class Admission {
  /** The approximate size of a call's own objects, including a small response. */
  static final int CALL_BYTES = 1 << 10;

  /** The approximate size of the objects of a call with streams. */
  private static final int STREAM_BYTES = 8 << 10;

  private static final int METADATA_ENTRY_BYTES = 128;

  private static final Failure CALLER_LEFT =
      Failure.of(
          StatusCode.CANCELLED, "the caller has cancelled the call or lost its connection", null);

  private final Origin origin;
  private final Handlers handlers;
  private final ServerSettings settings;
  private final MemoryBudget.Account account;

  /** The calls whose bodies are still arriving, with their timeouts. */
  private final Map<ServedCall, ScheduledFuture<?>> incomplete = new HashMap<>();

  private int calls;
  private int streams;

  public Admission(Origin origin, Handlers handlers) {
    this.origin = origin;
    this.handlers = handlers;
    this.settings = handlers.settings();
    this.account = handlers.budget().newAccount();
  }

  /**
   * Returns why a header is not acceptable, or null if its call may be {@linkplain #open opened}.
   */
  public @Nullable Failure check(ServedMethod method, int metadataBytes) {
    if (metadataBytes > settings.maxMetadataBytes()) {
      return Failure.rejected(
          StatusCode.OUT_OF_RANGE,
          "the metadata has "
              + metadataBytes
              + " bytes, maxMetadataBytes of the server is "
              + settings.maxMetadataBytes());
    }
    if (!account.hasRoomFor(STREAM_BYTES + metadataBytes)) {
      return Failure.OVER_BUDGET.notExecuted();
    }
    if (method.signature().shape() != 0) {
      return streams < settings.maxStreams()
          ? null
          : Failure.rejected(
              StatusCode.RESOURCE_EXHAUSTED,
              streams
                  + " streams of this connection are open already; see maxStreams of the server");
    }
    return calls < settings.maxCalls()
        ? null
        : Failure.rejected(
            StatusCode.RESOURCE_EXHAUSTED, calls + " calls of this connection are running already");
  }

  /**
   * Returns whether a call decodes its body before {@link #open} returns, so that the body need not
   * be copied.
   */
  boolean runsInline() {
    return handlers.batch() == null && handlers.shedder() == null && !handlers.hasInterceptors();
  }

  /**
   * Wakes a thread for the calls that have become ready. The origin calls this after each batch of
   * them.
   */
  public void flush() {
    handlers.flush();
  }

  /**
   * Admits a call whose body has arrived with its header. The origin must eventually {@link #close}
   * the call.
   */
  public void open(ServedCall call, int metadataBytes, ByteInput body, long now) {
    if (tryAdmit(call, metadataBytes, body.remaining())) {
      call.start(body, now);
    }
  }

  /**
   * Admits a call whose body is passed to {@link #onBody} later. Returns false if it is rejected.
   *
   * @param bodyBytes the size of the body, as far as it is known
   */
  public boolean openIncomplete(ServedCall call, int metadataBytes, int bodyBytes) {
    if (!tryAdmit(call, metadataBytes, bodyBytes)) {
      return false;
    }
    long timeoutNanos = Math.min(settings.requestTimeout().toNanos(), call.nanosLeft());
    incomplete.put(
        call,
        origin.executor().schedule(() -> onTimeout(call), timeoutNanos, TimeUnit.NANOSECONDS));
    return true;
  }

  /** Counts a call, and rejects it if there is no memory. */
  private boolean tryAdmit(ServedCall call, int metadataBytes, int bodyBytes) {
    count(call, 1);
    int headerBytes =
        (call.isStreaming() ? STREAM_BYTES : CALL_BYTES)
            + metadataBytes
            + call.metadata().asMap().size() * METADATA_ENTRY_BYTES;
    if (call.memory().tryReserve(headerBytes) && call.tryReserveRequest(bodyBytes)) {
      return true;
    }
    reject(call, Failure.OVER_BUDGET);
    return false;
  }

  private void count(ServedCall call, int delta) {
    if (call.isStreaming()) {
      streams += delta;
    } else {
      calls += delta;
    }
  }

  private void onTimeout(ServedCall call) {
    if (stopWaitingFor(call)) {
      reject(
          call,
          Failure.rejected(
              StatusCode.DEADLINE_EXCEEDED,
              "the request was not complete within its deadline or the server's requestTimeout of "
                  + settings.requestTimeout()));
    }
  }

  /** Accepts the complete body of a call, unless the call was rejected meanwhile. */
  public void onBody(ServedCall call, ByteInput body) {
    if (stopWaitingFor(call)) {
      call.start(body, settings.ticker().getAsLong());
    }
  }

  /** Cancels a call, because its caller has left. */
  public void cancel(ServedCall call) {
    call.cancel(CALLER_LEFT);
    if (stopWaitingFor(call)) {
      reject(call, Failure.ABANDONED);
    }
  }

  /** Fails a call at any stage. */
  public void abort(ServedCall call, Failure reason) {
    if (stopWaitingFor(call)) {
      reject(call, reason);
      call.closeStreams();
    } else {
      call.abort(reason);
    }
  }

  private void reject(ServedCall call, Failure reason) {
    origin.dropBody(call);
    call.finish(reason);
  }

  /** Cancels the timeout for a call's body, and returns whether the body was still incomplete. */
  private boolean stopWaitingFor(ServedCall call) {
    ScheduledFuture<?> timeout = incomplete.remove(call);
    if (timeout != null) {
      timeout.cancel(false);
    }
    return timeout != null;
  }

  /** Releases all that a call holds, once it has ended and its response is sent or dropped. */
  public void close(ServedCall call) {
    if (call.close()) {
      count(call, -1);
    }
  }

  /** Returns an empty reservation within the connection's share. Called by any thread. */
  public MemoryBudget.Reservation newReservation() {
    return account.newReservation();
  }

  /** Runs a task later in the connection's thread. Called by any thread. */
  public void execute(Runnable task) {
    try {
      origin.executor().execute(task);
    } catch (RejectedExecutionException e) {
      // The transport was closed, and the connection with it.
    }
  }
}
