package io.ashlar.rpc.client;

import io.ashlar.network.Connection;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.codec.Decoder;
import io.ashlar.network.codec.Format;
import io.ashlar.resilience.Outcome;
import io.ashlar.rpc.StatusCode;
import io.ashlar.rpc.call.DeadlineWheel;
import io.ashlar.rpc.call.Failure;
import io.ashlar.rpc.stream.Duplex;
import io.ashlar.rpc.stream.ReceiveWindows;
import io.ashlar.rpc.wire.FrameLayout;
import io.ashlar.rpc.wire.FramedConnection;
import io.ashlar.rpc.wire.LongMessage;
import io.ashlar.rpc.wire.MetadataFormat;
import io.ashlar.rpc.wire.Preface;
import io.ashlar.rpc.wire.ProtocolException;
import io.ashlar.rpc.wire.StatusCodes;
import io.ashlar.rpc.wire.StreamTable;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The client's side of one connection.
 *
 * <p><b>What is certain when a connection ends.</b> A call that was not written has not been
 * executed, and goes to another connection. The same holds for a call whose stream id is above the
 * last id in the server's GOAWAY. All other calls may have been executed, and their callers are
 * told so.
 *
 * <p><b>Idle connections.</b> Firewalls and suspended machines forget connections silently. So idle
 * connections are pinged. If a connection has nevertheless been silent for a while, the client
 * pings it before sending a call, and the call waits for the response. Without a response within a
 * second, the connection is reset and the call goes elsewhere.
 *
 * <p><b>The wrong server.</b> An outdated DNS record can lead to a server of other interfaces,
 * whose connection stays healthy. A connection on which every reply has been {@code UNIMPLEMENTED}
 * is therefore replaced after one keep-alive interval, which looks the name up again. Any other
 * reply rules that out, so a method that is missing during an upgrade costs no connection that
 * serves others.
 *
 * <p><b>States.</b> A connection is <em>active</em> from the start, and sends calls once the
 * server's preface has arrived. It is <em>checking</em> while calls wait for the response to a
 * ping. It is <em>draining</em> after a GOAWAY in either direction, or when the client retires it:
 * unsent calls then move to other connections, and the sent ones finish. It is <em>closed</em> once
 * the transport has reported its end. The state and all other fields are confined to the
 * connection's thread.
 */
final class ClientConnection extends FramedConnection<ClientCall> implements ClientCall.Carrier {
  static final String ENDED_WITHOUT_PREFACE =
      "the server has accepted the connection and ended it without a preface";

  private static final Logger LOG = LoggerFactory.getLogger(ClientConnection.class);

  /** The preface must name a limit, although servers make no calls. */
  private static final int MAX_SERVER_CALLS = 1_000;

  private static final long HANDSHAKE_SECONDS = 5;
  private static final long IDLE_CHECK_SECONDS = 1;
  private static final long NO_PING = 0;

  private enum State {
    ACTIVE,
    CHECKING,
    DRAINING,
    CLOSED
  }

  private final EndpointLink link;
  private final Dispatcher dispatcher;
  private final MetadataFormat metadataFormat = new MetadataFormat();
  private final MetadataFormat responseMetadataFormat = new MetadataFormat();
  private final ClientSettings settings;
  private final StreamTable<ClientCall> streams = new StreamTable<>();

  private final ReceiveWindows windows = new ReceiveWindows();
  private final DeadlineWheel wheel;
  private final ArrayDeque<ClientCall> waiting = new ArrayDeque<>();

  /** The methods that were announced on this connection, by their number. */
  private final List<@Nullable Announced> announced = new ArrayList<>();

  /** A method, and how to read the results of this connection's server. */
  private record Announced(RemoteMethod method, Decoder<Object> results) {}

  private final long createdNanos;
  private int lastStream;

  /** The open calls with streams. They do not count against the server's {@code maxCalls}. */
  private int streamingCalls;

  /** The highest stream id that the server may have executed. A GOAWAY frame lowers it. */
  private int lastExecuted = Integer.MAX_VALUE;

  private State state = State.ACTIVE;

  /** Whether the server has responded to a call. */
  private boolean hasServedCall;

  /** Whether any such response was something other than {@code UNIMPLEMENTED}. */
  private boolean hasImplementedCall;

  private long lastReadNanos;

  /** When the server last responded to a call, other than to say that it cannot serve it. */
  private long lastResponseNanos;

  /** When the outstanding ping was sent, or {@link #NO_PING}. */
  private long pingNanos = NO_PING;

  private @Nullable String goAwayReason;

