package io.ashlar.kv.coordinator;

import io.ashlar.kv.ClockSkewException;
import io.ashlar.kv.KvException;
import io.ashlar.kv.NotEnoughReplicasException;
import io.ashlar.kv.OverloadedException;
import io.ashlar.kv.UnknownOutcomeException;
import io.ashlar.kv.link.Neighbor;
import io.ashlar.kv.protocol.KeyLayout;
import io.ashlar.kv.protocol.Lane;
import io.ashlar.kv.protocol.Message;
import io.ashlar.kv.protocol.MessageType;
import io.ashlar.kv.protocol.Rejection;
import io.ashlar.kv.protocol.Swap;
import io.ashlar.kv.topology.Model;
import io.ashlar.kv.topology.ReplicaSet;
import io.ashlar.network.bytes.ByteOutput;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A call that consists of rounds. A round sends one request to replicas of a partition, and ends
 * when a quorum has responded in one epoch. Requests are idempotent, so a round retries them after
 * transient rejections and lost connections.
 *
 * @param <T> the type of its result
 */
abstract class QuorumOperation<T extends @Nullable Object> extends Operation<T> {
  /** After this time a query also asks the replicas that it has spared. */
  private static final long HEDGE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private static final long MIN_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
  private static final long MAX_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  /** A replica drops requests while its disk is far behind. */
  private static final long RESEND_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final Duration RETRY_AFTER = Duration.ofMillis(100);

  /** Which replicas a round asks. */
  enum Round {
    /** Asks as few replicas as possible. */
    QUERY,

    /** Asks all replicas. */
    UPDATE,

    /** Asks one current replica, and sends no write twice without a rejection in between. */
    ONCE
  }

  @SuppressWarnings("NullAway.Init") // set by begin, as the next fields are
  Binding.Bound bound;

  @SuppressWarnings("NullAway.Init")
  ReplicaSet replicas;

  @SuppressWarnings("NullAway.Init")
  byte[] key;

  Round round = Round.QUERY;

  /** Sets of replicas. A request is open if it was sent and has no response yet. */
  int answered;

  int open;
  private int paused;
  private int rejected;

  /** The size of a quorum, or 0 for a majority. */
  private int quorum;

  /** The replica that was asked last. It may have left the cluster when its response arrives. */
  private @Nullable Neighbor lastAsked;

  private boolean hasBegun;
  private boolean isHedged;
  private long roundNanos;
  private long retryNanos;
  private long pauseNanos;

  /** How many requests may have changed a replica. */
  int effects;

  @Nullable Rejection rejection;
  String rejecter = "";

  QuorumOperation(Coordinator coordinator, Binding binding) {
    super(coordinator, binding);
  }

  /** Returns the stored key, or the prefix of the shard. */
  abstract byte[] keyIn(Binding.Bound definition);

  /** Starts the first round, or the present one again. */
  abstract void resume();

  /** Writes the round's request. */
  abstract void send(Neighbor replica);

  /** Handles a successful response. */
  abstract void accept(int position, Message response);

  abstract void onQuorum();

  @Override
  final void begin(Binding.Bound next) {
    if (!hasBegun || next.topology().clusterId() != bound.topology().clusterId()) {
      key = keyIn(next);
    }
    hasBegun = true;
    bound = next;
    if (round != Round.ONCE || open == 0) {
      replicas = next.table().get(KeyLayout.partition(key));
      resume();
    }
  }

  @Override
  final boolean hasBegun() {
    return hasBegun;
  }

  /** Starts a round in the present epoch, in which some replicas may count as answered already. */
  final void startRound(Round next, int requested, int known) {
    replicas = bound.table().get(KeyLayout.partition(key));
    round = next;
    quorum = requested;
    answered = known;
    open = 0;
    paused = 0;
    rejected = 0;
    isHedged = false;
    roundNanos = coordinator.now;
    pauseNanos = MIN_PAUSE_NANOS;
    retryNanos = roundNanos + pauseNanos;
    coordinator.renumber(this);
    pump();
  }

  final ByteOutput to(Neighbor replica, int size) {
    return coordinator.links.to(replica, Lane.of(bound.bucket().storage()), key.length + size);
  }

  /** Returns a requested quorum, raised to a majority in a linearizable bucket. */
  final int atLeastMajority(int requested) {
    return bound.bucket().model().isLinearizable() && requested <= replicas.required(0)
        ? 0
        : requested;
  }

  /** Prepares the requests once a quorum is available. Returns false if the call has failed. */
  boolean maySend() {
    return true;
  }

  /**
   * Returns whether the call will start again, so that a round without a quorum does not end it.
   */
  boolean canRecover() {
    return false;
  }

  private boolean isQuorum(int set) {
    return switch (round) {
      case QUERY, UPDATE -> replicas.isQuorum(set, quorum);
      case ONCE -> (set & replicas.currentMask()) != 0;
    };
  }

