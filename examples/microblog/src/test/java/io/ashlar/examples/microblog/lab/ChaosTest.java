package io.ashlar.examples.microblog.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.examples.launcher.Launcher;
import io.ashlar.examples.launcher.Settings;
import io.ashlar.testkit.process.FreePorts;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each maintenance operation during each fault, on real processes. */
@Tag("soak")
class ChaosTest {
  @Test
  void nothingIsLostOrDuplicatedInAnyPair() throws IOException {
    Settings settings = Settings.ofEnvironment().with("PORT", FreePorts.nextRange(Lab.PORTS));
    try (Launcher launcher = new Launcher(settings);
        Lab lab = new Lab(launcher, settings, System.out::println)) {
      assertThat(lab.chaos(List.of("all", "all"))).isEqualTo("pairs without a loss: 30");
    }
  }
}
