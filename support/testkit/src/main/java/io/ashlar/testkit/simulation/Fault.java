package io.ashlar.testkit.simulation;

/**
 * A fault that was injected into a simulation. Faults are compared by value, so a fault can be
 * recognized in another run with the same seed even if other faults are left out.
 */
public sealed interface Fault permits MessageFault, PlannedFault {
  /** {@return what kind of fault it is} */
  FaultKind kind();
}
