package io.ashlar.testkit.process;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.concurrent.locks.LockSupport;

/**
 * The entry point of a child JVM. It calls the requested main class, and stops the child when its
 * parent exits for any reason.
 */
final class ChildMain {
  /** The system property that makes an orphaned child run its shutdown hooks. */
  static final String GRACEFUL = "ashlar.child.graceful";

  /** The exit code of an orphaned child. */
  private static final int PARENT_IS_GONE = 86;

  private static final long POLL_NANOS = 200_000_000;

  private ChildMain() {}

  /**
   * Runs a main class.
   *
   * @param arguments the parent's process id, the class's name, then its arguments
   * @throws Throwable what the main class throws
   */
  public static void main(String[] arguments) throws Throwable {
    dieWith(Long.parseLong(arguments[0]));
    Method main = Class.forName(arguments[1]).getDeclaredMethod("main", String[].class);
    main.setAccessible(true);
    try {
      main.invoke(null, (Object) Arrays.copyOfRange(arguments, 2, arguments.length));
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }

  /**
   * Stops this JVM when its parent exits. The first check runs immediately, because the parent may
   * have died while this JVM was starting.
   */
  private static void dieWith(long parentPid) {
    Runnable check =
        () -> {
          if (ProcessHandle.current()
              .parent()
              .filter(parent -> parent.pid() == parentPid)
              .isEmpty()) {
            if (Boolean.getBoolean(GRACEFUL)) {
              System.exit(PARENT_IS_GONE);
            }
            Runtime.getRuntime().halt(PARENT_IS_GONE);
          }
        };
    check.run();
    // ProcessHandle.onExit polls only every five seconds, and a restarted parent needs our ports.
    Thread watcher =
        new Thread(
            () -> {
              while (true) {
                LockSupport.parkNanos(POLL_NANOS);
                try {
                  check.run();
                } catch (OutOfMemoryError e) {
                  // A test may fill the heap on purpose. The next check can succeed again.
                }
              }
            },
            "parent watcher");
    watcher.setDaemon(true);
    watcher.start();
  }
}
