package io.ashlar.loadbalancer;

/** Evaluates the health of members on the callers' threads. Its methods neither block nor throw. */
interface HealthEvaluator {
  /** Evaluates the health of one member whose circuit has just opened. */
  void evaluate(Member member, long nowNanos);

  /** Evaluates the health of all members, in time proportional to their number. */
  void evaluateAll(long nowNanos);

  /**
   * Reconsiders the ejections, because a member that works has turned out to fail some calls too.
   */
  void reviewEjections(long nowNanos);
}
