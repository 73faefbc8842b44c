package io.ashlar.rpc.server;

import io.ashlar.loadbalancer.policy.LoadReport;
import io.ashlar.network.Connection;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.codec.Decoder;
import io.ashlar.network.codec.Format;
import io.ashlar.resilience.shedding.LoadShedder;
import io.ashlar.rpc.Metadata;
import io.ashlar.rpc.StatusCode;
import io.ashlar.rpc.call.Failure;
import io.ashlar.rpc.call.MethodFormats;
import io.ashlar.rpc.wire.FrameLayout;
import io.ashlar.rpc.wire.FramedConnection;
import io.ashlar.rpc.wire.MetadataFormat;
import io.ashlar.rpc.wire.Preface;
import io.ashlar.rpc.wire.ProtocolException;
import io.ashlar.rpc.wire.StreamTable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.security.Principal;
import java.util.Arrays;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The server's side of one connection.
 *
 * <p>A call counts against the limit of the connection until its handler has ended, also if the
 * caller has cancelled it long before. Otherwise a client could start handlers without limit by
 * cancelling each call at once (CVE-2023-44487, "rapid reset").
 *
 * <p>While the responses are not taken, no further requests are read. After a minute without any
 * progress, the connection is reset: up to a thousand long responses would otherwise wait in memory
 * for a client that is suspended, or that wants exactly this.
 */
final class ServerConnection extends FramedConnection<ServedCall> {
  private static final Logger LOG = LoggerFactory.getLogger(ServerConnection.class);
  private static final long HANDSHAKE_SECONDS = 5;
  private static final int MAX_METHODS = 1 << 12;

  /** Bounds the memory for the decoders of other versions. */
  private static final int MAX_FOREIGN_BYTES = 1 << 20;

  /** Smaller requests are bounded by their number, and are not counted in bytes. */
  private static final int SMALL_REQUEST = 256;

  /** So much of an unknown name is kept for the response to its calls. */
  private static final int MAX_NAME = 256;

  /** More pings within a second are an attack. Responses to our own pings are not counted. */
  private static final int MAX_PINGS = 10_000;

  /** So long may a client leave its responses untouched. */
  private static final long MAX_PAUSE = TimeUnit.MINUTES.toNanos(1);

  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

  private final ServerEngine server;
  private final StreamTable<ServedCall> calls = new StreamTable<>();
  private @Nullable Announced[] methods = new @Nullable Announced[16];

  /**
   * A method as the client has announced it.
   *
   * @param codec that of its description, or 0 if it has sent none and so claims the same types
   */
  private record Announced(
      ServedMethod method, int codec, @Nullable Decoder<@Nullable Object[]> parameters) {}

  /** The names that were announced and that no service has. */
  private final StreamTable<String> unknown = new StreamTable<>();

  /** The requests whose end has not arrived. */
  private final StreamTable<ByteOutput> partials = new StreamTable<>();

  private @Nullable ScheduledFuture<?> handshake;
  private @Nullable Principal principal;
  private final MetadataFormat metadataFormat = new MetadataFormat();
  private final MetadataFormat responseMetadataFormat = new MetadataFormat();
  private int lastStream;
  private int running;

  /** The size of the descriptions that differ from those of this server. */
  private int foreignBytes;

  private int pings;
  private long pingsSince;
  private boolean paused;
  private long pausedSince;

  /** Whether a task will look at the pause. */
  private boolean watched;

  private @Nullable Thread thread;

