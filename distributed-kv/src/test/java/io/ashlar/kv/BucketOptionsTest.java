package io.ashlar.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;

class BucketOptionsTest {
  private final BucketOptions defaults = BucketOptions.ofDefaults();

  @Test
  void stringNamesTheDefaults() {
    assertThat(defaults.toString())
        .contains("replicas=default, readQuorum=majority, writeQuorum=majority");
  }

  @Test
  void stringShowsTheChosenCounts() {
    BucketOptions options = defaults.withReplicas(5).withReadQuorum(2).withWriteQuorum(4);

    assertThat(options.toString()).contains("replicas=5, readQuorum=2, writeQuorum=4");
  }

  @Test
  void replicaCountOutsideItsRangeIsRejected() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> defaults.withReplicas(0))
        .withMessage("replicas=0, must be from 1 to 16");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> defaults.withReplicas(17))
        .withMessage("replicas=17, must be from 1 to 16");
  }
}
