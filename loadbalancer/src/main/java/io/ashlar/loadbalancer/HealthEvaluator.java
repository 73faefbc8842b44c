package io.ashlar.loadbalancer;

/** Evaluates the health of members on the callers' threads. Its methods neither block nor throw. */
interface HealthEvaluator {
  /** Judges one member whose circuit has just opened. */
  void judge(Member member, long nowNanos);

  /** Judges all members, in time proportional to their number. */
  void judgeAll(long nowNanos);
}
