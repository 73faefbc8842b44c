package io.ashlar.rpc.server;

import io.ashlar.loadbalancer.policy.LoadReport;
import io.ashlar.network.Connection;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.codec.Decoder;
import io.ashlar.network.codec.Format;
import io.ashlar.rpc.Metadata;
import io.ashlar.rpc.StatusCode;
import io.ashlar.rpc.call.DeadlineWheel;
import io.ashlar.rpc.call.Failure;
import io.ashlar.rpc.call.MethodFormats;
import io.ashlar.rpc.call.MethodSignature;
import io.ashlar.rpc.stream.Duplex;
import io.ashlar.rpc.stream.ReceiveWindows;
import io.ashlar.rpc.wire.FrameLayout;
import io.ashlar.rpc.wire.FramedConnection;
import io.ashlar.rpc.wire.LongMessage;
import io.ashlar.rpc.wire.MetadataFormat;
import io.ashlar.rpc.wire.ProtocolException;
import io.ashlar.rpc.wire.StreamTable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.security.Principal;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The server's side of one connection.
 *
 * <p>It turns frames into calls, passes them to its {@link Admission}, and writes their responses.
 *
 * <p>A unary call is aborted at its deadline by the server's own clock, because a client that is
 * suspended or cut off sends no CANCEL frame.
 *
 * <p>The server stops reading frames while the client is not reading its responses. If responses
 * stay unread for a minute, the server resets the connection. Otherwise a suspended or malicious
 * client could keep up to a thousand large responses in memory.
 */
final class ServerConnection extends FramedConnection<ServedCall> implements Origin, Drainable {
  private static final Logger LOG = LoggerFactory.getLogger(ServerConnection.class);
  private static final long HANDSHAKE_SECONDS = 5;
  private static final int MAX_METHODS = 1 << 12;

  /** Limits the total size of a client's type descriptions that differ from the server's. */
  private static final int MAX_FOREIGN_BYTES = 1 << 20;

  /** The approximate memory that an announced method or a decoder needs. */
  private static final int METHOD_BYTES = 64;

  /** How many characters of an unknown method name are kept for error responses. */
  private static final int MAX_NAME_LENGTH = 256;

  /** More pings within a second are an attack. Responses to our own pings are not counted. */
  private static final int MAX_PINGS = 10_000;

  /** How long a client may leave its responses unread before the connection is reset. */
  private static final long MAX_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Caps a client's timeout, so that arithmetic in nanoseconds does not overflow. */
  private static final long MAX_TIMEOUT_MICROS = Long.MAX_VALUE / 8_000;

  private final ServerEngine server;
  private final Handlers handlers;
  private final Admission admission;
  private final ConnectionBuffers buffers;
  private final ReceiveWindows windows = new ReceiveWindows();
  private final StreamTable<ServedCall> calls = new StreamTable<>();
  private final DeadlineWheel wheel;

  /** The calls whose responses wait until the connection is writable. */
  private final ArrayDeque<ServedCall> unsent = new ArrayDeque<>();

  private @Nullable Announced[] methods = new @Nullable Announced[16];

  /**
   * A method as the client has announced it.
   *
   * @param target the method with the decoder for the client's parameter types, or null if the
   *     client has not described them or its codec is not accepted
   * @param shape the streams of the client's version
   * @param messages reads the stream from the client, if there is one
   */
  private record Announced(
      ServedMethod method,
      ServedCall.@Nullable Target target,
      int shape,
      Decoder<Object> messages) {}

  /** The announced method names that this server does not offer, by method number. */
  private final StreamTable<String> unknown = new StreamTable<>();

  private @Nullable ScheduledFuture<?> handshake;
  private @Nullable Principal principal;
  private final MetadataFormat metadataFormat = new MetadataFormat();
  private final MetadataFormat responseMetadataFormat = new MetadataFormat();
  private int lastStream;

  /** The size of the descriptions that differ from those of this server. */
  private int foreignBytes;

  private int pings;
  private long pingsSince;
  private boolean backedUp;
  private long pausedSince;

  /** Whether {@link #endLongPause} is scheduled. */
  private boolean isPauseCheckScheduled;

  private @Nullable Thread thread;

