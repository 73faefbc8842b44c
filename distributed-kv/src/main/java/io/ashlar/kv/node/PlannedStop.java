package io.ashlar.kv.node;

import static io.ashlar.kv.protocol.Message.NO_CALL;
import static io.ashlar.kv.protocol.Message.NO_NUMBER;

import io.ashlar.kv.coordinator.Coordinator;
import io.ashlar.kv.link.Links;
import io.ashlar.kv.link.Neighbor;
import io.ashlar.kv.protocol.Lane;
import io.ashlar.kv.protocol.Message;
import io.ashlar.kv.protocol.MessageType;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drains a node or a client before it closes, and acknowledges the stops of other nodes. Confined
 * to the event loop, except for {@link #drained}.
 *
 * <p>Most requests can be repeated at another replica, so they survive the end of a connection.
 * Conditional and sibling writes cannot: they begin at one node, and have an unknown outcome if it
 * disappears. A node therefore stops in three phases, and serves as a replica throughout:
 *
 * <ol>
 *   <li>It finishes the calls of its own application. They may need its proposer, so that keeps
 *       working. A client is done after this phase.
 *   <li>It finishes its proposals, and begins no new one. It sends a caller to the next replica
 *       only once it has no proposal for that key, because two proposers of one key cause unknown
 *       outcomes. For the same reason, it does not announce its stop yet.
 *   <li>It announces its stop. Each peer then begins no further write at this node, and
 *       acknowledges once it has the responses to its earlier ones.
 * </ol>
 */
final class PlannedStop {
  private static final Logger LOG = LoggerFactory.getLogger(PlannedStop.class);

  /**
   * How long a node waits for acknowledgements, and how much longer than its timeout the whole stop
   * may take. Only a peer that is frozen or cut off uses this up.
   */
  static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(2);

  private enum Phase {
    RUNNING,
    FINISHING_CALLS,
    FINISHING_PROPOSALS,
    AWAITING_PEERS,
    DRAINED
  }

  /** Completes when closing no longer fails a call, or when the time for draining is over. */
  final CompletableFuture<Boolean> drained = new CompletableFuture<>();

  private final KvSettings settings;
  private final Links links;
  private final Coordinator coordinator;

  /** The peers that have yet to acknowledge the stop of this node. */
  private final List<Neighbor> awaitedPeers = new ArrayList<>();

  /** The nodes whose stop this process has yet to acknowledge. */
  private final List<Neighbor> stoppingPeers = new ArrayList<>();

  private Phase phase = Phase.RUNNING;

  /** The time at which the current phase ends at the latest. */
  private long deadlineNanos;

  PlannedStop(KvSettings settings, Links links, Coordinator coordinator) {
    this.settings = settings;
    this.links = links;
    this.coordinator = coordinator;
  }

  /** Begins to drain. The application's new calls must already be rejected. */
  void begin() {
    phase = Phase.FINISHING_CALLS;
    deadlineNanos = settings.nanos() + settings.timeout().toNanos();
  }

  boolean isDraining() {
    return phase != Phase.RUNNING && phase != Phase.DRAINED;
  }

  /** Sends the acknowledgements that are due, and enters the next phases. Called in each turn. */
  void advance() {
    if (!stoppingPeers.isEmpty()) {
      acknowledgeStops();
    }
    if (phase == Phase.FINISHING_CALLS && (coordinator.admission.isIdle() || isOverdue())) {
      phase = Phase.FINISHING_PROPOSALS;
      deadlineNanos += GRACE_NANOS;
      coordinator.stopProposing();
    }
    if (phase == Phase.FINISHING_PROPOSALS && (!coordinator.isProposing() || isOverdue())) {
      announce();
    }
    if (phase == Phase.AWAITING_PEERS && (awaitedPeers.isEmpty() || isOverdue())) {
      finish();
    }
  }

  private boolean isOverdue() {
    return settings.nanos() - deadlineNanos >= 0;
  }

  private void announce() {
    phase = Phase.AWAITING_PEERS;
    long now = settings.nanos();
    deadlineNanos = now + Math.min(deadlineNanos - now, GRACE_NANOS);
    links.all().forEach(this::onConnected);
  }

  private void finish() {
    if (!awaitedPeers.isEmpty()) {
      LOG.warn(
          "{} closes although {} did not acknowledge its stop. Their writes in flight may have unknown outcomes",
          settings.name(),
          awaitedPeers.stream().map(peer -> peer.name).toList());
    }
    phase = Phase.DRAINED;
    drained.complete(true);
  }

  /** Sends the announcement to a peer, if this node has reached that phase. */
  void onConnected(Neighbor peer) {
    boolean isAnnounced = phase == Phase.AWAITING_PEERS || phase == Phase.DRAINED;
    if (isAnnounced && !peer.isSelf && !links.self().isClient()) {
      awaitedPeers.add(peer);
      send(peer, MessageType.STOP);
    }
  }

  void onAcknowledged(Neighbor peer) {
    awaitedPeers.remove(peer);
  }

  void onDisconnected(Neighbor peer) {
    awaitedPeers.remove(peer);
    stoppingPeers.remove(peer);
  }

  /** Handles the announcement of another node. */
  void onPeerStopping(Neighbor peer) {
    peer.markStopping();
    stoppingPeers.add(peer);
  }

  private void acknowledgeStops() {
    for (Neighbor peer : List.copyOf(stoppingPeers)) {
      if (!coordinator.dependsOn(peer)) {
        stoppingPeers.remove(peer);
        send(peer, MessageType.STOP_ACK);
      }
    }
  }

  private void send(Neighbor peer, MessageType type) {
    Message.write(
        links.to(peer, Lane.CONTROL, /* size= */ 0), type, NO_CALL, /* key= */ null, NO_NUMBER);
  }
}
