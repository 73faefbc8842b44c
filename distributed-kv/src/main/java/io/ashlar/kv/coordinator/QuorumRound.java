package io.ashlar.kv.coordinator;

import static io.ashlar.kv.coordinator.Positions.NONE;

import io.ashlar.kv.protocol.Rejection;
import java.util.concurrent.TimeUnit;

/**
 * A round that needs the responses of a quorum. Its request is idempotent, so it is sent again
 * whenever a response seems lost.
 */
abstract class QuorumRound extends Round {
  /**
   * The time after which unanswered requests are sent again. A request can be lost even on an
   * intact connection, because a replica drops requests while its disk is far behind.
   */
  private static final long RESEND_NANOS = TimeUnit.SECONDS.toNanos(1);

  long sentNanos;

  private QuorumRound(Start start) {
    super(start);
    sentNanos = start.nanos();
  }

  @Override
  boolean isEnough(int positions) {
    return replicas.isQuorum(positions, quorum);
  }

  @Override
  void tick(long now) {
    super.tick(now);
    if (now - sentNanos > RESEND_NANOS) {
      sentNanos = now;
      open = NONE;
    }
  }

  /** Asks as few replicas as possible, and the others only if those are slow (hedging). */
  static final class Query extends QuorumRound {
    private static final long HEDGE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private boolean isHedged;

    Query(Start start) {
      super(start);
    }

    @Override
    void askMissing(MemberView.Health health, long now) {
      askCheapest(health.serving(), health);
    }

    @Override
    boolean needsMore() {
      return isHedged || super.needsMore();
    }

    @Override
    void tick(long now) {
      isHedged |= now - sentNanos > HEDGE_NANOS;
      super.tick(now);
    }
  }

  /** Asks all replicas, even those that are catching up, so that none falls further behind. */
  static final class Update extends QuorumRound {
    /**
     * Creates a round in which the replicas that hold the cell already count as having responded.
     */
    Update(Start start, int holders) {
      super(start);
      responded = holders;
    }

    @Override
    void askMissing(MemberView.Health health, long now) {
      ask(health.reachable());
    }

    @Override
    boolean needsMore() {
      return true;
    }

    @Override
    boolean mayHaveStored(Rejection reason) {
      return reason == Rejection.CATCHING_UP;
    }
  }
}
