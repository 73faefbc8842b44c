package io.ashlar.kv.coordinator;

import static io.ashlar.kv.coordinator.Positions.NONE;
import static io.ashlar.kv.coordinator.Positions.first;
import static io.ashlar.kv.coordinator.Positions.intersection;
import static io.ashlar.kv.coordinator.Positions.only;
import static io.ashlar.kv.coordinator.Positions.without;

import io.ashlar.kv.link.Neighbor;
import org.jspecify.annotations.Nullable;

/**
 * A round in which one current replica carries out the request. A write of this kind is not
 * idempotent, so it is sent again only after a rejection.
 */
class SingleReplicaRound extends Round {
  /** The replica that was asked last. It may have left the cluster when its response arrives. */
  private @Nullable Neighbor receiver;

  SingleReplicaRound(Start start) {
    super(start);
  }

  @Override
  boolean isEnough(int positions) {
    return intersection(positions, replicas.currentMask()) != NONE;
  }

  @Override
  void askMissing(MemberView.Health health, long now) {
    askCheapest(intersection(health.serving(), replicas.currentMask()), health);
  }

  @Override
  void onSent(Neighbor replica, int position) {
    super.onSent(replica, position);
    receiver = replica;
  }

  @Override
  int positionOf(Neighbor neighbor) {
    return isPinned() && neighbor.equals(receiver) ? first(open) : super.positionOf(neighbor);
  }

  @Override
  boolean isPinned() {
    return open != NONE;
  }

  @Override
  void tick(long now) {
    super.tick(now);
    if (!owner.hasEffect() && receiver != null && receiver.isSuspected()) {
      open = NONE; // A read can turn to the next replica.
    }
  }

  /**
   * Asks the {@link Proposer} of the key, which is its first live replica. A process that is still
   * connecting waits for that one, so as not to start a rival.
   */
  static final class ToProposer extends SingleReplicaRound {
    ToProposer(Start start) {
      super(start);
    }

    @Override
    void askMissing(MemberView.Health health, long now) {
      int live = members.isConnecting(now) ? replicas.allMask() : health.serving();
      int candidates = without(intersection(live, replicas.currentMask()), rejected);
      int trusted = without(candidates, health.suspected());
      if (candidates != NONE) {
        int proposer = first(trusted != NONE ? trusted : candidates);
        ask(intersection(only(proposer), health.serving()));
      }
    }
  }
}
