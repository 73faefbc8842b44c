package io.ashlar.loadbalancer.proxy.transport;

import io.ashlar.loadbalancer.proxy.message.HeadBytes;
import io.ashlar.loadbalancer.proxy.message.HeadParser;
import io.ashlar.loadbalancer.proxy.message.HeadScanner;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.netty.handler.codec.http2.DefaultHttp2ConnectionDecoder;
import io.netty.handler.codec.http2.DefaultHttp2ConnectionEncoder;
import io.netty.handler.codec.http2.DefaultHttp2FrameReader;
import io.netty.handler.codec.http2.DefaultHttp2FrameWriter;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.DefaultHttp2RemoteFlowController;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionDecoder;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2FrameReader;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersEncoder;
import io.netty.handler.codec.http2.Http2PromisedRequestVerifier;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.UniformStreamByteDistributor;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP/2 connection on Netty's codec: the part that is the same for clients and servers.
 * Confined to its event loop.
 *
 * <p>Flushes are deferred to the end of the loop's iteration, so that the frames of many streams
 * share a system call.
 */
public abstract class Http2Link extends Http2ConnectionHandler {

  /**
   * More than twice the windows of all streams, so that stalled streams cannot block the others.
   * The stream windows and the memory budget limit the buffered data.
   */
  private static final int CONNECTION_WINDOW_BYTES = 1 << 30;

  protected final LoopResources resources;
  private final Http2Connection.PropertyKey key;

  private @Nullable ChannelHandlerContext context;
  private boolean isFlushScheduled;

  private final Runnable flushTask = this::flushNow;

  /** The decoder and the encoder of one connection. */
  public record Codec(Http2ConnectionDecoder decoder, Http2ConnectionEncoder encoder) {
    public static Codec of(boolean isServer) {
      Http2Connection connection = new DefaultHttp2Connection(isServer);
      // RFC 9113 deprecates the priority tree, which is also a target for floods.
      connection
          .remote()
          .flowController(
              new DefaultHttp2RemoteFlowController(
                  connection, new UniformStreamByteDistributor(connection)));
      Http2ConnectionEncoder encoder =
          new DefaultHttp2ConnectionEncoder(
              connection, new DefaultHttp2FrameWriter(new SmallTableEncoder()));
      // The reader limits the number of small CONTINUATION frames, and the total size of a block.
      Http2FrameReader reader =
          new DefaultHttp2FrameReader(
              isServer
                  ? new RequestDecoder(connection)
                  : new DefaultHttp2HeadersDecoder(true, false, HeadScanner.MAX_BYTES));
      // The flags turn on automatic acknowledgment of settings and pings, and header validation.
      return new Codec(
          new DefaultHttp2ConnectionDecoder(
              connection,
              encoder,
              reader,
              Http2PromisedRequestVerifier.ALWAYS_VERIFY,
              true,
              true,
              true,
              true),
          encoder);
    }
  }

  /**
   * Rejects two things that Netty tolerates: lengths such as {@code 5, 5}, which HTTP/1.1 rejects
   * too, and the reuse of a stream id (RFC 9113, section 5.1).
   */
  private static final class RequestDecoder extends DefaultHttp2HeadersDecoder {
    private final Http2Connection connection;

    /**
     * The highest id of a stream that the proxy has reset. Headers for ids up to it are tolerated,
     * because trailers may have been in transit when the stream was reset.
     */
    private int maxResetId;

    RequestDecoder(Http2Connection connection) {
      super(true, false, HeadScanner.MAX_BYTES);
      this.connection = connection;
      connection.addListener(
          new Http2ConnectionAdapter() {
            @Override
            public void onStreamClosed(Http2Stream stream) {
              if (stream.isResetSent()) {
                noteReset(stream.id());
              }
            }
          });
    }

    private void noteReset(int streamId) {
      maxResetId = Math.max(maxResetId, streamId);
    }

