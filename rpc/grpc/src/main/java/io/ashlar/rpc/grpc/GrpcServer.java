package io.ashlar.rpc.grpc;

import io.ashlar.network.Addresses;
import io.ashlar.resilience.concurrent.Blocking;
import io.ashlar.resilience.concurrent.Threads;
import io.ashlar.rpc.RpcServer;
import io.ashlar.rpc.server.Drainable;
import io.ashlar.rpc.server.ServerEngine;
import io.ashlar.rpc.server.ServerSettings;
import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCredentials;
import io.grpc.ServerStreamTracer;
import io.grpc.ServerTransportFilter;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioServerSocketChannel;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import io.grpc.netty.shaded.io.netty.util.concurrent.EventExecutor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * Serves the services of an {@link RpcServer} to gRPC clients, on a second port. The Protobuf
 * schema is derived from the Java interfaces.
 *
 * <pre>{@code
 * GrpcServer grpc = GrpcServer.builder(server).port(9090).build();
 * }</pre>
 *
 * <p>Calls pass through the RPC server's authenticator, limits and interceptors, and appear in its
 * meters. Closing the RPC server drains and closes this port too. Thread-safe.
 */
public final class GrpcServer implements AutoCloseable {
  /**
   * An allowance on top of the metadata limit, for gRPC's own headers and for the 32 bytes that
   * HTTP/2 adds to the size of each header.
   */
  private static final int HEADER_OVERHEAD_BYTES = 8 << 10;

  private final ServerEngine engine;
  private final GrpcServices services;
  private final EventLoopGroup loops;
  private final Server server;
  private final InetSocketAddress address;
  private final CompletableFuture<Boolean> terminated = new CompletableFuture<>();

  @SuppressWarnings(
      "deprecation") // The replacement of this event loop group exists only in Netty 4.2.
  GrpcServer(
      ServerEngine engine,
      GrpcServices services,
      InetSocketAddress listenAddress,
      ServerCredentials credentials) {
    this.engine = engine;
    this.services = services;
    this.loops =
        new io.grpc.netty.shaded.io.netty.channel.nio.NioEventLoopGroup(
            Runtime.getRuntime().availableProcessors(), new DefaultThreadFactory("rpc-grpc", true));
    try {
      server = configure(NettyServerBuilder.forAddress(listenAddress, credentials)).build().start();
    } catch (IOException e) {
      stopThreads();
      throw new UncheckedIOException("cannot listen at " + listenAddress, e);
    } catch (RuntimeException e) {
      stopThreads();
      throw e;
    }
    address = (InetSocketAddress) server.getListenSockets().get(0);
    Drainable port =
        new Drainable() {
          @Override
          public void beginShutdown() {
            services.updateHealth();
            server.shutdown();
          }

          @Override
          public void endShutdown() {
            server.shutdownNow();
          }
        };
    engine.add(port);
    Threads.daemon("rpc-grpc-health", () -> reportHealthUntilTerminated(port)).start();
  }

  private NettyServerBuilder configure(NettyServerBuilder builder) {
    ServerSettings settings = engine.settings();
    return builder
        .bossEventLoopGroup(loops)
        .workerEventLoopGroup(loops)
        .channelType(NioServerSocketChannel.class)
        .directExecutor() // Handlers run on the RPC server's threads.
        .flowControlWindow(Http2Stream.WINDOW_BYTES)
        .maxInboundMessageSize(settings.maxMessageBytes())
        .maxInboundMetadataSize(settings.maxMetadataBytes() + HEADER_OVERHEAD_BYTES)
        .maxConcurrentCallsPerConnection(
            (int) Math.min((long) settings.maxCalls() + settings.maxStreams(), Integer.MAX_VALUE))
        .handshakeTimeout(settings.requestTimeout().toNanos(), TimeUnit.NANOSECONDS)
        .keepAliveTime(1, TimeUnit.MINUTES)
        .permitKeepAliveTime(5, TimeUnit.SECONDS)
        .permitKeepAliveWithoutCalls(true)
        .addServices(services.definitions())
        .addTransportFilter(
            new ServerTransportFilter() {
              @Override
              public Attributes transportReady(Attributes transport) {
                GrpcConnection connection =
                    new GrpcConnection(engine, currentLoop().orElseThrow(), transport);
                if (!engine.connectionLimit().tryAdd(connection)) {
                  // gRPC offers no other way to end a connection.
                  throw new IllegalStateException("the server has reached maxConnections");
                }
                return transport.toBuilder().set(GrpcConnection.KEY, connection).build();
              }

              @Override
              public void transportTerminated(@Nullable Attributes transport) {
                if (transport != null) {
                  Optional.ofNullable(transport.get(GrpcConnection.KEY))
                      .ifPresent(engine.connectionLimit()::remove);
                }
              }
            })
        .addStreamTracerFactory(
            new ServerStreamTracer.Factory() {
              @Override
              public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
                return new Http2Stream();
              }
            });
  }

  /**
   * {@return a builder whose options all have defaults}
   *
   * @param server the running server whose services are offered
   */
  public static GrpcServerBuilder builder(RpcServer server) {
    return new GrpcServerBuilder(Objects.requireNonNull(server, "server"));
  }

  /** {@return the address at which this server listens} */
  public InetSocketAddress address() {
    return address;
  }

  /** {@return the port of the {@link #address}} */
  public int port() {
    return address.getPort();
  }

  /**
   * Writes the schema for code generators: one {@code services.proto} for each package of services.
   *
   * @param directory the root of the files; it is created if necessary, and existing files are
   *     replaced
   * @return the files that were written
   * @throws IOException if a file cannot be written
   */
  public List<Path> writeProtoFiles(Path directory) throws IOException {
    List<Path> written = new ArrayList<>();
    for (Map.Entry<String, String> proto : services.schema().protoFiles().entrySet()) {
      Path file = directory.toAbsolutePath().resolve(proto.getKey());
      Files.createDirectories(file.getParent());
      written.add(Files.writeString(file, proto.getValue()));
    }
    return written;
  }

  /**
   * Closes this port, and waits for its running calls for at most the RPC server's drain time. If a
   * handler calls this method, it does not wait. The RPC server stays open.
   */
  @Override
  public void close() {
    server.shutdown();
    engine
        .handlers()
        .subscriptions()
        .endIf(
            connection -> connection instanceof EventExecutor loop && loops.equals(loop.parent()));
    CompletableFuture<?> ended =
        terminated
            .copy()
            .completeOnTimeout(false, engine.settings().drainTime().toNanos(), TimeUnit.NANOSECONDS)
            .thenRun(server::shutdownNow);
    if (RpcServer.currentCall() == null && currentLoop().isEmpty()) {
      Blocking.join(ended);
    }
  }

  private void reportHealthUntilTerminated(Drainable port) {
    try {
      while (!server.awaitTermination(1, TimeUnit.SECONDS)) {
        services.updateHealth();
      }
    } catch (InterruptedException e) {
      server.shutdownNow();
      Thread.currentThread().interrupt();
    } finally {
      stopThreads();
      engine.remove(port);
      terminated.complete(true);
    }
  }

  private Optional<EventExecutor> currentLoop() {
    return StreamSupport.stream(loops.spliterator(), false)
        .filter(EventExecutor::inEventLoop)
        .findFirst();
  }

  private void stopThreads() {
    Object _ = loops.shutdownGracefully();
  }

  @Override
  public String toString() {
    return "GrpcServer[" + Addresses.format(address) + "]";
  }
}
