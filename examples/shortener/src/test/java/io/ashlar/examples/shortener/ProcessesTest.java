package io.ashlar.examples.shortener;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.examples.launcher.Console;
import io.ashlar.examples.launcher.Launcher;
import io.ashlar.examples.launcher.Settings;
import io.ashlar.network.Cluster;
import io.ashlar.raft.RaftClient;
import io.ashlar.testkit.process.FreePorts;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The command {@code break} with real processes, as the README runs it. */
@Tag("long")
@Timeout(600)
class ProcessesTest {
  /** The members once came from a file, which was written only after the group had changed. */
  @Test
  void startCompletesAnInterruptedReplacementAndEveryLinkSurvivesTheNext(@TempDir Path directory)
      throws Exception {
    Settings settings =
        ShortenerExampleTest.SMALL
            .with("PORT", FreePorts.nextRange(Deployment.PORTS))
            .with("DIRECTORY", directory);
    try (Launcher launcher = new Launcher(settings);
        Deployment first = new Deployment(launcher, settings);
        RaftClient group = RaftClient.connect(Cluster.ofClient(first.members()))) {
      launcher.kill("n2");
      first.startNewcomer("n4");
      group.replace("n2", first.member("n4"));
      launcher.kill("n1", "n3", "n4");
    }

    assertThat(Console.script(Demo::start, settings, "break", "ps"))
        .contains("kill -9 n3", "n5 has joined", "n1 is up", "n4 is up", "n5 is up")
        .doesNotContain("n2 is", "n3 is")
        .containsPattern("links: [1-9]\\d* created, 0 lost")
        .containsPattern("redirects: [1-9][\\d,]+, 0 failed");
  }
}
