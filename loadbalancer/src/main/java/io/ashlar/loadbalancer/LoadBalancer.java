package io.ashlar.loadbalancer;

import io.ashlar.loadbalancer.hash.Murmur3;
import io.ashlar.loadbalancer.health.ActiveChecks;
import io.ashlar.loadbalancer.policy.Picker;
import io.ashlar.loadbalancer.policy.Policies;
import io.ashlar.loadbalancer.policy.PolicyFactory;
import io.ashlar.resilience.Outcome;
import io.ashlar.resilience.breaker.CircuitBreakerBuilder;
import io.ashlar.resilience.call.CallContext;
import io.ashlar.resilience.call.Calls;
import io.ashlar.resilience.call.GuardFuture;
import io.ashlar.resilience.call.Observation;
import io.ashlar.resilience.call.TriedEndpoints;
import java.time.Duration;
import java.util.BitSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Chooses an endpoint for each call.
 *
 * <pre>{@code
 * LoadBalancer balancer = LoadBalancer.builder().source(EndpointSource.fixed(a, b, c)).build();
 * String response = balancer.call(endpoint -> client.get(endpoint.host(), endpoint.port()));
 * }</pre>
 *
 * <p>{@link #call} and {@link #callAsync} make the call and report its outcome. With a {@linkplain
 * #lease() lease}, the caller reports the outcome itself. Policies and health depend on these
 * outcomes. {@link #pick()} only chooses and counts nothing.
 *
 * <h2>Ejected endpoints</h2>
 *
 * An ejection is a preference, and never the reason why a call has nowhere to go. A call that no
 * healthy endpoint can take, for example because it is a retry that has tried them all, goes to an
 * ejected one. The balancer chooses it by priority and zone, and then by weight and key. Only the
 * extra attempts of a hedge do without this last resort, because their call is already running.
 *
 * <h2>Concurrency</h2>
 *
 * A pick reads one immutable {@link RoutingSnapshot}: the members with their health, and the
 * policy's tables for these members. Every change of the endpoints, their health or the policy
 * creates a new snapshot under a lock and publishes it with one volatile write. So a pick takes no
 * lock and never sees half of a change. Statistics are stored in the members, so they survive
 * changes of the endpoint list and of the policy.
 *
 * <p>Thread-safe. A balancer has no thread of its own, unless it has probes and no scheduler.
 */
public final class LoadBalancer implements AutoCloseable {
  private final String name;
  private final ClusterContext clusterContext;
  private final Cluster cluster;
  private final EndpointSource.Subscription subscription;

  LoadBalancer(LoadBalancerBuilder options, EndpointSource source) {
    this.name = options.name;
    this.cluster = new Cluster(options);
    this.clusterContext = cluster.clusterContext();
    try {
      this.subscription = source.subscribe(cluster::update);
    } catch (RuntimeException | Error e) {
      cluster.close(); // ends its probes
      throw e;
    }
  }

  /** {@return a builder for balancers, with the default options} */
  public static LoadBalancerBuilder builder() {
    return new LoadBalancerBuilder();
  }

  /**
   * Returns the balancer's name.
   *
   * @return the name given to the builder
   */
  public String name() {
    return name;
  }

  /**
   * Returns the members that picks currently use.
   *
   * @return the latest snapshot
   */
  public ClusterSnapshot snapshot() {
    return cluster.view().snapshot();
  }

  /**
   * Chooses an endpoint without counting a call. Allocates nothing. Health and slow starts only
   * advance with {@linkplain #lease() leases} and active checks.
   *
   * @return the member
   * @throws NoEndpointException if no endpoint can be picked
   */
  public Member pick() {
    RoutingSnapshot view = cluster.view();
    return view.snapshot().member(requirePicked(view.picker().pick(), view));
  }

  /**
   * Chooses an endpoint for a key without counting a call. Allocates nothing.
   *
   * @param hash the key's {@link #hash}
   * @return the member
   * @throws NoEndpointException if no endpoint can be picked
   */
  public Member pick(long hash) {
    RoutingSnapshot view = cluster.view();
    return view.snapshot().member(requirePicked(view.picker().pick(hash), view));
  }

  /**
   * Chooses among some of the endpoints without counting a call. This suits a framework that
   * chooses a server first and reports the start of the call later, which then becomes a {@link
   * #leaseEndpoint}. Like a lease, it avoids an endpoint that is ejected or whose circuit would
   * reject the call, as long as there is another one. If the result is not {@linkplain
   * ClusterSnapshot#isAvailable available}, because it is a standby or ejected, {@code
   * leaseEndpoint} is empty and the call is not counted.
   *
   * @param allowed returns whether an endpoint is accepted; it must give the same result for an
   *     endpoint throughout this call
   * @return the member
   * @throws NoEndpointException if no accepted endpoint can be picked
   */
  public Member pick(Predicate<? super Endpoint> allowed) {
    RoutingSnapshot view = cluster.view();
    long randomHash = cluster.context().random().get().nextLong();
    IntPredicate rejected = rejected(view, allowed);
    int first = view.pick(randomHash, rejected);
    if (first == Picker.NONE) {
      return view.snapshot()
          .member(requirePicked(pickLastResort(view, randomHash, rejected), view));
    }
    BitSet tried = new BitSet();
    int index = first;
    while (index != Picker.NONE && !view.snapshot().isPanic()) {
      Member member = view.snapshot().member(index);
      if (member.wouldAdmit()) {
        if (view.leavesAChoice(rejected)) {
          member.markPicked();
        }
        return member;
      }
      tried.set(index);
      index = view.pick(randomHash, next -> tried.get(next) || rejected.test(next));
    }
    return view.snapshot().member(first);
  }

  /**
   * Hashes a key as the current policy does. Only {@code ketama} differs from {@link
   * Murmur3#hash64(String)}: it uses the hash function of memcached's clients.
   *
   * @param key the key of calls that belong together, for example a user's name
   * @return the hash for {@link #lease(long)}, {@link #pick(long)} and {@link #explain}
   */
  public long hash(String key) {
    return cluster.view().picker().hash(key);
  }

  /**
   * Chooses an endpoint for a call that begins now.
   *
   * @return a lease, to be closed with the outcome of the call
   * @throws NoEndpointException if no endpoint can be picked
   */
  public Lease lease() {
    long start = clusterContext.now();
    RoutingSnapshot view = cluster.view();
    int index = requirePicked(view.picker().pick(), view);
    Lease lease = begin(view, index, start, CallOrigin.CHOSEN, /* ignoresCircuit= */ false);
    if (lease != null) {
      return lease;
    }
    long randomHash = cluster.context().random().get().nextLong();
    return beginElsewhere(view, index, start, randomHash, any -> true);
  }

  /**
   * Chooses an endpoint for a call with a key that begins now.
   *
   * @param hash the key's {@link #hash}
   * @return a lease, to be closed with the outcome of the call
   * @throws NoEndpointException if no endpoint can be picked
   */
  public Lease lease(long hash) {
    long start = clusterContext.now();
    RoutingSnapshot view = cluster.view();
    int index = requirePicked(view.picker().pick(hash), view);
    Lease lease = begin(view, index, start, CallOrigin.CHOSEN, /* ignoresCircuit= */ false);
    return lease == null ? beginElsewhere(view, index, start, hash, any -> true) : lease;
  }

  /**
   * Chooses an endpoint for a call with a key that begins now. Policies that use keys send the same
   * key to the same endpoint, even inside a retry. To let a retry reach another endpoint, use
   * {@link #call(String, EndpointCall)}.
   *
   * @param key the key, for example a user's name
   * @return a lease, to be closed with the outcome of the call
   * @throws NoEndpointException if no endpoint can be picked
   */
  public Lease lease(String key) {
    return lease(hash(key));
  }

  /**
   * Chooses among some of the endpoints for a call without a key, usually for a retry on another
   * endpoint. Compare the ids of endpoints: everything else can change between two attempts. If no
   * healthy endpoint is accepted, the call goes to an accepted one that is ejected.
   *
   * @param allowed returns whether an endpoint is accepted; it must give the same result for an
   *     endpoint throughout this call
   * @return a lease, to be closed with the outcome of the call
   * @throws NoEndpointException if no accepted endpoint can be picked
   */
  public Lease lease(Predicate<? super Endpoint> allowed) {
    return lease(cluster.context().random().get().nextLong(), allowed);
  }

  /**
   * Chooses among some of the endpoints for a call with a key, usually for a retry on another
   * endpoint. If no healthy endpoint is accepted, the call goes to an accepted one that is ejected.
   *
   * @param hash the key's {@link #hash}
   * @param allowed returns whether an endpoint is accepted; it must give the same result for an
   *     endpoint throughout this call
   * @return a lease, to be closed with the outcome of the call
   * @throws NoEndpointException if no accepted endpoint can be picked
   */
  public Lease lease(long hash, Predicate<? super Endpoint> allowed) {
    long start = clusterContext.now();
    RoutingSnapshot view = cluster.view();
    IntPredicate rejected = rejected(view, allowed);
    int index = view.pick(hash, rejected);
    if (index == Picker.NONE) {
      return beginEjected(view, start, hash, allowed);
    }
    CallOrigin origin = originOf(view, rejected);
    Lease lease = begin(view, index, start, origin, /* ignoresCircuit= */ false);
    return lease == null ? beginElsewhere(view, index, start, hash, allowed) : lease;
  }

  /**
   * Begins a call to a specific endpoint, for example for a sticky session. The call bypasses the
   * policy, so it does not advance a round-robin cycle. An error reply to it does not divert other
   * calls from the endpoint, unless {@link #pick(Predicate)} has just chosen that endpoint among
   * several.
   *
   * @param id the endpoint's id
   * @return a lease, to be closed with the outcome of the call; empty if the endpoint is unknown or
   *     is not {@linkplain ClusterSnapshot#isAvailable available}, or if the balancer is closed
   */
  public Optional<Lease> leaseEndpoint(String id) {
    long start = clusterContext.now();
    RoutingSnapshot view = cluster.view();
    Integer index = view.indices().get(Objects.requireNonNull(id, "id"));
    return index == null || !view.snapshot().isAvailable(index)
        ? Optional.empty()
        : Optional.ofNullable(
            begin(
                view,
                index,
                start,
                view.snapshot().member(index).takeOrigin(),
                /* ignoresCircuit= */ false));
  }

  private static IntPredicate rejected(RoutingSnapshot view, Predicate<? super Endpoint> allowed) {
    return index -> !allowed.test(view.snapshot().member(index).endpoint());
  }

  private static CallOrigin originOf(RoutingSnapshot view, IntPredicate rejected) {
    return view.leavesAChoice(rejected) ? CallOrigin.CHOSEN : CallOrigin.RETRY;
  }

  /**
   * Begins a call to a member. Returns null if the member's circuit rejects the call, or if the
   * member has been drained.
   */
  private static @Nullable Lease begin(
      RoutingSnapshot view, int index, long startNanos, CallOrigin origin, boolean ignoresCircuit) {
    Member member = view.snapshot().member(index);
    long permit = member.begin(startNanos, ignoresCircuit || view.snapshot().isPanic());
    if (permit == Member.REJECTED) {
      return null;
    }
    if (origin == CallOrigin.CHOSEN) {
      member.outlierDetector().onChosen();
    }
    return new Lease(member, startNanos, permit, origin);
  }

  /**
   * Serves calls that an open or half-open circuit has rejected. A key always goes to the same
   * substitute. If all members reject, the circuit of the first choice is ignored.
   */
  private Lease beginElsewhere(
      RoutingSnapshot view,
      int firstChoice,
      long startNanos,
      long hash,
      Predicate<? super Endpoint> allowed) {
    IntPredicate rejected = rejected(view, allowed);
    CallOrigin origin = originOf(view, rejected);
    BitSet tried = new BitSet();
    int index = firstChoice;
    while (index != Picker.NONE) {
      tried.set(index);
      index = view.pick(hash, next -> tried.get(next) || rejected.test(next));
      Lease lease =
          index == Picker.NONE
              ? null
              : begin(view, index, startNanos, origin, /* ignoresCircuit= */ false);
      if (lease != null) {
        return lease;
      }
    }
    Lease lease = begin(view, firstChoice, startNanos, origin, /* ignoresCircuit= */ true);
    return lease == null ? leaseAfterDrain(view, hash, allowed) : lease;
  }

  /** Serves a call that no healthy member can take. */
  private Lease beginEjected(
      RoutingSnapshot view, long startNanos, long hash, Predicate<? super Endpoint> allowed) {
    int index = requirePicked(pickLastResort(view, hash, rejected(view, allowed)), view);
    Lease lease = begin(view, index, startNanos, CallOrigin.RETRY, /* ignoresCircuit= */ true);
    return lease == null ? leaseAfterDrain(view, hash, allowed) : lease;
  }

  /** A hedge's extra attempt is optional, so it must not add load to a member that is failing. */
  private static int pickLastResort(RoutingSnapshot view, long hash, IntPredicate rejected) {
    TriedEndpoints tried = CallContext.current().tried();
    return tried != null && tried.isExtraAttempt() ? Picker.NONE : view.pickEjected(hash, rejected);
  }

  /**
   * Picks again from the latest view, because the chosen member was drained after the calling
   * thread had read its view.
   */
  private Lease leaseAfterDrain(
      RoutingSnapshot view, long hash, Predicate<? super Endpoint> allowed) {
    if (cluster.awaitView().equals(view)) {
      throw noEndpoint(view);
    }
    return lease(hash, allowed);
  }

  private int requirePicked(int index, RoutingSnapshot view) {
    if (index == Picker.NONE) {
      throw noEndpoint(view);
    }
    return index;
  }

  private NoEndpointException noEndpoint(RoutingSnapshot view) {
    return new NoEndpointException(
        name, "no endpoint of " + name + " can be picked: " + view.snapshot());
  }

  /**
   * Makes a call to an endpoint. The endpoint's health depends on the outcome, see {@link
   * Outcome#of}. If an enclosing time limit expires, that counts immediately against an endpoint
   * whose call had at least half of the time, and only once for each endpoint.
   *
   * <p>An exception is an {@linkplain Lease#closeWithErrorReply(Outcome) error reply} if it is an
   * {@link io.ashlar.resilience.FailureKind#APPLICATION_ERROR}, or if the predicates of the
   * {@linkplain LoadBalancerBuilder#breaker breaker} exclude it.
   *
   * <p>Inside a retry or a hedge, a call avoids the endpoints of this balancer that earlier
   * attempts have used, as long as there are others. A retry prefers even an ejected endpoint to
   * one that it has tried, but a hedge does not. Calls within one attempt are independent.
   *
   * @param call makes the call
   * @param <T> the type of the result
   * @param <X> the type of the call's checked exceptions
   * @return the result of the call
   * @throws X if the call throws it; never wrapped
   * @throws NoEndpointException if there is no endpoint
   */
  public <T extends @Nullable Object, X extends Exception> T call(EndpointCall<T, X> call)
      throws X {
    return call(call, result -> false);
  }

  /**
   * Makes a call as {@link #call(EndpointCall)} does, for a client that returns its {@linkplain
   * Lease#closeWithErrorReply(Outcome) error replies} as results.
   *
   * @param call makes the call
   * @param isErrorReply returns true for a result such as an HTTP 404, which the caller still gets;
   *     if it throws, that is logged and counts as false
   * @param <T> the type of the result
   * @param <X> the type of the call's checked exceptions
   * @return the result of the call
   * @throws X if the call throws it; never wrapped
   * @throws NoEndpointException if there is no endpoint
   */
  public <T extends @Nullable Object, X extends Exception> T call(
      EndpointCall<T, X> call, Predicate<? super T> isErrorReply) throws X {
    Objects.requireNonNull(call, "call");
    Objects.requireNonNull(isErrorReply, "isErrorReply");
    return callOn(leaseUntried(null), call, isErrorReply);
  }

  /**
   * Makes a call for a key, as {@link #call(EndpointCall)} does. Policies that use keys send the
   * first attempt to the key's owner. A retry or a hedge goes to the endpoint that would own the
   * key without those that were already tried.
   *
   * @param key the key, for example a user's name
   * @param call makes the call
   * @param <T> the type of the result
   * @param <X> the type of the call's checked exceptions
   * @return the result of the call
   * @throws X if the call throws it; never wrapped
   * @throws NoEndpointException if there is no endpoint
   */
  public <T extends @Nullable Object, X extends Exception> T call(
      String key, EndpointCall<T, X> call) throws X {
    Objects.requireNonNull(key, "key");
    Objects.requireNonNull(call, "call");
    return callOn(leaseUntried(key), call, result -> false);
  }

  private static <T extends @Nullable Object, X extends Exception> T callOn(
      Lease lease, EndpointCall<T, X> call, Predicate<? super T> isErrorReply) throws X {
    Observation.Report report = new CallReport<T>(lease, isErrorReply).begin();
    T result;
    try {
      result = Calls.make(() -> call.call(lease.endpoint()));
    } catch (Throwable failure) {
      report.accept(null, failure);
      throw failure;
    }
    report.accept(result, null);
    return result;
  }

  private Lease leaseUntried(@Nullable String key) {
    TriedEndpoints tried = CallContext.current().tried();
    if (tried == null) {
      return leaseAny(key);
    }
    Set<String> earlierIds = tried.isRepetition() ? tried.earlierIds(this) : Set.of();
    Lease lease = leaseAvoiding(key, earlierIds);
    if (!earlierIds.isEmpty()) {
      lease.markRetry();
    }
    tried.add(this, lease.endpoint().id());
    return lease;
  }

  private Lease leaseAny(@Nullable String key) {
    return key == null ? lease() : lease(key);
  }

  private Lease leaseAvoiding(@Nullable String key, Set<String> ids) {
    if (ids.isEmpty()) {
      return leaseAny(key);
    }
    Predicate<Endpoint> isUntried = endpoint -> !ids.contains(endpoint.id());
    try {
      return key == null ? lease(isUntried) : lease(hash(key), isUntried);
    } catch (NoEndpointException allTried) {
      return leaseAny(key);
    }
  }

  /**
   * Starts an asynchronous call to an endpoint. Its outcome counts as soon as it is known, and the
   * call counts as running until its stage completes, whatever the caller does with the future. To
   * have the stage cancelled when the caller gives up, wrap this call with {@link
   * io.ashlar.resilience.Call#cancellable}.
   *
   * @param call starts the call
   * @param <T> the type of the result
   * @return a future of the result; it fails with {@link NoEndpointException} if there is no
   *     endpoint
   */
  public <T extends @Nullable Object> CompletableFuture<T> callAsync(
      EndpointCall<? extends CompletionStage<T>, ?> call) {
    return start(null, call, result -> false);
  }

  /**
   * Starts a call as {@link #callAsync(EndpointCall)} does, for a client that returns its
   * {@linkplain Lease#closeWithErrorReply(Outcome) error replies} as results.
   *
   * @param call starts the call
   * @param isErrorReply returns true for a result such as an HTTP 404, which the caller still gets;
   *     if it throws, that is logged and counts as false
   * @param <T> the type of the result
   * @return a future of the result; it fails with {@link NoEndpointException} if there is no
   *     endpoint
   */
  public <T extends @Nullable Object> CompletableFuture<T> callAsync(
      EndpointCall<? extends CompletionStage<T>, ?> call, Predicate<? super T> isErrorReply) {
    return start(null, call, Objects.requireNonNull(isErrorReply, "isErrorReply"));
  }

  /**
   * Starts an asynchronous call for a key. The endpoint is chosen as in {@link #call(String,
   * EndpointCall)}, and the call is tracked as in {@link #callAsync(EndpointCall)}.
   *
   * @param key the key, for example a user's name
   * @param call starts the call
   * @param <T> the type of the result
   * @return a future of the result; it fails with {@link NoEndpointException} if there is no
   *     endpoint
   */
  public <T extends @Nullable Object> CompletableFuture<T> callAsync(
      String key, EndpointCall<? extends CompletionStage<T>, ?> call) {
    return start(Objects.requireNonNull(key, "key"), call, result -> false);
  }

  private <T extends @Nullable Object> CompletableFuture<T> start(
      @Nullable String key,
      EndpointCall<? extends CompletionStage<T>, ?> call,
      Predicate<? super T> isErrorReply) {
    Objects.requireNonNull(call, "call");
    Lease lease;
    try {
      lease = leaseUntried(key);
    } catch (RuntimeException rejection) {
      return CompletableFuture.failedFuture(rejection);
    }
    Observation.Report report = new CallReport<T>(lease, isErrorReply).begin();
    return GuardFuture.observing(Calls.<T>begin(() -> call.call(lease.endpoint())), report);
  }

  /**
   * Changes the policy while calls continue. Running calls, latencies and health remain known. If
   * the new policy throws, the old one stays.
   *
   * @param policy one of {@link Policies}, or your own
   */
  public void setPolicy(PolicyFactory policy) {
    cluster.setPolicy(Objects.requireNonNull(policy, "policy"));
  }

  /**
   * Changes the {@linkplain LoadBalancerBuilder#slowStart slow start}. Endpoints that have their
   * full share keep it.
   *
   * @param duration time until the full share, not negative; zero for none
   * @throws IllegalStateException if the balancer is closed
   */
  public void setSlowStart(Duration duration) {
    cluster.setSlowStart(LoadBalancerBuilder.slowStartNanos(duration));
  }

  /**
   * Changes the active health checks. An endpoint that has failed the previous checks stays
   * unhealthy until it passes a new probe.
   *
   * @param checks the probe and its schedule; null removes the checks and their results
   * @throws IllegalStateException if the balancer is closed
   */
  public void setChecks(@Nullable ActiveChecks checks) {
    cluster.setChecks(checks);
  }

  /**
   * Replaces the {@linkplain LoadBalancerBuilder#breaker circuit breakers} with new, closed ones.
   * Drains and failed probes stay in effect. Counts and ejections are reset, including the calls in
   * flight, so do not call this while you wait for a drain.
   *
   * @param options sets the options of each breaker; null for no breakers
   * @throws IllegalStateException if the balancer is closed
   */
  public void setBreaker(@Nullable UnaryOperator<CircuitBreakerBuilder> options) {
    cluster.setBreaker(options);
  }

  /**
   * Returns the name of the current policy.
   *
   * @return its {@link PolicyFactory#name}
   */
  public String policy() {
    return cluster.view().policy();
  }

  /** {@return whether the current policy chooses by the hash of a key, as a ring does} */
  public boolean hashesKeys() {
    return cluster.hashesKeys();
  }

  /**
   * Sends no new calls to an endpoint until {@link #undrain}. Running calls continue. The endpoint
   * is drained when its member has no more calls {@linkplain Member#inFlight() in flight}. The
   * drain belongs to the id, even if the endpoint's address changes. It is forgotten after the
   * endpoint has left the list and its calls have ended.
   *
   * @param id the endpoint's id
   * @throws IllegalArgumentException if there is no such endpoint
   */
  public void drain(String id) {
    cluster.drain(id, /* draining= */ true);
  }

  /**
   * Ends a {@link #drain}.
   *
   * @param id the endpoint's id
   * @throws IllegalArgumentException if there is no such endpoint
   */
  public void undrain(String id) {
    cluster.drain(id, /* draining= */ false);
  }

  /**
   * Picks an endpoint as {@link #pick(long)} does, and returns the reason. If the policy is
   * round-robin or randomized, the next call may go to another endpoint.
   *
   * @param hash the key's {@link #hash}
   * @return the choice, the reason and all candidates
   * @throws NoEndpointException if no endpoint can be picked
   */
  public PickExplanation explain(long hash) {
    RoutingSnapshot view = cluster.view();
    return PickExplanation.of(view, requirePicked(view.picker().pick(hash), view));
  }

  /** Returns how often an endpoint was ejected. */
  long ejections() {
    return cluster.healthTracker().ejections();
  }

  /** Notifies a listener of the members, now and after each change of the list. */
  void follow(MemberListener listener) {
    cluster.follow(listener);
  }

  /**
   * Ends the subscription to the source. Open leases can still be closed, but no new leases are
   * granted.
   */
  @Override
  public void close() {
    subscription.close();
    cluster.close();
  }
}
