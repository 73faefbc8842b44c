package io.ashlar.rpc;

import io.ashlar.network.TcpTransport;
import io.ashlar.network.Tls;
import io.ashlar.network.Transport;
import io.ashlar.network.codec.Codec;
import io.ashlar.network.codec.CompactCodec;
import io.ashlar.network.codec.JsonCodec;
import io.ashlar.resilience.shedding.LoadShedder;
import io.ashlar.rpc.call.MethodSignature;
import io.ashlar.rpc.call.Permissions;
import io.ashlar.rpc.http.Cors;
import io.ashlar.rpc.server.Routes;
import io.ashlar.rpc.server.ServedMethod;
import io.ashlar.rpc.server.ServerSettings;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The options of an {@link RpcServer}. All but the services have defaults. Not thread-safe. */
public final class RpcServerBuilder {
  private static final int MAX_DRAIN_MINUTES = 60;

  /** An interface and its implementation. */
  private record Service(Class<?> type, Object handler) {}

  private final List<Service> services = new ArrayList<>();
  private final List<Codec> codecs = new ArrayList<>(List.of(CompactCodec.ofDefaults()));
  private final List<ServerInterceptor> interceptors = new ArrayList<>();
  private String name = "default";
  private InetSocketAddress address = new InetSocketAddress(0);
  private @Nullable Transport transport;
  private @Nullable Executor executor;
  private boolean nonBlocking;
  private @Nullable LoadShedder shedder;
  private BooleanSupplier health = () -> true;
  private LongSupplier ticker = System::nanoTime;
  private int maxMessageBytes = 4 << 20;
  private @Nullable Tls tls;
  private @Nullable JsonCodec http;
  private Cors cors = new Cors(Set.of());
  private int maxMetadataBytes = 8 << 10;
  private long maxRequestBytes = Runtime.getRuntime().maxMemory() / 8;
  private int maxCalls = 1_000;
  private Duration drainTime = Duration.ofSeconds(10);

  RpcServerBuilder() {}

  /**
   * Sets the name of the server, for its meters. Default: {@code default}.
   *
   * @param name differs between the servers that share a meter registry
   * @return this builder
   */
  public RpcServerBuilder name(String name) {
    this.name = Objects.requireNonNull(name, "name");
    return this;
  }

  /**
   * Adds a service.
   *
   * @param type the interface that clients use
   * @param handler implements it; called by several threads at a time
   * @param <T> the interface
   * @return this builder
   * @throws IllegalArgumentException if a method of the interface cannot be remote
   */
  public <T> RpcServerBuilder service(Class<T> type, T handler) {
    List<MethodSignature> unused = MethodSignature.of(type);
    services.add(new Service(type, Objects.requireNonNull(handler, "handler")));
    return this;
  }

  /**
   * Sets the port, at all local addresses. Default: a free one.
   *
   * @param port from 0 to 65,535
   * @return this builder
   */
  public RpcServerBuilder port(int port) {
    return listenAddress(new InetSocketAddress(port));
  }

  /**
   * Sets the address. Default: all local addresses, a free port.
   *
   * @param address a local address
   * @return this builder
   */
  public RpcServerBuilder listenAddress(InetSocketAddress address) {
    this.address = Objects.requireNonNull(address, "address");
    return this;
  }

  /**
   * Sets the transport. Default: a {@link TcpTransport} that the server closes.
   *
   * @param transport stays open
   * @return this builder
   */
  public RpcServerBuilder transport(Transport transport) {
    this.transport = Objects.requireNonNull(transport, "transport");
    return this;
  }

  /**
   * Accepts another codec in addition to {@link CompactCodec}. The client chooses among the
   * accepted ones.
   *
   * @param codec the codec
   * @return this builder
   */
  public RpcServerBuilder codec(Codec codec) {
    codecs.add(Objects.requireNonNull(codec, "codec"));
    return this;
  }

  /**
   * Also accepts calls as JSON over HTTP on the same port: {@code POST /Service/method}, following
   * the unary calls of the Connect protocol. They pass the same interceptors and limits. Default:
   * only {@code GET /health} is served.
   *
   * <p>The interfaces must be compiled with {@code -parameters}, or name their parameters with
   * {@link RpcName}.
   *
   * @return this builder
   * @throws IllegalStateException if Jackson is missing
   */
  public RpcServerBuilder http() {
    return http(JsonCodec.ofDefaults());
  }

