package io.ashlar.loadbalancer.proxy.cluster;

import io.ashlar.loadbalancer.ClusterSnapshot;
import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.EndpointFeed;
import io.ashlar.loadbalancer.EndpointSource;
import io.ashlar.loadbalancer.HealthReason;
import io.ashlar.loadbalancer.HealthState;
import io.ashlar.loadbalancer.Lease;
import io.ashlar.loadbalancer.LoadBalancer;
import io.ashlar.loadbalancer.Member;
import io.ashlar.loadbalancer.NoEndpointException;
import io.ashlar.loadbalancer.health.ActiveChecks;
import io.ashlar.loadbalancer.health.HealthProbe;
import io.ashlar.loadbalancer.health.TcpProbe;
import io.ashlar.loadbalancer.proxy.config.ClusterConfig;
import io.ashlar.loadbalancer.proxy.config.HealthConfig;
import io.ashlar.loadbalancer.proxy.log.RequestStats;
import io.ashlar.loadbalancer.proxy.message.RequestHead;
import io.ashlar.resilience.Outcome;
import io.ashlar.resilience.breaker.CircuitState;
import io.ashlar.resilience.breaker.CircuitTransition;
import io.ashlar.resilience.retry.RetryBudget;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A named group of servers that can serve the same requests. A reload changes its options in place,
 * so health, statistics and limits stay in effect. Thread-safe.
 */
public final class Cluster {
  /** The key in the metadata of backup servers. */
  static final String BACKUP = "backup";

  /** Sends the request of a health check, with the protocol of the cluster. */
  @FunctionalInterface
  public interface Prober {
    /** Returns a stage that fails with the reason if the server is unhealthy. */
    CompletionStage<Boolean> probe(Cluster cluster, Endpoint endpoint, HealthConfig.Check check);
  }

  /** Caps the shorter check interval that applies while a server's health is changing. */
  private static final Duration MAX_FAST_CHECK_INTERVAL = Duration.ofSeconds(1);

  private static final int MAX_DESCRIBED_SERVERS = 5;

  private final String name;
  private final Prober prober;
  private final Runnable onServersChanged;
  private final ScheduledExecutorService scheduler;
  private final EndpointFeed feed = new EndpointFeed(List.of());
  private final LoadBalancer balancer;
  private final Discovery discovery;
  private final RequestStats stats = new RequestStats();
  private final RetryBudget budget = RetryBudget.ofDefaults();
  private final RequestLimit limit = new RequestLimit();

  /** The latest failure of each listed server, by its id. */
  private final Map<String, String> lastFailures = new ConcurrentHashMap<>();

  /** The ids of the servers whose circuits are open or half-open. */
  private final Set<String> trippedIds = ConcurrentHashMap.newKeySet();

  /** Serializes reloads and the updates of a source. */
  private final ReentrantLock updateLock = new ReentrantLock();

  /** Guarded by the lock. */
  private EndpointSource.@Nullable Subscription subscription;

  /** The latest list of the current source, set by its thread. */
  private volatile List<Endpoint> sourceEndpoints = List.of();

  // Written under the lock.
  private volatile ClusterConfig config;

  // Written by the discovery.
  private volatile Map<String, InetSocketAddress> addressesById = Map.of();
  private volatile boolean hasBackups;
  private volatile @Nullable Affinity affinity;

  /** Creates a cluster without servers. {@link #update} adds them. */
  Cluster(
      String name,
      ClusterConfig config,
      Prober prober,
      ScheduledExecutorService scheduler,
      Runnable onServersChanged) {
    this.onServersChanged = onServersChanged;
    this.name = name;
    this.config = config;
    this.prober = prober;
    this.scheduler = scheduler;

    this.balancer =
        LoadBalancer.builder()
            .name(name)
            .source(feed)
            .policy(config.policy())
            .slowStart(config.slowStart())
            .build();
    this.discovery = new Discovery(scheduler, this::publish);
    setBreaker(config.health().ejection());
    balancer.setChecks(checks(config.health().check()));
  }

