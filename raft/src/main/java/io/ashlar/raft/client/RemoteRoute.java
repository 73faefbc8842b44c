package io.ashlar.raft.client;

import static io.ashlar.raft.protocol.Membership.NO_CLUSTER_ID;

import io.ashlar.network.peer.Audience;
import io.ashlar.network.peer.Channel;
import io.ashlar.network.peer.PeerHandler;
import io.ashlar.network.peer.PeerId;
import io.ashlar.network.peer.PeerStatus;
import io.ashlar.network.peer.Peers;
import io.ashlar.raft.wire.Announcement;
import io.ashlar.raft.wire.EngineMessage;
import io.ashlar.raft.wire.MessageFormat;
import io.ashlar.raft.wire.Reply;
import io.ashlar.raft.wire.Request;
import io.ashlar.raft.wire.Response;
import io.ashlar.resilience.concurrent.Blocking;
import io.ashlar.resilience.concurrent.CallbackExecutor;
import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The connections of a client outside the group.
 *
 * <p>Its {@link Peers} connect to the members of one group. Members announce their leader, and
 * requests go to the leader of the newest term. If the client cannot reach it, they go to a member
 * that can, which forwards them. Administrative requests go to any member that admits this client
 * as an administrator.
 *
 * <p>Confined to the event loop, except where {@link Route} says otherwise.
 */
public final class RemoteRoute implements Route {
  /**
   * No request is sent while this many bytes are queued, because a connection is closed if its send
   * queue grows much larger.
   */
  private static final long MAX_UNSENT_BYTES = 1 << 20;

  private static final long CLOSE_MILLIS = 2_000;

  private final Peers peers;
  private final CallbackExecutor callbacks;
  private final Caller caller;
  private final Channel channel;
  private final Future<?> checks;
  private final PendingRequests outstanding = new PendingRequests(/* firstNumber= */ 0);
  private final AtomicBoolean isDue = new AtomicBoolean();
  private final CompletableFuture<Boolean> drained = new CompletableFuture<>();
  private final AtomicBoolean closing = new AtomicBoolean();

  /** The last announcement of each connected member. Read by any thread. */
  private final SortedMap<String, Announcement> views = new ConcurrentSkipListMap<>();

  /** Opened by the first administrative request, because most clients have no permission. */
  private @Nullable Channel adminChannel;

  private final Set<String> adminConnections = new LinkedHashSet<>();

  /** The member that gets the requests, or empty. */
  private String target = "";

  /**
   * The id of the group, or {@code NO_CLUSTER_ID}. It changes only if the client follows a
   * replacement. Read by any thread.
   */
  private volatile long clusterId;

  /** Connects to the members, over peers that this route owns. */
  public RemoteRoute(
      Peers peers, LongSupplier ticker, @Nullable Executor executor, long timeoutNanos) {
    String name = "the client of " + peers.cluster().name();
    this.peers = peers;
    this.callbacks = new CallbackExecutor(peers.cluster().name() + "-client", executor);
    this.caller =
        new Caller(
            new Caller.Settings(
                name, peers.executor(), ticker, callbacks, timeoutNanos, Request.MAX_CLIENT_BYTES),
            this,
            this::describe);
    this.channel =
        peers.register(
            Announcement.CLIENT_CHANNEL, Audience.CLIENTS, new Handler(/* isAdmin= */ false));
    this.checks =
        peers
            .executor()
            .scheduleWithFixedDelay(
                this::check,
                CallbackExecutor.CHECK_MILLIS,
                CallbackExecutor.CHECK_MILLIS,
                TimeUnit.MILLISECONDS);
  }

  /** Returns the caller that uses this route. */
  public Caller caller() {
    return caller;
  }

  private void check() {
    callbacks.check();
    caller.sweep();
    peers.conflict().ifPresent(conflict -> caller.failAll(conflict + ". " + describe()));
    pump();
  }

  private void pump() {
    isDue.set(false);
    caller.pump();
    peers.flush();
    if (closing.get() && !caller.hasOpenCommands()) {
      end();
    }
  }

  private void end() {
    checks.cancel(false);
    caller.close(caller.settings().name() + " is closed");
    drained.complete(true);
  }

  @Override
  public boolean tryPrepare(Request.Kind kind) {
    if (target.isEmpty()) {
      return false;
    } else if (kind.isAdministrative() && adminTarget().isEmpty()) {
      openAdminChannel();
      return isDenied(); // If so, send() rejects the request instead of letting it time out.
    }
    return peers.unsentBytes(target, channel) < MAX_UNSENT_BYTES;
  }

  private void openAdminChannel() {
    if (adminChannel == null) {
      adminChannel =
          peers.register(
              Announcement.ADMIN_CHANNEL, Audience.CLIENTS, new Handler(/* isAdmin= */ true));
    }
  }

  private boolean isDenied() {
    return peers.status(Objects.requireNonNull(adminChannel)).stream()
        .filter(link -> views.containsKey(link.name()))
        .allMatch(link -> link.reason() == PeerStatus.Reason.NOT_AN_ADMINISTRATOR);
  }

