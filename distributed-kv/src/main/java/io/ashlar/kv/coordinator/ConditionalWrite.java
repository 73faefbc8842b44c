package io.ashlar.kv.coordinator;

import io.ashlar.kv.link.Neighbor;
import io.ashlar.kv.protocol.Message;
import io.ashlar.kv.protocol.Swap;
import io.ashlar.kv.version.Cell;
import org.jspecify.annotations.Nullable;

/**
 * Writes to a conditional bucket, by sending the write to the {@link Proposer} of its key. It is
 * sent again only after a rejection that rules out any effect, so it is applied at most once.
 */
public final class ConditionalWrite extends KeyOperation<@Nullable Void> {
  private final Cell cell;
  private final long timeToLiveMillis;
  private @Nullable Cell expected;
  private int retries;
  private boolean keepsExpiry;
  private @Nullable Cell conflict;

  // The following concern only a shared write.
  private long earliestDeadlineNanos;
  private int earlierResultBytes;
  private boolean isWithdrawn;

  /** Creates the write of a cell without a tag. A time to live of 0 leaves its expiry as it is. */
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
   * Makes the write depend on the current value.
   *
   * @param value a cell that was read, a new one without a tag, or a tombstone for an absent key
   * @param retries as {@link Swap#retries}
   * @param keepsExpiry as {@link Swap#keepsExpiry}
   */
  public ConditionalWrite expecting(Cell value, int retries, boolean keepsExpiry) {
    expected = value;
    this.retries = retries;
    this.keepsExpiry = keepsExpiry;
    return this;
  }

  /**
   * Describes the updates that share this write.
   *
   * @param earliestDeadlineNanos until when the proposer may accept the write
   * @param earlierResultBytes the size of the results that the cell has replaced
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

  /** Withdraws a shared write that no proposer has, and that none would accept any more. */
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
    cell.stamp(/* counter= */ 0, /* writer= */ 0, bound.type());
    if (timeToLiveMillis > 0) {
      cell.setExpiresAt(coordinator.time().latestMillis() + timeToLiveMillis);
    }
    // A caller's own value lacks the version of its type, which is part of the fingerprint.
    if (expected != null && expected.counter() == 0) {
      expected.stamp(/* counter= */ 0, /* writer= */ 0, bound.type());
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
