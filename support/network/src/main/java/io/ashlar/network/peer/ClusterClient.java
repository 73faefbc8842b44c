package io.ashlar.network.peer;

import io.ashlar.network.Addresses;
import io.ashlar.network.Cluster;
import io.ashlar.network.Transport;
import io.ashlar.network.log.ThrottledLog;
import io.ashlar.network.peer.PeerStatus.Reason;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The connections of a client. It finds its cluster in four steps:
 *
 * <ol>
 *   <li>It dials its seeds. Each node responds with its name and its {@link ClusterView}.
 *   <li>When all seeds have responded or failed, it pins their cluster id. If they disagree, it
 *       pins nothing and reports a conflict.
 *   <li>It opens its channels on one connection with each node of that id. Other nodes never see a
 *       request.
 *   <li>It dials the advertised address of each member that no seed has led to, and follows later
 *       views.
 * </ol>
 *
 * <p>Seeds are dialed for the client's whole life, so it finds a cluster whose members have all
 * moved.
 *
 * <p><b>Outdated names.</b> A member's host name can lead to its former address for a while, and
 * another node may have taken that address. The client then looks the name up again for as long as
 * the member is missing. It closes and redials a link that it does not use. A link that has become
 * the route to another member may carry calls, so it is <i>detached</i> from its address instead:
 * it stays open, and the address is dialed a second time. The views tell which member an address
 * stands for. A client that discovers no service has only the labels of its seeds.
 *
 * <p>Confined to the event loop, except where a field says otherwise.
 */
final class ClusterClient implements Connector {
  private static final int MAX_LOG_LINES = 32;

  /** How long a silent seed can delay the start: about 0.75 seconds with the default timeout. */
  private static final int SEED_GRACE_CHECKS = 3;

  /**
   * A client that lacks a member redials its unused links after this many checks, so that the name
   * server or a load balancer can lead to another node.
   */
  private static final int REDIAL_CHECKS = 8;

  /** The view of every node for a client that discovers no service. */
  private static final ClusterView ANY_CLUSTER = new ClusterView(-1, 0, Map.of());

  /** One address, and the node that has responded there. */
  private static final class Endpoint {
    final String address;
    final Member dialer;
    final boolean isSeed;

    /** The name of the last node that has responded, or else the expected one. */
    String name;

    /** The view on the current connection, or null. */
    @Nullable ClusterView view;

    /**
     * The cluster id that was last seen here. It outlasts a deliberate redial, but not a failure.
     */
    long clusterId;

    /** Whether a node has responded, or an attempt has failed. */
    boolean isSettled;

    /** Whether the channels are open on its connection. */
    boolean isActive;

    Endpoint(String address, Member dialer, boolean isSeed) {
      this.address = address;
      this.dialer = dialer;
      this.isSeed = isSeed;
      this.name = dialer.name;
    }
  }

  private final PeerSettings settings;
  private final Cluster cluster;
  private final Transport transport;
  private final PeerId self;
  private final ThrottledLog log;
  private final List<Channel> channels = new ArrayList<>();

  /** By address, with the seeds first. */
  private final Map<String, Endpoint> endpoints = new LinkedHashMap<>();

  /** The active endpoints that have given up their address. Each ends with its link. */
  private final List<Endpoint> detached = new ArrayList<>();

  /** The links that carry the channels. Copied on write, because callbacks change the list. */
  private List<Link> active = List.of();

  private ClusterView newest = ClusterView.NONE;
  private long pinnedId;
  private int checks;
  private int checksSinceFirstView;
  private @Nullable Future<?> timer;
  private boolean closed;

  // The following are read by any thread.

  private volatile @Nullable String conflict;
  private volatile List<PeerStatus> status = List.of();

  ClusterClient(PeerSettings settings, Transport transport) {
    this.settings = settings;
    this.cluster = settings.cluster();
    this.transport = transport;
    this.self = new PeerId(cluster.self(), settings.random().nextLong());
    this.log = new ThrottledLog(cluster.self(), MAX_LOG_LINES);
    this.pinnedId = settings.service().isEmpty() ? ANY_CLUSTER.clusterId() : cluster.expectedId();
    cluster
        .members()
        .forEach((label, seed) -> {
          String address = Addresses.format(seed);
          Member dialer = new Member(cluster.self(), label, seed);
          endpoints.put(address, new Endpoint(address, dialer, /* isSeed= */ true));
        });
    publishStatus();
  }