  /** Why this side has ended the connection, or null. */
  private @Nullable String failure;

  private @Nullable ScheduledFuture<?> heartbeat;

  ClientConnection(EndpointLink link, Connection connection, ClientSettings settings) {
    super(
        connection,
        settings.ticker(),
        Preface.of(settings.maxMessageBytes(), MAX_SERVER_CALLS),
        settings.checksums());
    this.link = link;
    this.dispatcher = link.dispatcher();
    this.settings = settings;
    this.wheel = new DeadlineWheel(connection.executor(), settings.ticker());
    this.createdNanos = now;
    this.lastResponseNanos = now;
  }

  @Override
  public void onOpen() {
    now = ticker.getAsLong();
    lastReadNanos = now;
    link.onAccepted();
    sendPreface();
    heartbeat =
        connection
            .executor()
            .schedule(this::onHandshakeTimeout, HANDSHAKE_SECONDS, TimeUnit.SECONDS);
  }

  private void onHandshakeTimeout() {
    if (peer == null) {
      reset("no preface within " + HANDSHAKE_SECONDS + " s");
    }
  }

  /** Retires the connection after a protocol violation, so that no call waits for it to close. */
  @Override
  protected void goAway(StatusCode code, String reason) {
    beginDraining();
    failure = reason;
    link.retire(this, /* reopens= */ false);
    super.goAway(code, reason);
  }

  @Override
  protected void logProtocolError(String reason) {
    link.logProtocolError(reason, hasServedCall);
  }

  private void reset(String reason) {
    failure = reason;
    connection.reset();
  }

  @Override
  protected void replyToPreface() {}

  @Override
  protected int lastReceivedStream() {
    return 0;
  }

  @Override
  protected void onPreface() {
    lastReadNanos = now;
    scheduleHeartbeat();
    dispatcher.add(this);
    link.onReady(this);
  }

  private void scheduleHeartbeat() {
    if (heartbeat != null) {
      heartbeat.cancel(false);
    }
    heartbeat =
        connection
            .executor()
            .schedule(this::beat, settings.keepAliveNanos() / 2, TimeUnit.NANOSECONDS);
  }

  /** Resets a connection that no longer responds, and asks for the replacement of an old one. */
  private void beat() {
    if (hasEnded() || !connection.isOpen()) {
      return;
    }
    now = ticker.getAsLong();
    boolean busy = streams.size() > 0;
    if (pingNanos != NO_PING && now - pingNanos >= settings.keepAliveNanos()) {
      reset("no response to a ping");
      return;
    }
    // A busy connection is pinged after a whole keep-alive interval of silence, and an idle one
    // after a quarter. This method runs every half interval, so it pings an idle connection every
    // time.
    if (pingNanos == NO_PING && now - lastReadNanos >= settings.keepAliveNanos() / (busy ? 1 : 4)) {
      ping();
      connection.flush();
    }
    if (!isRetired() && needsReplacement()) {
      link.replace(this);
    }
    scheduleHeartbeat();
  }

  private boolean needsReplacement() {
    long ageNanos = now - createdNanos;
    boolean mayBeWrongServer = hasServedCall && !hasImplementedCall;
    return ageNanos >= link.maxAgeNanos()
        || (mayBeWrongServer && ageNanos >= settings.keepAliveNanos());
  }

  private void ping() {
    // The time must differ from NO_PING, which means that no ping is outstanding.
    pingNanos = now == NO_PING ? now + 1 : now;
    beginFrame().writeLong(now);
    endFrame(FrameLayout.PING, 0, 0);
  }

  /** Sends no further calls, and closes the connection when those that were sent have ended. */
  void drain() {
    runInThread(() -> {
      beginDraining();
      iterate();
    });
  }

  private void beginDraining() {
    if (state != State.CLOSED) {
      state = State.DRAINING;
    }
  }

  /** Returns whether the connection will never send another call. */
  private boolean isRetired() {
    return state == State.DRAINING || state == State.CLOSED;
  }

  @Override
  protected void transmitQueued() {
    while (!waiting.isEmpty() && (isRetired() || tryPrepareTransmit())) {
      dispatch(waiting.remove());
    }
    for (ClientCall call = poll(); call != null; call = poll()) {
      if (call.hasEnded()) {
        call.closeLease(Outcome.NONE);
        continue;
      }
      wheel.add(call, call.deadlineNanos());
      if (isRetired() || (waiting.isEmpty() && tryPrepareTransmit())) {
        dispatch(call);
      } else {
        if (streams.size() > streamingCalls) {
          call.onQueued(); // The calls in flight will show whether the server works.
        }
        waiting.add(call);
      }
    }
  }

