package io.ashlar.loadbalancer.proxy.upstream;

import io.ashlar.loadbalancer.proxy.log.Cause;
import io.ashlar.loadbalancer.proxy.message.BodyLength;
import io.ashlar.loadbalancer.proxy.message.HeadBytes;
import io.ashlar.loadbalancer.proxy.message.HeaderName;
import io.ashlar.loadbalancer.proxy.message.Headers;
import io.ashlar.loadbalancer.proxy.message.MalformedMessageException;
import io.ashlar.loadbalancer.proxy.message.RequestHead;
import io.ashlar.loadbalancer.proxy.message.ResponseHead;
import io.ashlar.loadbalancer.proxy.transport.Http2Fields;
import io.ashlar.loadbalancer.proxy.transport.Http2Flow;
import io.ashlar.loadbalancer.proxy.transport.Http2Link;
import io.ashlar.loadbalancer.proxy.transport.MessageChannel;
import io.ashlar.network.codec.Codec;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP/2 connection to a server, which the requests of many clients share. No client may cause
 * its loss, so it obeys the server's settings and its {@link ServerTolerance}.
 *
 * <p>A connection can also die silently, for example when a firewall forgets it. It becomes suspect
 * if a request is abandoned and nothing at all has arrived since that request was sent. It then
 * gets a ping, and no further requests until something arrives.
 */
final class Http2ServerConnection extends Http2Link {

  /** A stream's window bounds the bytes that wait in the proxy for a slow client. */
  private static final int STREAM_WINDOW_BYTES = 64 << 10;

  /** After this time, a connection is suspect even if its requests have no timeout. */
  private static final long MAX_SILENCE_NANOS = TimeUnit.SECONDS.toNanos(30);

  private static final long PING_TIMEOUT_SECONDS = 20;

  private final Connector connector;
  private final Consumer<Http2ServerConnection> onReady;
  private final BiConsumer<Cause, String> onConnectFailed;
  private final ServerTolerance tolerance = new ServerTolerance();
  private long maxHeaderBytes = Long.MAX_VALUE;
  private boolean isShared = true;

  /** Whether nothing has arrived since a request was sent, at {@link #silentSince}. */
  private boolean isSilent;

  private long silentSince;

  /** The timeout of the pending ping; non-null while the connection is suspect. */
  private @Nullable Future<?> pingTimer;

  /** Fails the connection if the server sends no settings; null after they have arrived. */
  private @Nullable Future<?> handshakeTimer;

  /** Whether the connection gets no new streams, and is closed after the last one. */
  private boolean isRetired;

  private long idleSince;
  private String closeReason = "connection closed";

  Http2ServerConnection(
      Connector connector,
      Consumer<Http2ServerConnection> onReady,
      BiConsumer<Cause, String> onConnectFailed) {
    super(
        connector.loop(),
        Codec.of(false),
        new Http2Settings().pushEnabled(false).initialWindowSize(STREAM_WINDOW_BYTES));
    this.connector = connector;
    this.onReady = onReady;
    this.onConnectFailed = onConnectFailed;
    this.idleSince = resources.coarseNanos();
  }

  @Override
  public void handlerAdded(ChannelHandlerContext added) throws Exception {
    handshakeTimer =
        resources
            .eventLoop()
            .schedule(this::shutDown, Connector.HANDSHAKE_SECONDS, TimeUnit.SECONDS);
    super.handlerAdded(added);
  }

  /** Cancels the handshake timeout. Returns whether the handshake was still in progress. */
  private boolean endHandshake() {
    Future<?> timer = handshakeTimer;
    handshakeTimer = null;
    if (timer != null) {
      timer.cancel(false);
    }
    return timer != null;
  }

  @Override
  public Frames newListener() {
    return new ResponseFrames();
  }

  /** Returns whether another stream may be opened. First drops the resets that have expired. */
  boolean hasCapacity() {
    if (!isUsable()) {
      return false;
    }
    tolerance.dropExpiredResets(resources.coarseNanos());
    return tolerance.allowsStream(connection().numActiveStreams());
  }

