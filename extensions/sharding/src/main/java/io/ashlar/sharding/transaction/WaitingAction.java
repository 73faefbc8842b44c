package io.ashlar.sharding.transaction;

/**
 * An action whose result may arrive much later, such as a payment by bank transfer. It is called
 * repeatedly, so it must be idempotent.
 */
@FunctionalInterface
public interface WaitingAction {
  /**
   * Starts the work, or checks on it.
   *
   * @param call the arguments
   * @return true if the work is done; false if the saga has to wait
   * @throws Exception if the call fails, or the wait has lasted too long
   */
  boolean run(SagaCall call) throws Exception;
}
