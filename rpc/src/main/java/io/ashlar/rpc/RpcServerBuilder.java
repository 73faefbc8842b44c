package io.ashlar.rpc;

import io.ashlar.network.TcpTransport;
import io.ashlar.network.Tls;
import io.ashlar.network.Transport;
import io.ashlar.network.codec.Codec;
import io.ashlar.network.codec.CompactCodec;
import io.ashlar.network.codec.JsonCodec;
import io.ashlar.resilience.bulkhead.Bulkhead;
import io.ashlar.rpc.call.DefaultMethods;
import io.ashlar.rpc.call.MethodSignature;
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
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Builds an {@link RpcServer}. Only a service is required. Not thread-safe. */
public final class RpcServerBuilder {
  private static final int MAX_DRAIN_MINUTES = 60;

  /** An interface and its implementation. */
  private record Service(Class<?> type, Object handler) {}

  private final List<Service> services = new ArrayList<>();
  private final List<Codec> codecs = new ArrayList<>(List.of(CompactCodec.ofDefaults()));
  private final List<ServerInterceptor> interceptors = new ArrayList<>();
  private String name = "default";
  private @Nullable InetSocketAddress address;
  private @Nullable Transport transport;
  private @Nullable Executor executor;
  private boolean nonBlocking;
  private @Nullable Bulkhead shedder;
  private BooleanSupplier health = () -> true;
  private LongSupplier ticker = System::nanoTime;
  private int maxMessageBytes = 4 << 20;
  private @Nullable Tls tls;
  private @Nullable Authenticator authenticator;
  private int maxStreams = 1_000;
  private Duration requestTimeout = Duration.ofSeconds(30);
  private int maxMetadataBytes = 8 << 10;
  private long maxBufferedBytes = Runtime.getRuntime().maxMemory() / 8;
  private int maxConnections = (int) Math.min(Runtime.getRuntime().maxMemory() >> 18, 1 << 20);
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
   * @throws IllegalArgumentException if a method of the interface cannot be remote, or the handler
   *     overrides a default method
   */
  public <T> RpcServerBuilder service(Class<T> type, T handler) {
    MethodSignature.of(type);
    DefaultMethods.requireNotOverridden(
        type, Objects.requireNonNull(handler, "handler").getClass());
    services.add(new Service(type, handler));
    return this;
  }

  /**
   * Listens on a port of all network interfaces. By default, the server listens on a free port of
   * the loopback interface, which only callers on this machine can reach.
   *
   * @param port up to 65,535, or 0 for a free one
   * @return this builder
   */
  public RpcServerBuilder port(int port) {
    return listenAddress(new InetSocketAddress(port));
  }

  /**
   * Sets the address. Default: a free port of the loopback interface.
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
   * @param transport the transport, which the server does not close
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
   * @throws IllegalArgumentException if an earlier codec is based on another {@link CompactCodec}
   */
  public RpcServerBuilder codec(Codec codec) {
    Objects.requireNonNull(codec, "codec");
    if (typesOf(codec) instanceof CompactCodec types) {
      // A field that a converter hides must not be visible in any other codec.
      if (codecs.stream()
          .skip(1)
          .map(RpcServerBuilder::typesOf)
          .anyMatch(other -> other instanceof CompactCodec && !other.equals(types))) {
        throw new IllegalArgumentException(
            "the codecs of a server must have the same converters; create one CompactCodec, and pass it to JsonCodec.of");
      }
      codecs.set(0, types);
    }
    codecs.add(codec);
    return this;
  }

  /**
   * Sets the authenticator that checks each caller's credentials. By default, all callers are
   * admitted.
   *
   * @param authenticator runs before each call is decoded
   * @return this builder
   * @throws IllegalStateException if one is set already, because replacing it would drop its checks
   */
  public RpcServerBuilder authenticator(Authenticator authenticator) {
    if (this.authenticator != null) {
      throw new IllegalStateException(
          "the server has an authenticator already: " + this.authenticator);
    }
    this.authenticator = Objects.requireNonNull(authenticator, "authenticator");
    return this;
  }

  /**
   * Adds an interceptor around each call. The first interceptor added is the outermost.
   *
   * @param interceptor the interceptor
   * @return this builder
   */
  public RpcServerBuilder interceptor(ServerInterceptor interceptor) {
    interceptors.add(Objects.requireNonNull(interceptor, "interceptor"));
    return this;
  }

  /**
   * Sets where handlers run. Default: virtual threads, one for each handler that blocks.
   *
   * @param executor the executor, which the server never shuts down. A call that it rejects fails
   *     with {@link StatusCode#RESOURCE_EXHAUSTED}
   * @return this builder
   */
  public RpcServerBuilder executor(Executor executor) {
    this.executor = Objects.requireNonNull(executor, "executor");
    return this;
  }

