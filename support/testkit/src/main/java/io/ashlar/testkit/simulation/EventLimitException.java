package io.ashlar.testkit.simulation;

import java.time.Duration;

/**
 * Thrown when a run has more events than {@link Simulation.Builder#maxEvents} allows. A program
 * that responds to each message with several floods the network within milliseconds of virtual
 * time.
 */
public final class EventLimitException extends IllegalStateException {
  private static final long serialVersionUID = 1L;

  EventLimitException(long limit, long now, int pending) {
    super(
        String.format(
            "more than %,d events in %s of virtual time, %,d more are scheduled: does the program"
                + " flood the network? Otherwise raise Simulation.Builder.maxEvents",
            limit, Duration.ofNanos(now), pending));
  }
}
