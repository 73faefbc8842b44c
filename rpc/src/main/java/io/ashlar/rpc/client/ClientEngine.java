package io.ashlar.rpc.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.ashlar.loadbalancer.LoadBalancer;
import io.ashlar.network.TcpTransport;
import io.ashlar.network.TcpTransportBuilder;
import io.ashlar.network.Transport;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.concurrent.ElasticExecutor;
import io.ashlar.resilience.concurrent.ThreadContext;
import io.ashlar.resilience.retry.Backoff;
import io.ashlar.resilience.retry.Hedge;
import io.ashlar.resilience.retry.HedgeBuilder;
import io.ashlar.resilience.retry.Retry;
import io.ashlar.resilience.retry.RetryBuilder;
import io.ashlar.rpc.ClientInterceptor;
import io.ashlar.rpc.CloseableIterator;
import io.ashlar.rpc.Metadata;
import io.ashlar.rpc.RpcException;
import io.ashlar.rpc.call.CallScope;
import io.ashlar.rpc.call.CallStats;
import io.ashlar.rpc.call.MethodSignature;
import io.ashlar.rpc.call.StreamType;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Turns the invocations of a client's proxies into calls. Thread-safe. */
public final class ClientEngine {
  /** A connection uses one thread, and a client rarely has many busy connections. */
  private static final int MAX_IO_THREADS = 4;

  private final ClientSettings settings;
  private final Transport transport;

  /** Completes futures; null if the connection's thread does. */
  private final @Nullable Executor callbacks;

  private final Dispatcher dispatcher;
  private final Attempts attempts;
  private final ClientInterceptor[] interceptors;
  private final Map<Class<?>, Object> proxies = new ConcurrentHashMap<>();

  /** The index of a method is its number on every connection. */
  @GuardedBy("methods")
  private final List<RemoteMethod> methods = new ArrayList<>();

  @GuardedBy("methods")
  private final List<BiConsumer<String, CallStats>> listeners = new ArrayList<>();

  /** Creates a client, which begins to connect. */
  public ClientEngine(ClientSettings settings) {
    this.settings = settings;
    String name = "rpc-" + settings.name();
    this.interceptors = settings.interceptors().toArray(ClientInterceptor[]::new);
    int threads = Math.min(MAX_IO_THREADS, (Runtime.getRuntime().availableProcessors() + 1) / 2);
    TcpTransportBuilder transportBuilder = TcpTransport.builder().name(name).threads(threads);
    Optional.ofNullable(settings.tls()).ifPresent(transportBuilder::tls);
    this.transport = Objects.requireNonNullElseGet(settings.transport(), transportBuilder::build);
    this.callbacks =
        settings.nonBlocking()
            ? null
            : Objects.requireNonNullElseGet(
                settings.executor(), () -> ElasticExecutor.create(name));
    try {
      Retry retry = newRetry(name);
      Hedge hedge = newHedge(name);
      this.dispatcher = new Dispatcher(transport, settings, callbacks);
      this.attempts = new Attempts(dispatcher, retry, hedge, interceptors);
    } catch (Throwable e) {
      closeOwned();
      throw e;
    }
  }

  private Retry newRetry(String name) {
    RetryBuilder defaults =
        Retry.builder(name)
            .backoff(Backoff.fullJitter(Duration.ofMillis(10), Duration.ofSeconds(1)))
            .ticker(settings.ticker())
            .random(settings.random())
            .scheduler(transport.executor());
    return settings
        .retrying()
        .apply(defaults)
        .retryIf(Attempts::isRepeatable)
        .retryIfResult(result -> false)
        .build();
  }

  private @Nullable Hedge newHedge(String name) {
    UnaryOperator<HedgeBuilder> options = settings.hedging();
    return options == null
        ? null
        : options
            .apply(Hedge.builder(transport.executor()).name(name).ticker(settings.ticker()))
            .build();
  }

  /** Returns the proxy of a service. */
  public Object service(Class<?> service) {
    Object known = proxies.get(service);
    return known != null ? known : proxies.computeIfAbsent(service, this::newProxy);
  }

  private Object newProxy(Class<?> service) {
    Map<String, RemoteMethod> remote = new HashMap<>();
    synchronized (methods) {
      for (MethodSignature signature : MethodSignature.of(service)) {
        RemoteMethod method = new RemoteMethod(signature, methods.size(), settings, callbacks);
        methods.add(method);
        listeners.forEach(listener -> listener.accept(method.name(), method.stats()));
        remote.put(signature.name(), method);
      }
    }
    return Proxy.newProxyInstance(
        service.getClassLoader(),
        new Class<?>[] {service},
        new ServiceProxy(service, this, remote));
  }

  /** Passes each method's statistics to a listener, including those of proxies created later. */
  public void follow(BiConsumer<String, CallStats> listener) {
    synchronized (methods) {
      listeners.add(listener);
      methods.forEach(method -> listener.accept(method.name(), method.stats()));
    }
  }