  private boolean isUsable() {
    return !isRetired
        && context().channel().isActive()
        && !connection().goAwayReceived()
        && !connection().goAwaySent()
        && connection().local().canOpenStream()
        && pingTimer == null
        && hasSendWindow();
  }

  /** Uploads that the server does not read can use up the window of the whole connection. */
  private boolean hasSendWindow() {
    return encoder().flowController().windowSize(connection().connectionStream()) > 0;
  }

  /**
   * Starts a request, unless it is unusual enough that the server might close the connection. For
   * example, nginx does that for any request with trailers.
   */
  boolean tryBeginShared(Requester requester, boolean isReused) {
    Http2Headers block = headersOf(requester);
    if (requester.request().headers().get("Trailer") != null
        || ServerTolerance.hasInvalidBinaryField(block)
        || (maxHeaderBytes == Long.MAX_VALUE
            && Http2Fields.listSize(block) > ServerTolerance.SAFE_HEADER_BYTES)) {
      return false;
    }
    begin(requester, block, isReused);
    return true;
  }

  /** Starts the only request that this connection will carry. */
  void beginAlone(Requester requester) {
    isShared = false;
    if (!requester.isDone()) {
      begin(requester, headersOf(requester), false);
    }
    retire();
  }

  private void begin(Requester requester, Http2Headers block, boolean isReused) {
    if (Http2Fields.listSize(block) > maxHeaderBytes) {
      requester.onFailure(
          Cause.HEADERS_TOO_LARGE, "the server accepts " + maxHeaderBytes + " bytes");
      return;
    }
    int id = connection().local().incrementAndGetNextStreamId();
    isRetired |= id > Integer.MAX_VALUE - 4; // Ids are never reused, and are about to run out.
    Stream stream;
    try {
      stream = new Stream(connection().local().createStream(id, false), requester);
    } catch (Http2Exception e) {
      isRetired = true;
      requester.onFailure(Cause.STREAM_REFUSED, MessageChannel.describe(e));
      return;
    }
    attach(stream.stream, stream);
    if (!isSilent) {
      isSilent = true;
      silentSince = resources.coarseNanos();
    }
    stream.writeHeaders(block, requester.request().body().is(BodyLength.Kind.NONE));
    requester.onConnected(stream, isReused);
  }

  private Http2Headers headersOf(Requester requester) {
    RequestHead request = requester.request();
    String authority = connector.authority(requester);
    HeadBytes fields = lines();
    requester.writeRequestFields(fields, authority);
    request.body().writeLength(fields);
    if (request.headers().hasToken(HeaderName.TE, "trailers")) {
      fields.field("te", "trailers");
    }
    return Http2Fields.add(
        new DefaultHttp2Headers(false)
            .method(request.method())
            .scheme(connector.protocol().tls() == null ? "http" : "https")
            .authority(authority)
            .path(requester.target()),
        fields);
  }

  void check(long idleBefore) {
    if (connection().numActiveStreams() == 0 && idleBefore - idleSince >= 0) {
      shutDown();
    } else if (isSilent && resources.coarseNanos() - silentSince > MAX_SILENCE_NANOS) {
      suspendUntilPingAck();
    }
  }

  /** Stops giving requests to this connection until it has answered a ping. */
  private void suspendUntilPingAck() {
    if (pingTimer != null) {
      return;
    } else if (!tolerance.tryPing()) {
      retire();
      return;
    }
    pingTimer =
        resources
            .eventLoop()
            .schedule(
                () -> exceptionCaught(context(), new IOException("no response to a ping")),
                PING_TIMEOUT_SECONDS,
                TimeUnit.SECONDS);
    ChannelFuture _ = encoder().writePing(context(), false, 0, context().newPromise());
    scheduleFlush();
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) throws Exception {
    isSilent = false;
    if (pingTimer != null) {
      pingTimer.cancel(false);
      pingTimer = null;
    }
    super.channelRead(ctx, message);
  }

