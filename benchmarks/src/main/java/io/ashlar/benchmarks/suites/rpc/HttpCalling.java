package io.ashlar.benchmarks.suites.rpc;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufInputStream;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpMessage;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpVersion;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/**
 * The same call as a POST with JSON in both directions, by Netty's HTTP codec and Jackson. Requests
 * are pipelined on one connection, which is faster than a connection for each call in flight.
 */
public final class HttpCalling implements Calling {
  private static final int MAX_BYTES = 1 << 16;
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final ObjectReader READER = JSON.readerFor(Message.class);
  private static final ObjectWriter WRITER = JSON.writerFor(Message.class);

  /** The message, whose bytes are Base64 in JSON. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  public record Message(byte[] bytes) {}

  private final Message message = new Message(Calling.payload());
  private final Client client = new Client();
  private final NettyPair pair =
      new NettyPair(
          () ->
              new ChannelHandler[] {
                new HttpServerCodec(), new HttpObjectAggregator(MAX_BYTES), new Echo()
              },
          () ->
              new ChannelHandler[] {
                new HttpClientCodec(), new HttpObjectAggregator(MAX_BYTES), client
              });
  private final Channel channel = pair.client();

  /** Called by name. */
  public HttpCalling() {}

  private static Message read(FullHttpMessage http) {
    try (InputStream in = new ByteBufInputStream(http.content())) {
      return READER.readValue(in);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static <T extends FullHttpMessage> T described(T http) {
    http.headers()
        .set(HttpHeaderNames.CONTENT_TYPE, HttpHeaderValues.APPLICATION_JSON)
        .setInt(HttpHeaderNames.CONTENT_LENGTH, http.content().readableBytes());
    return http;
  }

  private static ByteBuf write(Message message) {
    try {
      return Unpooled.wrappedBuffer(WRITER.writeValueAsBytes(message));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static final class Echo extends SimpleChannelInboundHandler<FullHttpRequest> {
    @Override
    protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
      ByteBuf body = write(read(request));
      ChannelFuture unused =
          context.write(
              described(
                  new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK, body)),
              context.voidPromise());
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
      context.flush();
    }
  }

  /** Belongs to its event loop. */
  private static final class Client extends SimpleChannelInboundHandler<FullHttpResponse> {
    private final ArrayDeque<Consumer<byte[]>> waiting = new ArrayDeque<>();
    private boolean reading;

    void send(Channel channel, Message message, Consumer<byte[]> callback) {
      waiting.add(callback);
      FullHttpRequest request =
          described(
              new DefaultFullHttpRequest(
                  HttpVersion.HTTP_1_1, HttpMethod.POST, "/echo", write(message)));
      request.headers().set(HttpHeaderNames.HOST, "localhost");
      ChannelFuture unused = channel.write(request, channel.voidPromise());
      if (!reading) {
        channel.flush();
      }
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, FullHttpResponse response) {
      reading = true;
      waiting.remove().accept(read(response).bytes());
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
      reading = false;
      context.flush();
    }
  }

  @Override
  public void call(Consumer<byte[]> callback) {
    if (channel.eventLoop().inEventLoop()) {
      client.send(channel, message, callback);
    } else {
      channel.eventLoop().execute(() -> client.send(channel, message, callback));
    }
  }

  @Override
  public void close() {
    pair.close();
  }
}
