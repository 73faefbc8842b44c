package io.ashlar.kv.coordinator;

/**
 * A call of the application that consists of several operations, such as {@code putAll}. A closing
 * store waits for it and still admits its steps. It must be closed exactly once.
 */
public final class CompoundCall implements AutoCloseable {
  private final Admission admission;
  private volatile boolean hasSteps;

  public CompoundCall(Admission admission) {
    this.admission = admission;
    admission.beginCompoundCall();
  }

  /** Marks an operation as a step of this call, and returns it. */
  public <T extends Operation<?>> T step(T operation) {
    operation.continuesCall = true;
    operation.hasHadTurn = hasSteps;
    hasSteps = true;
    return operation;
  }

  @Override
  public void close() {
    admission.endCompoundCall();
  }
}