  /**
   * Also accepts calls {@linkplain #http() as JSON over HTTP}, with the application's own mapper.
   *
   * @param json for example {@code JsonCodec.of(mapper)}
   * @return this builder
   */
  public RpcServerBuilder http(JsonCodec json) {
    this.http = Objects.requireNonNull(json, "json");
    return this;
  }

  /**
   * Allows scripts of other origins to make {@linkplain #http() HTTP calls} from a browser (CORS).
   * They can send an {@code Authorization} header, but no cookies. Default: none.
   *
   * @param origins such as {@code https://shop.example}, or {@code *} for all; replace earlier ones
   * @return this builder
   * @throws IllegalArgumentException if one has a path, a wildcard or no scheme
   */
  public RpcServerBuilder allowedOrigins(String... origins) {
    this.cors = new Cors(Set.copyOf(List.of(origins)));
    return this;
  }

  /**
   * Adds a step around each call. The first one that was added is the outermost.
   *
   * @param interceptor the step
   * @return this builder
   */
  public RpcServerBuilder interceptor(ServerInterceptor interceptor) {
    interceptors.add(Objects.requireNonNull(interceptor, "interceptor"));
    return this;
  }

  /**
   * Sets where handlers run. Default: a pool that grows while its threads block, with virtual
   * threads on JDK 21 and later.
   *
   * @param executor is never shut down here; a call that it rejects fails with {@link
   *     StatusCode#RESOURCE_EXHAUSTED}
   * @return this builder
   */
  public RpcServerBuilder executor(Executor executor) {
    this.executor = Objects.requireNonNull(executor, "executor");
    return this;
  }

  /**
   * Runs handlers in the connection's thread, which saves a thread hand-off for each call. Use it
   * only if no handler blocks or computes for long: it would stop all other calls.
   *
   * @return this builder
   */
  public RpcServerBuilder nonBlocking() {
    this.nonBlocking = true;
    return this;
  }

  /**
   * Limits the running calls while the server is overloaded. Further ones wait for a short time,
   * the {@linkplain Metadata#with(io.ashlar.resilience.shedding.Criticality) critical} ones first.
   * A rejected call fails with {@link StatusCode#RESOURCE_EXHAUSTED} before it reaches its handler,
   * so that its client can retry it at another server. Default: no limit apart from {@link
   * #maxCalls}.
   *
   * @param shedder may be shared with other work of the process
   * @return this builder
   */
  public RpcServerBuilder shedder(LoadShedder shedder) {
    this.shedder = Objects.requireNonNull(shedder, "shedder");
    return this;
  }

  /**
   * Sets the response to health checks. Default: healthy until {@link RpcServer#close}.
   *
   * @param health returns quickly whether the services can do their work; an exception means no
   * @return this builder
   */
  public RpcServerBuilder health(BooleanSupplier health) {
    this.health = Objects.requireNonNull(health, "health");
    return this;
  }

  /**
   * Sets the longest request that is accepted. Default: 4 MiB.
   *
   * @param bytes at least 1,024
   * @return this builder
   */
  public RpcServerBuilder maxMessageBytes(int bytes) {
    if (bytes < 1_024) {
      throw new IllegalArgumentException("maxMessageBytes=" + bytes + ", must be >= 1024");
    }
    this.maxMessageBytes = bytes;
    return this;
  }

  /**
   * Sets how many calls of one connection may run at a time. Default: 1,000. Clients hold further
   * ones back. An open stream counts as a call.
   *
   * @param calls at least 1
   * @return this builder
   */
  public RpcServerBuilder maxCalls(int calls) {
    if (calls < 1) {
      throw new IllegalArgumentException("maxCalls=" + calls + ", must be >= 1");
    }
    this.maxCalls = calls;
    return this;
  }

  /**
   * Encrypts the connections of the server's own transport. Default: none. A {@link #transport} has
   * its own settings instead.
   *
   * @param tls the identity of the server, and whom it admits
   * @return this builder
   */
  public RpcServerBuilder tls(Tls tls) {
    this.tls = Objects.requireNonNull(tls, "tls");
    return this;
  }

