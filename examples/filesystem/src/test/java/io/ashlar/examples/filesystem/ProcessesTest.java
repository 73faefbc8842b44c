package io.ashlar.examples.filesystem;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.examples.launcher.Console;
import io.ashlar.examples.launcher.Settings;
import io.ashlar.testkit.process.FreePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The commands of the README with nine processes. */
@Tag("long")
@Timeout(300)
class ProcessesTest {
  @Test
  void everyFileIsWholeAfterTwoServersAndTheLeaderAreKilled() {
    Settings settings =
        FileSystemExampleTest.SMALL.with("PORT", FreePorts.nextRange(Deployment.PORTS));

    String printed =
        Console.script(
            Demo::start,
            settings,
            "put pom.xml /pom",
            "where /pom",
            "leader",
            "servers",
            "break",
            "ps");

    assertThat(printed)
        .contains("stored /pom", "have three replicas again", "failed or wrong: 0")
        .containsPattern("(?s)s\\d is down.*s\\d is down.*m\\d is down")
        .doesNotContain("error:");
  }

  @Test
  void commandThatNeedsAStoppedNodeNamesIt() {
    Settings settings =
        FileSystemExampleTest.SMALL
            .with("PORT", FreePorts.nextRange(Deployment.PORTS))
            .with("MODE", "threads");

    String printed = Console.script(Demo::start, settings, "kill m2", "break", "kill m1", "ls");

    assertThat(printed)
        .containsSubsequence(
            "error: m2 is down; type start m2", "error: m1 is down; type start m1");
  }
}