  ServerConnection(ServerEngine server, Connection connection) {
    super(connection, server.ticker(), server.preface(), false);
    this.server = server;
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

  ServerEngine server() {
    return server;
  }

  InetSocketAddress remoteAddress() {
    return connection.remoteAddress();
  }

  @Nullable Principal principal() {
    return principal;
  }

  @Override
  protected boolean isOther(ByteBuffer bytes) {
    if (!HealthPage.isHttp(bytes)) {
      return false;
    }
    byte[] page = HealthPage.respond(bytes, server.isHealthy());
    if (page != null) {
      connection.write(page, 0, page.length);
      connection.close();
    }
    return true;
  }

  @Override
  protected void greet() {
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
    switch (type) {
      case FrameLayout.REQUEST -> onRequest(flags, codec, stream, body);
      case FrameLayout.DATA -> onData(flags, stream, body);
      case FrameLayout.METHOD -> onMethod(codec, body);
      case FrameLayout.CANCEL -> onCancel(stream);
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
    byte[] description = body.remaining() > 0 ? body.readArray() : null;
    methods[index] = method == null ? null : announce(index, method, codec, description);
    if (method == null) {
      unknown.remove(index);
      unknown.put(index, name.length() > MAX_NAME ? name.substring(0, MAX_NAME) : name);
    }
  }

  /** Resolves the client's parameters, and describes the result in return. */
  private Announced announce(
      int number, ServedMethod method, int codec, byte @Nullable [] description)
      throws ProtocolException {
    MethodFormats formats = method.formats(codec);
    if (description == null || formats == null) {
      return new Announced(method, 0, null);
    }
    foreignBytes +=
        Arrays.equals(description, formats.parametersDescription()) ? 0 : description.length;
    if (foreignBytes > MAX_FOREIGN_BYTES) {
      throw new ProtocolException("more than " + MAX_FOREIGN_BYTES + " bytes describe other types");
    }
    Announced announced = new Announced(method, codec, formats.parametersOf(description));
    ByteOutput out = beginFrame();
    out.writeVarint(number);
    out.writeArray(formats.resultDescription());
    endFrame(FrameLayout.RESULT_TYPE, FrameLayout.IGNORABLE, codec, 0);
    return announced;
  }

  private void onRequest(int flags, int codec, int stream, ByteInput body)
      throws ProtocolException {
    if (stream <= lastStream) {
      throw new ProtocolException("stream=" + stream + ", must be above " + lastStream);
    }
    lastStream = stream;
    int number = (int) Math.min(body.readVarint(), MAX_METHODS);
    long micros = body.readVarint();
    long left = micros <= 0 ? 0 : Math.min(micros, Long.MAX_VALUE / 4_000) * 1_000;
    Metadata metadata =
        (flags & FrameLayout.METADATA) != 0 ? metadataFormat.read(body) : Metadata.empty();
    Announced announced = number >= 0 && number < methods.length ? methods[number] : null;
    MethodFormats formats = announced == null ? null : announced.method.formats(codec);
    if (announced == null || formats == null) {
      String reason =
          announced == null
              ? "no service has method " + number + ", " + unknown.get(number)
              : announced.method.problemOf(codec);
      reject(stream, StatusCode.UNIMPLEMENTED, reason);
      return;
    }
    if ((flags & FrameLayout.METADATA) != 0
        && metadataFormat.lastSize() > server.maxMetadataBytes()) {
      reject(
          stream,
          StatusCode.OUT_OF_RANGE,
          "the metadata have "
              + metadataFormat.lastSize()
              + " bytes, maxMetadataBytes of the server is "
              + server.maxMetadataBytes());
      return;
    }
    if (running >= own.maxCalls()) {
      reject(
          stream,
          StatusCode.RESOURCE_EXHAUSTED,
          running + " calls of this connection are running already");
      return;
    }
    Decoder<@Nullable Object[]> parameters =
        announced.parameters != null && announced.codec == codec
            ? announced.parameters
            : formats.parameters();
    ServedCall call =
        new ServedCall(
            this, announced.method, formats, parameters, stream, metadata, now, now + left);
    running++;
    if ((flags & FrameLayout.MORE) != 0) {
      if (partials.size() >= MAX_LONG) {
        throw new ProtocolException("more than " + MAX_LONG + " long messages at a time");
      }
      ByteOutput partial = new ByteOutput(2 * body.remaining());
      append(partial, body);
      partials.put(stream, partial);
      calls.put(stream, call);
    } else {
      execute(call, body);
    }
  }

  private void onData(int flags, int stream, ByteInput body) throws ProtocolException {
    ByteOutput partial = partials.get(stream);
    if (partial == null) {
      if (stream > lastStream) {
        throw new ProtocolException("stream=" + stream + " continues and has not begun");
      }
      return; // rejected or cancelled meanwhile
    }
    append(partial, body);
    if ((flags & FrameLayout.MORE) == 0) {
      partials.remove(stream);
      ServedCall call = calls.remove(stream);
      if (call != null) {
        body.reset(partial.array(), 0, partial.size());
        execute(call, body);
      }
    }
  }

  private void execute(ServedCall call, ByteInput body) {
    call.begin();
    if (body.remaining() > SMALL_REQUEST && !call.tryHold(body.remaining())) {
      return;
    }
    LoadShedder shedder = server.shedder();
    if (server.isNonBlocking() && shedder == null) {
      // An interceptor may keep the call beyond the life of the buffer.
      call.setRequest(server.interceptors().length == 0 ? body : copyOf(body));
      call.run(now);
      if (!call.isAnswered()) {
        calls.put(call.stream, call); // until then it can be cancelled
      }
      return;
    }
    call.setRequest(copyOf(body));
    calls.put(call.stream, call);
    if (shedder == null) {
      call.runIn(server.executor());
    } else {
      call.runIn(server.isNonBlocking() ? connection.executor() : server.executor(), shedder);
    }
  }

  private static ByteInput copyOf(ByteInput body) {
    int start = body.position();
    return new ByteInput(
        Arrays.copyOfRange(body.array(), start, start + body.remaining()), 0, body.remaining());
  }

  private void reject(int stream, StatusCode code, String reason) {
    Failure.rejected(code, reason).write(beginFrame());
    endFrame(FrameLayout.FAILURE, FrameLayout.NOT_EXECUTED, stream);
  }

  private void onCancel(int stream) {
    boolean unfinished = partials.remove(stream) != null;
    dropFragments(stream);
    ServedCall call = calls.get(stream);
    if (call != null) {
      call.cancel();
      if (unfinished) {
        calls.remove(stream);
        running--;
      }
    }
  }

  @Override
  protected void onPing(ByteInput body) throws ProtocolException {
    if (now - pingsSince >= SECOND) {
      pingsSince = now;
      pings = 0;
    }
    if (++pings > MAX_PINGS) {
      throw new ProtocolException("more than " + MAX_PINGS + " pings within a second");
    }
    long id = body.readLong();
    LoadReport load = server.measuredLoad();
    ByteOutput out = beginFrame();
    out.writeLong(id);
    out.writeByte(server.isHealthy() ? 1 : 0);
    out.writeVarint(load.inFlight());
    out.writeVarint(load.latencyNanos());
    endFrame(FrameLayout.PONG, 0, 0);
  }

  @Override
  protected void transmitQueued() {
    while (connection.isWritable()) {
      ServedCall call = poll();
      if (call == null) {
        break;
      }
      running--;
      calls.remove(call.stream);
      transmit(call);
    }
  }

  /** Reads no further requests while the responses are not taken. */
  @Override
  protected void afterTurn() {
    boolean full = !connection.isWritable();
    if (full != paused) {
      paused = full;
      if (full) {
        pausedSince = now;
        connection.pauseReading();
        watchPause(MAX_PAUSE);
      } else {
        connection.resumeReading();
      }
    }
  }

  private void watchPause(long nanos) {
    if (!watched) {
      watched = true;
      ScheduledFuture<?> unused =
          connection.executor().schedule(this::endLongPause, nanos, TimeUnit.NANOSECONDS);
    }
  }

  private void endLongPause() {
    watched = false;
    if (paused && !hasEnded()) {
      long left = pausedSince + MAX_PAUSE - ticker.getAsLong();
      if (left > 0) {
        watchPause(left);
      } else {
        LOG.info(
            "resets the connection with {}, which takes no responses", connection.remoteAddress());
        connection.reset();
      }
    }
  }

  @Override
  protected void transmit(ServedCall call) {
    Preface client = peer;
    if (client != null && call.responseLength() > client.maxMessageBytes()) {
      call.truncate(client.maxMessageBytes());
    }
    if (!isPostponed(call, call.responseLength())) {
      call.transmit();
    }
  }

  /**
   * Writes a result directly, if the handler has run in the connection's thread. It saves an array
   * and the way through the queue.
   *
   * @return false if the response has to be queued
   */
  boolean respondNow(ServedCall call, int codec, Format<Object> format, @Nullable Object value) {
    if (Thread.currentThread() != thread || !isInBatch() || !connection.isWritable()) {
      return false;
    }
    ByteOutput out = beginFrame();
    int start = out.size();
    format.write(value, out);
    Preface client = peer;
    int most = client == null ? 0 : Math.min(FrameLayout.FRAGMENT, client.maxMessageBytes());
    if (out.size() - start > most) {
      return false;
    }
    running--;
    ServedCall unused = calls.remove(call.stream); // there only if the handler had returned before
    endFrame(FrameLayout.RESPONSE, 0, codec, call.stream);
    return true;
  }

  void respond(
      int type, int flags, int codec, int stream, Metadata metadata, byte[] message, int length) {
    ByteOutput out = beginFrame();
    boolean hasMetadata = !metadata.asMap().isEmpty();
    if (hasMetadata) {
      responseMetadataFormat.write(metadata, out);
    }
    endFrame(
        type, flags | (hasMetadata ? FrameLayout.METADATA : 0), codec, stream, message, length);
  }

  /** Asks the client to make its further calls elsewhere. It closes the connection at the end. */
  void announceEnd() {
    writeGoAway(Integer.MAX_VALUE, StatusCode.UNAVAILABLE, "the server shuts down");
    connection.flush();
  }

  /** Announces the end from another thread. */
  void beginShutdown() {
    runInThread(() -> {
      if (peer != null) {
        announceEnd();
      } else {
        connection.close();
      }
    });
  }

  /**
   * Ends the connection, although the client still has calls. They learn whether they were read.
   */
  void endShutdown() {
    runInThread(() -> goAway(StatusCode.UNAVAILABLE, "the server has shut down"));
  }

  @Override
  protected void onEnd(@Nullable IOException cause) {
    if (handshake != null) {
      handshake.cancel(false);
    }
    server.remove(this);
    for (ServedCall call = calls.removeAny(); call != null; call = calls.removeAny()) {
      call.cancel();
    }
    for (ServedCall call = poll(); call != null; call = poll()) {
      running--;
    }
  }

  @Override
  protected void onRejected(ServedCall call) {}
}