  @Override
  protected boolean isFinished() {
    return isRetired() && streams.size() == 0;
  }

  private void dispatch(ClientCall call) {
    if (isRetired()) {
      move(call);
    } else {
      transmit(call);
    }
  }

  /**
   * Returns whether a call can be written now. If the connection has been idle for too long, sends
   * a ping to check it and returns false.
   */
  private boolean tryPrepareTransmit() {
    Preface server = peer;
    if (state != State.ACTIVE
        || server == null
        || streams.size() - streamingCalls + countPostponed() >= server.maxCalls()) {
      return false;
    }
    if (streams.size() == 0 && now - lastReadNanos >= settings.keepAliveNanos()) {
      state = State.CHECKING;
      ping();
      long sent = pingNanos;
      ScheduledFuture<?> _ =
          connection
              .executor()
              .schedule(() -> endCheck(sent), IDLE_CHECK_SECONDS, TimeUnit.SECONDS);
      return false;
    }
    return connection.isWritable();
  }

  private void endCheck(long sent) {
    if (state == State.CHECKING && pingNanos == sent) {
      LOG.info(
          "resetting the idle connection with {}, which did not respond to a ping",
          connection.remoteAddress());

      reset("no response to a ping after an idle period");
    }
  }

  /** Gives a call that was not sent to another connection. */
  private void move(ClientCall call) {
    wheel.remove(call);
    call.unassign();
    if (call.nanosLeft() <= 0) {
      // Fail the call now. Each further connection's deadline wheel could delay its end by a tick.
      String reason = "the connection was closed before the call, and no time is left for another";
      call.onFailure(Failure.rejected(StatusCode.DEADLINE_EXCEEDED, reason), now);
    } else if (!call.hasEnded()) {
      dispatcher.dispatch(call);
    }
  }

  @Override
  protected void transmit(ClientCall call) {
    long left = call.deadlineNanos() - now;
    if (call.hasEnded() || left <= 0) {
      wheel.remove(call);
      call.closeLease(Outcome.NONE);
      call.onFailure(Failure.NEVER_SENT, now);
      return;
    }
    Preface server = peer;
    if (server != null && call.length() > server.maxMessageBytes()) {
      wheel.remove(call);
      String reason =
          "the request has "
              + call.length()
              + " bytes, the server accepts "
              + server.maxMessageBytes();
      call.closeLease(Outcome.NONE);
      call.onFailure(Failure.rejected(StatusCode.OUT_OF_RANGE, reason), now);
      return;
    }
    if (maybePostpone(call, call.length())) {
      call.onQueued();
      return;
    }
    call.onSending(now, lastResponseNanos);
    if (!call.tryMarkSent()) { // Its caller has given up at this very moment.
      wheel.remove(call);
      call.closeLease(Outcome.NONE);
      return;
    }
    RemoteMethod method = call.method();
    Duplex duplex = call.duplex();
    announce(method);
    int stream = ++lastStream;
    int flags = 0;
    ByteOutput out = beginFrame();
    out.writeVarint(method.number());
    out.writeVarint(Math.max((duplex == null ? left : method.idleNanos()) / 1_000, 1));
    if (!call.metadata().asMap().isEmpty()) {
      flags = FrameLayout.METADATA;
      metadataFormat.write(call.metadata(), out);
    }
    call.stream = stream;
    streams.put(stream, call);
    endFrame(FrameLayout.REQUEST, flags, method.codecId(), stream, call.message(), call.length());
    if (duplex != null) {
      open(call, duplex);
    }
    if (stream == Integer.MAX_VALUE) {
      beginDraining(); // The stream ids are exhausted.
      link.retire(this, /* reopens= */ true);
    }
  }

  private void open(ClientCall call, Duplex duplex) {
    wheel.remove(call);
    call.closeLease(Outcome.NONE); // A stream's duration does not measure the server's latency.
    streamingCalls++;
    long idleNanos = call.method().idleNanos();
    duplex.open(
        new Duplex.Route(this, call.stream, windows),
        Objects.requireNonNull(peer).streamWindow(),
        idleNanos,
        () -> call.abandon(Failure.idle(idleNanos)));
  }

  /** Releases what the connection holds for a call that has left the table of streams. */
  private void release(ClientCall call) {
    wheel.remove(call);
    Duplex duplex = call.duplex();
    if (duplex != null) {
      streamingCalls--;
      duplex.close();
    }
  }