  /**
   * Applies validated options. Blocks while new names are resolved.
   *
   * @param source the source that the options name, or null
   */
  public void update(ClusterConfig next, @Nullable EndpointSource source) {
    updateLock.lock();
    try {
      ClusterConfig before = config;
      config = next;
      if (!before.policy().name().equals(next.policy().name())) {
        balancer.setPolicy(next.policy());
      }
      if (!before.slowStart().equals(next.slowStart())) {
        balancer.setSlowStart(next.slowStart());
      }

      if (!Objects.equals(before.health().ejection(), next.health().ejection())) {
        setBreaker(next.health().ejection());
      }
      if (!Objects.equals(before.health().check(), next.health().check())) {
        balancer.setChecks(checks(next.health().check()));
      }
      limit.setLimits(next.maxRequests(), next.maxWaiting());
      unsubscribe();
      subscription = source == null ? null : source.subscribe(this::onSourceChanged);
      discovery.declare(
          source == null ? next.endpoints() : sourceEndpoints, next.resolveInterval());
    } finally {
      updateLock.unlock();
    }
  }

  private void setBreaker(HealthConfig.@Nullable Ejection breaker) {
    balancer.setBreaker(
        breaker == null
            ? null
            : builder -> breaker.apply(builder).onTransition(this::onTransition));
    trippedIds.clear();
  }

  /** The balancer names each breaker after the cluster and the server, with a slash in between. */
  private void onTransition(CircuitTransition transition) {
    String id = transition.name().substring(name.length() + 1);
    if (transition.to() == CircuitState.CLOSED) {
      trippedIds.remove(id);
    } else {
      trippedIds.add(id);
    }
  }

  private void unsubscribe() {
    if (subscription != null) {
      subscription.close();
      subscription = null;
    }
  }

  /** Hands the DNS lookups to the scheduler, because the listener of a source must not block. */
  private void onSourceChanged(List<Endpoint> endpoints) {
    sourceEndpoints = endpoints;
    scheduler.execute(() -> {
      updateLock.lock();
      try {
        if (subscription != null) {
          discovery.declare(sourceEndpoints, config.resolveInterval());
        }
      } finally {
        updateLock.unlock();
      }
    });
  }

  private void publish(List<Endpoint> endpoints) {
    ClusterConfig.Cookie cookie = config.affinity();
    affinity = cookie == null ? null : new Affinity(name, cookie, endpoints);
    addressesById =
        endpoints.stream().collect(Collectors.toUnmodifiableMap(Endpoint::id, Endpoint::address));
    hasBackups = endpoints.stream().anyMatch(Cluster::isBackup);
    lastFailures.keySet().retainAll(addressesById.keySet());
    trippedIds.retainAll(addressesById.keySet());

    feed.publish(endpoints);
    onServersChanged.run();
  }

  private @Nullable ActiveChecks checks(HealthConfig.@Nullable Check check) {
    if (check == null) {
      return null;
    }
    HealthProbe probe =
        (endpoint, timeout) ->
            (check.path() == null
                    ? new TcpProbe().probe(endpoint, timeout)
                    : prober.probe(this, endpoint, check))
                .whenComplete((healthy, failure) -> {
                  if (failure != null) {
                    noteFailure(
                        endpoint,
                        "health check: "
                            + Objects.requireNonNullElse(failure.getMessage(), failure.toString()));
                  }
                });
    Duration fast =
        check.interval().compareTo(MAX_FAST_CHECK_INTERVAL) < 0
            ? check.interval()
            : MAX_FAST_CHECK_INTERVAL;
    return ActiveChecks.by(probe)
        .every(check.interval(), fast)
        .within(check.timeout())
        .thresholds(check.rise(), check.fall());
  }

  public String name() {
    return name;
  }

  public ClusterConfig config() {
    return config;
  }

  public LoadBalancer balancer() {
    return balancer;
  }

  public RequestStats stats() {
    return stats;
  }

  public RequestLimit limit() {
    return limit;
  }

  public RetryBudget retryBudget() {
    return budget;
  }

  public @Nullable Affinity affinity() {
    return affinity;
  }

  /** Returns the declared endpoints whose names have never been resolved. */
  public List<Endpoint> unresolved() {
    return discovery.unresolved();
  }

  /** Returns whether a server still belongs to the cluster. */
  public boolean lists(Endpoint endpoint) {
    return endpoint.address().equals(addressesById.get(endpoint.id()));
  }

