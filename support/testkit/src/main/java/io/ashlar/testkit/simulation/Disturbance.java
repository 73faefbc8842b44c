package io.ashlar.testkit.simulation;

/**
 * A handle to an ongoing network fault, such as a partition, a slow link or a paused link.
 *
 * <p>Disturbances can overlap. A link recovers when all disturbances that affect it have ended.
 */
public final class Disturbance {
  private final Simulation simulation;
  private final Runnable undo;
  private boolean ended;

  Disturbance(Simulation simulation, Runnable undo) {
    this.simulation = simulation;
    this.undo = undo;
  }

  /** Ends this disturbance. Calling this method again has no effect. */
  public void end() {
    simulation.requireOwner();
    if (!ended) {
      ended = true;
      undo.run();
    }
  }

  /**
   * Returns whether it has ended.
   *
   * @return true after {@link #end}
   */
  public boolean isEnded() {
    return ended;
  }
}
