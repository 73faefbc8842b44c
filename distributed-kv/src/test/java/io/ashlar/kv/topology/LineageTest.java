package io.ashlar.kv.topology;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LineageTest {
  private final Lineage common = Lineage.EMPTY.append(1, 100).append(2, 100);

  @Test
  void branchesAgreeOnlyUpToTheirFork() {
    Lineage left = common.append(3, 100);
    Lineage right = common.append(3, 200).append(4, 300);

    assertThat(left.contradicts(right, 2)).isFalse();
    assertThat(left.contradicts(right, 3)).isTrue();
  }

  @Test
  void forgottenVersionIsNoEvidenceOfAFork() {
    Lineage latest = common;
    for (int version = 3; version < 1_000; version++) {
      latest = latest.append(version, -version);
    }

    assertThat(latest.segments()).hasSize(Lineage.MAX_SEGMENTS);
    assertThat(latest.contradicts(common, 2)).isFalse();
    assertThat(common.contradicts(latest, 2)).isFalse();
  }
}
