package io.ashlar.rpc;

import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.EndpointSource;
import io.ashlar.loadbalancer.Lease;
import io.ashlar.loadbalancer.LoadBalancer;
import io.ashlar.loadbalancer.NoEndpointException;
import io.ashlar.network.Transport;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.codec.Codec;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.Outcome;
import io.ashlar.rpc.timer.DeadlineWheel;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Calls the services of other processes.
 *
 * <pre>{@code
 * RpcClient client = RpcClient.builder().address("stock", 7000).build();
 * Stock stock = client.service(Stock.class);
 * int left = stock.query(item);
 * }</pre>
 *
 * <p><b>Connections.</b> There is one to each server, shared by all calls. It is opened in advance,
 * and again when it is lost. A call that finds no connection waits for one until its deadline, so a
 * client may start before its servers.
 *
 * <p><b>Deadlines.</b> Every call has one: the earlier of the client's {@linkplain
 * RpcClientBuilder#timeout time-out} and the caller's {@link Deadline}. The server learns the time
 * that is left, and the calls that its handler makes share it.
 *
 * <pre>{@code
 * int left = Deadline.after(Duration.ofMillis(300)).call(() -> stock.query(item));
 * }</pre>
 *
 * <p><b>Failures</b> are {@link RpcException}s. Thread-safe.
 */
public final class RpcClient implements AutoCloseable {
  /**
   * How often a call may be handed on before it was sent; each time takes at least a round trip.
   */
  private static final int MOST_MOVES = 20;

  private final String name;
  private final Transport transport;
  private final boolean ownsTransport;
  private final ScheduledExecutorService control;
  private final Codec codec;
  private final ClientSettings settings;
  private final LongSupplier ticker;
  private final long timeoutNanos;
  private final ClientInterceptor[] interceptors;
  private final Executor executor;
  private final boolean ownsExecutor;
  private final boolean nonBlocking;
  private final RpcClientBuilder options;
  private final Map<String, EndpointLink> links = new ConcurrentHashMap<>();
  private final Map<Class<?>, Object> proxies = new ConcurrentHashMap<>();

  /** Guarded by itself. The index of a method is its number on every connection. */
  private final List<RemoteMethod> methods = new ArrayList<>();

  /** Guarded by the methods. */
  private final List<Consumer<RemoteMethod>> listeners = new ArrayList<>();

  private final LoadBalancer balancer;
  private final FurtherAttempts attempts;
  private final OneWayRoom oneWayRoom;
  private volatile boolean closed;

  // The calls that wait for a connection belong to the control thread.
  private final ArrayDeque<ClientCall> waiting = new ArrayDeque<>();
  private final DeadlineWheel wheel;

  RpcClient(RpcClientBuilder options, EndpointSource source) {
    this.options = options;
    this.name = options.name;
    this.ownsTransport = options.transport == null;
    this.transport = options.newTransport();
    this.oneWayRoom = new OneWayRoom(transport);
    this.control = transport.executor();
    this.codec = options.codec;
    this.ticker = options.ticker;
    this.settings = options.settings();
    this.timeoutNanos = options.timeout.toNanos();
    this.interceptors = options.interceptors.toArray(ClientInterceptor[]::new);
    this.nonBlocking = options.nonBlocking;
    this.ownsExecutor = options.executor == null && !nonBlocking;
    this.executor = options.newExecutor();
    this.wheel = new DeadlineWheel(control, ticker);
    this.balancer = options.newBalancer(observed(source));
    this.attempts = new FurtherAttempts(this, options.newRetry(control), options.newHedge(control));
  }

  /**
   * Returns a builder.
   *
   * @return a builder that needs no more than an address
   */
  public static RpcClientBuilder builder() {
    return new RpcClientBuilder();
  }

  /**
   * Returns an implementation of a service interface whose methods are remote calls.
   *
   * <p>A method that returns a {@code CompletionStage} or a {@code CompletableFuture} starts the
   * call, any other method waits for its end, and a {@code void} method with {@link OneWay} does
   * neither. Default methods run locally.
   *
   * <p>A caller that cancels the future of a call, or completes it in another way, also cancels the
   * call at the server. So {@code orTimeout} leaves no work behind.
   *
   * @param service an interface; its methods are checked here
   * @param <T> the interface
   * @return the same object each time, thread-safe
   * @throws IllegalArgumentException if a method cannot be remote; names it and the reason
   */
  public <T> T service(Class<T> service) {
    Object known = proxies.get(service);
    if (known == null) {
      known = proxies.computeIfAbsent(service, this::newProxy);
    }
    return service.cast(known);
  }

