package io.ashlar.kv.coordinator;

import io.ashlar.kv.link.Neighbor;
import io.ashlar.kv.protocol.Message;
import io.ashlar.kv.protocol.Swap;
import io.ashlar.kv.topology.BucketDefinition;
import io.ashlar.kv.version.Cell;
import org.jspecify.annotations.Nullable;

/**
 * Writes to a conditional bucket, by sending the write to the {@link Proposer} of its key. The
 * write is sent again only after a rejection that rules out any effect, so it is applied at most
 * once.
 *
 * <p>A write is <i>shared</i> if an {@link UpdateQueue} sends it on behalf of a batch of updates.
 * Its cell is then the result of the last update in the batch.
 */
public final class ConditionalWrite extends KeyOperation<@Nullable Void> {
  private final Cell cell;
  private final long timeToLiveMillis;
  private @Nullable Cell expected;
  private int retries;
  private boolean keepsExpiry;
  private boolean keepsType;
  private @Nullable Cell conflict;

  // The following fields are used only by a shared write.
  private long earliestDeadlineNanos;
  private int earlierResultBytes;
  private boolean isWithdrawn;

  /**
   * Creates a write.
   *
   * @param cell the value or tombstone to write. It has no tag yet, because the proposer assigns
   *     one
   * @param timeToLiveMillis the {@link TimeToLive} of the value
   */
  public ConditionalWrite(
      Coordinator coordinator,
      Binding binding,
      byte[] encodedKey,
      Cell cell,
      long timeToLiveMillis) {
    super(coordinator, binding, OperationKind.WRITE, encodedKey);
    this.cell = cell;
    this.timeToLiveMillis = timeToLiveMillis;
  }

  /**
   * Makes the write conditional: it is applied only if the key still has the expected value.
   *
   * @param value the expected value. This is a cell that was read, a cell without a tag that holds
   *     a value from the caller, or a tombstone if the key is expected to be absent
   * @param retries how often the caller has already lost to other writes; see {@link Swap#retries}
   * @param keepsExpiry whether the new value inherits the expiry of the current value; see {@link
   *     Swap#keepsExpiry}
   */
  public ConditionalWrite expecting(Cell value, int retries, boolean keepsExpiry) {
    expected = value;
    this.retries = retries;
    this.keepsExpiry = keepsExpiry;
    return this;
  }

  /** Marks the cell as a copy of stored bytes, which already has the version of their type. */
  public ConditionalWrite keepingType() {
    keepsType = true;
    return this;
  }

  /**
   * Sets the deadline and the additional memory of a shared write.
   *
   * @param earliestDeadlineNanos the earliest deadline among the updates, after which the proposer
   *     must not accept the write
   * @param earlierResultBytes the size of the results of the earlier updates in the batch. These
   *     results are not written, but stay in memory until their callers receive them
   */
  ConditionalWrite shared(long earliestDeadlineNanos, long earlierResultBytes) {
    this.earliestDeadlineNanos = earliestDeadlineNanos;
    this.earlierResultBytes = Math.toIntExact(earlierResultBytes);
    return this;
  }

  /** Returns whether a shared write has ended without effect, because it was overdue. */
  boolean isWithdrawn() {
    return isWithdrawn;
  }

  /**
   * Returns the cell that the key held instead of the expected value, or null if the write was
   * applied or {@linkplain #isWithdrawn withdrawn}.
   */
  public @Nullable Cell conflict() {
    return conflict;
  }

  @Override
  void requireAccepted(BucketDefinition bucket) {
    if (sharedBy == null) { // An evaluation has checked each update of a shared write.
      TimeToLive.requireStated(timeToLiveMillis, cell, bucket);
    }
  }

  @Override
  int size() {
    return encodedKey.length
        + cell.length
        + (expected == null ? 0 : expected.length)
        + earlierResultBytes;
  }

  @Override
  void resume() {
    forwardToProposer();
  }

  /**
   * Withdraws a shared write if its earliest deadline has passed and it cannot have had any effect
   * so far. Sending it would be pointless, because a proposer would reject it as overdue.
   */
  @Override
  boolean tryPrepareRequests() {
    isWithdrawn =
        sharedBy != null && !mayHaveWritten() && coordinator.now - earliestDeadlineNanos >= 0;
    if (isWithdrawn) {
      succeed(null);
    }
    return !isWithdrawn;
  }

  @Override
  void send(Neighbor proposer) {
    if (!keepsType) {
      cell.stamp(/* counter= */ 0, /* writer= */ 0, bound.typeVersion());
    }
    if (timeToLiveMillis > 0) {
      cell.setExpiresAt(coordinator.time().latestMillis() + timeToLiveMillis);
    }
    // A caller's own value lacks the version of its type, which is part of the fingerprint.
    if (expected != null && expected.counter() == 0) {
      expected.stamp(/* counter= */ 0, /* writer= */ 0, bound.typeVersion());
    }
    byte[] fingerprint = expected == null ? null : Swap.fingerprint(expected);
    long deadline =
        proposer.earliestTickerAt(sharedBy == null ? deadlineNanos : earliestDeadlineNanos);
    propose(proposer, new Swap(retries, fingerprint, cell, keepsExpiry, deadline));
  }

  @Override
  void accept(int position, Message response) {
    if (!response.isApplied() && tryReserve(response.cell().length)) {
      conflict = response.cell().copy();
    }
  }

  @Override
  void onQuorum() {
    succeed(null);
  }
}
