package io.ashlar.network.peer;

import io.ashlar.network.Cluster;
import io.ashlar.network.Connection;
import io.ashlar.network.ConnectionHandler;
import io.ashlar.network.Transport;
import io.ashlar.network.log.ThrottledLog;
import io.ashlar.network.peer.PeerStatus.Reason;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one connection with each member, and accepts or rejects handshakes. Confined to the event
 * loop, except where a field or method says otherwise.
 *
 * <p><b>Both sides dial.</b> A member that has moved to another address can therefore reconnect
 * without a change to the other members, and each side learns why the other one is unreachable. If
 * both dial at the same time, the connection from the member whose name sorts first is kept. If the
 * other member dials once more, that connection is accepted, because the first member may be
 * dialing an outdated address.
 *
 * <p><b>A handshake from another incarnation of a connected member</b> means that the member has
 * restarted, or that a second process uses its name. The new incarnation replaces the old one only
 * after that has fallen silent, so a stray process cannot evict a live member.
 */
final class Mesh implements Connector {
  /** The maximum number of unfinished handshakes. Beyond it, the oldest one is dropped. */
  private static final int MAX_HANDSHAKES = 256;

  private static final int MAX_CLIENTS = 1_024;
  private static final int MAX_LOG_LINES = 32;

  private final PeerSettings settings;
  private final Cluster cluster;
  private final String self;
  private final Transport transport;
  private final ScheduledExecutorService loop;
  private final long incarnation;

  /** Read by any thread. */
  private final SortedMap<String, Member> members = new ConcurrentSkipListMap<>();

  /**
   * All connections whose handshake is complete. Copied on write, because callbacks change it
   * during an iteration.
   */
  private List<Link> established = List.of();

  private final Set<Link> handshaking = new LinkedHashSet<>();
  private final List<Channel> channels = new ArrayList<>();
  private final Map<String, ClusterView> views = new TreeMap<>();

  /** The log for clients and unknown peers. Each member has its own. */
  private final ThrottledLog log;

  private int clients;

  /** Zero until the members have agreed on an id. */
  private long clusterId;

  /**
   * Numbers the hellos, so that a peer can tell the newer of two connections. Also names clients.
   */
  private long serial;

  private @Nullable Future<?> checks;
  private boolean closed;

  Mesh(PeerSettings settings, Transport transport) {
    this.settings = settings;
    this.cluster = settings.cluster();
    this.self = cluster.self();
    this.transport = transport;
    this.loop = transport.executor();
    this.incarnation = settings.random().nextLong();
    this.log = new ThrottledLog(self, MAX_LOG_LINES);
    cluster
        .members()
        .forEach((name, address) -> {
          if (!name.equals(self)) {
            members.put(name, new Member(self, name, address));
          }
        });
  }

  @Override
  public PeerId self() {
    return new PeerId(self, incarnation);
  }

  @Override
  public List<PeerStatus> status() {
    return members.values().stream().map(member -> member.status).toList();
  }

  @Override
  public void start() {
    long period = settings.timeout().toNanos() / Link.MAX_SILENT_CHECKS;
    checks = loop.scheduleWithFixedDelay(this::check, period, period, TimeUnit.NANOSECONDS);
    members.values().forEach(this::dial);
  }

  private void check() {
    log.check();
    established.forEach(Link::check);
    List.copyOf(handshaking).forEach(Link::check);
    for (Member member : members.values()) {
      member.log.check();
      if (member.attempt != null) {
        member.attempt.check();
      }
    }
  }

  // Members and channels

  void add(String name, InetSocketAddress address) {
    Member member = members.computeIfAbsent(name, added -> new Member(self, added, address));
    member.setAddress(address);
    member.resetBackoff();
    dial(member);
  }

  void remove(String name) {
    Member member = members.remove(name);
    if (member != null) {
      abandonAttempt(member);
      if (member.link != null) {
        member.link.reject(name + " is no longer a member");
      }
    }
  }

  @Override
  public void open(Channel channel) {
    channels.add(channel);
    established.forEach(link -> link.open(channel));
  }

  @Override
  public void close(Channel channel) {
    channels.remove(channel);
    established.forEach(link -> link.close(channel));
  }

  void advertise(String service, ClusterView view) {
    if (!view.equals(views.put(service, view))) {
      established.stream()
          .filter(link -> Objects.requireNonNull(link.peer).isClient())
          .forEach(link -> link.sendView(service, view));
    }
  }

