package io.ashlar.rpc.client;

import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.EndpointSource;
import io.ashlar.loadbalancer.HealthReason;
import io.ashlar.loadbalancer.Lease;
import io.ashlar.loadbalancer.LoadBalancer;
import io.ashlar.loadbalancer.LoadBalancerBuilder;
import io.ashlar.loadbalancer.NoEndpointException;
import io.ashlar.network.Transport;
import io.ashlar.resilience.Outcome;
import io.ashlar.rpc.StatusCode;
import io.ashlar.rpc.call.CallScope;
import io.ashlar.rpc.call.DeadlineWheel;
import io.ashlar.rpc.call.Failure;
import io.ashlar.rpc.call.HandOff;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Routes the calls of a client: asks the load balancer for an endpoint, keeps a link to each one,
 * and parks the calls that find no connection. Thread-safe.
 */
final class Dispatcher implements ClientCall.Router {
  /** How often an unsent call may move to another connection before it fails. */
  private static final int MAX_MOVES = 20;

  /** In an outage every call fails, so its message must not grow with the cluster. */
  private static final int MAX_ENDPOINTS_IN_FAILURE = 5;

  private final Transport transport;
  private final ScheduledExecutorService control;
  private final ClientSettings settings;
  private final LongSupplier ticker;
  private final Map<String, EndpointLink> links = new ConcurrentHashMap<>();
  private final Servers servers = new Servers(links::get);
  private final LoadBalancer balancer;

  /** All open connections, including draining ones, whose streams may last indefinitely. */
  private final Set<ClientConnection> connections = ConcurrentHashMap.newKeySet();

  private final @Nullable HandOff handOff;
  private volatile boolean closed;

  // The calls that wait for a connection are confined to the control thread.
  private final ArrayDeque<ClientCall> waiting = new ArrayDeque<>();
  private final DeadlineWheel wheel;

  Dispatcher(Transport transport, ClientSettings settings, @Nullable Executor callbacks) {
    this.handOff = callbacks == null ? null : new HandOff(callbacks);
    this.transport = transport;
    this.control = transport.executor();
    this.settings = settings;
    this.ticker = settings.ticker();
    this.wheel = new DeadlineWheel(control, ticker);
    LoadBalancerBuilder defaults =
        LoadBalancer.builder()
            .name(settings.name())
            .ticker(ticker)
            .random(settings::random)
            .source(observed(settings.source()));
    this.balancer = settings.balancing().apply(defaults).build();
    if (balancer.hashesKeys()) {
      close();
      throw new IllegalArgumentException(
          "the policy "
              + balancer.policy()
              + " hashes a key, but rpc calls have none, so it would choose at random: use another policy, such as peak-ewma");
    }
  }

  @Override
  public long now() {
    return ticker.getAsLong();
  }

  boolean isClosed() {
    return closed;
  }

  Servers servers() {
    return servers;
  }

  LoadBalancer balancer() {
    return balancer;
  }

  /** Starts the callbacks of the responses that a connection has read. */
  void flushCallbacks() {
    if (handOff != null) {
      handOff.flush();
    }
  }

  /** Ensures that a connection ends with the client. */
  void add(ClientConnection connection) {
    connections.add(connection);
    if (closed) {
      connection.shutDown();
    }
  }

  void remove(ClientConnection connection) {
    connections.remove(connection);
  }

  /** Starts an attempt. Within a handler, it ends when the handler's own call is cancelled. */
  void begin(ClientCall call) {
    CallScope parent = call.parent();
    if (parent != null) {
      parent.addChild(call);
    }
    dispatch(call);
  }

  /** Gives a call to a connection, now or when there is one. Called by any thread. */
  void dispatch(ClientCall call) {
    if (closed) {
      call.abandon(Failure.rejected(StatusCode.CANCELLED, "the client is closed"));
    } else if (call.moves > MAX_MOVES) {
      call.abandon(
          Failure.lost(false, call.moves + " connections were closed before the call", null));
    } else {
      ClientConnection connection = tryAssignConnection(call);
      TriedEndpoints tried = call.tried();
      if (connection != null) {
        connection.enqueue(call);
      } else if (tried != null && tried.allowsOnlyOthers() && tried.isBegun()) {
        call.abandon(Failure.lost(false, "there is no other server for a hedged attempt", null));
      } else {
        park(call);
      }
    }
  }

