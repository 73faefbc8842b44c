package io.ashlar.rpc;

import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.EndpointSource;
import io.ashlar.loadbalancer.LoadBalancer;
import io.ashlar.loadbalancer.LoadBalancerBuilder;
import io.ashlar.network.TcpTransport;
import io.ashlar.network.Tls;
import io.ashlar.network.Transport;
import io.ashlar.network.codec.Codec;
import io.ashlar.network.codec.CompactCodec;
import io.ashlar.resilience.retry.Hedge;
import io.ashlar.resilience.retry.HedgeBuilder;
import io.ashlar.resilience.retry.RetryBuilder;
import io.ashlar.rpc.client.ClientSettings;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Builds an {@link RpcClient}. Only the server address or an endpoint source is required. Not
 * thread-safe.
 */
public final class RpcClientBuilder {
  private static final Duration MAX_DURATION = Duration.ofDays(366);

  private String name = "default";
  private @Nullable EndpointSource source;
  private @Nullable Transport transport;
  private Codec codec = CompactCodec.ofDefaults();
  private Duration timeout = Duration.ofSeconds(10);
  private Duration streamIdleTimeout = Duration.ofMinutes(5);
  private Duration keepAlive = Duration.ofSeconds(15);
  private Duration maxAge = Duration.ofMinutes(30);
  private int maxMessageBytes = 4 << 20;
  private @Nullable Tls tls;
  private boolean failFast;
  private Function<? super Method, @Nullable Duration> timeouts = method -> null;
  private boolean checksums;
  private final List<ClientInterceptor> interceptors = new ArrayList<>();
  private @Nullable Executor executor;
  private boolean nonBlocking;
  private LongSupplier ticker = System::nanoTime;
  private RandomGenerator random = () -> ThreadLocalRandom.current().nextLong();
  private UnaryOperator<LoadBalancerBuilder> balancing = UnaryOperator.identity();
  private UnaryOperator<RetryBuilder> retrying = UnaryOperator.identity();
  private @Nullable UnaryOperator<HedgeBuilder> hedging;

  RpcClientBuilder() {}

  /**
   * Sets the name of the client, for metrics, threads and messages. Default: {@code default}.
   *
   * @param name the name of the service that is called
   * @return this builder
   */
  public RpcClientBuilder name(String name) {
    this.name = Objects.requireNonNull(name, "name");
    return this;
  }

  /**
   * Sets the address of a single server. For several servers, use {@link #source}.
   *
   * @param host an address, or a name that each connect looks up through the JVM's DNS cache
   * @param port the port
   * @return this builder
   */
  public RpcClientBuilder address(String host, int port) {
    return source(EndpointSource.fixed(Endpoint.of(host + ":" + port, host, port)));
  }

  /**
   * Sets the source of the servers' addresses. Servers may come and go while the client runs.
   *
   * @param source for example {@link EndpointSource#dns}
   * @return this builder
   */
  public RpcClientBuilder source(EndpointSource source) {
    this.source = Objects.requireNonNull(source, "source");
    return this;
  }

  /**
   * Configures how calls are balanced across servers. Default: the options of {@link LoadBalancer}.
   *
   * @param options customizes a builder whose name, endpoint source and time source are already
   *     set. Calls have no key, so {@link #build} rejects a policy that hashes one
   * @return this builder
   */
  public RpcClientBuilder balancing(UnaryOperator<LoadBalancerBuilder> options) {
    this.balancing = Objects.requireNonNull(options, "options");
    return this;
  }

  /**
   * Sets how often and when failed calls are retried. Default: up to three attempts within the
   * deadline, with jittered exponential backoff that starts at up to 10 milliseconds. All calls of
   * this client share one retry budget.
   *
   * <p>You cannot change which calls are retryable. The client retries calls of {@link Idempotent}
   * methods whose server was unavailable or overloaded, and calls that have certainly not reached a
   * handler. Each attempt goes to another server if there is one.
   *
   * @param options customizes a builder that has the defaults; the client overrides its retry
   *     conditions for both failures and results
   * @return this builder
   */
  public RpcClientBuilder retry(UnaryOperator<RetryBuilder> options) {
    this.retrying = Objects.requireNonNull(options, "options");
    return this;
  }