  void setClusterId(long id) {
    clusterId = id;
    for (Link link : established) {
      link.sendClusterId(id);
      onClusterId(link);
    }
  }

  @Override
  public void flush() {
    for (int i = 0; i < established.size(); i++) {
      established.get(i).flush();
    }
  }

  // Connecting

  ConnectionHandler accept(Connection connection) {
    if (handshaking.size() >= MAX_HANDSHAKES) {
      handshaking.iterator().next().reset("is dropped: too many handshakes are in progress");
    }
    Link link = new Link(this, connection, null, settings.maxUnsentBytes());
    handshaking.add(link);
    if (closed) {
      loop.execute(link::shutDown);
    }
    return link;
  }

  private void dial(Member member) {
    if (!closed && members.get(member.name) == member) {
      member.dial(transport, this, member.name, settings.maxUnsentBytes());
    }
  }

  private static void abandonAttempt(Member member) {
    Link attempt = member.attempt;
    if (attempt != null) {
      member.attempt = null;
      attempt.defer();
    }
  }

  // Handshakes

  @Override
  public Hello helloTo(String peer) {
    return new Hello(
        cluster.name(), clusterId, self, peer, incarnation, ++serial, settings.timeout());
  }

  @Override
  public void onHello(Link link, Hello hello) {
    String rejection = rejectionOf(link, hello);
    Member member = members.get(hello.from());
    if (rejection != null) {
      link.reject(rejection);
    } else if (member == null) {
      PeerId client = new PeerId("#" + ++serial, hello.incarnation());
      clients++;
      establish(link, client, hello);
    } else if (link.dialled != null || tryAdmitInbound(link, hello, member)) {
      if (link.dialled == null) {
        abandonAttempt(member);
      }
      if (member.link != null) {
        member.link.reset(null);
      }
      member.attempt = null;
      member.link = link;
      member.setState(Reason.CONNECTED, PeerStatus.CONNECTED);
      member.log.info(member.status.toString());
      establish(link, new PeerId(member.name, hello.incarnation()), hello);
    }
  }

  /** Returns why a hello is rejected, in words that suit the logs of both sides, or null. */
  private @Nullable String rejectionOf(Link link, Hello hello) {
    String from = hello.from();
    if (!hello.cluster().equals(cluster.name())) {
      return from
          + " belongs to the cluster "
          + hello.cluster()
          + ", "
          + self
          + " to "
          + cluster.name();
    } else if (isOtherCluster(hello.clusterId())) {
      return otherClusterId(from, hello.clusterId());
    } else if (link.dialled != null && !from.equals(link.dialled)) {
      return from + " responds at the address of " + link.dialled;
    } else if (!hello.isFromClient() && !hello.to().equals(self)) {
      return from + " has dialled " + hello.to() + " and reached " + self;
    } else if (hello.isFromClient()) {
      return rejectionOfClient();
    } else if (from.equals(self)) {
      return "two nodes are named " + self;
    } else if (!members.containsKey(from)) {
      return from + " is not among the members that " + self + " knows";
    }
    return CertificateNames.rejectionOf(link.connection.tlsSession(), from);
  }

  private @Nullable String rejectionOfClient() {
    if (channels.stream().allMatch(channel -> channel.audience == Audience.MEMBERS)) {
      return FrameFormat.NO_CLIENTS;
    }
    return clients < MAX_CLIENTS ? null : self + " has " + MAX_CLIENTS + " clients already";
  }

  private boolean isOtherCluster(long id) {
    return id != 0 && clusterId != 0 && id != clusterId;
  }

  private String otherClusterId(String peer, long id) {
    return "%s has the cluster id %016x, %s has %016x: they belong to different clusters of the same name"
        .formatted(peer, id, self, clusterId);
  }

  @Override
  public void onClusterId(Link link) {
    if (isOtherCluster(link.clusterId)) {
      link.reject(otherClusterId(Objects.requireNonNull(link.peer).name(), link.clusterId));
    }
  }

