package io.ashlar.raft.client;

/**
 * Decides from the latency of a session's commands whether a further one would be too late.
 *
 * <p>A session sends its oldest command first. Under a lasting overload, that command is the one
 * whose caller is about to give up, so the group would work at its full rate and nearly every call
 * would time out (congestion collapse). The leader cannot prevent that, because it does not know
 * the deadlines.
 *
 * <p>Two parts of a latency say nothing about the load. The lowest latency since the session became
 * busy is the cost of the round trip and the disks. The largest jump from one success to the next
 * is a stall, because a queue grows step by step. The rest is queueing delay.
 *
 * <p>A command is shed if the queueing delay of the latest success takes more than half of the time
 * that its timeout leaves for queueing. The other half is the margin for the commands that were
 * sent since, which have a longer queue ahead of them. It follows that nothing is shed while calls
 * succeed within half of their timeout.
 *
 * <p>Only successes count as evidence, because a group that does not respond may be holding an
 * election, and a command should wait for that. Confined to the event loop.
 */
final class OverloadDetector {
  private long latestNanos;
  private long minNanos = Long.MAX_VALUE;

  /** The rest of the largest jump, which shrinks while the group works off its backlog. */
  private long stallNanos;

  /** Records the time from a call until its success, including its wait in the client. */
  void onSuccess(long latencyNanos) {
    minNanos = Math.min(minNanos, latencyNanos);
    stallNanos = Math.max(stallNanos, latencyNanos - latestNanos);
    stallNanos = Math.min(stallNanos, latencyNanos - minNanos);
    latestNanos = latencyNanos;
  }

  /** Forgets the latencies, because the backlog that caused them is gone. */
  void reset() {
    latestNanos = 0;
    minNanos = Long.MAX_VALUE;
    stallNanos = 0;
  }

  /** Returns whether a command with this timeout would probably time out. */
  boolean isTooSlowFor(long timeoutNanos) {
    long baseNanos = minNanos + stallNanos;
    return latestNanos > baseNanos && latestNanos - baseNanos > (timeoutNanos - baseNanos) / 2;
  }

  long latestNanos() {
    return latestNanos;
  }
}