  private void announce(RemoteMethod method) {
    int number = method.number();
    while (announced.size() <= number) {
      announced.add(null);
    }
    if (announced.get(number) == null) {
      // Until the server describes its result type, assume that it matches ours.
      announced.set(number, new Announced(method, method.formats().resultOf(new byte[0])));
      ByteOutput out = beginFrame();
      out.writeVarint(number);
      out.writeText(method.name());
      out.writeArray(method.formats().parametersDescription());
      int shape = method.signature().shape();
      if (shape != 0) {
        Format<Object> streamed = method.formats().streamed();
        out.writeByte(shape);
        out.writeArray(streamed == null ? null : streamed.description());
      }
      endFrame(FrameLayout.METHOD, 0, method.codecId(), 0);
    }
  }

  private void onResultType(ByteInput body) throws ProtocolException {
    long number = body.readVarint();
    Announced known = number >= 0 && number < announced.size() ? announced.get((int) number) : null;
    if (known == null) {
      throw new ProtocolException(
          "a description of method " + number + ", which was not announced");
    }
    announced.set(
        (int) number,
        new Announced(known.method, known.method.formats().resultOf(body.readArray())));
  }

  @Override
  public void onFrame(int type, int flags, int codec, int stream, ByteInput body)
      throws ProtocolException {
    lastReadNanos = now;
    switch (type) {
      case FrameLayout.RESPONSE, FrameLayout.FAILURE, FrameLayout.DATA ->
          onResult(type, flags, stream, body);
      case FrameLayout.MESSAGES, FrameLayout.CREDIT -> onStreamFrame(type, stream, body);
      case FrameLayout.RESULT_TYPE -> onResultType(body);
      case FrameLayout.PONG -> onPong();
      case FrameLayout.GOAWAY -> onGoAway(body);
      default -> onCommonFrame(type, flags, body);
    }
  }

  @Override
  protected void afterRead() {
    dispatcher.flushCallbacks();
  }

  /** Returns the call that a frame belongs to, or null if it was cancelled meanwhile. */
  private @Nullable ClientCall callOf(int stream) throws ProtocolException {
    ClientCall call = streams.get(stream);
    if (call == null && (stream <= 0 || stream > lastStream)) {
      throw new ProtocolException("a response to call " + stream + " of " + lastStream);
    }
    hasServedCall |= call != null;
    return call;
  }

  private Decoder<Object> resultsOf(ClientCall call) {
    return Objects.requireNonNull(announced.get(call.method().number())).results;
  }

  private void onStreamFrame(int type, int stream, ByteInput body) throws ProtocolException {
    ClientCall call = callOf(stream);
    if (call == null) {
      return;
    }
    hasImplementedCall = true;
    Duplex duplex = call.duplex();
    if (duplex == null) {
      throw new ProtocolException("type=" + type + ", not allowed for a unary call");
    } else if (type == FrameLayout.MESSAGES) {
      duplex.onMessages(keep(body), resultsOf(call));
    } else {
      duplex.onCredit(body);
    }
  }

  private void onResult(int type, int flags, int stream, ByteInput body) throws ProtocolException {
    ClientCall call = callOf(stream);
    if (call == null) {
      return;
    }
    if ((flags & FrameLayout.METADATA) != 0) {
      call.responseMetadata = responseMetadataFormat.read(body);
    }
    if (type == FrameLayout.FAILURE) {
      // A failure may interrupt a long message in either direction.
      partials.remove(stream);
      dropFragments(stream);
    } else {
      hasImplementedCall = true;
    }
    LongMessage partial = partials.size() == 0 ? null : partials.get(stream);
    if ((partial != null) != (type == FrameLayout.DATA)) {
      throw new ProtocolException(
          "the response to call " + stream + " has a missing or duplicate first frame");
    }
    if (partial != null) {
      partial.append(body);
    }
    if ((flags & FrameLayout.MORE) != 0) {
      if (partial == null) {
        beginLong(stream, body);
      }
      return;
    }
    if (type == FrameLayout.FAILURE) {
      Failure reason = Failure.read(body, (flags & FrameLayout.NOT_EXECUTED) == 0);
      hasImplementedCall |= reason.code() != StatusCode.UNIMPLEMENTED;
      if (reason.outcome() == Outcome.SUCCESS) {
        lastResponseNanos = now;
      }
      streams.remove(stream);
      release(call);
      call.onErrorReply(reason, now);
      return;
    }
    lastResponseNanos = now;
    streams.remove(stream);
    release(call);
    if (partial == null) {
      call.onResult(resultsOf(call), call.readsInPlace() ? body : keep(body), now);
    } else {
      partials.remove(stream);
      call.onResult(resultsOf(call), partial.content(), now);
    }
  }

