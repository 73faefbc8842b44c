package io.ashlar.conventions;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/**
 * Configures Awaitility for every module; JUnit finds this class as a service.
 *
 * <p>The limit of a wait only ends a test that has already failed, so it is long enough for a busy
 * machine.
 */
public final class AwaitDefaults implements LauncherSessionListener {
  /** Creates the listener. */
  public AwaitDefaults() {}

  @Override
  public void launcherSessionOpened(LauncherSession session) {
    Awaitility.setDefaultTimeout(Duration.ofMinutes(1));
  }
}
