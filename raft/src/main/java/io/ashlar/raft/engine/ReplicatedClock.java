package io.ashlar.raft.engine;

import io.ashlar.raft.TimedStateMachine;
import io.ashlar.raft.core.RaftCore;
import io.ashlar.raft.core.Role;
import io.ashlar.raft.protocol.Entry;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Advances the replicated time, by which sessions and the timers of a {@link TimedStateMachine}
 * expire. The leader measures the elapsed time and regularly appends it to the log, as an entry
 * that we call a <i>step</i>. Every member therefore sees the same time at the same log index.
 *
 * <p>A leader starts measuring afresh in each term, so a step never includes time from before its
 * election. Confined to the event loop.
 */
final class ReplicatedClock {
  /** The interval between two steps. A step can be late by this much before it is capped. */
  private static final long STEP_MILLIS = TimedStateMachine.MAX_STEP_MILLIS / 2;

  private static final long NOT_MEASURING = 0;

  private final RaftCore core;
  private final LongSupplier ticker;

  /** The term in which time is being measured, or {@link #NOT_MEASURING}. */
  private long term = NOT_MEASURING;

  private long lastStepNanos;

  ReplicatedClock(RaftCore core, LongSupplier ticker) {
    this.core = core;
    this.ticker = ticker;
  }

  /**
   * Appends a step if this member leads and a step is due.
   *
   * @param needsTime false to stop measuring, for example because no session or timer is running
   */
  void tick(boolean needsTime) {
    if (!needsTime || core.role() != Role.LEADER) {
      term = NOT_MEASURING;
      return;
    }
    long now = ticker.getAsLong();
    long millis = TimeUnit.NANOSECONDS.toMillis(now - lastStepNanos);
    if (term != core.term()) {
      term = core.term();
      lastStepNanos = now;
    } else if (millis >= STEP_MILLIS) {
      lastStepNanos = now;
      // Clients cannot renew their leases while the leader is suspended, for example by a long
      // garbage collection. We cap the step, so that such a pause does not expire the leases.
      advance((int) Math.min(millis, TimedStateMachine.MAX_STEP_MILLIS));
    }
  }

  /** Returns the time until the next step, or {@link Long#MAX_VALUE} if none is planned. */
  long nanosUntilDue() {
    return term == NOT_MEASURING
        ? Long.MAX_VALUE
        : lastStepNanos + TimeUnit.MILLISECONDS.toNanos(STEP_MILLIS) - ticker.getAsLong();
  }

  /** Proposes a step of this many milliseconds. A step of 0 only adds an entry to the log. */
  void advance(int millis) {
    core.propose(Entry.Type.TIME, ByteBuffer.allocate(Integer.BYTES).putInt(millis).array());
  }
}
