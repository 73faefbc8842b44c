package io.ashlar.kv.coordinator;

import static io.ashlar.kv.coordinator.Positions.NONE;
import static io.ashlar.kv.coordinator.Positions.first;
import static io.ashlar.kv.coordinator.Positions.intersection;
import static io.ashlar.kv.coordinator.Positions.only;
import static io.ashlar.kv.coordinator.Positions.union;
import static io.ashlar.kv.coordinator.Positions.without;

import io.ashlar.kv.link.Neighbor;
import io.ashlar.kv.protocol.Rejection;
import io.ashlar.kv.topology.ReplicaSet;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One request of a call, and its state at each replica of the partition.
 *
 * <p>A request is <i>open</i> from the moment it is sent until the replica has <i>responded</i>. A
 * replica that rejects it for a transient reason is <i>paused</i>, and asked again after a backoff.
 * Otherwise the replica has <i>rejected</i> it for the rest of the round. These four sets are
 * {@link Positions}. Subclasses decide whom to ask, and whether a request may be sent twice.
 */
abstract class Round {
  private static final long MIN_BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
  private static final long MAX_BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  /** The call to which a round belongs. */
  interface Owner {
    /** Sends the request, and returns false if the connection is congested. */
    boolean trySend(Neighbor replica, int position);

    /** Returns whether the request can make a write visible. */
    boolean hasEffect();
  }

  /** The parameters of a round. The quorum is a size, or {@link ReplicaSet#MAJORITY}. */
  record Start(Owner owner, MemberView members, ReplicaSet replicas, int quorum, long nanos) {}

  final Owner owner;
  final MemberView members;
  final ReplicaSet replicas;
  final int quorum;

  int open;
  int responded;
  int rejected;
  private int paused;

  private long backoffNanos = MIN_BACKOFF_NANOS;
  private long retryNanos;

  Round(Start start) {
    owner = start.owner;
    members = start.members;
    replicas = start.replicas;
    quorum = start.quorum;
    retryNanos = start.nanos + backoffNanos;
  }

  /** Returns whether the responses of these replicas would complete the round. */
  abstract boolean isEnough(int positions);

  /** Sends the requests that are missing. */
  abstract void askMissing(MemberView.Health health, long now);

  /** Returns whether the open requests could not complete the round. */
  boolean needsMore() {
    return !isEnough(union(responded, open));
  }

  /** Asks those candidates that have not been asked, in order, while the round needs more. */
  final void ask(int candidates) {
    int left = without(candidates, asked());
    while (left != NONE && needsMore()) {
      int position = first(left);
      Neighbor replica = Objects.requireNonNull(members.neighbor(replicas.member(position)));
      if (owner.trySend(replica, position)) {
        onSent(replica, position);
      }
      left = without(left, only(position));
    }
  }

  /**
   * Asks candidates in the order of their cost: this node itself, then the replicas to which this
   * turn sends a batch anyway, then the other replicas, and the suspected ones last.
   */
  final void askCheapest(int candidates, MemberView.Health health) {
    int trusted = without(candidates, health.suspected());
    ask(intersection(trusted, health.local()));
    ask(intersection(trusted, health.addressed()));
    ask(trusted);
    ask(candidates);
  }

  final int asked() {
    return union(union(open, responded), union(paused, rejected));
  }

  /** Returns the position of a replica, or -1 for any other neighbor. */
  int positionOf(Neighbor neighbor) {
    for (int position = 0; position < replicas.size(); position++) {
      if (neighbor.equals(members.neighbor(replicas.member(position)))) {
        return position;
      }
    }
    return -1;
  }

  void onSent(Neighbor replica, int position) {
    open = union(open, only(position));
  }

  final void onResponse(int position) {
    forget(position);
    responded = union(responded, only(position));
  }

  final void onRejection(int position, Rejection reason) {
    forget(position);
    if (reason.isTransient) {
      paused = union(paused, only(position));
    } else {
      rejected = union(rejected, only(position));
    }
  }

  /** Stops waiting for a response, so that the replica can be asked again. */
  final void forget(int position) {
    open = without(open, only(position));
  }

  void tick(long now) {
    if (now - retryNanos >= 0) {
      paused = NONE;
      backoffNanos = Math.min(2 * backoffNanos, MAX_BACKOFF_NANOS);
      retryNanos = now + backoffNanos;
    }
  }

  /** Returns whether so many replicas have rejected the request that the round cannot complete. */
  final boolean isHopeless() {
    return rejected != NONE && open == NONE && !isEnough(without(replicas.allMask(), rejected));
  }

  /** Returns whether a request is open that must not be replaced by a second one. */
  final boolean isPinned() {
    return pinnedTo() != null;
  }

  /** Returns the receiver of the request that {@linkplain #isPinned pins} the round, or null. */
  @Nullable Neighbor pinnedTo() {
    return null;
  }

  /** Returns whether a replica may have stored a write although it has rejected it. */
  boolean mayHaveStored(Rejection reason) {
    return reason == Rejection.UNDECIDED;
  }
}
