package io.ashlar.benchmarks.harness.fork;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ScheduleTest {
  @Test
  void childJvmReadsTheRateThatTheHarnessSets() {
    String[] flag = Schedule.flag("250").substring("-D".length()).split("=");

    assertThat(Schedule.rate()).isZero();
    System.setProperty(flag[0], flag[1]);
    try {
      assertThat(Schedule.rate()).isEqualTo(250);
    } finally {
      System.clearProperty(flag[0]);
    }
  }
}