    @Override
    public Http2Headers decodeHeaders(int streamId, ByteBuf block) throws Http2Exception {
      Http2Stream known = connection.stream(streamId);
      if (known != null && !known.isResetSent() && !known.state().remoteSideOpen()) {
        throw Http2Exception.connectionError(
            Http2Error.STREAM_CLOSED, "stream %d is half-closed", streamId);
      }
      if (known == null && streamId > maxResetId) {
        if (connection.streamMayHaveExisted(streamId)) {
          throw Http2Exception.connectionError(
              streamId == connection.remote().lastStreamCreated()
                  ? Http2Error.STREAM_CLOSED
                  : Http2Error.PROTOCOL_ERROR,
              "stream %d is closed",
              streamId);
        }
        if (!connection.remote().canOpenStream()) {
          noteReset(streamId);
        }
      }
      try {
        Http2Headers headers = super.decodeHeaders(streamId, block);
        if (headers.contains(HttpHeaderNames.CONTENT_LENGTH)
            && !HeadParser.isDigits(
                String.join(",", headers.getAll(HttpHeaderNames.CONTENT_LENGTH)))) {
          throw Http2Exception.streamError(
              streamId, Http2Error.PROTOCOL_ERROR, "invalid Content-Length");
        }
        return headers;
      } catch (Http2Exception.StreamException e) {
        noteReset(streamId);
        throw e;
      }
    }
  }

  public Http2Link(LoopResources resources, Codec codec, Http2Settings settings) {
    super(codec.decoder, codec.encoder, settings.maxHeaderListSize(HeadScanner.MAX_BYTES), true);
    this.resources = resources;
    this.key = codec.encoder.connection().newKey();
  }

  @Override
  public void handlerAdded(ChannelHandlerContext added) throws Exception {
    context = added;
    decoder().frameListener(newListener());
    connection()
        .addListener(
            new Http2ConnectionAdapter() {
              @Override
              public void onStreamClosed(Http2Stream stream) {
                Http2Flow flow = stream.removeProperty(key);
                if (flow != null) {
                  flow.onClosed();
                }
              }
            });
    super.handlerAdded(added);
    decoder()
        .flowController()
        .incrementWindowSize(
            connection().connectionStream(),
            CONNECTION_WINDOW_BYTES - Http2CodecUtil.DEFAULT_WINDOW_SIZE);
    scheduleFlush();
    added.read();
  }

  public abstract Frames newListener();

  public ChannelHandlerContext context() {
    return Objects.requireNonNull(context);
  }

  public void attach(Http2Stream stream, Http2Flow flow) {
    stream.setProperty(key, flow);
  }

  public @Nullable Http2Flow flow(int streamId) {
    Http2Stream stream = connection().stream(streamId);
    return stream == null ? null : stream.getProperty(key);
  }

  /** Returns the empty buffer of the event loop for header lines. */
  public HeadBytes lines() {
    return resources.buffers().head().clear();
  }

  private void flushNow() {
    isFlushScheduled = false;
    flush(context());
  }

  public void scheduleFlush() {
    if (!isFlushScheduled) {
      isFlushScheduled = true;
      resources.eventLoop().execute(flushTask);
    }
  }

  @Override
  protected void onStreamError(
      ChannelHandlerContext ctx,
      boolean outbound,
      Throwable cause,
      Http2Exception.StreamException error) {
    Http2Flow flow = flow(error.streamId());
    if (flow != null) {
      flow.onError(MessageChannel.describe(error));
    }
    super.onStreamError(ctx, outbound, cause, error);
  }

  /**
   * Caps the HPACK table at its default size. The peer's setting is only an upper limit, and the
   * table uses the proxy's memory.
   */
  private static final class SmallTableEncoder extends DefaultHttp2HeadersEncoder {
    SmallTableEncoder() {
      super(Http2HeadersEncoder.NEVER_SENSITIVE, true);
    }

    @Override
    public void maxHeaderTableSize(long bytes) throws Http2Exception {
      super.maxHeaderTableSize(Math.min(bytes, Http2CodecUtil.DEFAULT_HEADER_TABLE_SIZE));
    }
  }

  /** Passes the frames of a stream to its flow. */
  public class Frames extends Http2FrameAdapter {
    @Override
    public int onDataRead(
        ChannelHandlerContext ctx, int streamId, ByteBuf data, int padding, boolean endsStream)
        throws Http2Exception {
      Http2Flow flow = flow(streamId);
      return padding + (flow == null ? data.readableBytes() : flow.onData(data, endsStream));
    }
  }
}