  @Override
  public PeerId self() {
    return self;
  }

  @Override
  public List<PeerStatus> status() {
    return status;
  }

  @Nullable String conflict() {
    return conflict;
  }

  @Override
  public void start() {
    long period = settings.timeout().toNanos() / Link.MAX_SILENT_CHECKS;
    timer =
        transport
            .executor()
            .scheduleWithFixedDelay(this::check, period, period, TimeUnit.NANOSECONDS);
    List.copyOf(endpoints.keySet()).forEach(this::dial);
  }

  private void check() {
    log.check();
    allEndpoints().forEach(endpoint -> endpoint.dialer.log.check());
    links().forEach(Link::check);
    checksSinceFirstView =
        seedIds().isEmpty() ? 0 : Math.min(SEED_GRACE_CHECKS, checksSinceFirstView + 1);
    reconcile();
    if (++checks % REDIAL_CHECKS == 0 && mayLackAMember()) {
      links().stream()
          .filter(link -> link.wasStable() && !active.contains(link))
          .forEach(Link::defer);
    }
  }

  /** Without a list of members, any unused link may stand for a node that is missing. */
  private boolean mayLackAMember() {
    return newest.members().isEmpty()
        || newest.members().keySet().stream().anyMatch(name -> routeTo(name) == null);
  }

  private Stream<Endpoint> allEndpoints() {
    return Stream.concat(endpoints.values().stream(), detached.stream());
  }

  private List<Link> links() {
    return allEndpoints()
        .flatMap(endpoint -> Stream.of(endpoint.dialer.link, endpoint.dialer.attempt))
        .filter(Objects::nonNull)
        .toList();
  }

  private void dial(String address) {
    Endpoint endpoint = endpoints.get(address);
    if (!closed && endpoint != null) {
      endpoint.dialer.dial(transport, this, address, settings.maxUnsentBytes());
    }
  }

  // Choosing the cluster and the connections

  private void reconcile() {
    if (closed) {
      return;
    }
    chooseCluster();
    List.copyOf(endpoints.values()).forEach(this::activate);
    followMembers();
    publishStatus();
  }

  private List<Long> seedIds() {
    return endpoints.values().stream()
        .filter(endpoint -> endpoint.isSeed && endpoint.clusterId != 0)
        .map(endpoint -> endpoint.clusterId)
        .toList();
  }

  private boolean isOwn(Endpoint endpoint) {
    return pinnedId != 0 && endpoint.clusterId == pinnedId;
  }

  private boolean hasHeardSeeds() {
    return checksSinceFirstView == SEED_GRACE_CHECKS
        || endpoints.values().stream().allMatch(endpoint -> endpoint.isSettled);
  }

  private void chooseCluster() {
    List<Long> ids = seedIds();

    boolean needsChoice =
        pinnedId == 0
            ? !ids.isEmpty()
            : 2 * ids.size() > cluster.members().size() && allEndpoints().noneMatch(this::isOwn);
    if (!hasHeardSeeds() || !needsChoice) {
      conflict = null;
    } else if (Set.copyOf(ids).size() > 1) {
      reportConflict(
          "the seeds belong to different clusters. Stop the stray node, or choose a cluster with Cluster.withExpectedId");
    } else if (pinnedId == 0 || cluster.followsReplacement()) {
      pin(ids.get(0));
    } else {
      reportConflict(
          "the client belongs to the cluster id %016x, but its seeds have %016x. If the cluster was replaced on purpose, create a new client, or use Cluster.withFollowReplacement"
              .formatted(pinnedId, ids.get(0)));
    }
  }

  private void reportConflict(String text) {
    conflict = text;
    log.warn(text, null);
  }

  private void pin(long id) {
    if (pinnedId != 0) {
      log.warn(
          "follows the cluster id %016x, which has replaced %016x. Earlier data may be gone"
              .formatted(id, pinnedId),
          null);
    }
    pinnedId = id;
    newest = ClusterView.NONE;
    conflict = null;
  }

  private @Nullable Endpoint routeTo(String name) {
    return allEndpoints()
        .filter(endpoint -> endpoint.isActive && endpoint.name.equals(name))
        .findAny()
        .orElse(null);
  }

