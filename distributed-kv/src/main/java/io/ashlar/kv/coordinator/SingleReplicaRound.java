package io.ashlar.kv.coordinator;

import static io.ashlar.kv.coordinator.Positions.NONE;
import static io.ashlar.kv.coordinator.Positions.first;
import static io.ashlar.kv.coordinator.Positions.intersection;
import static io.ashlar.kv.coordinator.Positions.only;
import static io.ashlar.kv.coordinator.Positions.union;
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
    askCheapest(candidatesAmong(health.serving(), health), health);
  }

  /** Leaves out the nodes that are stopping, because they may close before they respond. */
  final int candidatesAmong(int live, MemberView.Health health) {
    return without(intersection(live, replicas.currentMask()), health.stopping());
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
  @Nullable Neighbor pinnedTo() {
    return open != NONE ? receiver : null;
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
   * connecting to that replica waits for it, so as not to start a rival.
   */
  static final class ToProposer extends SingleReplicaRound {
    ToProposer(Start start) {
      super(start);
    }

    @Override
    void askMissing(MemberView.Health health, long now) {
      int expected =
          intersection(members.beingDialed(replicas, now), members.listedAsServing(replicas));
      int live = union(health.serving(), expected);
      int candidates = without(candidatesAmong(live, health), rejected);
      int trusted = without(candidates, health.suspected());
      if (candidates != NONE) {
        int proposer = first(trusted != NONE ? trusted : candidates);
        ask(intersection(only(proposer), health.serving()));
      }
    }
  }
}