  /**
   * Returns the servers that get new requests. Those are the backups only while no regular server
   * is healthy, and also unhealthy servers in panic mode.
   */
  public static List<Member> inRotation(ClusterSnapshot snapshot) {
    boolean prefersRegular =
        snapshot.members().stream()
            .anyMatch(member -> isServing(member) && !isBackup(member.endpoint()));
    return IntStream.range(0, snapshot.members().size())
        .filter(snapshot::isAvailable)
        .mapToObj(snapshot::member)
        .filter(member -> !prefersRegular || !isBackup(member.endpoint()))
        .toList();
  }

  public static boolean isBackup(Endpoint endpoint) {
    return endpoint.metadata().containsKey(BACKUP);
  }

  /** Remembers a failure for the admin page. */
  public void noteFailure(Endpoint endpoint, String description) {
    if (lists(endpoint)) {
      lastFailures.put(endpoint.id(), description);
    }
  }

  public String lastFailure(Endpoint endpoint) {
    return lastFailures.getOrDefault(endpoint.id(), "");
  }

  /** Returns whether the circuit of a server is open or half-open. */
  public boolean isTripped(Member member) {
    return trippedIds.contains(member.endpoint().id());
  }

  public boolean hasHealthyServer() {
    return balancer.snapshot().members().stream().anyMatch(Cluster::isServing);
  }

  /** Explains why no server can be selected. */
  public String describeServers() {
    StringJoiner text = new StringJoiner("; ").setEmptyValue("the cluster has no endpoints");
    unresolved().stream()
        .limit(MAX_DESCRIBED_SERVERS)
        .forEach(endpoint -> text.add(endpoint.id() + ": the name cannot be resolved"));
    balancer.snapshot().members().stream()
        .limit(MAX_DESCRIBED_SERVERS)
        .forEach(member -> text.add(member.endpoint().id() + ": " + reasons(member)));
    return text.toString();
  }

  /** Returns why a server gets no requests, or an empty string. */
  public static String reasons(Member member) {
    StringJoiner text = new StringJoiner(", ");
    for (HealthReason reason : HealthReason.values()) {
      if (member.has(reason)) {
        text.add(reason.name().toLowerCase(Locale.ROOT).replace('_', ' '));
      }
    }
    return (member.endpoint().weight() == 0 ? text.add("drained in the configuration") : text)
        .toString();
  }

  private static boolean isServing(Member member) {
    return member.health() == HealthState.HEALTHY && member.endpoint().weight() > 0;
  }

  /** Returns the id of the server in a request's affinity cookie, or null. */
  public @Nullable String stickyServer(RequestHead request) {
    Affinity cookies = affinity;
    return cookies == null ? null : cookies.serverOf(request);
  }

  /**
   * Selects a server that has not been tried.
   *
   * @param key the key for hashing policies, or null
   * @param preferred the id of the server to use if it is available, or null
   * @return null if there is no server
   */
  public @Nullable Lease lease(
      @Nullable String key, @Nullable String preferred, List<String> tried) {

    if (preferred == null && tried.isEmpty() && !hasBackups) {
      try {
        return key == null ? balancer.lease() : balancer.lease(key);
      } catch (NoEndpointException e) {
        return null;
      }
    }
    Predicate<Endpoint> untried = endpoint -> !tried.contains(endpoint.id());
    Predicate<Endpoint> regular = untried.and(endpoint -> !isBackup(endpoint));
    boolean prefersRegular =
        hasBackups
            && balancer.snapshot().members().stream()
                .anyMatch(member -> isServing(member) && regular.test(member.endpoint()));
    Lease lease =
        preferred == null || tried.contains(preferred)
            ? null
            : balancer.leaseEndpoint(preferred).orElse(null);
    if (lease != null && prefersRegular && isBackup(lease.endpoint())) {
      // Move the sticky session from its backup back to a regular server.
      lease.close(Outcome.NONE);
      lease = null;
    }
    if (lease == null && prefersRegular) {
      lease = lease(key, regular);
    }
    return lease == null ? lease(key, untried) : lease;
  }

  private @Nullable Lease lease(@Nullable String key, Predicate<Endpoint> allowed) {
    try {
      return key == null ? balancer.lease(allowed) : balancer.lease(balancer.hash(key), allowed);
    } catch (NoEndpointException e) {
      return null;
    }
  }

  /** Stops lookups and health checks. In-flight requests can complete. */
  public void close() {
    updateLock.lock();
    try {
      unsubscribe();
      discovery.declare(List.of(), config.resolveInterval());
      balancer.close();
    } finally {
      updateLock.unlock();
    }
  }
}
