package io.ashlar.resilience.breaker;

import org.jspecify.annotations.Nullable;

/**
 * A state of a circuit breaker with its deadline, window and probes. It is published by one
 * compare-and-set, so threads never see a mixture of two states. Every transition creates a new
 * object.
 */
abstract sealed class Phase permits Phase.Passing, Phase.Waiting, HalfOpenPhase {

  final CircuitState state;

  /** Identifies this phase, and is the permit of all its calls except probes. */
  final long permit;

  /** Whether slow calls are detected. Copied from the options, because each call reads it. */
  final boolean timesCalls;

  /**
   * Whether the start time of calls is needed, either to detect slow calls or to measure probes,
   * whose latency determines the length of later leases.
   */
  final boolean timesStarts;

  /** Whether the end time of calls is needed, for slow calls or for a time-based window. */
  final boolean datesCalls;

  /** How often the circuit has opened without having been stable since. */
  final int openings;

  /** When this phase began, in the ticker's nanoseconds. */
  final long since;

  Phase(
      CircuitBreakerBuilder.Options options,
      CircuitState state,
      int number,
      int openings,
      long since) {

    this.state = state;
    this.permit = PermitEncoding.of(number);
    this.timesCalls = options.timesCalls();
    this.timesStarts = timesCalls || state == CircuitState.HALF_OPEN;
    this.datesCalls = options.datesCalls();
    this.openings = openings;
    this.since = since;
  }

  /** Where outcomes go; null where they are not counted. */
  @Nullable CallWindow window() {
    return null;
  }

  /** All calls pass: closed, disabled, or only measuring. */
  static final class Passing extends Phase {
    private final @Nullable CallWindow window;

    Passing(
        CircuitBreakerBuilder.Options options,
        CircuitState state,
        int number,
        int openings,
        long since,
        @Nullable CallWindow window) {
      super(options, state, number, openings, since);
      this.window = window;
    }

    @Override
    @Nullable CallWindow window() {
      return window;
    }
  }

  /** No call passes: open until a time, or forced open. */
  static final class Waiting extends Phase {
    /** When the wait ends, in the ticker's nanoseconds. Ignored if the circuit is forced open. */
    final long until;

    Waiting(
        CircuitBreakerBuilder.Options options,
        CircuitState state,
        int number,
        int openings,
        long since,
        long until) {
      super(options, state, number, openings, since);
      this.until = until;
    }

    boolean isOver(long nowNanos) {
      return state == CircuitState.OPEN && nowNanos - until >= 0;
    }

    long leftNanos(long nowNanos) {
      return state == CircuitState.OPEN ? Math.max(until - nowNanos, 0) : Long.MAX_VALUE;
    }
  }
}