  /**
   * Admits an inbound connection if it takes precedence over the member's current connection or
   * attempt. Otherwise rejects or defers it, and returns false.
   */
  private boolean tryAdmitInbound(Link link, Hello hello, Member member) {
    Link current = member.link;
    Link attempt = member.attempt;
    if (current == null) {
      // If both sides are dialing, only the connection from the lower name is kept, but only once.
      boolean crossed =
          attempt != null && attempt.connection.isOpen() && !attempt.hasDeferredInbound;
      if (attempt == null || !crossed || self.compareTo(member.name) > 0) {
        return true;
      }
      attempt.hasDeferredInbound = true;
    } else if (Objects.requireNonNull(current.peer).incarnation() == hello.incarnation()) {
      if (hello.serial() > current.serial) {
        return true; // The member has lost the connection, and this side has not noticed yet.
      }
    } else if (current.isSilent()) {
      return true; // The member has restarted.
    } else if (current.rivalIncarnation == hello.incarnation() && current.heardSinceRival) {
      link.reject("another process is running as " + member.name + ": stop one of them");
      return false;
    } else {
      // The old incarnation may be dead or alive. The rival's next hello finds out which.
      current.rivalIncarnation = hello.incarnation();
      current.heardSinceRival = false;
      current.sendHeartbeat(); // A restarted machine responds with a reset.
    }
    link.defer();
    return false;
  }

  private void establish(Link link, PeerId peer, Hello hello) {
    handshaking.remove(link);
    link.establish(peer, hello, audiencesOf(link, peer), peer.isClient());
    if (hello.timeout().compareTo(settings.timeout()) < 0) {
      link.sendHeartbeatsFor(hello.timeout());
    }
    established = Stream.concat(established.stream(), Stream.of(link)).toList();
    if (link.dialled == null) {
      link.sendHello(hello.from());
    } else if (clusterId != 0) {
      link.sendClusterId(clusterId); // It may have been set after the hello was sent.
    }
    if (peer.isClient()) {
      views.forEach(link::sendView);
    }
    channels.forEach(link::open);
  }

  private Set<Audience> audiencesOf(Link link, PeerId peer) {
    Set<Audience> audiences = EnumSet.of(Audience.CLIENTS);
    if (!peer.isClient()) {
      audiences.add(Audience.MEMBERS);
    }
    if (isAdministrator(link.connection)) {
      audiences.add(Audience.ADMINISTRATORS);
    }
    return audiences;
  }

  /**
   * Trusts loopback only if no administrators are listed, because any local application or tunnel
   * connects from there.
   */
  private boolean isAdministrator(Connection connection) {
    if (settings.administrators().isEmpty()) {
      InetAddress address = connection.remoteAddress().getAddress();
      return address != null && address.isLoopbackAddress();
    }
    return !Collections.disjoint(
        CertificateNames.of(connection.tlsSession()), settings.administrators());
  }

  // The end of connections

  @Override
  public void onEnd(Link link, @Nullable String cause) {
    handshaking.remove(link);
    if (link.peer != null) {
      established = established.stream().filter(other -> other != link).toList();
      clients -= link.peer.isClient() ? 1 : 0;
    }
    Member member = memberOf(link);
    if (member != null && (member.link == link || member.attempt == link)) {
      member.onEnd(link, cause);
      if (!closed) {
        member.retryLater(loop, settings.random(), () -> dial(member));
      }
    }
    boolean clientHasLeft = link.peer != null && link.peer.isClient() && !link.wasRejected();
    // The members of a healthy group do not start or stop at the same moment.
    boolean isBriefAbsence = member != null && link.wasEndedRemotely() && !member.isOverdue();
    if (cause != null && !closed && !clientHasLeft && !isBriefAbsence) {
      warn(link, cause, null);
    }
  }

  private @Nullable Member memberOf(Link link) {
    String name = link.peer == null ? link.dialled : link.peer.name();
    return name == null ? null : members.get(name);
  }

  @Override
  public void warn(Link link, String text, @Nullable Throwable failure) {
    Member member = memberOf(link);
    if (member != null) {
      member.log.warn(member.status.with(member.status.reason(), text).toString(), failure);
    } else {
      String host = link.connection.remoteAddress().getHostString();
      log.warn("the peer at " + host + " " + text, failure);
    }
  }

  @Override
  public void close() {
    closed = true;
    if (checks != null) {
      checks.cancel(false);
    }
    members.values().forEach(Mesh::abandonAttempt);
    established.forEach(Link::shutDown);
    List.copyOf(handshaking).forEach(Link::shutDown);
    closeChannels();
  }

  @Override
  public void closeChannels() {
    channels.forEach(channel -> channel.end(log));
  }
}
