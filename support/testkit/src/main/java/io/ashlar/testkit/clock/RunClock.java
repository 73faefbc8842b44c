package io.ashlar.testkit.clock;

import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The virtual time of the simulation whose scenario the current thread runs.
 *
 * <p>A history that is recorded within a scenario takes its times from here, so that the report of
 * a violation can show the events around it. Outside of a scenario there is no such time.
 */
public final class RunClock {
  private static final ThreadLocal<@Nullable Run> CURRENT = new ThreadLocal<>();

  private record Run(LongSupplier clock, Consumer<Boolean> historyListener) {}

  private RunClock() {}

  /** Returns the virtual time of the current thread's scenario, in nanoseconds, or null. */
  public static @Nullable LongSupplier current() {
    Run run = CURRENT.get();
    return run == null ? null : run.clock();
  }

  /**
   * Reports a checked history to the current thread's scenario.
   *
   * @return false if the thread runs no scenario
   */
  public static boolean reportHistory(boolean hasResponse) {
    Run run = CURRENT.get();
    if (run != null) {
      run.historyListener().accept(hasResponse);
    }
    return run != null;
  }

  /**
   * Begins a scenario. After each check of a history, the listener is told whether any of its
   * operations had a response.
   */
  public static void begin(LongSupplier clock, Consumer<Boolean> historyListener) {
    CURRENT.set(new Run(clock, historyListener));
  }

  /** Ends the current thread's scenario. */
  public static void end() {
    CURRENT.remove();
  }
}
