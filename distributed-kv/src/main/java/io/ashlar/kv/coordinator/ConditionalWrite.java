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
   * Returns the cell that the key held instead of the expected value, or null if the write was
   * applied.
   */
  public @Nullable Cell conflict() {
    return conflict;
  }

  @Override
  int size() {
    return encodedKey.length + cell.length + (expected == null ? 0 : expected.length);
  }

  @Override
  void resume() {
    forwardToProposer();
  }

  @Override
  void send(Neighbor proposer) {
    cell.stamp(/* counter= */ 0, /* writer= */ 0, bound.type());
    if (timeToLiveMillis > 0) {
      cell.setExpiresAt(coordinator.time().latestMillis() + timeToLiveMillis);
    }
    if (expected != null && expected.counter() == 0) {
      expected.stamp(/* counter= */ 0, /* writer= */ 0, bound.type());
    }
    byte[] fingerprint = expected == null ? null : Swap.fingerprint(expected);
    long deadline = proposer.earliestTickerAt(deadlineNanos);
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
