package io.ashlar.spring.config;

import static io.ashlar.spring.config.AshlarPropertiesAutoConfiguration.requireSupportedBoot;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatNoException;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

class BootVersionTest {
  @ParameterizedTest
  @ValueSource(strings = {"2.7.18", "3.5.16", "4.0.6"})
  void olderSpringBootStopsTheStart(String version) {
    assertThatIllegalStateException()
        .isThrownBy(() -> requireSupportedBoot(version))
        .withMessageContainingAll("4.1 or newer", version);
  }

  @ParameterizedTest
  @NullSource
  @ValueSource(strings = {"4.1.0", "4.2.1", "10.0.0-M1"})
  void newerOrUnknownSpringBootIsAccepted(String version) {
    assertThatNoException().isThrownBy(() -> requireSupportedBoot(version));
  }
}
