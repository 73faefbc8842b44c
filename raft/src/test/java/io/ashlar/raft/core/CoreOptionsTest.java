package io.ashlar.raft.core;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class CoreOptionsTest {

  @Test
  void settingsThatCannotWorkAreRejectedWithTheirValues() {
    CoreOptions options = CoreOptions.of(1);

    assertThatThrownBy(() -> CoreOptions.of(0)).hasMessage("self=0, must be >= 1");
    assertThatThrownBy(() -> options.withHeartbeatTicks(5).withMinElectionTicks(5))
        .hasMessage("minElectionTicks=5, must be >= 6");
    assertThatThrownBy(() -> options.withMaxElectionTicks(15))
        .hasMessage("maxElectionTicks=15, must be >= 16");
    assertThatThrownBy(() -> options.withMaxDiskTicks(0))
        .hasMessage("maxDiskTicks=0, must be >= 1");
  }
}
