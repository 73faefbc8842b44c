package io.ashlar.messaging.event;

import java.time.Duration;

/**
 * The progress of one version of a projection.
 *
 * @param state its place in the life cycle
 * @param position the position of the last event that it has applied
 * @param lag the number of committed events that it has not applied
 * @param age the age of the first of these events; zero if there is none
 */
public record ProjectionStatus(State state, long position, long lag, Duration age) {
  /** The life cycle of a version. */
  public enum State {
    /** It is catching up, and readers do not use it yet. */
    BUILDING,
    /** It has taken over, and follows new events. */
    LIVE,
    /** A higher version has taken over, and this one has stopped. */
    SUPERSEDED
  }
}