  private Object newProxy(Class<?> service) {
    Map<String, RemoteMethod> remote = new HashMap<>();
    synchronized (methods) {
      for (MethodSignature signature : MethodSignature.of(service)) {
        RemoteMethod method = new RemoteMethod(this, signature, methods.size(), codec);
        methods.add(method);
        listeners.forEach(listener -> listener.accept(method));
        remote.put(signature.name(), method);
      }
    }
    return Proxy.newProxyInstance(
        service.getClassLoader(),
        new Class<?>[] {service},
        new ServiceProxy(service, this, remote));
  }

  /**
   * Returns the client's name.
   *
   * @return the name given to the builder
   */
  public String name() {
    return name;
  }

  /**
   * Returns the state of the connections, for people.
   *
   * @return a line for each endpoint
   */
  public String describe() {
    return links.values().stream()
        .map(EndpointLink::describe)
        .sorted()
        .collect(Collectors.joining("\n"));
  }

  /** Shows a listener the methods of all proxies, also of later ones. */
  void follow(Consumer<RemoteMethod> listener) {
    synchronized (methods) {
      listeners.add(listener);
      methods.forEach(listener);
    }
  }

  LoadBalancer balancer() {
    return balancer;
  }

  long now() {
    return ticker.getAsLong();
  }

  boolean isClosed() {
    return closed;
  }

  boolean isNonBlocking() {
    return nonBlocking;
  }

  Executor executor() {
    return executor;
  }

  /** Returns how long a call that begins now may take. */
  long timeLeftNanos() {
    Deadline outer = Deadline.current();
    return outer == null ? timeoutNanos : Math.min(timeoutNanos, outer.leftNanos());
  }

  /** Shows a call to the interceptors; returns null if there are none. */
  @Nullable InterceptedCall intercept(String method) {
    if (interceptors.length == 0) {
      return null;
    }
    InterceptedCall call = new InterceptedCall(method);
    try {
      for (ClientInterceptor interceptor : interceptors) {
        interceptor.beforeCall(call);
      }
    } catch (Throwable e) {
      call.end(e);
      throw e;
    }
    return call;
  }

  /** Makes a call and waits for its result. */
  @Nullable Object await(BlockingCall call) {
    if (transport.isTransportThread()) {
      throw new IllegalStateException(
          call.method().name()
              + " would block a transport's thread; use a method that returns a CompletionStage");
    }
    if (attempts.areHedged(call.method())) {
      return attempts.awaitHedged(call);
    }
    begin(call);
    byte[] result;
    try {
      result = call.await();
      attempts.onSuccess();
    } catch (RpcException e) {
      result = attempts.repeat(call, e);
    }
    return call.method().readResult(call, new ByteInput(result, 0, result.length));
  }

  /** Starts an asynchronous call. */
  CompletableFuture<@Nullable Object> start(FutureCall call) {
    if (attempts.areHedged(call.method())) {
      return attempts.hedge(call);
    }
    begin(call);
    return call.future();
  }

  /** Makes a one-way call, as soon as there is room for it. */
  void send(OneWayCall call) {
    oneWayRoom.enter(call);
    dispatch(call);
  }

  OneWayRoom oneWayRoom() {
    return oneWayRoom;
  }

  FurtherAttempts attempts() {
    return attempts;
  }

  /** Starts an attempt. Within a handler, it ends when the handler's own call is cancelled. */
  void begin(ClientCall call) {
    ServedCall parent = call.parent();
    if (parent != null) {
      parent.addChild(call);
    }
    dispatch(call);
  }

  /** Gives a call to a connection, now or when there is one. Called by any thread. */
  void dispatch(ClientCall call) {
    if (closed) {
      call.abandon(Failure.refused(StatusCode.CANCELLED, "the client is closed"));
    } else if (call.moves > MOST_MOVES) {
      call.abandon(
          Failure.lost(false, call.moves + " connections were closed before the call", null));
    } else {
      ClientConnection connection = choose(call);
      TriedEndpoints tried = call.tried();
      if (connection != null) {
        connection.enqueue(call);
      } else if (tried != null && tried.allowsOnlyOthers() && tried.isBegun()) {
        call.abandon(Failure.lost(false, "there is no other server for a further attempt", null));
      } else {
        park(call);
      }
    }
  }