  ServerConnection(ServerEngine server, Connection connection) {
    super(connection, server.settings().ticker(), server.preface(), false);
    this.server = server;
    this.handlers = server.handlers();
    this.admission = new Admission(this, handlers);
    this.buffers = new ConnectionBuffers(connection, admission, server.settings());
    this.wheel = new DeadlineWheel(connection.executor(), ticker);
  }

  @Override
  public void onOpen() {
    thread = Thread.currentThread();
    server.add(this);
    principal = connection.peer();
    handshake =
        connection.executor().schedule(this::endHandshake, HANDSHAKE_SECONDS, TimeUnit.SECONDS);
  }

  private void endHandshake() {
    if (peer == null) {
      connection.reset();
    }
  }

  @Override
  public InetSocketAddress remoteAddress() {
    return connection.remoteAddress();
  }

  @Override
  public @Nullable Principal peerPrincipal() {
    return principal;
  }

  @Override
  public boolean isIoThread() {
    return !handlers.mayBlock();
  }

  @Override
  public MemoryBudget.Reservation newReservation() {
    return admission.newReservation();
  }

  @Override
  public void onRead(ByteBuffer bytes) {
    if (peer == null && HealthPage.isHttp(bytes)) {
      byte[] response = HealthPage.respond(bytes, server.isHealthy());
      if (response != null) {
        connection.write(response, 0, response.length);
        connection.close();
      }
      return;
    }
    super.onRead(bytes);
    buffers.setUnreadBytes(bytes.remaining() + incompleteFrameBytes(), now);
  }

  @Override
  protected void afterRead() {
    admission.flush();
  }

  @Override
  protected void replyToPreface() {
    sendPreface();
  }

  @Override
  protected void onPreface() {
    if (handshake != null) {
      handshake.cancel(false);
    }
    if (server.isClosed()) {
      announceEnd();
    }
  }

  @Override
  protected int lastReceivedStream() {
    return lastStream;
  }

  @Override
  public void onFrame(int type, int flags, int codec, int stream, ByteInput body)
      throws ProtocolException {
    noteChecksum(flags);
    buffers.onFrame(now);
    switch (type) {
      case FrameLayout.REQUEST -> onRequest(flags, codec, stream, body);
      case FrameLayout.DATA -> onData(flags, stream, body);
      case FrameLayout.METHOD -> onMethod(codec, body);
      case FrameLayout.CANCEL -> onCancel(stream);
      case FrameLayout.MESSAGES, FrameLayout.END, FrameLayout.CREDIT ->
          onStreamFrame(type, stream, body);
      default -> onCommonFrame(type, flags, body);
    }
  }

  private void onMethod(int codec, ByteInput body) throws ProtocolException {
    long number = body.readVarint();
    String name = body.readText();
    if (number < 0 || number >= MAX_METHODS || name == null) {
      throw new ProtocolException("method=" + number + ", must be below " + MAX_METHODS);
    }
    int index = (int) number;
    if (index >= methods.length) {
      methods = Arrays.copyOf(methods, Math.max(2 * methods.length, index + 1));
    }
    ServedMethod method = server.method(name);
    // An unknown method's name is kept, at up to two bytes per character.
    buffers.addRetainedBytes(method == null ? 2 * MAX_NAME_LENGTH : METHOD_BYTES);

    methods[index] = method == null ? null : announce(index, method, codec, body);
    if (method == null) {
      unknown.remove(index);
      unknown.put(
          index, name.length() > MAX_NAME_LENGTH ? name.substring(0, MAX_NAME_LENGTH) : name);
    }
  }

  /** Records the client's parameters, and describes the result in return. */
  private Announced announce(int number, ServedMethod method, int codec, ByteInput body)
      throws ProtocolException {
    byte[] description = body.remaining() > 0 ? body.readArray() : null;
    int shape = body.remaining() > 0 ? body.readByte() : 0;
    byte[] streamDescription = body.remaining() > 0 ? body.readArray() : null;
    MethodFormats formats = method.formats(codec);
    if (description == null || formats == null) {
      return new Announced(method, null, 0, in -> null);
    }
    Format<Object> streamed = formats.streamed();
    Decoder<Object> messages = streamed == null ? in -> null : streamed;
    if (streamed != null && streamDescription != null) {
      messages = decoderOf(streamed, streamed.description(), streamDescription);
    }
    ServedCall.Target target =
        new ServedCall.Target(
            method,
            formats,
            decoderOf(formats.parameters(), formats.parametersDescription(), description));
    ByteOutput out = beginFrame();
    out.writeVarint(number);
    out.writeArray(formats.resultDescription());
    endFrame(FrameLayout.RESULT_TYPE, FrameLayout.IGNORABLE, codec, 0);
    return new Announced(method, target, shape, messages);
  }