  /**
   * Returns the member that receives administrative requests, if any. It prefers the oldest
   * connection, so that a backup stays with the member that has its snapshot.
   */
  private Optional<String> adminTarget() {
    return adminConnections.stream()
        .filter(name -> {
          Announcement view = views.get(name);
          return view != null && !view.leader().isEmpty();
        })
        .findFirst();
  }

  @Override
  public void send(Request.Kind kind, byte[] bytes, Consumer<Reply> onReply) {
    Channel used = kind.isAdministrative() ? Objects.requireNonNull(adminChannel) : channel;
    if (kind.isAdministrative() && adminTarget().isEmpty()) {
      String reason =
          "the members permit administration only with a listed certificate, or over loopback if they have no list";
      caller.schedule(
          () -> onReply.accept(Reply.of(Reply.Status.REJECTED, reason)), /* nanos= */ 0);
    } else {
      String member = kind.isAdministrative() ? adminTarget().orElseThrow() : target;
      peers.send(
          member, used, ByteBuffer.wrap(outstanding.add(member, kind, bytes, onReply).toBytes()));
    }
  }

  /**
   * After a failed backup, moves the serving member to the end of the preference order, because its
   * disk may be full or hanging.
   */
  @Override
  public void failed(Request.Kind kind) {
    if (kind == Request.Kind.BACKUP) {
      caller.schedule(
          () -> adminTarget().filter(adminConnections::remove).ifPresent(adminConnections::add),
          /* nanos= */ 0);
    }
  }

  @Override
  public void wake() {
    if (!isDue.getAndSet(true)) {
      try {
        peers.executor().execute(this::pump);
      } catch (RejectedExecutionException e) {
        // The handler closes the caller.
      }
    }
  }

  @Override
  public boolean mustNotBlock() {
    return peers.transport().isTransportThread();
  }

  @Override
  public String describe() {
    StringBuilder text = new StringBuilder(caller.settings().name());
    text.append(clusterId == NO_CLUSTER_ID ? "" : ", cluster id %016x".formatted(clusterId));
    for (PeerStatus link : peers.status(channel)) {
      Announcement view = views.get(link.name());
      text.append("\n  ").append(link).append(view == null ? "" : ": " + view.summary());
    }
    return peers.status(channel).stream()
            .noneMatch(link -> link.reason() == PeerStatus.Reason.SERVES_NO_CLIENTS)
        ? text.toString()
        : text + "\n  A member that is not just starting needs RaftNodeBuilder.serveClients()";
  }

  @Override
  public Optional<String> conflict() {
    return peers.conflict();
  }

  private void chooseTarget() {
    String best = "";
    long bestRank = -1; // below every real rank
    for (Map.Entry<String, Announcement> view : views.entrySet()) {
      String leader = view.getValue().leader();
      // Prefers the newest term, and within a term the leader itself.
      long rank = 2 * view.getValue().term() + (leader.equals(view.getKey()) ? 1 : 0);
      if (!leader.isEmpty() && rank > bestRank) {
        best = view.getKey();
        bestRank = rank;
      }
    }
    if (!best.equals(target)) {
      target = best;
      outstanding.abandon(peer -> true, "the leader has changed");
    }
    Announcement chosen = views.get(target);
    long id = chosen == null ? NO_CLUSTER_ID : chosen.clusterId();
    if (id != NO_CLUSTER_ID && id != clusterId) {
      if (clusterId != NO_CLUSTER_ID) {
        caller.beginGeneration();
      }
      clusterId = id;
    }
    wake();
  }

  /** Waits a moment for open commands, and disconnects. Called by any thread. */
  public void close() {
    caller.beginClosing();
    if (!closing.getAndSet(true)) {
      wake();
      if (mustNotBlock()
          || !Blocking.join(
              drained.completeOnTimeout(false, CLOSE_MILLIS, TimeUnit.MILLISECONDS))) {
        caller.schedule(this::end, /* nanos= */ 0);
      }
      peers.close();
    }
  }

  private final class Handler implements PeerHandler {
    private final boolean isAdmin;

    Handler(boolean isAdmin) {
      this.isAdmin = isAdmin;
    }

    @Override
    public void onConnected(PeerId peer) {
      if (isAdmin) {
        adminConnections.add(peer.name());
        wake();
      }
    }

    @Override
    public void onMessage(PeerId peer, ByteBuffer bytes) {
      EngineMessage message = MessageFormat.decodeOther(bytes);
      if (message instanceof Response response) {
        outstanding.complete(peer.name(), response);
      } else if (message instanceof Announcement view && !drained.isDone()) {
        views.put(peer.name(), view);

        chooseTarget();
      }
    }

    @Override
    public void onReadComplete() {
      wake();
    }

    @Override
    public void onDisconnected(PeerId peer) {
      if (isAdmin) {
        adminConnections.remove(peer.name());
      } else {
        views.remove(peer.name());
      }
      outstanding.abandon(peer.name()::equals, "the connection to " + peer.name() + " was lost");
      chooseTarget();
    }

    @Override
    public void onClosed() {
      end();
    }
  }
}
