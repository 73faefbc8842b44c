package io.ashlar.loadbalancer.proxy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ashlar.testkit.process.FreePorts;
import io.ashlar.testkit.server.ServerProcess;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCalls;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.Http2DataFrame;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * An HTTP/2 server that we did not write, with its default limits. It answers a POST to {@link
 * #PATH} when the body has ended.
 */
record StockServer(int port, Runnable stop) implements AutoCloseable {
  static final String PATH = "/Echo/UNARY";

  /** A gRPC message with one byte. */
  static final String BODY = "\0\0\0\0\1x";

  static StockServer grpc(Status result) throws IOException {
    Server server =
        NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
            .addService(
                ServerServiceDefinition.builder("Echo")
                    .addMethod(
                        GrpcTest.method(MethodDescriptor.MethodType.UNARY),
                        ServerCalls.asyncUnaryCall((request, out) -> {
                          if (result.isOk()) {
                            out.onNext("done");
                            out.onCompleted();
                          } else {
                            out.onError(result.asException());
                          }
                        }))
                    .build())
            .build()
            .start();
    return new StockServer(server.getPort(), server::shutdownNow);
  }

  static StockServer netty() {
    EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    Channel listener =
        new ServerBootstrap()
            .group(loops)
            .channel(NioServerSocketChannel.class)
            .childHandler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    channel
                        .pipeline()
                        .addLast(
                            Http2FrameCodecBuilder.forServer().build(),
                            new Http2MultiplexHandler(new Responder()));
                  }
                })
            .bind("127.0.0.1", 0)
            .syncUninterruptibly()
            .channel();
    return new StockServer(
        ((InetSocketAddress) listener.localAddress()).getPort(),
        () -> loops.shutdownGracefully(0, 5, TimeUnit.SECONDS).awaitUninterruptibly(10_000));
  }

  @ChannelHandler.Sharable
  private static final class Responder extends SimpleChannelInboundHandler<Http2DataFrame> {
    @Override
    protected void channelRead0(ChannelHandlerContext context, Http2DataFrame data) {
      if (data.isEndStream()) {
        ChannelFuture unused =
            context.write(new DefaultHttp2HeadersFrame(new DefaultHttp2Headers().status("200")));
        unused =
            context.writeAndFlush(
                new DefaultHttp2DataFrame(Unpooled.copiedBuffer("done", ISO_8859_1), true));
      }
    }
  }

  /**
   * Starts nginx, which lists the targets that it has processed in the folder's file {@code
   * processed}.
   */
  static StockServer nginx(Path folder) throws IOException {
    Path program = Path.of("/usr/sbin/nginx");
    assumeTrue(Files.isExecutable(program), "nginx is not installed");
    int port = FreePorts.nextRange(2);
    Path home = Files.createDirectory(folder.resolve("nginx"));
    // It passes the requests on to itself, because it would not wait for their bodies otherwise.
    Files.writeString(
        home.resolve("nginx.conf"),
        """
        daemon off; master_process off; pid pid; error_log stderr; events { worker_connections 4096; }
        http {
          client_body_temp_path tmp; proxy_temp_path tmp; fastcgi_temp_path tmp; uwsgi_temp_path tmp; scgi_temp_path tmp;
          log_format target $request_uri; access_log off;
          upstream app { server 127.0.0.1:%2$d; keepalive 64; }
          server {
            listen 127.0.0.1:%1$d http2;
            location / { proxy_pass http://app; proxy_http_version 1.1; proxy_set_header Connection ""; }
          }
          server { listen 127.0.0.1:%2$d; access_log ../processed target; return 200 done; }
        }
        """
            .formatted(port, port + 1));
    ServerProcess process =
        ServerProcess.start(
            new ServerProcess.Launch(
                List.of(program.toString(), "-p", home.toString(), "-c", "nginx.conf"),
                ServerProcess.C_LOCALE,
                home,
                () -> Files.exists(home.resolve("pid")),
                Duration.ofMinutes(1),
                "KILL"));
    return new StockServer(port, process::close);
  }

  /** Returns the endpoint for a configuration. */
  @Override
  public String toString() {
    return "127.0.0.1:" + port;
  }

  @Override
  public void close() {
    stop.run();
  }
}
