package io.ashlar.sharding.transaction;

/**
 * A call of another service. It can be repeated, and a compensation can arrive before its action,
 * or without it. The service handles this with a {@link Barrier} or an idempotency key.
 */
@FunctionalInterface
public interface RemoteAction {
  /**
   * Makes the call.
   *
   * @param call the arguments
   * @throws Exception if the call fails, or its outcome is unknown
   */
  void run(SagaCall call) throws Exception;
}
