package io.ashlar.examples.shortener;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.examples.launcher.Console;
import io.ashlar.examples.launcher.Settings;
import io.ashlar.testkit.process.FreePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The command {@code break} with real processes, as the README runs it. */
@Tag("ci")
@Timeout(300)
class ProcessesTest {
  @Test
  void everyLinkWorksAfterAnInstanceIsKilledAndAFourthJoins() {
    Settings settings =
        ShortenerExampleTest.SMALL.with("PORT", FreePorts.nextRange(Deployment.PORTS));

    String printed = Console.script(Demo::start, settings, "break", "ps");

    assertThat(printed)
        .contains("kill -9 n2", "n4 has joined", "n2 is down", "n4 is up")
        .containsPattern("links: [1-9]\\d* created, 0 lost")
        .containsPattern("redirects: [1-9][\\d,]+, 0 failed");
  }
}
