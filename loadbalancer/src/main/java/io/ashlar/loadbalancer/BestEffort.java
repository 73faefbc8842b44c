package io.ashlar.loadbalancer;

/**
 * Runs secondary work, such as logging and notifying listeners, whose failure must not affect
 * calls.
 *
 * <p>Errors and undeclared checked exceptions are included, such as the linkage error of a logging
 * backend that does not match its API.
 */
final class BestEffort {
  private BestEffort() {}

  static void run(Runnable work) {
    try {
      work.run();
    } catch (Throwable e) {
      // There is no better place to report it: the log itself may be what fails.
    }
  }
}
