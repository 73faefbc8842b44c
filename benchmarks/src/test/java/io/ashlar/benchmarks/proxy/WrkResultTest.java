package io.ashlar.benchmarks.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class WrkResultTest {
  private static final String OUTPUT =
      """
        Latency Distribution
           50%  120.00us
           99%  500.00us
        358288 requests in 8.00s, 55.35MB read
      Requests/sec:  44786.00
      """;

  @Test
  void readsTheRateAndThePercentile() throws IOException {
    assertThat(WrkResult.parse(OUTPUT)).isEqualTo(new WrkResult(44_786, 0.5));
  }

  @Test
  void rejectsARunWithFailedRequests() {
    assertThatThrownBy(() -> WrkResult.parse(OUTPUT + "  Non-2xx or 3xx responses: 3"))
        .hasMessageContaining("failed requests");
  }

  @Test
  void missingProgramIsNamed() {
    assertThatThrownBy(() -> Programs.find("no-such-program"))
        .hasMessageContaining("needs no-such-program");
  }
}