  private <V> Decoder<V> decoderOf(Format<V> format, byte[] ours, byte[] theirs)
      throws ProtocolException {
    if (Arrays.equals(theirs, ours)) {
      return format;
    }
    foreignBytes += theirs.length;
    buffers.addRetainedBytes(METHOD_BYTES + theirs.length);
    if (foreignBytes > MAX_FOREIGN_BYTES) {
      throw new ProtocolException(
          "more than "
              + MAX_FOREIGN_BYTES
              + " bytes of type descriptions differ from the server's");
    }
    return new LazyDecoder<>(format, theirs);
  }

  private void onRequest(int flags, int codec, int stream, ByteInput body)
      throws ProtocolException {
    if (stream <= lastStream) {
      throw new ProtocolException("stream=" + stream + ", must be above " + lastStream);
    }
    lastStream = stream;
    int number = (int) Math.min(body.readVarint(), MAX_METHODS);
    long micros = body.readVarint();
    long left = micros <= 0 ? 0 : Math.min(micros, MAX_TIMEOUT_MICROS) * 1_000;
    Metadata metadata =
        (flags & FrameLayout.METADATA) != 0 ? metadataFormat.read(body) : Metadata.empty();
    Announced announced = number >= 0 && number < methods.length ? methods[number] : null;
    MethodFormats formats = announced == null ? null : announced.method.formats(codec);
    if (announced == null || formats == null) {
      String reason =
          announced == null
              ? "no service has method " + number + ", " + unknown.get(number)
              : announced.method.problemOf(codec);
      writeFailure(Failure.rejected(StatusCode.UNIMPLEMENTED, reason), stream);
      return;
    }
    int metadataBytes = (flags & FrameLayout.METADATA) != 0 ? metadataFormat.lastSize() : 0;
    Failure rejection = rejectionOf(announced, codec, metadataBytes);
    if (rejection != null) {
      writeFailure(rejection, stream);
      return;
    }
    ServedCall.Target target =
        announced.target != null && announced.target.formats().codec() == codec
            ? announced.target
            : new ServedCall.Target(announced.method, formats, formats.parameters());
    LongMessage partial = (flags & FrameLayout.MORE) == 0 ? null : beginLong(stream, body);
    ServedCall call =
        announced.shape == 0
            ? new ServedCall(this, handlers, target, stream, metadata, now, now + left)
            : openStream(target, announced.messages, stream, metadata, left);
    if (partial == null) {
      admission.open(call, metadataBytes, admission.runsInline() ? body : keep(body), now);
    } else {
      admission.openIncomplete(call, metadataBytes, partial.size());
    }
    if (call.state() != ServedCall.State.CLOSED) {
      calls.put(stream, call);
      if (!call.isStreaming()) {
        wheel.add(call, now + left);
      }
    }
  }

  @Override
  public void dropBody(ServedCall call) {
    dropPartial(call.stream);
  }

  /** Returns why a call of a known method is not accepted, or null. */
  private @Nullable Failure rejectionOf(Announced announced, int codec, int metadataBytes) {
    int shape = announced.method.signature().shape();

    if (announced.shape != shape) {
      return Failure.rejected(
          StatusCode.UNIMPLEMENTED,
          "the method has "
              + MethodSignature.describe(shape)
              + " in the server's version, and "
              + MethodSignature.describe(announced.shape)
              + " in the client's");
    }
    if (shape != 0 && (announced.target == null || announced.target.formats().codec() != codec)) {
      return Failure.rejected(
          StatusCode.UNIMPLEMENTED, "the method was announced in another codec");
    }
    return admission.check(announced.method, metadataBytes);
  }

