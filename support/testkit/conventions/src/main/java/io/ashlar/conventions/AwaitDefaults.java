package io.ashlar.conventions;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/**
 * Configures Awaitility for every module; JUnit finds this class as a service.
 *
 * <p>The timeout only ends a test that has already failed, so it is long enough for a busy machine.
 * Conditions are checked immediately and then often, because Awaitility's own defaults add at least
 * 100 ms to each of many hundred waits.
 */
public final class AwaitDefaults implements LauncherSessionListener {
  /** Creates the listener. */
  public AwaitDefaults() {}

  @Override
  public void launcherSessionOpened(LauncherSession session) {
    Awaitility.setDefaultTimeout(Duration.ofMinutes(1));
    Awaitility.setDefaultPollDelay(Duration.ZERO);
    Awaitility.setDefaultPollInterval(Duration.ofMillis(10));
  }
}
