package io.ashlar.raft.core;

/**
 * The response to {@link RaftCore#readIndex}: the state machine may serve the read once it has
 * applied the given index.
 *
 * @param ticket the caller's number of the read
 * @param index the index to wait for, or {@link #REJECTED}
 */
public record ReadReady(long ticket, long index) {
  /** The index of a read that no leader has confirmed; the caller may try again. */
  public static final long REJECTED = -1;

  /**
   * Returns whether the read may be served at all.
   *
   * @return false if no leader has confirmed it
   */
  public boolean isConfirmed() {
    return index != REJECTED;
  }
}
