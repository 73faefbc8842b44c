package io.ashlar.kv.coordinator;

import io.ashlar.kv.ClockSkewException;
import io.ashlar.kv.KvException;
import io.ashlar.kv.OverloadedException;
import io.ashlar.kv.UnknownWriteOutcomeException;
import io.ashlar.kv.protocol.Messages;
import io.ashlar.kv.protocol.Rejection;
import io.ashlar.kv.protocol.WriteRequest;
import io.ashlar.kv.replica.Keyspace;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A write, coordinated by a replica of the key.
 *
 * <p>The replica creates the version, because it knows the earlier ones, and sends the cell to all
 * others. The write has succeeded when a quorum has it.
 *
 * <h2>Why the last write wins even if its clock is slow</h2>
 *
 * Timestamps alone lose data: a write that begins after another one was acknowledged can get a
 * smaller timestamp, because another node with a slower clock creates it. Hybrid clocks prevent
 * that only if the second node has heard of the first write. So a replica that holds a newer
 * version answers with its timestamp, and the coordinator repeats the write once, with a greater
 * one. If write quorums overlap (2 W > N), one of the responses comes from a replica that has the
 * earlier write. What is still lost then are writes that took place at the same time.
 *
 * <p>A replica that has lost its data may have lost the earlier write, too. It keeps the new cell,
 * which counts, but cannot tell whether there is a newer version before it has copied its data. So
 * the write also waits for other replicas, until one of each possible majority has answered.
 */
final class WriteOperation extends Operation {
  private static final Duration RETRY_AFTER = Duration.ofMillis(100);

  private final WriteRequest request;
  private byte[] cell = {};

  /** The replicas that have the cell, and that have rejected it. */
  private int acknowledged;

  private int rejected;

  /** The replicas that have answered whether there is a newer version. */
  private int informed;

  /** So many replicas include one of each majority; 0 if this write has no majority itself. */
  private final int overlap;

  /** Whether all responses so far are rejections by overloaded disks. */
  private boolean onlyOverload = true;

  /** The timestamp of the newest version that replicas prefer to this one. */
  private long newest;

  private boolean repeated;

  WriteOperation(Coordinator coordinator, Keyspace space, WriteRequest request) {
    super(coordinator, space, request.key, request.quorum);
    this.request = request;
    this.overlap = 2 * quorum > replicas() ? replicas() - replicas() / 2 : 0;
  }

  @Override
  public int size() {
    return request.size();
  }

  @Override
  void start() {
    int reachable = 0;
    for (int copy = 0; copy < replicas(); copy++) {
      reachable += counts(node(copy)) ? 1 : 0;
    }
    if (reachable < quorum) {
      fail(coordinator.notEnough(this, reachable));
    } else if (!space.spec.siblings() && coordinator.isSkewed(startNanos)) {
      fail(
          new ClockSkewException(
              coordinator.describe(this)
                  + ": nothing was written, because the time of day of "
                  + coordinator.neighbours.names.get(coordinator.neighbours.self)
                  + " differs too much from that of the others; correct the clock"));
    } else {
      try {
        send();
      } catch (KvException e) {
        fail(e);
      }
    }
  }

  /** Without the time of day of another replica, this node could not notice a wrong clock. */
  private boolean counts(int node) {
    return coordinator.neighbours.isReachable(node)
        && (space.spec.siblings() || coordinator.neighbours.hasSentTime(node));
  }

  private void send() {
    cell = coordinator.replica.create(space, request);
    for (int copy = 0; copy < replicas(); copy++) {
      if (node(copy) != coordinator.neighbours.self) {
        sendTo(copy);
      }
    }
    coordinator.out.store(coordinator.neighbours.self, number, key, cell);
  }

  private void sendTo(int copy) {
    if (coordinator.neighbours.isConnected(node(copy))) {
      coordinator.out.store(node(copy), number, key, cell);
    }
  }

  @Override
  void stored(int copy, long newer) {
    acknowledged |= bit(copy);
    onlyOverload = false;
    if (newer != Messages.UNKNOWN) {
      informed |= bit(copy);
      newest = Long.compareUnsigned(newer, newest) > 0 ? newer : newest;
    }
    if (Integer.bitCount(acknowledged) < quorum) {
      checkAnswered();
    } else if (Integer.bitCount(informed) >= overlap) {
      if (newest != 0 && !repeated) {
        overtake();
      } else {
        succeed(null);
      }
    }
  }

  /** Repeats the write with a greater timestamp. By now, all earlier versions are known. */
  private void overtake() {
    repeated = true;
    acknowledged = 0;
    rejected = 0;
    if (coordinator.isSkewed()) {
      fail(unknownOutcome("; a clock has jumped during the write: check the clocks"));
    } else if (coordinator.replica.observe(newest)) {
      coordinator.renumber(this);
      send();
    } else {
      // With a timestamp after that one, this node would write nothing that the others accept.
      fail(unknownOutcome("; one of them has a version from the future: check the clocks"));
    }
  }

  /** Asks replicas again that have the cell, and could not tell whether there is a newer one. */
  @Override
  public void hurry() {
    for (int copy = 0; copy < replicas(); copy++) {
      if ((acknowledged & ~informed & bit(copy)) != 0) {
        coordinator.out.fetch(node(copy), number, key, space.rules.digest(cell));
      }
    }
  }

  /** A replica has copied what it had lost. Its cell is this one, or a newer one. */
  @Override
  void fetched(int copy, boolean same, byte @Nullable [] newer) {
    stored(copy, newer == null ? 0 : space.rules.timestamp(newer));
  }

  @Override
  void rejected(int copy, Rejection reason) {
    rejected |= bit(copy);
    onlyOverload &= reason == Rejection.OVERLOADED;
    checkAnswered();
  }

  /** Fails if all replicas have answered, and too few of them have the cell. */
  private void checkAnswered() {
    boolean isDecided = (rejected | acknowledged) == bit(replicas()) - 1;
    if (isDecided && Integer.bitCount(acknowledged) < quorum) {
      // A rejected sibling may still have spread as a part of the next cell.
      boolean isWithoutEffect = onlyOverload && !space.spec.siblings();
      fail(isWithoutEffect ? overloaded() : unknownOutcome(lastRejection()));
    }
  }

  private OverloadedException overloaded() {
    return new OverloadedException(
        coordinator.neighbours.ownName(),
        RETRY_AFTER,
        coordinator.describe(this) + ": no replica can write to its disk now; nothing was written");
  }

  /** A node that was restarted may have lost the cell that it had acknowledged. */
  @Override
  void connected(int copy, boolean restarted) {
    onlyOverload = false; // A response may be lost.
    if (restarted) {
      acknowledged &= ~bit(copy);
    }
    if ((acknowledged & bit(copy)) == 0) {
      rejected &= ~bit(copy);
      sendTo(copy);
    }
  }

  @Override
  public KvException expired() {
    return unknownOutcome(" within " + coordinator.seconds(this) + " s" + lastRejection());
  }

  private String lastRejection() {
    Rejection last = rejection;
    return last == null ? "" : "; " + coordinator.neighbours.names.get(rejecter) + " " + last.text;
  }

  private KvException unknownOutcome(String reason) {
    int count = Integer.bitCount(acknowledged & informed);
    return new UnknownWriteOutcomeException(
        count,
        quorum,
        coordinator.describe(this)
            + ": "
            + count
            + " of "
            + quorum
            + " required replicas have acknowledged the write"
            + reason
            + ". It may exist and spread: read the key, or repeat the write");
  }

  @Override
  public OperationKind kind() {
    return OperationKind.WRITE;
  }
}