  /** Opens the channels on a connection with a member that has no other route. */
  private void activate(Endpoint endpoint) {
    Link link = endpoint.dialer.link;
    if (link != null
        && endpoint.view != null
        && isOwn(endpoint)
        && routeTo(endpoint.name) == null) {
      endpoint.isActive = true;
      active = Stream.concat(active.stream(), Stream.of(link)).toList();
      channels.forEach(link::open);
    }
  }

  /**
   * Dials the members that have no route yet, and drops the addresses that no view lists any more.
   */
  private void followMembers() {
    if (!hasHeardSeeds() && newest.members().isEmpty()) {
      return; // A seed may be the better route, such as loopback for an administrator.
    }
    List<ClusterView> views = new ArrayList<>();
    for (Endpoint endpoint : allEndpoints().toList()) {
      if (endpoint.view != null && isOwn(endpoint)) {
        views.add(endpoint.view);
        newest = endpoint.view.version() >= newest.version() ? endpoint.view : newest;
      }
    }
    views.add(newest);
    for (Endpoint endpoint : List.copyOf(endpoints.values())) {
      if (endpoint.isActive && missingMemberAt(endpoint) != null) {
        detach(endpoint);
      }
    }
    Map<String, String> wanted = new TreeMap<>();
    views.forEach(view ->
        view.members()
            .forEach((name, address) -> {
              Endpoint route = routeTo(name);
              if (route == null || route.equals(endpoints.get(address))) {
                wanted.put(address, name);
              }
            }));

    List<Link> links = links();
    for (Endpoint endpoint : List.copyOf(endpoints.values())) {
      if (!endpoint.isSeed && !wanted.containsKey(endpoint.address)) {
        drop(endpoint);
      }
    }
    links.stream().filter(link -> endpointOf(link) == null).forEach(Link::defer);
    wanted.forEach((address, name) -> {
      if (!endpoints.containsKey(address)) {
        Member dialer = new Member(cluster.self(), name, Addresses.parse(address));
        endpoints.put(address, new Endpoint(address, dialer, /* isSeed= */ false));
        dial(address);
      }
    });
  }

  /** Stops dialing an address. Its link stays if it has become the route to another member. */
  private void drop(Endpoint endpoint) {
    endpoints.remove(endpoint.address);
    boolean hasLedElsewhere = !endpoint.name.equals(endpoint.dialer.name);
    if (endpoint.isActive && hasLedElsewhere && newest.members().containsKey(endpoint.name)) {
      detached.add(endpoint);
    }
  }

  /** Returns the member that an endpoint's address stands for, if that member has no route. */
  private @Nullable String missingMemberAt(Endpoint endpoint) {
    if (newest.members().isEmpty()) {
      // Only the labels of the seeds are known. They are names if a node has responded with one.
      String label = endpoint.dialer.name;
      return cluster.members().containsKey(endpoint.name) && routeTo(label) == null ? label : null;
    }
    return newest.members().entrySet().stream()
        .filter(member -> member.getValue().equals(endpoint.address))
        .map(Map.Entry::getKey)
        .filter(name -> routeTo(name) == null)
        .findFirst()
        .orElse(null);
  }

  /** Moves an endpoint's active link to an endpoint of its own, and dials the address again. */
  private void detach(Endpoint endpoint) {
    Member dialer = new Member(cluster.self(), endpoint.name, endpoint.dialer.status.address());
    dialer.link = endpoint.dialer.link;
    Endpoint route = new Endpoint(endpoint.address, dialer, /* isSeed= */ false);
    route.view = endpoint.view;
    route.clusterId = endpoint.clusterId;
    route.isActive = true;
    detached.add(route);

    endpoint.dialer.link = null;
    endpoint.view = null;
    endpoint.isActive = false;
    dial(endpoint.address);
  }

  private void publishStatus() {
    status =
        allEndpoints()
            .filter(endpoint -> endpoint.isActive || routeTo(nameOf(endpoint)) == null)
            .map(this::statusOf)
            .sorted(Comparator.comparing(PeerStatus::name))
            .toList();
  }

  /** Returns the member under whose name the status lists an endpoint. */
  private String nameOf(Endpoint endpoint) {
    String missing = endpoint.isActive ? null : missingMemberAt(endpoint);
    return missing == null ? endpoint.name : missing;
  }

