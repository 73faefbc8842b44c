package io.ashlar.loadbalancer;

/** Evaluates the health of members on the callers' threads. Its methods neither block nor throw. */
interface HealthEvaluator {
  /** Judges one member in constant time, after repeated failures or after a call on trial. */
  void judge(Member member, long nowNanos);

  /** Judges all members, in time proportional to their number. */
  void judgeAll(long nowNanos);
}