  /**
   * Enables hedging: the client also sends slow calls of {@link Idempotent} methods to another
   * server, without waiting for the first response. Default: off.
   *
   * @param options changes a builder with the defaults of {@link Hedge}
   * @return this builder
   */
  public RpcClientBuilder hedge(UnaryOperator<HedgeBuilder> options) {
    this.hedging = Objects.requireNonNull(options, "options");
    return this;
  }

  /**
   * Sets the transport. Default: a {@link TcpTransport} that the client closes.
   *
   * @param transport a transport, which several clients and servers may share. The client does not
   *     close it
   * @return this builder
   */
  public RpcClientBuilder transport(Transport transport) {
    this.transport = Objects.requireNonNull(transport, "transport");
    return this;
  }

  /**
   * Sets the codec. Default: {@link CompactCodec}.
   *
   * @param codec one that the servers accept
   * @return this builder
   */
  public RpcClientBuilder codec(Codec codec) {
    this.codec = Objects.requireNonNull(codec, "codec");
    return this;
  }

  /**
   * Sets the timeout for a call, including all its attempts. Default: 10 seconds. A shorter {@link
   * io.ashlar.resilience.Deadline} of the caller takes precedence.
   *
   * @param timeout from 1 millisecond to 366 days
   * @return this builder
   */
  public RpcClientBuilder timeout(Duration timeout) {
    this.timeout = checked("timeout", timeout);
    return this;
  }

  /**
   * Sets how long a stream may be idle, with no message sent or consumed in either direction. It
   * then fails with {@link StatusCode#DEADLINE_EXCEEDED}. Default: 5 minutes. For streams, {@link
   * #timeout} bounds only the wait for a connection.
   *
   * @param timeout from 1 millisecond to 366 days
   * @return this builder
   */
  public RpcClientBuilder streamIdleTimeout(Duration timeout) {
    this.streamIdleTimeout = checked("streamIdleTimeout", timeout);
    return this;
  }

  /**
   * Sets per-method timeouts, which may be longer than {@link #timeout}. For a method with a
   * stream, it is also the {@linkplain #streamIdleTimeout idle timeout}.
   *
   * @param timeouts returns the timeout of a method, or null for the client's default. It is called
   *     by {@link RpcClient#service}
   * @return this builder
   */
  public RpcClientBuilder timeoutOf(Function<? super Method, @Nullable Duration> timeouts) {
    this.timeouts = Objects.requireNonNull(timeouts, "timeouts");
    return this;
  }

  /**
   * Makes a call fail with {@link StatusCode#UNAVAILABLE} as soon as the attempts to connect to all
   * servers have failed. Default: it waits for a connection until its deadline.
   *
   * @return this builder
   */
  public RpcClientBuilder failFast() {
    this.failFast = true;
    return this;
  }

  /**
   * Encrypts the connections of the client's own transport. Default: none. A {@link #transport} has
   * its own settings instead.
   *
   * @param tls the authorities that the client trusts, and its own certificate for mutual TLS
   * @return this builder
   */
  public RpcClientBuilder tls(Tls tls) {
    this.tls = Objects.requireNonNull(tls, "tls");
    return this;
  }

  /**
   * Sets how long a connection may be silent before the client checks it with a ping, and how long
   * it waits for the response. Connections without calls are pinged about twice per interval.
   * Default: 15 seconds.
   *
   * <p>A connection of this age is also replaced if every reply on it has been {@link
   * StatusCode#UNIMPLEMENTED}, because an outdated DNS record may have led to another server.
   *
   * @param keepAlive from 1 millisecond to 366 days
   * @return this builder
   */
  public RpcClientBuilder keepAlive(Duration keepAlive) {
    this.keepAlive = checked("keepAlive", keepAlive);
    return this;
  }

