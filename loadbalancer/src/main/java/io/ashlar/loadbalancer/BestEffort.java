package io.ashlar.loadbalancer;

/**
 * Runs secondary work, such as logging and notifying listeners, whose failure must not affect
 * calls.
 *
 * <p>Errors and undeclared checked exceptions are included. For example, with slf4j-api 1.7 on the
 * class path, methods of version 2 are missing.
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
