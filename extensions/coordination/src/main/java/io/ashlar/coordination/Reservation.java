package io.ashlar.coordination;

import java.time.Instant;

/**
 * The exclusive use of a name until a fixed time, for example by one run of a scheduled job.
 *
 * <p>Unlike a {@link DistributedLock}, a reservation needs no renewals, and outlives both an outage
 * and its process. Each process compares the stored end with its own {@linkplain
 * CoordinationOptions#withClock clock}, so a process whose clock is ahead can take over that much
 * earlier.
 *
 * <p>Thread-safe.
 */
public interface Reservation {
  /**
   * Extends or shortens this reservation, regardless of the caller's deadline and interrupts.
   *
   * @param end the new end; a time that has passed releases the name
   * @return false if another reservation has replaced this one, in which case nothing changes
   * @throws BackendUnavailableException if the backend is unreachable, and the end has not changed
   * @throws UnknownUpdateOutcomeException if the end may have changed
   */
  boolean setEnd(Instant end);
}