  /**
   * Sets the age at which a connection is replaced, with 10% jitter. Default: 30 minutes.
   * Reconnecting lets proxies between the client and the server rebalance their load.
   *
   * @param maxAge from 1 millisecond to 366 days
   * @return this builder
   */
  public RpcClientBuilder maxAge(Duration maxAge) {
    this.maxAge = checked("maxAge", maxAge);
    return this;
  }

  private static Duration checked(String name, Duration time) {
    if (time.compareTo(Duration.ofMillis(1)) < 0 || time.compareTo(MAX_DURATION) > 0) {
      throw new IllegalArgumentException(
          name + "=" + time + ", must be from PT0.001S to " + MAX_DURATION);
    }
    return time;
  }

  /**
   * Sets the maximum size of a response. Default: 4 MiB.
   *
   * @param bytes at least 1,024
   * @return this builder
   */
  public RpcClientBuilder maxMessageBytes(int bytes) {
    if (bytes < 1_024) {
      throw new IllegalArgumentException("maxMessageBytes=" + bytes + ", must be >= 1024");
    }
    this.maxMessageBytes = bytes;
    return this;
  }

  /**
   * Adds a checksum to each frame, in both directions. Default: none, because TCP has its own and
   * TLS a better one.
   *
   * @return this builder
   */
  public RpcClientBuilder checksums() {
    this.checksums = true;
    return this;
  }

  /**
   * Adds an interceptor that runs before each attempt. Interceptors run in the order in which they
   * were added.
   *
   * @param interceptor the interceptor
   * @return this builder
   */
  public RpcClientBuilder interceptor(ClientInterceptor interceptor) {
    interceptors.add(Objects.requireNonNull(interceptor, "interceptor"));
    return this;
  }

  /**
   * Sets the executor that completes futures and runs stream callbacks. By default, the client
   * starts its own threads, {@linkplain RpcServerBuilder#executor as a server does}.
   *
   * @param executor the executor, which the client never shuts down
   * @return this builder
   */
  public RpcClientBuilder executor(Executor executor) {
    this.executor = Objects.requireNonNull(executor, "executor");
    return this;
  }

  /**
   * Completes the futures of asynchronous calls in the connection's thread, which saves a thread
   * hand-off for each call. Use it only if no code that depends on them blocks or computes for
   * long, because that would stall all other calls on the thread.
   *
   * @return this builder
   */
  public RpcClientBuilder nonBlocking() {
    this.nonBlocking = true;
    return this;
  }

  /**
   * Sets the time source. Default: {@link System#nanoTime}.
   *
   * @param ticker returns monotonic nanoseconds from any origin
   * @return this builder
   */
  public RpcClientBuilder ticker(LongSupplier ticker) {
    this.ticker = Objects.requireNonNull(ticker, "ticker");
    return this;
  }

  /**
   * Sets the source of randomness. Default: {@link ThreadLocalRandom}.
   *
   * @param random thread-safe, unless one thread makes all calls and runs the transport
   * @return this builder
   */
  public RpcClientBuilder random(RandomGenerator random) {
    this.random = Objects.requireNonNull(random, "random");
    return this;
  }

  /**
   * Builds a client, which begins to connect.
   *
   * @return a new client
   * @throws IllegalStateException if no server was set
   */
  public RpcClient build() {
    if (source == null) {
      throw new IllegalStateException("a client needs an address or a source of endpoints");
    }
    if (tls != null && transport != null) {
      throw new IllegalStateException(
          "tls and transport are both set; give the Tls to the transport");
    }
    return new RpcClient(
        new ClientSettings(
            name,
            source,
            transport,
            codec,
            nanosOr(timeout),
            nanosOr(streamIdleTimeout),
            failFast,
            tls,
            keepAlive.toNanos(),
            maxAge.toNanos(),
            maxMessageBytes,
            checksums,
            List.copyOf(interceptors),
            executor,
            nonBlocking,
            ticker,
            random,
            balancing,
            retrying,
            hedging));
  }

  private ToLongFunction<Method> nanosOr(Duration general) {
    Function<? super Method, @Nullable Duration> special = timeouts;
    return method ->
        checked("timeout", Objects.requireNonNullElse(special.apply(method), general)).toNanos();
  }
}