  private void onPong() {
    pingNanos = NO_PING;
    if (state == State.CHECKING) {
      state = State.ACTIVE;
    }
  }

  private void onGoAway(ByteInput body) {
    lastExecuted = body.readInt();
    StatusCode code = StatusCodes.of(body.readByte());
    goAwayReason = code + ": " + body.readText();
    beginDraining();
    link.retire(this, code == StatusCode.UNAVAILABLE);
    if (code != StatusCode.UNAVAILABLE) {
      logProtocolError("the server reports " + goAwayReason);
    }
  }

  @Override
  protected void onPing(ByteInput body) {
    long id = body.readLong();
    beginFrame().writeLong(id);
    endFrame(FrameLayout.PONG, 0, 0);
  }

  @Override
  public void onDeadline(ClientCall call) {
    now = ticker.getAsLong();
    boolean sent = cancel(call);
    if (!sent) {
      waiting.remove(call);
    }
    Failure unsent = state == State.CHECKING ? Failure.UNCHECKED : Failure.NEVER_SENT;
    call.onFailure(sent ? Failure.NO_RESPONSE : unsent, now);
    iterate(); // A waiting call may take the place of this one.
  }

  @Override
  public void forget(ClientCall call) {
    runInThread(() -> {
      cancel(call);
      iterate();
    });
  }

  /** Cancels a call at the server, if it was sent. Otherwise it is dropped when it is dequeued. */
  @SuppressWarnings("ReferenceEquality") // the stream may belong to another call
  private boolean cancel(ClientCall call) {
    if (call.stream == 0 || streams.get(call.stream) != call) {
      return false;
    }
    streams.remove(call.stream);
    partials.remove(call.stream);
    release(call);
    dropFragments(call.stream);
    beginFrame();
    endFrame(FrameLayout.CANCEL, 0, call.stream);
    return true;
  }

  /** Ends all calls and the connection. Called by any thread. */
  void shutDown() {
    runInThread(() -> {
      now = ticker.getAsLong();
      for (ClientCall call = streams.removeAny(); call != null; call = streams.removeAny()) {
        release(call);
        call.onFailure(Failure.CLOSED, now);
      }
      beginDraining();
      iterate();
    });
  }

  @Override
  protected void onEnd(@Nullable IOException cause) {
    if (state != State.CLOSED) {
      state = State.CLOSED;
      if (heartbeat != null) {
        heartbeat.cancel(false);
      }
      dispatcher.remove(this);
      link.onClosed(this, failure != null ? failure : failureOf(cause), hasServedCall);
    }
    String reason = "the connection was lost" + (goAwayReason == null ? "" : ", " + goAwayReason);
    // If a callback closes the client, a connection may end before its calls were failed. Report
    // those calls as closed, not as lost.
    Failure lost = dispatcher.isClosed() ? Failure.CLOSED : Failure.lost(true, reason, cause);
    for (ClientCall call = streams.removeAny(); call != null; call = streams.removeAny()) {
      release(call);
      if (call.stream > lastExecuted && call.duplex() != null) {
        call.onFailure(lost.neverSent(), now); // Its source cannot be replayed.
      } else if (call.stream > lastExecuted) {
        call.stream = 0;
        move(call);
      } else {
        call.onFailure(lost, now);
      }
    }
    for (ClientCall call = waiting.poll(); call != null; call = waiting.poll()) {
      move(call);
    }
    for (ClientCall call = poll(); call != null; call = poll()) {
      move(call);
    }
    wheel.cancelAlarm();
  }

  /** Returns what the operator should know about the end of the connection, or null. */
  private @Nullable String failureOf(@Nullable IOException cause) {
    String message = cause == null ? null : cause.getMessage();
    String causeText = cause == null || message != null ? message : cause.toString();
    boolean endedBeforePreface = heartbeat != null && peer == null;
    return endedBeforePreface
        ? ENDED_WITHOUT_PREFACE
            + (causeText == null ? "" : " (" + causeText + ")")
            + "; does it expect TLS?"
        : causeText;
  }

  @Override
  protected void onRejected(ClientCall call) {
    call.abandon(Failure.rejected(StatusCode.CANCELLED, "the client was closed"));
  }

  /**
   * Returns the number of calls that were sent and have not ended; an estimate in other threads.
   */
  int inFlight() {
    return streams.size();
  }
}
