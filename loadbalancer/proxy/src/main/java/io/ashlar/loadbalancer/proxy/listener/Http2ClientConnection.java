package io.ashlar.loadbalancer.proxy.listener;

import io.ashlar.loadbalancer.proxy.log.Cause;
import io.ashlar.loadbalancer.proxy.message.BodyLength;
import io.ashlar.loadbalancer.proxy.message.HeadBytes;
import io.ashlar.loadbalancer.proxy.message.HeadScanner;
import io.ashlar.loadbalancer.proxy.message.Headers;
import io.ashlar.loadbalancer.proxy.message.MalformedMessageException;
import io.ashlar.loadbalancer.proxy.message.RequestHead;
import io.ashlar.loadbalancer.proxy.message.ResponseHead;
import io.ashlar.loadbalancer.proxy.relay.ClientStream;
import io.ashlar.loadbalancer.proxy.relay.Exchange;
import io.ashlar.loadbalancer.proxy.relay.ProxyLoop;
import io.ashlar.loadbalancer.proxy.transport.Http2Fields;
import io.ashlar.loadbalancer.proxy.transport.Http2Flow;
import io.ashlar.loadbalancer.proxy.transport.Http2Link;
import io.ashlar.loadbalancer.proxy.transport.MessageChannel;
import io.ashlar.network.codec.Codec;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP/2 connection of a client.
 *
 * <p><b>Floods.</b> Resets, pings, settings and similar frames cost the proxy work and the client
 * almost nothing (CVE-2019-9512, CVE-2019-9515, CVE-2023-44487). All of them draw from one budget,
 * which time and useful work refill. A client that exhausts it gets GOAWAY with ENHANCE_YOUR_CALM.
 * While a client does not read, its connection is not read either.
 */
final class Http2ClientConnection extends Http2Link implements ClientSession.Protocol {

  private static final int STREAM_WINDOW_BYTES = 256 << 10;

  /** The approximate sizes of the codec with its HPACK tables, and of a stream. */
  private static final int CODEC_BYTES = 8 << 10;

  private static final int STREAM_BYTES = 4 << 10;
  private static final int MIN_FRAME_BUDGET = 500;

  /** Added to the budget at each periodic check, which amounts to 100 frames per second. */
  private static final int FRAMES_PER_CHECK = 25;

  private final ClientSession session;
  private final ProxyLoop loop;
  private final Set<Stream> streams = new HashSet<>();
  private final int maxFrameBudget;
  private int frameBudget;

  /**
   * The bytes read since the last complete header block. This is an upper bound for the size of an
   * incomplete block, which the codec buffers but does not report.
   */
  private int recentInputBytes;

  /** The idle deadline, which applies while there is no stream. */
  private long deadline;

  /** How many of the two GOAWAY frames of a graceful shutdown have been sent. */
  private int goAwaysSent;

  private Http2ClientConnection(ClientSession session, int maxStreams) {
    super(
        session.loop().resources(),
        Codec.of(true),
        new Http2Settings()
            .maxConcurrentStreams(maxStreams)
            .initialWindowSize(STREAM_WINDOW_BYTES));
    this.session = session;
    this.loop = session.loop();
    this.maxFrameBudget = Math.max(MIN_FRAME_BUDGET, 2 * maxStreams);
    this.frameBudget = maxFrameBudget;
    this.deadline = loop.deadline(loop.timeouts().headNanos());
    connection()
        .remote()
        .maxActiveStreams(maxStreams); // even before the client has acknowledged the settings
  }

  static ClientSession.Protocol install(ClientSession session) {
    Http2ClientConnection connection =
        new Http2ClientConnection(
            session, session.loop().context().settings().limits().maxStreams());
    session.socket().pipeline().addLast(connection);
    return connection;
  }

  @Override
  public Frames newListener() {
    return new RequestFrames();
  }

  private void chargeFrame() throws Http2Exception {
    if (--frameBudget < 0) {
      throw Http2Exception.connectionError(Http2Error.ENHANCE_YOUR_CALM, "too many control frames");
    }
  }

  private void refill(int frames) {
    frameBudget = Math.min(maxFrameBudget, frameBudget + frames);
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) throws Exception {
    if (session.isLingering()) {
      ((ByteBuf) message).release();
      session.onDiscardedInput();
    } else {
      int bytes = ((ByteBuf) message).readableBytes();
      super.channelRead(ctx, message);
      recentInputBytes = Math.min(recentInputBytes + bytes, HeadScanner.MAX_BYTES);
    }
  }