  private @Nullable ClientConnection choose(ClientCall call) {
    try {
      Lease lease = lease(call.tried());
      ClientConnection ready = link(lease.endpoint()).ready();
      if (ready == null) {
        // No failure: the endpoint must get calls as soon as it has a connection again.
        Leases.close(lease, Outcome.NONE);
        TriedEndpoints tried = call.tried();
        boolean onlyOthers = tried != null && tried.allowsOnlyOthers();
        lease =
            balancer.lease(
                other -> isReady(other) && !(onlyOthers && tried != null && tried.contains(other)));
        ready = link(lease.endpoint()).ready();
        if (ready == null) {
          Leases.close(lease, Outcome.NONE);
          return null;
        }
      }
      call.assign(lease, ready);
      return ready;
    } catch (NoEndpointException e) {
      return null;
    }
  }

  private Lease lease(@Nullable TriedEndpoints tried) {
    if (tried == null) {
      return balancer.lease();
    }
    try {
      return balancer.lease(endpoint -> !tried.contains(endpoint));
    } catch (NoEndpointException e) {
      if (tried.allowsOnlyOthers()) {
        throw e;
      }
      return balancer.lease();
    }
  }

  private boolean isReady(Endpoint endpoint) {
    EndpointLink link = links.get(endpoint.id());
    return link != null && link.ready() != null;
  }

  private EndpointLink link(Endpoint endpoint) {
    EndpointLink known = links.get(endpoint.id());
    return known != null ? known : links.computeIfAbsent(endpoint.id(), id -> newLink(endpoint));
  }

  private EndpointLink newLink(Endpoint endpoint) {
    EndpointLink link =
        new EndpointLink(this, endpoint, transport, settings, new SharedRandom(options.random));
    boolean unused = execute(link::open);
    return link;
  }

  private void park(ClientCall call) {
    boolean accepted =
        execute(() -> {
          ClientConnection connection = call.hasEnded() || closed ? null : choose(call);
          if (connection != null) {
            connection.enqueue(call);
          } else if (closed) {
            dispatch(call);
          } else if (!call.hasEnded()) {
            waiting.add(call);
            wheel.add(call, call.deadlineNanos());
          }
        });
    if (!accepted) {
      call.abandon(Failure.refused(StatusCode.CANCELLED, "the transport is closed"));
    }
  }

  /** Dispatches the calls that wait for a connection. Called by the control thread. */
  void admitWaiting() {
    int count = waiting.size();
    for (int i = 0; i < count; i++) {
      ClientCall call = waiting.remove();
      wheel.remove(call);
      if (!call.hasEnded()) {
        dispatch(call);
      }
    }
  }

  /** A call has waited for a connection until its deadline. */
  void onDeadline(ClientCall call) {
    boolean unused = waiting.remove(call);
    call.onFailure(notConnected(), now());
  }

  /** Returns why there is no connection, for a call that has waited for one in vain. */
  Failure notConnected() {
    String reason = links.isEmpty() ? "no endpoint is known" : "no connection: " + describe();
    return Failure.lost(false, reason.replace('\n', ';'), null);
  }

  /** Returns a source that also tells this client, which connects to new endpoints in advance. */
  private EndpointSource observed(EndpointSource source) {
    return listener ->
        source.subscribe(endpoints -> {
          listener.accept(endpoints);
          boolean unused = execute(() -> onEndpoints(endpoints));
        });
  }

  private void onEndpoints(List<Endpoint> endpoints) {
    if (closed) {
      return;
    }
    Set<String> listed = new HashSet<>();
    for (Endpoint endpoint : endpoints) {
      listed.add(endpoint.id());
      EndpointLink known = links.get(endpoint.id());
      if (known != null && !known.endpoint().address().equals(endpoint.address())) {
        links.remove(endpoint.id());
        known.remove();
      }
      EndpointLink unused = link(endpoint);
    }
    links.forEach((id, link) -> {
      if (!listed.contains(id)) {
        links.remove(id);
        link.remove();
      }
    });
    admitWaiting();
  }

  /** Runs a task in the control thread; returns false if the transport is closed. */
  boolean execute(Runnable task) {
    try {
      control.execute(task);
      return true;
    } catch (RejectedExecutionException e) {
      return false;
    }
  }

  /**
   * Ends all calls with {@link StatusCode#CANCELLED} and closes the connections. One-way calls that
   * were sent are still executed, the others are dropped. A transport or an executor that was given
   * to the builder stays open.
   */
  @Override
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    boolean unused =
        execute(() -> {
          links.values().forEach(EndpointLink::shutDown);
          admitWaiting();
        });
    attempts.close();
    balancer.close();
    if (ownsTransport) {
      transport.close();
    }
    if (ownsExecutor && executor instanceof ExecutorService service) {
      service.shutdown();
    }
  }

  @Override
  public String toString() {
    return "RpcClient[" + name + "]";
  }
}