  private @Nullable ClientConnection tryAssignConnection(ClientCall call) {
    TriedEndpoints tried = call.tried();
    try {
      if (tried != null) {
        return tryAssign(call, leaseUntried(tried));
      }
      // Nearly always, all endpoints are connected, and a lease without a filter costs less.
      ClientConnection ready = tryAssign(call, balancer.lease());
      return ready != null ? ready : tryAssign(call, balancer.lease(this::isReady));
    } catch (NoEndpointException e) {
      return null;
    }
  }

  /** Prefers a connected endpoint that other attempts have not used, even if it is ejected. */
  private Lease leaseUntried(TriedEndpoints tried) {
    try {
      return balancer.lease(endpoint -> isReady(endpoint) && !tried.contains(endpoint));
    } catch (NoEndpointException e) {
      if (tried.allowsOnlyOthers()) {
        throw e;
      }
      return balancer.lease(this::isReady);
    }
  }

  private @Nullable ClientConnection tryAssign(ClientCall call, Lease lease) {
    EndpointLink link = link(lease.endpoint());
    link.setMember(lease.member());
    ClientConnection ready = link.ready();
    // A hedged attempt must not go to an ejected endpoint. We check that here, because the balancer
    // cannot recognize such an attempt once another thread has parked or moved it.
    if (ready == null || (call.isExtraAttempt() && isLastResort(lease))) {
      // Do not report a failure: the endpoint must get calls as soon as it has reconnected.
      lease.close(Outcome.NONE);
      return null;
    }
    call.assign(lease, ready);
    return ready;
  }

  private boolean isLastResort(Lease lease) {
    return lease.member().has(HealthReason.EJECTED) && !balancer.snapshot().isPanic();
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
    EndpointLink link = new EndpointLink(this, endpoint, transport, settings, settings.random());
    execute(link::open);
    return link;
  }

  private void park(ClientCall call) {
    boolean accepted =
        execute(() -> {
          ClientConnection connection =
              call.hasEnded() || closed ? null : tryAssignConnection(call);
          if (connection != null) {
            connection.enqueue(call);
          } else if (closed) {
            dispatch(call);
          } else if (call.nanosLeft() <= 0 || failsFast()) {
            // An overdue call would otherwise wait for another tick each time that it is parked.
            call.onFailure(notConnected(), now());
          } else if (!call.hasEnded()) {
            waiting.add(call);
            wheel.add(call, call.deadlineNanos());
          }
        });
    if (!accepted) {
      call.abandon(Failure.rejected(StatusCode.CANCELLED, "the transport is closed"));
    }
  }

  private boolean failsFast() {
    return settings.failFast() && links.values().stream().allMatch(EndpointLink::isDown);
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

  @Override
  public void onDeadline(ClientCall call) {
    waiting.remove(call);
    call.onFailure(notConnected(), now());
  }

  @Override
  public Failure notConnected() {
    List<EndpointLink> described = links.values().stream().limit(MAX_ENDPOINTS_IN_FAILURE).toList();
    int others = links.size() - described.size();
    String reason =
        described.isEmpty()
            ? "no endpoint is known"
            : "no connection: "
                + describe(described).replace('\n', ';')
                + (others > 0 ? "; and " + others + " other endpoints" : "");
    return Failure.lost(false, reason, null);
  }

  /** Wraps a source so that this client connects to new endpoints before their first call. */
  private EndpointSource observed(EndpointSource source) {
    return listener ->
        source.subscribe(endpoints -> {
          listener.accept(endpoints);
          servers.update(endpoints);
          execute(() -> onEndpoints(endpoints));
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
      link(endpoint);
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

  /** Returns a line for each endpoint. */
  String describe() {
    return describe(links.values());
  }

  private static String describe(Collection<EndpointLink> some) {
    return some.stream().map(EndpointLink::describe).sorted().collect(Collectors.joining("\n"));
  }

  /** Ends all calls and connections. */
  void close() {
    closed = true;
    execute(() -> {
      links.values().forEach(EndpointLink::shutDown);
      connections.forEach(ClientConnection::shutDown);
      admitWaiting();
    });
    balancer.close();
  }
}