  /**
   * Ignores errors of closed streams. Netty would otherwise send another reset for each frame that
   * was in transit when the stream was cancelled.
   */
  @Override
  protected void onStreamError(
      ChannelHandlerContext ctx,
      boolean outbound,
      Throwable cause,
      Http2Exception.StreamException error) {
    // Unsent bytes fail when a GOAWAY closes their stream. Only onClosed knows that cause.
    Http2Stream stream = connection().stream(error.streamId());
    if (stream != null && stream.state() != Http2Stream.State.CLOSED) {
      super.onStreamError(ctx, outbound, cause, error);
    }
  }

  /** Closes the connection after its current requests. */
  void retire() {
    isRetired = true;
    closeIfUnneeded();
  }

  private void closeIfUnneeded() {
    if (connection().numActiveStreams() == 0
        && (isRetired
            || connection().goAwayReceived()
            || tolerance.isWornOut()
            || !hasSendWindow())) {
      shutDown();
    }
  }

  private void shutDown() {
    isRetired = true;
    if (context().channel().isActive()) {
      ChannelFuture unused =
          goAway(
              context(),
              0,
              Http2Error.NO_ERROR.code(),
              Unpooled.EMPTY_BUFFER,
              context().newPromise());
      context().flush();
      unused = context().close();
    }
  }

  @Override
  protected void onConnectionError(
      ChannelHandlerContext ctx,
      boolean outbound,
      Throwable cause,
      @Nullable Http2Exception error) {
    closeReason = MessageChannel.describe(cause);
    isRetired = true;
    super.onConnectionError(ctx, outbound, cause, error);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable failure) {
    MessageChannel.warnIfUnexpected(failure);
    closeReason = MessageChannel.describe(failure);
    ChannelFuture _ = ctx.close();
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) throws Exception {

    super.channelInactive(ctx);
    if (endHandshake()) {
      onConnectFailed.accept(
          Cause.CONNECT_FAILED, "no HTTP/2 settings from the server: " + closeReason);
    }
  }

  private final class ResponseFrames extends Frames {
    @Override
    public void onSettingsRead(ChannelHandlerContext ctx, Http2Settings settings) {
      maxHeaderBytes = Objects.requireNonNullElse(settings.maxHeaderListSize(), maxHeaderBytes);
      if (!endHandshake()) {
        return;
      }
      if (hasCapacity()) {
        onReady.accept(Http2ServerConnection.this);
      } else {
        shutDown();
        onConnectFailed.accept(Cause.CONNECT_FAILED, "the server permits no streams");
      }
    }

    @Override
    public void onHeadersRead(
        ChannelHandlerContext ctx,
        int streamId,
        Http2Headers block,
        int dependency,
        short weight,
        boolean exclusive,
        int padding,
        boolean endsStream) {
      if (flow(streamId) instanceof Stream stream) {
        tolerance.onResponseFrame();
        stream.onHeaders(block, endsStream);
      }
    }

    @Override
    public int onDataRead(
        ChannelHandlerContext ctx, int streamId, ByteBuf data, int padding, boolean endsStream)
        throws Http2Exception {
      if (flow(streamId) instanceof Stream stream) {
        tolerance.onResponseFrame();
        stream.count(data.readableBytes());
      }
      return super.onDataRead(ctx, streamId, data, padding, endsStream);
    }

    @Override
    public void onRstStreamRead(ChannelHandlerContext ctx, int streamId, long code) {
      if (code != Http2Error.NO_ERROR.code()) {
        // A Netty server also limits the number of resets that a client causes it to send.
        tolerance.onReset(resources.coarseNanos());
      }
      if (flow(streamId) instanceof Stream stream && !stream.isInputEnded()) {
        stream.fail(
            code == Http2Error.REFUSED_STREAM.code() ? Cause.STREAM_REFUSED : Cause.STREAM_RESET,
            "stream reset with " + Http2Error.valueOf(code));
      }
    }
  }

  /** One request to the server. */
  private final class Stream extends Http2Flow implements ServerStream {
    /** Null after the request has ended. */
    private @Nullable Requester requester;

    /** Null before the final head of the response. */
    private @Nullable BodyLength body;

    private long receivedBytes;
    private int tinyFrames;

    Stream(Http2Stream stream, Requester requester) {
      super(Http2ServerConnection.this, stream);
      this.requester = requester;
    }

