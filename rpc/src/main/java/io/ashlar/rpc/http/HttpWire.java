package io.ashlar.rpc.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.network.Connection;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.rpc.StatusCode;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Netty's HTTP codec on a {@link Connection}, so that HTTP runs on every transport and shares the
 * port with the binary protocol. Confined to the connection's thread.
 */
public final class HttpWire {
  private static final int MAX_LINE = 4_096;
  private static final int MAX_CHUNK = 1 << 16;

  /** Browsers and proxies add headers that are no metadata. */
  private static final int SPARE_HEADER_BYTES = 1_024;

  private final Connection connection;
  private final EmbeddedChannel codec;

  /** A receiver of the parts of requests. */
  public interface Sink {
    void onHead(Request request);

    void onContent(byte[] bytes);

    void onRequestEnd();

    /** The bytes are no HTTP request; nothing follows. */
    void onMalformed(Response response);
  }

  public HttpWire(Connection connection, int maxMetadataBytes) {
    this.connection = connection;
    this.codec =
        new EmbeddedChannel(
            new HttpRequestDecoder(MAX_LINE, maxMetadataBytes + SPARE_HEADER_BYTES, MAX_CHUNK),
            new HttpResponseEncoder());
  }

  /** Consumes bytes. */
  public void decode(ByteBuffer bytes) {
    if (bytes.hasRemaining()) {
      boolean unused = codec.writeInbound(Unpooled.copiedBuffer(bytes));
      bytes.position(bytes.limit());
    }
  }

  /** Hands over the next part of a request. Returns false if there is none. */
  public boolean next(Sink sink) {
    HttpObject part = codec.readInbound();
    if (part == null) {
      return false;
    }
    try {
      Throwable problem = part.decoderResult().cause();
      if (problem != null) {
        int status = problem instanceof TooLongFrameException ? 431 : 400;
        sink.onMalformed(
            Response.error(
                status,
                StatusCode.INVALID_ARGUMENT,
                "the request is malformed: " + problem.getMessage()));
      } else if (part instanceof HttpRequest head) {
        sink.onHead(requestOf(head));
      } else {
        sink.onContent(ByteBufUtil.getBytes(((HttpContent) part).content()));
        if (part instanceof LastHttpContent) {
          sink.onRequestEnd();
        }
      }
    } finally {
      ReferenceCountUtil.release(part);
    }
    return true;
  }

  private static Request requestOf(HttpRequest head) {
    Map<String, String> headers = new LinkedHashMap<>();
    for (Map.Entry<String, String> header : head.headers()) {
      String name = header.getKey().toLowerCase(Locale.ROOT);
      String value = new String(header.getValue().getBytes(ISO_8859_1), UTF_8);
      headers.merge(
          name, value, (first, second) -> first + (name.equals("cookie") ? "; " : ", ") + second);
    }
    return new Request(
        head.method().name(),
        head.uri(),
        headers,
        HttpUtil.getContentLength(head, 0L),
        HttpUtil.isKeepAlive(head) && head.protocolVersion().equals(HttpVersion.HTTP_1_1),
        HttpUtil.is100ContinueExpected(head));
  }

  /** Asks the client for the request body. */
  public void writeContinue() {
    write(new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
  }

  /**
   * Writes and flushes a response.
   *
   * @param request null if it was malformed
   */
  public void write(@Nullable Request request, Response response, boolean keepsAlive) {
    ByteInput body = response.body();
    boolean isHead = request != null && request.method().equals("HEAD");
    FullHttpResponse message =
        new DefaultFullHttpResponse(
            HttpVersion.HTTP_1_1,
            HttpResponseStatus.valueOf(response.status()),
            Unpooled.wrappedBuffer(body.array(), body.position(), isHead ? 0 : body.remaining()));
    response
        .headers()
        .forEach((name, value) ->
            message.headers().set(name, new String(value.strip().getBytes(UTF_8), ISO_8859_1)));
    HttpUtil.setContentLength(message, body.remaining());
    HttpUtil.setKeepAlive(message, keepsAlive);
    write(message);
  }

  private void write(FullHttpResponse message) {
    boolean unused = codec.writeOutbound(message);
    for (ByteBuf bytes = codec.readOutbound(); bytes != null; bytes = codec.readOutbound()) {
      connection.send(bytes::release, bytes.nioBuffer());
    }
    connection.flush();
  }

  /** Releases the buffers. */
  public void close() {
    boolean unused = codec.finishAndReleaseAll();
  }
}
