package io.ashlar.raft.engine;

import io.ashlar.raft.TimedStateMachine;
import io.ashlar.raft.core.RaftCore;
import io.ashlar.raft.core.Role;
import io.ashlar.raft.protocol.Entry;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Measures the time that a leader replicates. Each interval lies within one leadership, so two
 * leaders never count the same time. Confined to the event loop.
 */
final class ReplicatedClock {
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

  void tick(boolean isNeeded) {
    if (!isNeeded || core.role() != Role.LEADER) {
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
      // The step is capped, because clients cannot renew leases while the leader is suspended.
      advance((int) Math.min(millis, TimedStateMachine.MAX_STEP_MILLIS));
    }
  }

  /** Returns the time until the next step, or {@link Long#MAX_VALUE} if none is planned. */
  long nanosUntilDue() {
    return term == NOT_MEASURING
        ? Long.MAX_VALUE
        : lastStepNanos + TimeUnit.MILLISECONDS.toNanos(STEP_MILLIS) - ticker.getAsLong();
  }

  /** Appends a step, which may be empty. */
  void advance(int millis) {
    core.propose(Entry.Type.TIME, ByteBuffer.allocate(Integer.BYTES).putInt(millis).array());
  }
}