  /**
   * Sets the size of the metadata that a call may have. Default: 8 KiB.
   *
   * @param bytes from 1 to {@link Metadata#MAX_BYTES}
   * @return this builder
   * @throws IllegalArgumentException if the size is out of range
   */
  public RpcServerBuilder maxMetadataBytes(int bytes) {
    if (bytes < 1 || bytes > Metadata.MAX_BYTES) {
      throw new IllegalArgumentException(
          "maxMetadataBytes=" + bytes + ", must be from 1 to " + Metadata.MAX_BYTES);
    }
    this.maxMetadataBytes = bytes;
    return this;
  }

  /**
   * Sets the total size of the requests whose calls wait or run, over all connections. Further
   * calls are rejected with {@link StatusCode#RESOURCE_EXHAUSTED}, and their clients retry them.
   * Default: an eighth of the maximum heap.
   *
   * @param bytes at least 1; a single request is always accepted
   * @return this builder
   * @throws IllegalArgumentException if the size is out of range
   */
  public RpcServerBuilder maxRequestBytes(long bytes) {
    if (bytes < 1) {
      throw new IllegalArgumentException("maxRequestBytes=" + bytes + ", must be >= 1");
    }
    this.maxRequestBytes = bytes;
    return this;
  }

  /**
   * Sets how long {@link RpcServer#close} waits for running calls. Default: 10 seconds.
   *
   * @param time from 0 to an hour
   * @return this builder
   */
  public RpcServerBuilder drainTime(Duration time) {
    if (time.isNegative() || time.compareTo(Duration.ofMinutes(MAX_DRAIN_MINUTES)) > 0) {
      throw new IllegalArgumentException("drainTime=" + time + ", must be from PT0S to PT1H");
    }
    this.drainTime = time;
    return this;
  }

  /**
   * Sets the time source. Default: {@link System#nanoTime}.
   *
   * @param ticker returns nanoseconds from any origin that do not go back
   * @return this builder
   */
  public RpcServerBuilder ticker(LongSupplier ticker) {
    this.ticker = Objects.requireNonNull(ticker, "ticker");
    return this;
  }

  private Map<String, ServedMethod> methods() {
    Map<String, ServedMethod> methods = new LinkedHashMap<>();
    for (Service service : services) {
      for (MethodSignature signature : MethodSignature.of(service.type)) {
        Permissions.requireUnambiguous(service.type, signature, service.handler.getClass());
        ServedMethod method = new ServedMethod(signature, service.handler, codecs);
        if (method.needsPrincipal() && interceptors.isEmpty()) {
          throw new IllegalArgumentException(
              method.name()
                  + " has @Allow, but the server has no interceptor; add JwtAuthentication");
        }
        if (methods.put(method.name(), method) != null) {
          throw new IllegalArgumentException(method.name() + " is offered by two services");
        }
      }
    }
    return Collections.unmodifiableMap(methods);
  }

  /**
   * Builds a server, which accepts calls from now on.
   *
   * @return a new server
   * @throws IllegalStateException if it has no service
   * @throws IllegalArgumentException if a method cannot be offered; names it and the reason
   * @throws java.io.UncheckedIOException if the address cannot be used
   */
  public RpcServer build() {
    if (services.isEmpty()) {
      throw new IllegalStateException("a server needs a service");
    }
    if (tls != null && transport != null) {
      throw new IllegalStateException(
          "tls and transport are both set; give the Tls to the transport");
    }
    if (http == null && !cors.origins().isEmpty()) {
      throw new IllegalStateException("allowedOrigins is set, but http() is not");
    }
    Map<String, ServedMethod> methods = methods();
    return new RpcServer(
        new ServerSettings(
            name,
            methods,
            http == null ? null : new Routes(methods.values(), http),
            cors,
            address,
            transport,
            executor,
            nonBlocking,
            shedder,
            List.copyOf(interceptors),
            health,
            ticker,
            maxMessageBytes,
            maxCalls,
            maxMetadataBytes,
            maxRequestBytes,
            tls,
            drainTime));
  }
}
