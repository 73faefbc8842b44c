package io.ashlar.loadbalancer.proxy.relay;

import io.ashlar.loadbalancer.proxy.log.Cause;
import io.ashlar.loadbalancer.proxy.message.BodyLength;
import io.ashlar.loadbalancer.proxy.message.HeadBytes;
import io.ashlar.loadbalancer.proxy.message.HeaderName;
import io.ashlar.loadbalancer.proxy.message.Headers;
import io.ashlar.loadbalancer.proxy.message.MalformedMessageException;
import io.ashlar.loadbalancer.proxy.message.RequestHead;
import io.ashlar.loadbalancer.proxy.message.ResponseHead;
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
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** An HTTP/2 connection to a server, which the requests of many clients share. */
final class Http2ServerConnection extends Http2Link {
  /**
   * Also applies if the server permits more. It limits the requests that one lost connection fails.
   */
  private static final int MAX_STREAMS = 256;

  /** More than twice the windows of all streams, so that slow clients cannot stall the others. */
  private static final int CONNECTION_WINDOW_BYTES = 1 << 30;

  private final Http2Pool pool;

  /** Fails the connection if the server sends no settings; null after they have arrived. */
  private @Nullable Future<?> handshakeTimer;

  /** Whether the connection gets no new streams, and is closed after the last one. */
  private boolean isRetired;

  private long idleSince;
  private String closeReason = "connection closed";

  Http2ServerConnection(Http2Pool pool) {
    super(
        pool.server().loop(),
        Codec.of(false),
        new Http2Settings().pushEnabled(false),
        CONNECTION_WINDOW_BYTES);
    this.pool = pool;
    this.idleSince = loop.coarseNanos();
  }

  @Override
  public void handlerAdded(ChannelHandlerContext added) throws Exception {
    handshakeTimer =
        loop.eventLoop().schedule(this::shutDown, ServerPool.HANDSHAKE_SECONDS, TimeUnit.SECONDS);
    super.handlerAdded(added);
  }

  /** Returns whether the handshake was still in progress. */
  private boolean endHandshake() {
    Future<?> timer = handshakeTimer;
    handshakeTimer = null;
    if (timer != null) {
      timer.cancel(false);
    }
    return timer != null;
  }

  @Override
  Frames newListener() {
    return new ResponseFrames();
  }

  boolean hasCapacity() {
    return !isRetired
        && context().channel().isActive()
        && !connection().goAwayReceived()
        && !connection().goAwaySent()
        && connection().local().canOpenStream()
        && connection().numActiveStreams() < MAX_STREAMS;
  }

  /** Opens a stream and writes the head of a request. */
  void begin(Requester requester, boolean isReused) {
    int id = connection().local().incrementAndGetNextStreamId();
    isRetired |= id > Integer.MAX_VALUE - 4; // Stream ids are never reused.
    Stream stream;
    try {
      stream = new Stream(connection().local().createStream(id, false), requester);
    } catch (Http2Exception e) {
      isRetired = true;
      requester.onFailure(Cause.STREAM_REFUSED, MessageChannel.describe(e));
      return;
    }
    attach(stream.stream, stream);
    RequestHead request = requester.request();
    String authority = pool.server().authority(requester);
    HeadBytes fields = lines();
    requester.writeRequestFields(fields, authority);
    request.body().writeLength(fields);
    if (request.headers().hasToken(HeaderName.TE, "trailers")) {
      fields.field("te", "trailers");
    }
    Http2Headers block =
        new DefaultHttp2Headers(false)
            .method(request.method())
            .scheme(pool.server().protocol().tls() == null ? "http" : "https")
            .authority(authority)
            .path(requester.target());
    stream.writeHeaders(Http2Fields.add(block, fields), request.body().is(BodyLength.Kind.NONE));
    requester.onConnected(stream, isReused);
  }

  void closeIfIdleSince(long time) {
    if (connection().numActiveStreams() == 0 && time - idleSince >= 0) {
      shutDown();
    }
  }

  void closeIfUnneeded() {
    if (connection().numActiveStreams() == 0
        && (isRetired || connection().goAwayReceived() || pool.server().isClosed())) {
      shutDown();
    }
  }

  void shutDown() {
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
    ChannelFuture unused = ctx.close();
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) throws Exception {
    pool.remove(this);
    super.channelInactive(ctx);
    if (endHandshake()) {
      pool.onConnectFailed(
          Cause.CONNECT_FAILED, "no HTTP/2 settings from the server: " + closeReason);
    }
  }

  private final class ResponseFrames extends Frames {
    @Override
    public void onSettingsRead(ChannelHandlerContext ctx, Http2Settings settings) {
      if (endHandshake()) {
        pool.onReady(Http2ServerConnection.this);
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
        stream.onHeaders(block, endsStream);
      }
    }

    @Override
    public int onDataRead(
        ChannelHandlerContext ctx, int streamId, ByteBuf data, int padding, boolean endsStream)
        throws Http2Exception {
      if (flow(streamId) instanceof Stream stream) {
        stream.count(data.readableBytes());
      }
      return super.onDataRead(ctx, streamId, data, padding, endsStream);
    }

    @Override
    public void onRstStreamRead(ChannelHandlerContext ctx, int streamId, long code) {
      if (flow(streamId) instanceof Stream stream && !stream.isInputEnded()) {
        stream.fail(
            code == Http2Error.REFUSED_STREAM.code() ? Cause.STREAM_REFUSED : Cause.SERVER_CLOSED,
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
          if (current.acceptsResponse()) { // Headers have no flow control, and these are optional.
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
    boolean acceptsInput() {
      return requester != null && requester.acceptsResponse();
    }

    @Override
    void consume(ByteBuf input, int length) {
      Objects.requireNonNull(requester).onBody(input, length);
    }

    @Override
    void consumeEnd(Headers trailers) {
      if (body == null || receivedBytes < body.bytes()) {
        onError("the stream ended before the response");
        return;
      }
      Requester current = Objects.requireNonNull(requester);
      requester = null;
      if (stream.state().localSideOpen()) {
        loop.eventLoop()
            .execute(
                () -> sendReset(Http2Error.CANCEL)); // The server needs no more of the request.
      }
      current.onEnd(trailers);
    }

    @Override
    void flushConsumer() {
      if (requester != null) {
        requester.flushResponse();
      }
    }

    @Override
    void onWritable() {
      if (requester != null) {
        requester.onServerWritable();
      }
    }

    @Override
    void onError(String detail) {
      fail(Cause.INVALID_RESPONSE, detail);
      sendReset(Http2Error.PROTOCOL_ERROR);
    }

    @Override
    void onClosed() {
      idleSince = loop.coarseNanos();
      if (!isInputEnded()) {
        boolean isUnprocessed =
            connection().goAwayReceived()
                && stream.id() > connection().local().lastStreamKnownByPeer();
        fail(
            isUnprocessed ? Cause.STREAM_REFUSED : Cause.SERVER_CLOSED,
            isUnprocessed ? "GOAWAY" : closeReason);
      }
      if (connection().numActiveStreams() == 0) {
        loop.eventLoop().execute(Http2ServerConnection.this::closeIfUnneeded);
      }
    }

    @Override
    public void end(Headers trailers) {
      endOutput(trailers);
    }

    @Override
    public void resumeResponse() {
      deliver();
    }

    @Override
    public void abort() {
      requester = null;
      sendReset(Http2Error.CANCEL);
    }
  }
}