  private PeerStatus statusOf(Endpoint endpoint) {
    PeerStatus dialled = endpoint.dialer.status;
    PeerStatus named =
        new PeerStatus(nameOf(endpoint), dialled.address(), dialled.reason(), dialled.state());
    if (endpoint.isActive) {
      return named.with(Reason.CONNECTED, PeerStatus.CONNECTED);
    } else if (endpoint.clusterId != 0 && !isOwn(endpoint)) {
      return named.with(
          Reason.REJECTED,
          "is not used: it has the cluster id %016x".formatted(endpoint.clusterId));
    } else if (endpoint.clusterId != 0 && !named.name().equals(endpoint.name)) {
      return named.with(Reason.REJECTED, "is missing: its address has led to " + endpoint.name);
    }
    return named;
  }

  // Events of the links

  private @Nullable Endpoint endpointOf(Link link) {
    return allEndpoints()
        .filter(endpoint -> endpoint.dialer.link == link || endpoint.dialer.attempt == link)
        .findAny()
        .orElse(null);
  }

  @Override
  public Hello helloTo(String address) {
    return new Hello(cluster.name(), 0, self.name(), "", self.incarnation(), 0, settings.timeout());
  }

  @Override
  public void onHello(Link link, Hello hello) {
    Endpoint endpoint = endpointOf(link);
    String rejection = CertificateNames.rejectionOf(link.connection.tlsSession(), hello.from());
    if (endpoint == null || rejection != null) {
      link.reject(Objects.requireNonNullElse(rejection, "the client no longer needs this address"));
      return;
    }
    endpoint.name = hello.from();
    endpoint.dialer.attempt = null;
    endpoint.dialer.link = link;
    endpoint.dialer.setState(
        Reason.PENDING,
        "belongs to no " + settings.service() + " cluster yet, or does not serve its clients");
    link.establish(
        new PeerId(hello.from(), hello.incarnation()), hello, EnumSet.allOf(Audience.class), true);
    if (hello.timeout().compareTo(settings.timeout()) < 0) {
      link.sendHeartbeatsFor(hello.timeout());
    }
    if (settings.service().isEmpty()) {
      onView(link, "", ANY_CLUSTER);
    }
  }

  @Override
  public void onView(Link link, String service, ClusterView view) {
    Endpoint endpoint = endpointOf(link);
    if (endpoint == null || !service.equals(settings.service())) {
      return;
    } else if (endpoint.isActive && view.clusterId() != pinnedId) {
      link.reset("has left the cluster of this client");
      return;
    }
    endpoint.view = view;
    endpoint.clusterId = view.clusterId();
    endpoint.isSettled = true;
    reconcile();
  }

  @Override
  public void onEnd(Link link, @Nullable String cause) {
    active = active.stream().filter(other -> other != link).toList();
    Endpoint endpoint = endpointOf(link);
    if (endpoint == null || closed) {
      return;
    }
    if (cause != null) {
      warn(link, cause, null);
      endpoint.clusterId = 0;
    }
    endpoint.view = null;
    endpoint.isActive = false;
    endpoint.isSettled = true;
    endpoint.dialer.onEnd(link, cause);
    if (!detached.remove(endpoint)) {
      endpoint.dialer.retryLater(
          transport.executor(), settings.random(), () -> dial(endpoint.address));
    }
    // Another route to the node is opened at the next check, after the handlers have seen this one
    // end.
    publishStatus();
  }

  @Override
  public void warn(Link link, String text, @Nullable Throwable failure) {
    Endpoint endpoint = endpointOf(link);
    if (endpoint != null) {
      endpoint.dialer.log.warn(endpoint.name + " (" + link.dialled + ") " + text, failure);
    }
  }

  @Override
  public void flush() {
    for (int i = 0; i < active.size(); i++) {
      active.get(i).flush();
    }
  }

  @Override
  public void open(Channel channel) {
    channels.add(channel);
    active.forEach(link -> link.open(channel));
  }

  @Override
  public void close(Channel channel) {
    channels.remove(channel);
    active.forEach(link -> link.close(channel));
  }

  @Override
  public void close() {
    closed = true;
    if (timer != null) {
      timer.cancel(false);
    }
    links().forEach(Link::shutDown);
    status = List.of();
    closeChannels();
  }

  @Override
  public void closeChannels() {
    channels.forEach(channel -> channel.end(log));
  }
}
