package io.ashlar.examples.microblog.node;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.ashlar.conventions.LogCapture;
import io.ashlar.examples.launcher.Settings;
import io.ashlar.examples.microblog.platform.Startup;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

/** A new pod's name can lead to its predecessor's address for a while. */
class GatewayStartTest {
  /** An address that is reserved for documentation, so that no machine has it. */
  private static final String OTHER_HOST = "192.0.2.1";

  @Test
  void gatewayWaitsWhileItsOwnNameLeadsToAnotherHost() throws InterruptedException {
    Settings settings = Settings.none().with("HOST", OTHER_HOST);
    Thread starting = new Thread(new FutureTask<>(() -> new Gateway(settings)));

    try (LogCapture log = LogCapture.of(Startup.class.getName()).quiet().level(Level.WARN)) {
      starting.start();

      eventually(() ->
          assertThat(log.messages())
              .filteredOn(line -> line.startsWith("waiting for the DNS record of " + OTHER_HOST))
              .hasSizeGreaterThan(1));
    } finally {
      starting.interrupt();
      starting.join();
    }
  }
}