  /**
   * Runs handlers in the connection's thread, which saves a thread hand-off for each call. Use it
   * only if no handler blocks or computes for long, because that would stall all other calls on the
   * thread.
   *
   * @return this builder
   */
  public RpcServerBuilder nonBlocking() {
    this.nonBlocking = true;
    return this;
  }

  /**
   * Limits the running calls while the server is overloaded. Excess calls wait for a short time,
   * the {@linkplain Metadata#with(io.ashlar.resilience.bulkhead.Criticality) critical} ones first.
   * A rejected call fails with {@link StatusCode#RESOURCE_EXHAUSTED} before it reaches its handler,
   * so that its client can retry it at another server. Default: no limit apart from {@link
   * #maxCalls}.
   *
   * @param shedder may be shared with other work of the process
   * @return this builder
   */
  public RpcServerBuilder shedder(Bulkhead shedder) {
    this.shedder = Objects.requireNonNull(shedder, "shedder");
    return this;
  }

  /**
   * Sets the response to health checks. Default: healthy until {@link RpcServer#close}.
   *
   * @param health returns quickly whether the services can do their work; an exception counts as
   *     unhealthy
   * @return this builder
   */
  public RpcServerBuilder health(BooleanSupplier health) {
    this.health = Objects.requireNonNull(health, "health");
    return this;
  }

  /**
   * Sets the maximum size of a request. Default: 4 MiB.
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
   * Sets how many connections the server keeps open, on all of its ports together. Further ones are
   * reset. Default: four for each MiB of the maximum heap.
   *
   * @param connections at least 1
   * @return this builder
   * @throws IllegalArgumentException if the value is out of range
   */
  public RpcServerBuilder maxConnections(int connections) {
    if (connections < 1) {
      throw new IllegalArgumentException("maxConnections=" + connections + ", must be >= 1");
    }
    this.maxConnections = connections;
    return this;
  }

  /**
   * Sets how many calls of one connection may run at a time. Default: 1,000. Clients queue
   * additional calls. Calls with streams count against {@link #maxStreams} instead.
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
   * @param tls the server's certificate, and the client certificates that it trusts
   * @return this builder
   */
  public RpcServerBuilder tls(Tls tls) {
    this.tls = Objects.requireNonNull(tls, "tls");
    return this;
  }

  /**
   * Sets the maximum size of a call's metadata. Default: 8 KiB.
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
   * Sets the memory budget for encoded requests, responses and stream messages, over all
   * connections. Default: an eighth of the maximum heap.
   *
   * <p>One connection may use half of it. A call that needs more memory than is left fails with
   * {@link StatusCode#RESOURCE_EXHAUSTED}.
   *
   * @param bytes at least 1 MiB
   * @return this builder
   * @throws IllegalArgumentException if the value is out of range
   */
  public RpcServerBuilder maxBufferedBytes(long bytes) {
    if (bytes < 1 << 20) {
      throw new IllegalArgumentException("maxBufferedBytes=" + bytes + ", must be >= 1048576");
    }
    this.maxBufferedBytes = bytes;
    return this;
  }

  /**
   * Sets how many calls with streams may be open on one connection. Default: 1,000. Further ones
   * fail with {@link StatusCode#RESOURCE_EXHAUSTED}.
   *
   * @param streams at least 1
   * @return this builder
   * @throws IllegalArgumentException if the value is out of range
   */
  public RpcServerBuilder maxStreams(int streams) {
    if (streams < 1) {
      throw new IllegalArgumentException("maxStreams=" + streams + ", must be >= 1");
    }
    this.maxStreams = streams;
    return this;
  }

  /**
   * Sets the time in which a request must arrive completely, whatever its caller's deadline.
   * Default: 30 seconds.
   *
   * @param timeout from a millisecond to a day
   * @return this builder
   * @throws IllegalArgumentException if the value is out of range
   */
  public RpcServerBuilder requestTimeout(Duration timeout) {
    if (timeout.compareTo(Duration.ofMillis(1)) < 0 || timeout.compareTo(Duration.ofDays(1)) > 0) {
      throw new IllegalArgumentException(
          "requestTimeout=" + timeout + ", must be from PT0.001S to PT24H");
    }
    this.requestTimeout = timeout;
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
   * @param ticker returns monotonic nanoseconds from any origin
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
        ServedMethod method = new ServedMethod(signature, service.handler, codecs);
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
   * @throws IllegalArgumentException if a method cannot be offered; the message names the method
   *     and the reason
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

    Map<String, ServedMethod> methods = methods();
    return new RpcServer(
        new ServerSettings(
            name,
            methods,
            List.copyOf(codecs),
            authenticator,
            address,
            transport,
            executor,
            nonBlocking,
            shedder,
            List.copyOf(interceptors),
            health,
            ticker,
            maxMessageBytes,
            maxConnections,
            maxCalls,
            maxStreams,
            maxMetadataBytes,
            maxBufferedBytes,
            requestTimeout,
            tls,
            drainTime));
  }

  private static Codec typesOf(Codec codec) {
    return codec instanceof JsonCodec json ? json.types() : codec;
  }
}