  @Override
  protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) throws Exception {
    if (session.isLingering() || !ctx.channel().isActive()) {
      in.skipBytes(in.readableBytes());
    } else {
      super.decode(ctx, in, out);
    }
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext ctx) {
    discardSomeReadBytes();
    scheduleFlush();
    if (ctx.channel().isWritable() || session.isLingering()) {
      ctx.read();
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext ctx) throws Exception {
    super.channelWritabilityChanged(ctx);
    if (ctx.channel().isWritable()) {
      ctx.read();
    }
  }

  @Override
  protected void onStreamError(
      ChannelHandlerContext ctx,
      boolean outbound,
      Throwable cause,
      Http2Exception.StreamException error) {
    if (!outbound) {
      if (flow(error.streamId()) == null && error.error() != Http2Error.STREAM_CLOSED) {
        session.record(Cause.HTTP2_ERROR, MessageChannel.describe(error));
      }
      try {
        chargeFrame();
      } catch (Http2Exception flood) {
        onConnectionError(ctx, false, flood, flood);
        return;
      }
    }
    super.onStreamError(ctx, outbound, cause, error);
  }

  /** Sends GOAWAY and lingers, because an immediate close could discard the frame. */
  @Override
  protected void onConnectionError(
      ChannelHandlerContext ctx,
      boolean outbound,
      Throwable cause,
      @Nullable Http2Exception error) {
    if (session.isLingering() || !ctx.channel().isActive()) {
      return;
    }
    if (outbound || error == null) {
      exceptionCaught(ctx, cause);
      return;
    }
    Cause reason =
        error.error() == Http2Error.ENHANCE_YOUR_CALM ? Cause.HTTP2_FLOOD : Cause.HTTP2_ERROR;
    String detail = MessageChannel.describe(error);
    if (streams.stream().allMatch(stream -> stream.exchange == null)) {
      session.record(reason, detail);
    }
    List.copyOf(streams).forEach(stream -> stream.cancel(reason, detail));
    ChannelFuture _ =
        frameWriter()
            .writeGoAway(
                ctx,
                connection().remote().lastStreamCreated(),
                error.error().code(),
                Unpooled.EMPTY_BUFFER,
                ctx.newPromise());
    session.linger();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable failure) {
    MessageChannel.warnIfUnexpected(failure);
    session.close();
  }

  @Override
  public void check(long now) {
    refill(FRAMES_PER_CHECK);
    for (Stream stream : List.copyOf(streams)) {
      stream.check(now);
    }
    boolean isIdle = streams.isEmpty();
    if (goAwaysSent == 2) {
      if (isIdle) {
        session.linger();
      }
    } else if (goAwaysSent == 1
        || isDrained(now)
        || session.admission() != Cause.NONE
        || (isIdle && now - deadline >= 0)) {
      // The first GOAWAY still admits the streams that are on their way: RFC 9113, section 6.8.
      int lastStream =
          goAwaysSent++ == 0 ? Integer.MAX_VALUE : connection().remote().lastStreamCreated();
      ChannelFuture _ =
          goAway(
              context(),
              lastStream,
              Http2Error.NO_ERROR.code(),
              Unpooled.EMPTY_BUFFER,
              context().newPromise());
      scheduleFlush();
    }
  }

  /** Returns whether the proxy is stopping, and waits for no further stream here. */
  private boolean isDrained(long now) {
    boolean isUnused = connection().remote().lastStreamCreated() == 0;
    return isUnused ? session.isTooLateForFirstRequest(now) : loop.context().isDraining();
  }

  @Override
  public void cancel(Cause cause) {
    List.copyOf(streams).forEach(stream -> stream.cancel(cause, ""));
  }

  @Override
  public long heldBytes() {
    long bytes = (long) CODEC_BYTES + internalBuffer().capacity() + recentInputBytes;
    for (Stream stream : streams) {
      bytes +=
          STREAM_BYTES
              + stream.heldBytes()
              + (stream.exchange == null ? 0 : stream.exchange.heldBytes());
    }
    return bytes;
  }

  @Override
  public void releaseMemory() {
    // Netty later closes the connection again with the void promise, and fails if the first close
    // used a different promise.
    Future<?> _ = connection().close(context().voidPromise());
  }

  private final class RequestFrames extends Frames {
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
      recentInputBytes = 0;
      if (flow(streamId) instanceof Stream known) {
        known.onTrailers(block);
      } else {
        Stream stream = new Stream(connection().stream(streamId));
        attach(stream.stream, stream);
        stream.begin(block, endsStream);
      }
    }

    @Override
    public int onDataRead(
        ChannelHandlerContext ctx, int streamId, ByteBuf data, int padding, boolean endsStream)
        throws Http2Exception {
      if (!data.isReadable() && !endsStream) {
        chargeFrame();
      }
      return super.onDataRead(ctx, streamId, data, padding, endsStream);
    }

    @Override
    public void onRstStreamRead(ChannelHandlerContext ctx, int streamId, long code)
        throws Http2Exception {
      chargeFrame();
    }

    @Override
    public void onPingRead(ChannelHandlerContext ctx, long data) throws Http2Exception {
      chargeFrame();
    }

    @Override
    public void onPingAckRead(ChannelHandlerContext ctx, long data) throws Http2Exception {
      chargeFrame();
    }

    @Override
    public void onSettingsRead(ChannelHandlerContext ctx, Http2Settings settings)
        throws Http2Exception {
      chargeFrame();
    }

    @Override
    public void onPriorityRead(
        ChannelHandlerContext ctx, int streamId, int dependency, short weight, boolean exclusive)
        throws Http2Exception {
      chargeFrame();
    }
  }

  /** One request of the client. */
  private final class Stream extends Http2Flow implements ClientStream {
    /** Null after the exchange has ended. */
    private @Nullable Exchange exchange;

    /**
     * Whether the stream holds a permit of the connection limits. The first stream needs none,
     * because it uses the permit of its connection.
     */
    private boolean hasConnectionPermit;

    /** Applies after the exchange, while the rest of the response is being sent. */
    private long sendDeadline;

    Stream(Http2Stream stream) {
      super(Http2ClientConnection.this, stream);
    }

    void begin(Http2Headers block, boolean endsStream) {
      Cause admission = session.admission();
      if (admission == Cause.NONE && !streams.isEmpty()) {
        admission = session.acquireStream();
        hasConnectionPermit = admission == Cause.NONE;
      }
      streams.add(this);
      if (endsStream) {
        onEnd(Headers.NONE);
      }
      RequestHead request;
      try {
        request = Http2Fields.request(block, endsStream, lines());
      } catch (MalformedMessageException e) {
        open(Http2Fields.unparsed(block)).onMalformedRequest(e);
        return;
      }
      open(request).begin(admission);
    }

    private Exchange open(RequestHead request) {
      Exchange opened = new Exchange(this, request);
      exchange = opened;
      return opened;
    }

    void onTrailers(Http2Headers block) {
      try {
        onEnd(Http2Fields.trailers(block, lines()));
      } catch (MalformedMessageException e) {
        if (exchange != null) {
          exchange.onMalformedRequest(e);
        }
      }
    }

    void check(long now) {
      if (exchange != null) {
        exchange.check(now);
      } else if (now - sendDeadline >= 0 && !stream.isResetSent()) {
        session.record(Cause.CLIENT_READ_TIMEOUT, "the end of a response was not accepted");
        sendReset(Http2Error.CANCEL);
      } else if (now - sendDeadline >= 0 && !context().channel().isWritable()) {
        session.close(); // Not even the reset can be sent.
      }
    }

    void cancel(Cause cause, String detail) {
      Exchange current = exchange;
      if (current != null) {
        detach();
        current.cancel(cause, detail);
      }
    }

    private void detach() {
      exchange = null;
      sendDeadline = loop.deadline(loop.timeouts().pauseNanos());
    }

    @Override
    public boolean acceptsInput() {
      return exchange != null && exchange.acceptsRequest();
    }

    @Override
    public void consume(ByteBuf input, int length) {
      Objects.requireNonNull(exchange).onRequestBody(input, length);
      refill(1); // Data earns a control frame, because gRPC sends a ping for each burst.
    }

    @Override
    public void consumeEnd(Headers trailers) {
      Objects.requireNonNull(exchange).onRequestEnd(trailers);
    }

    @Override
    public void flushConsumer() {
      if (exchange != null) {
        exchange.flushRequest();
      }
    }

    @Override
    public void onWritable() {
      if (exchange != null) {
        exchange.onClientWritable();
      }
    }

    @Override
    public void onError(String detail) {
      cancel(Cause.HTTP2_ERROR, detail);
    }

    @Override
    public void onClosed() {
      cancel(Cause.CLIENT_CLOSED, "");
      discardBacklog();
      streams.remove(this);
      if (hasConnectionPermit) {
        session.releaseStream();
      }
      if (streams.isEmpty()) {
        deadline = loop.deadline(loop.timeouts().idleNanos());
      }
    }

    @Override
    public ClientSession session() {
      return session;
    }

    @Override
    public String protocol() {
      return "HTTP/2";
    }

    @Override
    public boolean isMultiplexed() {
      return true;
    }

    @Override
    public void resumeRequest() {
      deliver();
    }

    @Override
    public void writeHead(ResponseHead head, BodyLength body, boolean isLast) {
      HeadBytes fields = lines();
      Objects.requireNonNull(exchange).writeResponseFields(fields, head, body);
      Http2Headers block =
          new DefaultHttp2Headers(false)
              .status(HttpResponseStatus.valueOf(head.status()).codeAsText());
      // gRPC requires that a response without messages is a single frame.
      writeHeaders(Http2Fields.add(block, fields), !head.isInterim() && body.isEmpty());
    }

    @Override
    public void writeBody(ByteBuf input, int length) {
      super.writeBody(input, length);
      refill(1);
    }

    @Override
    public void end(Headers trailers) {
      detach();
      refill(1);
      endOutput(trailers);
      if (!isInputEnded()) {
        afterOutput(
            () -> sendReset(Http2Error.NO_ERROR)); // stops the upload: RFC 9113, section 8.1
      }
    }

    @Override
    public void reset() {
      detach();
      sendReset(Http2Error.INTERNAL_ERROR);
    }
  }
}
