package io.ashlar.testkit.simulation;

import java.time.Duration;

/** Thrown when an invariant that was registered with {@link Simulation#always} does not hold. */
public final class InvariantViolatedError extends AssertionError {
  private static final long serialVersionUID = 1L;

  /** The name of the condition. */
  private final String name;

  /** When it was violated, in virtual time. */
  private final Duration at;

  InvariantViolatedError(String name, Duration at) {
    super("\"" + name + "\" does not hold after " + at);
    this.name = name;
    this.at = at;
  }

  /**
   * Returns when the condition was violated.
   *
   * @return the virtual time since the simulation began
   */
  public Duration at() {
    return at;
  }

  /**
   * Returns the name of the condition.
   *
   * @return the name given to {@link Simulation#always}
   */
  public String invariant() {
    return name;
  }
}