  private ServedStream openStream(
      ServedCall.Target target,
      Decoder<Object> messages,
      int stream,
      Metadata metadata,
      long idleNanos) {
    Duplex.Route route = new Duplex.Route(this, stream, windows);

    ServedStream call =
        new ServedStream(this, handlers, target, stream, messages, metadata, now, now + idleNanos);
    call.open(route, Objects.requireNonNull(peer).streamWindow(), idleNanos);
    return call;
  }

  /** Ends a call for its client, outside of a read batch. */
  @Override
  public void abort(ServedCall call, Failure reason) {
    now = ticker.getAsLong();
    dropResponse(call);
    writeFailure(reason, call.stream);
    iterate();
  }

  private void onData(int flags, int stream, ByteInput body) throws ProtocolException {
    LongMessage partial = partials.get(stream);
    ServedCall call = calls.get(stream);
    if (partial == null || call == null) {
      requireBegun(stream);
      return; // rejected or cancelled meanwhile
    }
    partial.append(body);
    if ((flags & FrameLayout.MORE) == 0) {
      partials.remove(stream);
      admission.onBody(call, partial.content());
    }
  }

  private void requireBegun(int stream) throws ProtocolException {
    if (stream > lastStream) {
      throw new ProtocolException("stream=" + stream + " received a frame before its request");
    }
  }

  private void onStreamFrame(int type, int stream, ByteInput body) throws ProtocolException {
    ServedCall call = calls.get(stream);
    if (call instanceof ServedStream streaming) {
      streaming.onFrame(type, type == FrameLayout.MESSAGES ? keep(body) : body);
    } else if (call == null) {
      requireBegun(stream);
    } else {
      throw new ProtocolException("type=" + type + ", not allowed for a unary call");
    }
  }

  private void writeFailure(Failure failure, int stream) {
    failure.write(beginFrame());
    endFrame(FrameLayout.FAILURE, failure.maybeExecuted() ? 0 : FrameLayout.NOT_EXECUTED, stream);
  }

  private void onCancel(int stream) {
    ServedCall call = calls.get(stream);
    if (call != null) {
      cancel(call);
    }
  }

  private void cancel(ServedCall call) {
    wheel.remove(call);
    dropPartial(call.stream);
    admission.cancel(call);
    dropResponse(call);
  }

  /**
   * Drops a response that is ready to be sent. A call in an earlier state is closed when it has
   * finished and leaves the queue.
   */
  private void dropResponse(ServedCall call) {
    if (call.state() == ServedCall.State.RESPONDING) {
      unsent.remove(call);
      dropFragments(call.stream);
      close(call);
    }
  }

  @Override
  protected void onPing(ByteInput body) throws ProtocolException {
    if (now - pingsSince >= SECOND_NANOS) {
      pingsSince = now;
      pings = 0;
    }
    if (++pings > MAX_PINGS) {
      throw new ProtocolException("more than " + MAX_PINGS + " pings within a second");
    }
    long id = body.readLong();
    LoadReport load = handlers.measuredLoad();
    ByteOutput out = beginFrame();
    out.writeLong(id);
    out.writeByte(server.isHealthy() ? 1 : 0);
    out.writeVarint(load.inFlight());
    out.writeVarint(load.latencyNanos());
    endFrame(FrameLayout.PONG, 0, 0);
  }

  /** Empties the queue even if the client is not reading, so that cancelled calls are closed. */
  @Override
  protected void transmitQueued() {
    while (!unsent.isEmpty() && connection.isWritable()) {
      transmit(unsent.remove());
    }
    for (ServedCall call = poll(); call != null; call = poll()) {
      call.beginResponse();
      if (call.isAbandoned() || connection.isWritable()) {
        transmit(call);
      } else {
        unsent.add(call);
      }
    }
  }

  /** Stops reading requests while the client is not reading its responses. */
  @Override
  protected void afterIteration() {
    resetBacklogIfWritable();
    boolean full = isBackedUp() || !unsent.isEmpty();
    if (full != backedUp) {
      backedUp = full;
      buffers.setPaused(full);
      if (full) {
        connection.pauseReading();
        pausedSince = now;
        watchPause(MAX_PAUSE_NANOS);
      } else {
        connection.resumeReading();
      }
    }
    buffers.update();
  }

  @Override
  protected void logProtocolError(String reason) {
    server.logProtocolError(connection, reason);
  }