    void onHeaders(Http2Headers block, boolean endsStream) {
      Requester current = requester;
      if (current == null) {
        return;
      }
      try {
        if (body != null) {
          onEnd(Http2Fields.trailers(block, lines()));
          return;
        }
        ResponseHead head = Http2Fields.response(block, lines());
        if (head.isInterim()) {
          if (current.acceptsResponse()) { // Otherwise drop it: headers have no flow control.
            current.onInterim(head);
          }
        } else {
          BodyLength declared = head.body(current.request().method());
          body =
              declared.isKnown() ? declared : endsStream ? BodyLength.fixed(0) : BodyLength.CHUNKED;
          current.onHead(head, body);
        }
        if (endsStream) {
          onEnd(Headers.NONE);
        } else {
          flushConsumer();
        }
      } catch (MalformedMessageException e) {
        onError(String.valueOf(e.getMessage()));
      }
    }

    /**
     * Checks the length, because surplus bytes would be the next response of an HTTP/1.1 client.
     */
    void count(int bytes) throws Http2Exception {
      receivedBytes += bytes;
      if (body == null || (body.isKnown() && receivedBytes > body.bytes())) {
        throw Http2Exception.streamError(
            stream.id(), Http2Error.PROTOCOL_ERROR, "unexpected DATA frame");
      }
    }

    void fail(Cause cause, String detail) {
      Requester current = requester;
      requester = null;
      discardBacklog();
      if (current != null) {
        current.onFailure(cause, detail);
      }
    }

    @Override
    public boolean acceptsInput() {
      return requester != null && requester.acceptsResponse();
    }

    @Override
    public void consume(ByteBuf input, int length) {
      Objects.requireNonNull(requester).onBody(input, length);
    }

    @Override
    public void consumeEnd(Headers trailers) {
      if (body == null || receivedBytes < body.bytes()) {
        onError("the stream ended before the response");
        return;
      }
      Requester current = Objects.requireNonNull(requester);
      requester = null;
      if (stream.state().localSideOpen()) {
        resources
            .eventLoop()
            .execute(
                () -> sendReset(Http2Error.CANCEL)); // The server needs no more of the request.
      }
      current.onEnd(trailers);
    }

    @Override
    public void flushConsumer() {
      if (requester != null) {
        requester.flushResponse();
      }
    }

    @Override
    public void onWritable() {
      if (requester != null) {
        requester.onServerWritable();
      }
    }

    @Override
    public void onError(String detail) {
      fail(Cause.INVALID_RESPONSE, detail);
      sendReset(Http2Error.PROTOCOL_ERROR);
    }

    @Override
    public void onClosed() {
      idleSince = resources.coarseNanos();
      if (stream.isResetSent()) {
        tolerance.onReset(idleSince);
      }
      if (!isInputEnded()) {
        boolean isUnprocessed =
            connection().goAwayReceived()
                && stream.id() > connection().local().lastStreamKnownByPeer();
        fail(
            isUnprocessed ? Cause.SERVER_GOING_AWAY : Cause.SERVER_CLOSED,
            isUnprocessed ? "GOAWAY" : closeReason);
      }
      if (connection().numActiveStreams() == 0) {
        resources.eventLoop().execute(Http2ServerConnection.this::closeIfUnneeded);
      }
    }

    @Override
    public void end(Headers trailers) {
      endOutput(isShared ? Headers.NONE : trailers);
    }

    @Override
    public void writeBody(ByteBuf input, int length) {
      if (length > 1 || tolerance.tryTinyFrame(++tinyFrames)) {
        super.writeBody(input, length);
      } else {
        input.skipBytes(length);
        fail(Cause.HTTP2_FLOOD, "the body arrives one byte at a time");
        abort();
      }
    }

    @Override
    public void resumeResponse() {
      deliver();
    }

    @Override
    public void abort() {
      requester = null;
      sendReset(Http2Error.CANCEL);
      // Nothing has arrived since an earlier check interval, so the connection may be dead.
      if (isSilent && resources.coarseNanos() != silentSince) {
        suspendUntilPingAck();
      }
    }
  }
}