  /** Returns the quorum that must be available before the first request is sent. */
  int precondition() {
    return quorum;
  }

  private boolean isAvailable(int set) {
    return kind() == OperationKind.WRITE ? replicas.isQuorum(set, precondition()) : isQuorum(set);
  }

  /** Sends the requests that are missing. */
  private void pump() {
    int reachable = 0;
    int serving = 0;
    int suspected = 0;
    int local = 0;
    int addressed = 0;
    for (int position = 0; position < replicas.size(); position++) {
      int member = replicas.member(position);
      Neighbor replica = coordinator.neighbor(member);
      if (replica != null && replica.isReachable()) {
        int bit = 1 << position;
        reachable |= bit;
        serving |= coordinator.isServing(member) ? bit : 0;
        suspected |= replica.isSuspected() ? bit : 0;
        local |= replica.isSelf ? bit : 0;
        addressed |= replica.hasBatches() ? bit : 0;
      }
    }
    if (effects == 0 && !isAvailable(serving | answered)) {
      // Nothing is sent that cannot succeed, so the failure leaves no doubt.
      if (!isAvailable(reachable | answered) && !coordinator.isStarting()) {
        abort("");
      }
    } else if (!maySend()) {
      return;
    } else if (round == Round.UPDATE) {
      ask(reachable);
    } else if (isForwarding()) {
      int live = (coordinator.isConnecting() ? -1 : serving) & replicas.currentMask() & ~rejected;
      ask(serving & Integer.lowestOneBit((live & ~suspected) == 0 ? live : live & ~suspected));
    } else {
      ask(serving & local & ~suspected);
      ask(serving & addressed & ~suspected);
      ask(serving & ~suspected);
      ask(serving);
    }
  }

  /**
   * Returns whether the call is with the {@link Proposer} of its key, which is the first live
   * replica. A process that is still connecting waits for that one, so as not to start a rival.
   */
  private boolean isForwarding() {
    return round == Round.ONCE && bound.bucket().model() == Model.CONDITIONAL;
  }

  /** Sends a call to its proposer. */
  final void propose(Neighbor proposer, Swap swap) {
    byte[] body = swap.encode();
    ByteOutput batch = coordinator.links.to(proposer, Lane.COORDINATOR, key.length + body.length);
    Message.write(batch, MessageType.PROPOSE, number, key, 0, body);
  }

  private void ask(int candidates) {
    int left =
        candidates
            & ~(answered | open | paused | rejected)
            & (round == Round.ONCE ? replicas.currentMask() : -1);
    for (;
        left != 0 && (round == Round.UPDATE || isHedged || !isQuorum(answered | open));
        left &= left - 1) {
      int position = Integer.numberOfTrailingZeros(left);
      Neighbor replica = Objects.requireNonNull(coordinator.neighbor(replicas.member(position)));
      if (!coordinator.links.isCongested(replica)) {
        if (onlyConfirmsEpoch(position)) {
          Message.probe(to(replica, 0), number, key, 0);
        } else {
          send(replica);
        }
        lastAsked = replica;
        open |= 1 << position;
        effects += hasEffect() ? 1 : 0;
      }
    }
  }

  /**
   * Returns whether a replica only confirms the epoch, because the partition is still moving to it.
   * A majority of the former replicas can miss the switch, and would then serve outdated data.
   */
  private boolean onlyConfirmsEpoch(int position) {
    return round == Round.QUERY && (replicas.currentMask() & 1 << position) == 0;
  }

  /** Returns whether the requests of this round can make a write visible. */
  boolean hasEffect() {
    return round != Round.QUERY && kind() == OperationKind.WRITE;
  }

  private int positionOf(Neighbor neighbor) {
    if (round == Round.ONCE && open != 0 && neighbor.equals(lastAsked)) {
      return Integer.numberOfTrailingZeros(open);
    }
    for (int position = 0; position < replicas.size(); position++) {
      if (neighbor.equals(coordinator.neighbor(replicas.member(position)))) {
        return position;
      }
    }
    return -1;
  }

  @Override
  final void onResponse(Neighbor from, Message response) {
    int position = positionOf(from);
    if (position < 0 || (answered & 1 << position) != 0) {
      return;
    }
    open &= ~(1 << position);
    if (response.type == MessageType.REJECTED) {
      onRejection(from, position, response);
      return;
    }
    if (!onlyConfirmsEpoch(position)) {
      accept(position, response);
    }
    answered |= 1 << position;
    if (isDone()) {
      return;
    } else if (isQuorum(answered)) {
      coordinator.endStartup();
      onQuorum();
    } else {
      failIfHopeless();
    }
  }