  private void watchPause(long nanos) {
    if (!isPauseCheckScheduled) {
      isPauseCheckScheduled = true;
      ScheduledFuture<?> _ =
          connection.executor().schedule(this::endLongPause, nanos, TimeUnit.NANOSECONDS);
    }
  }

  private void endLongPause() {
    isPauseCheckScheduled = false;
    if (backedUp && !hasEnded()) {
      long since = lastWritableNanos - pausedSince > 0 ? lastWritableNanos : pausedSince;
      long left = since + MAX_PAUSE_NANOS - ticker.getAsLong();
      if (left > 0) {
        watchPause(left);
      } else {
        LOG.info(
            "resetting the connection with {}, which is not reading its responses",
            connection.remoteAddress());
        connection.reset();
      }
    }
  }

  @Override
  protected void transmit(ServedCall call) {
    if (call.isAbandoned()) {
      close(call);
    } else if (call.failure() != null || !maybePostpone(call, call.response().size())) {
      respond(call);
      if (!hasFragments(call.stream)) {
        close(call);
      }
    }
  }

  @Override
  protected void afterFragment(int stream, int unsentBytes) {
    if (unsentBytes == 0) {
      close(Objects.requireNonNull(calls.get(stream)));
    }
  }

  private void close(ServedCall call) {
    wheel.remove(call);
    calls.remove(call.stream);
    admission.close(call);
  }

  @Override
  public int maxResultBytes() {
    return Objects.requireNonNull(peer).maxMessageBytes();
  }

  /**
   * Writes a result directly, if the handler has run in the connection's thread. It saves an array
   * and a pass through the queue.
   *
   * @return false if the response has to be queued
   */
  @Override
  public boolean respondNow(
      ServedCall call, int codec, Format<Object> format, @Nullable Object value) {
    if (Thread.currentThread() != thread || !isInBatch() || !connection.isWritable()) {
      return false;
    }
    ByteOutput out = beginFrame();
    int start = out.size();
    format.write(value, out);
    if (out.size() - start > Math.min(FrameLayout.FRAGMENT, maxResultBytes())) {
      return false;
    }
    close(call);
    endFrame(FrameLayout.RESPONSE, 0, codec, call.stream);
    return true;
  }

  private void respond(ServedCall call) {
    ByteOutput out = beginFrame();
    Metadata metadata = call.responseMetadata();
    int flags = 0;
    if (!metadata.asMap().isEmpty()) {
      flags = FrameLayout.METADATA;
      responseMetadataFormat.write(metadata, out);
    }
    Failure failure = call.failure();
    ByteOutput message = call.response();
    if (failure == null) {
      endFrame(
          FrameLayout.RESPONSE,
          flags,
          call.formats().codec(),
          call.stream,
          message.array(),
          message.size());
    } else {
      flags |= failure.maybeExecuted() ? 0 : FrameLayout.NOT_EXECUTED;
      endFrame(FrameLayout.FAILURE, flags, 0, call.stream, message.array(), message.size());
    }
  }

  /** Asks the client to send new calls elsewhere, and to disconnect once its calls have ended. */
  private void announceEnd() {
    writeGoAway(Integer.MAX_VALUE, StatusCode.UNAVAILABLE, "the server is shutting down");
    connection.flush();
  }

  /** Announces the shutdown to the client. Called by any thread. */
  @Override
  public void beginShutdown() {
    runInThread(() -> {
      if (peer != null) {
        announceEnd();
      } else if (!hasEnded()) {
        connection.close();
      }
    });
  }

  /** Closes the connection even if calls are open. GOAWAY tells the client which ones were read. */
  @Override
  public void endShutdown() {
    runInThread(() -> goAway(StatusCode.UNAVAILABLE, "the server has shut down"));
  }

  @Override
  protected void onEnd(@Nullable IOException cause) {
    if (handshake != null) {
      handshake.cancel(false);
    }

    for (ServedCall call = calls.removeAny(); call != null; call = calls.removeAny()) {
      cancel(call);
    }
    for (ServedCall call = poll(); call != null; call = poll()) {
      close(call);
    }
    wheel.cancelAlarm();
    buffers.close();
    server.connectionLimit().remove(this);
    server.remove(this); // last, because it may end the threads that cancel the streams
  }

  @Override
  protected void onRejected(ServedCall call) {}
}
