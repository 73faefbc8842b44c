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

  private final RaftCore core;
  private final LongSupplier ticker;

  /** The term in which time is being measured, 0 if it is not. */
  private long term;

  private long since;

  ReplicatedClock(RaftCore core, LongSupplier ticker) {
    this.core = core;
    this.ticker = ticker;
  }

  void tick(boolean isNeeded) {
    if (!isNeeded || core.role() != Role.LEADER) {
      term = 0;
      return;
    }
    long now = ticker.getAsLong();
    long millis = TimeUnit.NANOSECONDS.toMillis(now - since);
    if (term != core.term()) {
      term = core.term();
      since = now;
    } else if (millis >= STEP_MILLIS) {
      since = now;
      // A leader that was suspended counts no more: its clients could not renew their leases.
      advance((int) Math.min(millis, TimedStateMachine.MAX_STEP_MILLIS));
    }
  }

  /** Returns the time until the next step, or the greatest long if none is planned. */
  long nanosUntilDue() {
    return term == 0
        ? Long.MAX_VALUE
        : since + TimeUnit.MILLISECONDS.toNanos(STEP_MILLIS) - ticker.getAsLong();
  }

  /** Appends a step, which may be empty. */
  void advance(int millis) {
    core.propose(Entry.Type.TIME, ByteBuffer.allocate(Integer.BYTES).putInt(millis).array());
  }
}
