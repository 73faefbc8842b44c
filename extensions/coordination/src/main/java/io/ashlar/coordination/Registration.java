package io.ashlar.coordination;

/** The entry of one instance in a {@link ServiceRegistry}. Thread-safe. */
public interface Registration extends AutoCloseable {
  /**
   * Reports the health of the instance. Clients do not get unhealthy instances. A report that does
   * not reach the backend is retried in the background. This method first waits for any heartbeat
   * in flight. If the backend hangs, that can take several timeouts, regardless of the current
   * deadline.
   *
   * @param isHealthy whether the instance accepts calls
   * @throws IllegalStateException if this registration is closed
   */
  void setHealthy(boolean isHealthy);

  /** {@return whether the backend had this registration at the last heartbeat} */
  boolean isRegistered();

  /**
   * Removes the instance, and waits for the acknowledgement. If the backend is unreachable, the
   * instance expires with its lease. Idempotent.
   */
  @Override
  void close();
}
