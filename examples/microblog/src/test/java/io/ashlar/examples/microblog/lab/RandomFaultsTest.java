package io.ashlar.examples.microblog.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.examples.launcher.Launcher;
import io.ashlar.examples.launcher.Settings;
import io.ashlar.testkit.process.FreePorts;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Thirty minutes of random faults. The last ten are the availability row of the benchmark. */
@Tag("soak")
class RandomFaultsTest {
  @Test
  void noAcknowledgedPostIsLostOrDuplicated() throws Exception {
    Settings settings = Settings.ofEnvironment().with("PORT", FreePorts.nextRange(Lab.PORTS));
    try (Launcher launcher = new Launcher(settings);
        Lab lab = new Lab(launcher, settings, System.out::println)) {
      System.out.println(lab.breakAtRandom(List.of("20")));
      System.out.println(lab.breakAtRandom(List.of("10", "instances")));

      assertThat(lab.audit())
          .containsPattern("posts: \\d,\\d{3}, lost: 0, duplicated: 0; old data is intact");
    }
  }
}