  /**
   * Makes a call. An asynchronous call reports exceptions through its future instead of throwing
   * them.
   */
  @SuppressWarnings("FutureReturnValueIgnored") // the proxy returns it to the caller
  @Nullable Object invoke(RemoteMethod method, @Nullable Object @Nullable [] arguments)
      throws Throwable {
    if (!method.isAsync()) {
      return call(method, arguments);
    }
    try {
      return call(method, arguments);
    } catch (Exception e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  @SuppressWarnings("FutureReturnValueIgnored") // as above
  private @Nullable Object call(RemoteMethod method, @Nullable Object @Nullable [] arguments)
      throws Throwable {
    CallScope parent = CallScope.current();
    Metadata metadata = parent == null ? Metadata.current() : parent.inherit(Metadata.current());
    // Only methods with streams have an idle timeout.
    if (method.idleNanos() > 0) {
      return stream(method, arguments == null ? new Object[0] : arguments, metadata, parent);
    }
    ByteOutput message = method.encode(arguments);
    long timeout = timeoutOf(method);
    long start = dispatcher.now();
    long deadline = start + timeout;
    return method.isAsync()
        ? start(new FutureCall(dispatcher, attempts, method, message, metadata, start, deadline))
        : await(new BlockingCall(dispatcher, method, message, metadata, start, deadline));
  }

  /**
   * Returns the time that a call has. Call this before reading the call's start time, so that the
   * call never times out before an inherited deadline. The guard that set that deadline would not
   * recognize an earlier timeout as its own.
   */
  private static long timeoutOf(RemoteMethod method) {
    Deadline outer = Deadline.current();
    return Math.min(method.timeoutNanos(), outer == null ? Long.MAX_VALUE : outer.leftNanos());
  }

  private void requireBlockingThread(RemoteMethod method) {
    if (transport.isTransportThread()) {
      throw new IllegalStateException(
          method.name()
              + " would block a transport's thread; use a method that returns a CompletionStage");
    }
  }

  /** Makes a call and waits for its result. */
  private @Nullable Object await(BlockingCall call) throws Throwable {
    requireBlockingThread(call.method());
    if (attempts.isHedged(call.method())) {
      return attempts.await(call, null);
    }
    call.intercept(interceptors);
    dispatcher.begin(call);
    try {
      Object result = call.await();
      attempts.onSuccess();
      return result;
    } catch (RpcException e) {
      if (!e.isRepeatable()) {
        throw e;
      }
      return attempts.await(call, e);
    }
  }

  /** Starts an asynchronous call. */
  private CompletableFuture<@Nullable Object> start(FutureCall call) {
    if (attempts.isHedged(call.method())) {
      return attempts.run(call, null);
    }
    call.intercept(interceptors);
    dispatcher.begin(call);
    return call.future();
  }

  /** Makes a call with streams. */
  @SuppressWarnings("FutureReturnValueIgnored") // the proxy returns it to the caller
  private @Nullable Object stream(
      RemoteMethod method,
      @Nullable Object[] arguments,
      Metadata metadata,
      @Nullable CallScope parent)
      throws Throwable {
    StreamType parameter = method.signature().parameterStream();
    StreamType result = method.signature().resultStream();
    List<@Nullable Object> values = new ArrayList<>(Arrays.asList(arguments));
    CloseableIterator<?> source =
        parameter == null ? null : (CloseableIterator<?>) values.remove(parameter.index());
    StreamCall call;
    try {
      if (result == null && !method.isAsync()) {
        requireBlockingThread(method);
      }
      call =
          intercepted(
              new StreamCall.Invocation(
                  method,
                  method.encode(values.toArray()),
                  metadata,
                  parent,
                  ThreadContext.captureIfPresent()));
    } catch (Exception e) {
      if (source != null) {
        source.close();
      }
      throw e;
    }
    Object iterator = result == null ? null : call.iterator();
    call.startSource(source);
    dispatcher.begin(call);
    return result != null ? iterator : method.isAsync() ? call.future() : call.await();
  }

  private StreamCall intercepted(StreamCall.Invocation invocation) {
    long timeout = timeoutOf(invocation.method());
    long start = dispatcher.now();
    Executor executor = callbacks == null ? transport.executor() : callbacks;
    StreamCall call =
        new StreamCall(
            dispatcher,
            transport,
            executor,
            invocation,
            settings.maxMessageBytes(),
            start,
            start + timeout);
    call.intercept(interceptors);
    return call;
  }

  /** Returns the state of each server. */
  public Servers servers() {
    return dispatcher.servers();
  }

  /** Returns the load balancer. */
  public LoadBalancer balancer() {
    return dispatcher.balancer();
  }

  /** Returns a line for each endpoint. */
  public String describe() {
    return dispatcher.describe();
  }

  /** Ends all calls, and closes what this client owns. */
  public void close() {
    if (dispatcher.isClosed()) {
      return;
    }
    dispatcher.close();
    attempts.close();
    closeOwned();
  }

  private void closeOwned() {
    if (settings.transport() == null) {
      transport.close();
    }
    if (settings.executor() == null && callbacks instanceof ElasticExecutor threads) {
      threads.close();
    }
  }

  @Override
  public String toString() {
    return "RpcClient[" + settings.name() + "]";
  }
}