  private void onRejection(Neighbor from, int position, Message response) {
    Rejection reason = response.rejection();
    if (rejection == null || rejection.isTransient || !reason.isTransient) {
      rejection = reason;
      boolean isRelayed = isForwarding() && response.culprit() != 0;
      rejecter = isRelayed ? bound.topology().nameOf(response.culprit()) : from.name;
    }
    if (hasEffect()
        && reason != Rejection.UNDECIDED
        && (round == Round.ONCE || reason != Rejection.CATCHING_UP)) {
      effects--;
    }
    if (isForwarding() && !reason.isTransient && reason != Rejection.NO_QUORUM) {
      abort("");
      return;
    }
    if (reason.isTransient) {
      paused |= 1 << position;
    } else {
      rejected |= 1 << position;
    }
    if (reason == Rejection.BELOW_FLOOR || reason == Rejection.PREEMPTED) {
      onOutdated(response.counter());
    } else if (reason == Rejection.DISK_FULL) {
      onDiskFull();
    }
    if (isDone()) {
      return;
    } else if (round == Round.ONCE
        && open == 0
        && !replicas.current().equals(bound.table().get(KeyLayout.partition(key)).current())) {
      resume(); // The partition has moved while the request was open.
    } else if (!failIfHopeless()) {
      pump();
    }
  }

  /** A replica has rejected a tag as too old, and would accept one above a counter. */
  void onOutdated(long counter) {}

  /** A replica has no room for the cell on its disk. */
  void onDiskFull() {}

  private boolean failIfHopeless() {
    boolean isHopeless =
        rejected != 0 && open == 0 && !canRecover() && !isQuorum(replicas.allMask() & ~rejected);
    if (isHopeless) {
      abort("");
    }
    return isHopeless;
  }

  @Override
  final void onDisconnected(Neighbor neighbor) {
    int position = positionOf(neighbor);
    if (position >= 0 && (open & 1 << position) != 0) {
      open &= ~(1 << position);
      if (round == Round.ONCE && hasEffect()) {
        abort(" before the connection with " + neighbor.name + " ended");
      }
    }
  }

  @Override
  void tick(long now) {
    if (now - retryNanos >= 0) {
      paused = 0;
      pauseNanos = Math.min(2 * pauseNanos, MAX_PAUSE_NANOS);
      retryNanos = now + pauseNanos;
    }
    if (round != Round.ONCE) {
      isHedged |= now - roundNanos > HEDGE_NANOS;
      if (now - roundNanos > RESEND_NANOS) {
        roundNanos = now;
        open = 0;
      }
    } else if (!hasEffect() && lastAsked != null && lastAsked.isSuspected()) {
      open = 0; // A read can turn to the next proposer.
    }
    pump();
  }

  @Override
  final void abort(String circumstance) {
    int required =
        round == Round.ONCE ? replicas.required(precondition()) : replicas.required(quorum);
    int count = Integer.bitCount(answered & replicas.currentMask());
    String subject =
        (kind() == OperationKind.WRITE ? "a write to " : "a read of ") + binding.request.name();
    String reason = rejection == null ? "" : "; " + rejecter + " " + rejection.text;
    if (replicas.isMoving()) {
      reason += "; the partition is moving, so it also needs a quorum of its future replicas";
    }
    if (effects > 0) {
      fail(
          new UnknownOutcomeException(
              count,
              required,
              "%s: %d of %d required replicas have acknowledged it%s: %s%s. It may exist and spread: read the key, or write it again"
                  .formatted(
                      subject,
                      count,
                      required,
                      circumstance,
                      coordinator.describe(replicas),
                      reason)));
    } else if (rejection == Rejection.FULL
        || rejection == Rejection.DISK_FULL
        || rejection == Rejection.BUSY) {
      fail(new OverloadedException(rejecter, RETRY_AFTER, subject + " had no effect" + reason));
    } else if (rejection == Rejection.TOO_LARGE
        || rejection == Rejection.INVALID_CONTEXT
        || rejection == Rejection.UNREADABLE) {
      fail(new KvException(subject + " had no effect" + reason));
    } else if (rejection == Rejection.BELOW_FLOOR
        && bound.bucket().model() == Model.LAST_WRITE_WINS) {
      fail(
          new ClockSkewException(
              subject
                  + " had no effect, because its timestamp is too old"
                  + reason
                  + ". Check the clocks, and write again"));
    } else {
      boolean hasAsked = (answered | open | paused | rejected) != 0;
      int needed = hasAsked ? required : replicas.required(precondition());
      int available = hasAsked ? count : coordinator.available(replicas);
      fail(
          new NotEnoughReplicasException(
              needed,
              available,
              "%s needs %d replicas, and %d %s%s: %s%s. It had no effect: retry later"
                  .formatted(
                      subject,
                      needed,
                      available,
                      hasAsked ? "have responded" : "are available",
                      circumstance,
                      coordinator.describe(replicas),
                      reason)));
    }
  }
}
