package io.ashlar.storage.log.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.log.record.LogLayout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MappedWindowsTest {
  /** A fragment never crosses the end of a block, so it must never cross that of a window. */
  @ParameterizedTest
  @ValueSource(ints = {512, 40_000, 1 << 16, 100_000, 1 << 20})
  void windowsFollowEachOtherInWholeBlocks(int stepBytes) {
    MappedWindows windows = new MappedWindows(stepBytes);

    assertThat(windows.start(0)).isZero();
    for (int index = 0; index < 40; index++) {
      long start = windows.start(index);
      long next = windows.start(index + 1);
      assertThat(next).isGreaterThan(start);
      assertThat(next % LogLayout.BLOCK_BYTES).isZero();
      assertThat(next - start).isLessThanOrEqualTo(Math.max(stepBytes, LogLayout.BLOCK_BYTES));
      assertThat(windows.index(start)).isEqualTo(index);
      assertThat(windows.index(next - 1)).isEqualTo(index);
    }
  }
}
