package io.ashlar.benchmarks.rpc;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufInputStream;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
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
import io.netty.handler.flush.FlushConsolidationHandler;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The same call as an HTTP/1.1 POST with JSON in both directions, using Netty and Jackson. This is
 * a best case for HTTP: there is no web framework, the handler runs on the event loop, and
 * concurrent requests are pipelined and share their system calls.
 */
final class HttpEcho implements EchoProtocol {
  private static final int MAX_BODY_BYTES = 4 << 20;
  private static final ObjectMapper JSON = new ObjectMapper();

  /** JSON represents the payload in Base64. */
  @SuppressWarnings("ArrayRecordComponent") // Messages are never compared.
  record Message(byte[] payload) {}

  @Override
  public Closeable serve(int port) {
    EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    new ServerBootstrap()
        .group(loop)
        .channel(NioServerSocketChannel.class)
        .childHandler(pipeline(HttpServerCodec::new, RequestHandler::new))
        .bind(HOST, port)
        .syncUninterruptibly();
    return () -> shutDown(loop);
  }

  @Override
  public Client connect(int port, byte[] payload) {
    EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    ResponseHandler responses = new ResponseHandler();
    Channel channel =
        new Bootstrap()
            .group(loop)
            .channel(NioSocketChannel.class)
            .handler(pipeline(HttpClientCodec::new, () -> responses))
            .connect(HOST, port)
            .syncUninterruptibly()
            .channel();
    return new Client() {
      @Override
      public ByteBuffer call() {
        return callAsync().join();
      }

      @Override
      public CompletableFuture<ByteBuffer> callAsync() {
        FullHttpRequest request =
            new DefaultFullHttpRequest(
                HttpVersion.HTTP_1_1, HttpMethod.POST, "/echo", encode(new Message(payload)));
        request.headers().set(HttpHeaderNames.HOST, "localhost");
        CompletableFuture<ByteBuffer> response = new CompletableFuture<>();
        loop.execute(() -> {
          responses.pending.add(response);
          send(channel, request);
        });
        return response;
      }

      @Override
      public void close() {
        shutDown(loop);
      }
    };
  }

  private static ChannelHandler pipeline(
      Supplier<ChannelHandler> codec, Supplier<ChannelHandler> handler) {
    return new ChannelInitializer<>() {
      @Override
      protected void initChannel(Channel channel) {
        channel
            .pipeline()
            .addLast(new FlushConsolidationHandler(256, true), codec.get())
            .addLast(new HttpObjectAggregator(MAX_BODY_BYTES), handler.get());
      }
    };
  }

  private static void shutDown(EventLoopGroup loop) {
    loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
  }

  private static void send(Channel channel, FullHttpMessage http) {
    http.headers()
        .set(HttpHeaderNames.CONTENT_TYPE, HttpHeaderValues.APPLICATION_JSON)
        .setInt(HttpHeaderNames.CONTENT_LENGTH, http.content().readableBytes());
    var _ = channel.writeAndFlush(http, channel.voidPromise());
  }

  private static ByteBuf encode(Message message) {
    try {
      return Unpooled.wrappedBuffer(JSON.writeValueAsBytes(message));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Message decode(FullHttpMessage http) throws IOException {
    InputStream body = new ByteBufInputStream(http.content());
    return JSON.readValue(body, Message.class);
  }

  private static final class RequestHandler extends SimpleChannelInboundHandler<FullHttpRequest> {
    @Override
    protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request)
        throws IOException {
      ByteBuf body = encode(decode(request));
      send(
          context.channel(),
          new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK, body));
    }
  }

  private static final class ResponseHandler extends SimpleChannelInboundHandler<FullHttpResponse> {
    /** Confined to the event loop. Responses arrive in the order of their requests. */
    private final Queue<CompletableFuture<ByteBuffer>> pending = new ArrayDeque<>();

    @Override
    protected void channelRead0(ChannelHandlerContext context, FullHttpResponse response)
        throws IOException {
      ByteBuffer payload = ByteBuffer.wrap(decode(response).payload());
      pending.remove().complete(payload);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      pending.forEach(call -> call.completeExceptionally(new IOException("connection closed")));
    }
  }
}
