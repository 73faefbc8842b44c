package io.ashlar.network.peer;

import io.ashlar.network.Addresses;
import io.ashlar.network.Cluster;
import io.ashlar.network.Listener;
import io.ashlar.network.TcpTransport;
import io.ashlar.network.Transport;
import io.ashlar.network.name.Names;
import io.ashlar.network.peer.PeerStatus.Reason;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The connections between this node and the other members of its {@link Cluster}.
 *
 * <pre>{@code
 * Peers peers = Peers.open(Cluster.of("ada", "ada=host1:7000", "bob=host2:7000"));
 * Channel chat = peers.register("chat", Audience.MEMBERS, (peer, message) -> show(peer, message));
 * peers.executor().execute(() -> {
 *   peers.send("bob", chat, UTF_8.encode("hello"));
 *   peers.flush();
 * });
 * }</pre>
 *
 * <p>There is one connection with each member, shared by all {@linkplain Channel channels}. Its
 * handshake checks the cluster, both names, the protocol version and, with TLS, that the
 * certificate belongs to the name. Frames have checksums. Heartbeats expose a dead connection,
 * which is opened again after a jittered backoff of at most a second. Each attempt asks the JVM for
 * the host's address, which may come from its DNS cache. The cause of each failure appears in the
 * {@link #status} and, at a limited rate, in the log.
 *
 * <p><b>Delivery.</b> Messages arrive in order and without gaps for as long as the connection
 * lasts. Nothing is kept for a peer that is not connected: the protocol on the channel retransmits
 * what it needs. Without TLS, names are not authenticated.
 *
 * <p><b>Threads.</b> {@link #send}, {@link #sendBulk}, {@link #flush} and {@link #unsentBytes} are
 * confined to the {@linkplain #executor event loop}, in which all handlers run. Other methods are
 * thread-safe. Changes take effect in the order of the calls, in a later task of the event loop. If
 * a handler blocks the event loop for the timeout, the log shows its stack.
 */
public final class Peers implements AutoCloseable {
  private static final int MAX_CHANNELS = 32;

  private final Cluster cluster;
  private final Transport transport;
  private final boolean ownsTransport;
  private final Connector connector;
  private final Watchdog watchdog;
  private final List<Listener> listeners;
  private final Map<String, Channel> channels = new ConcurrentHashMap<>();
  private final AtomicInteger channelIds = new AtomicInteger();
  private final AtomicBoolean closed = new AtomicBoolean();

  Peers(PeerSettings settings, Transport transport, boolean ownsTransport) {
    this.cluster = settings.cluster();
    this.transport = transport;
    this.ownsTransport = ownsTransport;
    this.connector =
        cluster.isClient() ? new ClusterClient(settings, transport) : new Mesh(settings, transport);
    this.listeners = connector instanceof Mesh mesh ? listen(transport, cluster, mesh) : List.of();
    this.watchdog = new Watchdog(cluster.self(), transport.executor(), settings.timeout());
    // Other transports may run in virtual time.
    if (transport instanceof TcpTransport) {
      watchdog.start(() -> {
        closed.set(true);
        connector.closeChannels();
      });
    }
    transport.executor().execute(connector::start);
  }

  /**
   * Listens and begins to connect, with the default options.
   *
   * @param cluster the members and this node
   * @return the peers, which must be closed
   * @throws UncheckedIOException if the port is in use, or the certificates cannot be used
   */
  public static Peers open(Cluster cluster) {
    return builder(cluster).build();
  }

  /**
   * Returns a builder.
   *
   * @param cluster the members and this node
   * @return a builder whose options all have defaults
   */
  public static PeersBuilder builder(Cluster cluster) {
    return new PeersBuilder(Objects.requireNonNull(cluster, "cluster"));
  }

  /** {@return the cluster as it was given, without later changes of its members} */
  public Cluster cluster() {
    return cluster;
  }

  /** {@return the name and the incarnation of this node} */
  public PeerId self() {
    return connector.self();
  }

  /** {@return the transport, which has one thread} */
  public Transport transport() {
    return transport;
  }

  /** {@return the event loop, which must not be blocked} */
  public ScheduledExecutorService executor() {
    return transport.executor();
  }

  /**
   * Adds a member, or changes the address for the next connection with it. The member must add this
   * node, too.
   *
   * @param name the member's name, which must differ from this node's name
   * @param address for example from {@link Addresses#parse}
   */
  public void add(String name, InetSocketAddress address) {
    if (Names.require("name", name).equals(cluster.self())) {
      throw new IllegalArgumentException("name=" + name + " is the name of this node");
    }
    Objects.requireNonNull(address, "address");
    changeMesh(mesh -> mesh.add(name, address));
  }

  /**
   * Disconnects a member, and rejects it from now on.
   *
   * @param name need not be a member
   */
  public void remove(String name) {
    Objects.requireNonNull(name, "name");
    changeMesh(mesh -> mesh.remove(name));
  }

  /**
   * Sets the id that distinguishes this cluster from an earlier one of the same name. A new cluster
   * has none until its members agree on one. Peers with another id are rejected, even if they are
   * already connected; peers without an id are admitted.
   *
   * @param id not 0
   */
  public void setClusterId(long id) {
    if (id == 0) {
      throw new IllegalArgumentException("id=0, which is reserved for an unknown cluster id");
    }
    changeMesh(mesh -> mesh.setClusterId(id));
  }

  /**
   * Tells clients that {@linkplain PeersBuilder#discover discover} a service which cluster this
   * member belongs to. Call it before you register the service's channels, and after each change.
   *
   * @param service the name of the service; several can share these peers
   * @param view the cluster as this member knows it
   * @throws IllegalStateException if this is a client
   */
  public void advertise(String service, ClusterView view) {
    Mesh mesh = mesh();
    Names.require("service", service);
    Objects.requireNonNull(view, "view");
    tryExecute(() -> mesh.advertise(service, view));
  }

  /**
   * {@return why this client uses no cluster: its seeds disagree, or its cluster was replaced}
   * Calls should fail meanwhile. Always empty for a member.
   */
  public Optional<String> conflict() {
    return Optional.ofNullable(
        connector instanceof ClusterClient client ? client.conflict() : null);
  }

  /**
   * Opens a channel. It connects with each peer that has a channel of the same name.
   *
   * @param name the name of the protocol
   * @param audience the peers that may use the channel
   * @param handler admits peers and receives their messages
   * @return the channel, for {@link #send}
   * @throws IllegalStateException if the name is in use, or if 32 channels are open
   */
  public Channel register(String name, Audience audience, PeerHandler handler) {
    Channel channel =
        new Channel(
            Names.require("name", name),
            channelIds.incrementAndGet(),
            Objects.requireNonNull(audience, "audience"),
            Objects.requireNonNull(handler, "handler"),
            this::unregister);
    if (channels.size() >= MAX_CHANNELS) {
      throw new IllegalStateException(this + " has " + MAX_CHANNELS + " channels already");
    } else if (channels.putIfAbsent(name, channel) != null) {
      throw new IllegalStateException(this + " has a channel named " + name + " already");
    }
    execute(() -> connector.open(channel));
    return channel;
  }

  private void unregister(Channel channel) {
    tryExecute(() -> connector.close(channel));
    channels.remove(channel.name);
  }

  /**
   * Sends a message, at the latest with the next {@link #flush}. Never blocks: a peer for which
   * more than {@linkplain PeersBuilder#maxUnsentBytes the limit} is queued is disconnected.
   *
   * @param peer the name of a member, or of a connected client
   * @param channel a channel of these peers
   * @param message its parts, which are copied and left unchanged. At most 64 MiB, or 1 MiB from a
   *     client
   * @return false if the message was dropped because the peer is not connected on this channel
   * @throws IllegalArgumentException if the message is too long
   */
  public boolean send(String peer, Channel channel, ByteBuffer... message) {
    Session session = sessionOf(peer, channel);
    return session != null && session.send(message);
  }

  /**
   * Sends a message as {@link #send} does, but lets other messages of the channel overtake it. Use
   * this for transfers that must not delay heartbeats. Bulk messages keep their order among
   * themselves.
   *
   * @param peer the name of a member, or of a connected client
   * @param channel a channel of these peers
   * @param message as for {@link #send}
   * @return false if the message was dropped because the peer is not connected on this channel
   */
  public boolean sendBulk(String peer, Channel channel, ByteBuffer... message) {
    Session session = sessionOf(peer, channel);
    return session != null && session.sendBulk(message);
  }

  /**
   * Begins to send all messages, as fast as their peers read. Call it once after a batch of
   * messages.
   */
  public void flush() {
    requireLoop();
    connector.flush();
  }

  /**
   * Returns how far a peer is behind, for senders that can slow down.
   *
   * @param peer the name of a member, or of a connected client
   * @param channel a channel of these peers
   * @return the bytes of all channels that are queued for the peer; 0 if it is not connected
   */
  public long unsentBytes(String peer, Channel channel) {
    Session session = sessionOf(peer, channel);
    return session == null ? 0 : session.unsentBytes();
  }

  private @Nullable Session sessionOf(String peer, Channel channel) {
    requireLoop();
    return channel.isClosed() ? null : channel.sessions.get(peer);
  }

  private void requireLoop() {
    if (!transport.isTransportThread()) {
      throw new IllegalStateException(
          "called by " + Thread.currentThread().getName() + ": use a task of Peers.executor()");
    }
  }

  /** {@return the state of the connection with each other member, sorted by name} */
  public List<PeerStatus> status() {
    List<PeerStatus> members = connector.status();
    if (!watchdog.isBlocked()) {
      return members;
    }
    String state = "is not served: the event loop of " + cluster.self() + " is blocked";
    return members.stream().map(member -> member.with(Reason.DISCONNECTED, state)).toList();
  }

  /**
   * Returns the state of a channel with each other member.
   *
   * @param channel a channel of these peers
   * @return sorted by name
   */
  public List<PeerStatus> status(Channel channel) {
    Channel.State absent =
        new Channel.State(Reason.PENDING, "has not opened the channel " + channel.name);
    return status().stream()
        .map(link -> {
          Channel.State state = channel.states.getOrDefault(link.name(), absent);
          return link.isConnected() ? link.with(state.reason(), state.text()) : link;
        })
        .toList();
  }

  /**
   * {@return a human-readable description, with one line for this node and one for each other
   * member}
   */
  public String describe() {
    StringBuilder text = new StringBuilder(cluster.self() + " of the cluster " + cluster.name());
    if (closed.get()) {
      return text + " is closed";
    } else if (!listeners.isEmpty()) {
      text.append(
          listeners.stream()
              .map(listener -> Addresses.format(listener.address()))
              .collect(Collectors.joining(" and ", " listens at ", "")));
    }
    status().forEach(member -> text.append("\n  ").append(member));
    return text.toString();
  }

  private Mesh mesh() {
    if (connector instanceof Mesh mesh) {
      return mesh;
    }
    throw new IllegalStateException(
        this + " is a client, which learns its members from the cluster");
  }

  private void changeMesh(Consumer<Mesh> change) {
    Mesh mesh = mesh();
    execute(() -> change.accept(mesh));
  }

  private void execute(Runnable task) {
    if (closed.get() || !tryExecute(task)) {
      throw new IllegalStateException(this + " is closed");
    }
  }

  private boolean tryExecute(Runnable task) {
    try {
      executor().execute(task);
      return true;
    } catch (RejectedExecutionException e) {
      return false; // The transport was closed, and its connections with it.
    }
  }

  /**
   * Closes the port and all connections. Messages that are still {@linkplain #unsentBytes queued}
   * are dropped. The handlers of open channels see their peers disconnect, and then get {@link
   * PeerHandler#onClosed}. A transport that was given to the builder stays open. Takes a few
   * seconds at most: if a handler blocks the event loop, the port is released only when that
   * handler returns. Idempotent.
   */
  @Override
  public void close() {
    if (closed.getAndSet(true)) {
      return;
    }
    listeners.forEach(Listener::close);
    boolean reachesLoop = tryExecute(connector::close);
    if (ownsTransport) {
      transport.close();
    }
    if (reachesLoop) {
      watchdog.stop(); // Otherwise it has yet to notify the handlers.
    }
  }

  @Override
  public String toString() {
    return "Peers[" + cluster.self() + " of " + cluster.name() + "]";
  }

  private static List<Listener> listen(Transport transport, Cluster cluster, Mesh mesh) {
    List<Listener> opened = new ArrayList<>();
    try {
      for (InetSocketAddress address : cluster.listenAddresses()) {
        opened.add(transport.listen(address, mesh::accept));
      }
      return List.copyOf(opened);
    } catch (UncheckedIOException e) {
      opened.forEach(Listener::close);
      // Native transports throw no BindException, and that type also stands for other mistakes.
      if (!String.valueOf(e.getMessage()).contains("in use")) {
        throw e;
      }
      throw new UncheckedIOException(
          e.getMessage()
              + ". If two nodes in this process were given the same Cluster, let them share one Peers: pass Peers.open(cluster) to both builders",
          e.getCause());
    }
  }
}
