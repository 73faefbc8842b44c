package io.ashlar.rpc.stream;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReceiveWindowsTest {
  @Test
  void streamsNeverBorrowMoreThanTheBudgetAndReturnIt() {
    ReceiveWindows windows = new ReceiveWindows();
    List<Integer> sizes = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      windows.open();
      sizes.add(grown(windows));
    }

    assertThat(sizes).startsWith(ReceiveWindows.MAX).endsWith(ReceiveWindows.MIN);
    assertThat(sizes.stream().mapToInt(size -> size - ReceiveWindows.MIN).sum())
        .isEqualTo(ReceiveWindows.BUDGET);
    sizes.forEach(windows::close);
    windows.open();
    assertThat(grown(windows)).isEqualTo(ReceiveWindows.MAX);
  }

  @Test
  void windowShrinksToItsShareButNotBelowTheCreditThatWasGranted() {
    ReceiveWindows windows = new ReceiveWindows();
    windows.open();
    int large = grown(windows);
    IntStream.range(0, 63).forEach(i -> windows.open());

    int smaller = windows.resize(large, 500_000);

    assertThat(smaller).isEqualTo(500_001);
    assertThat(windows.resize(smaller, 0))
        .isEqualTo(ReceiveWindows.MIN + ReceiveWindows.BUDGET / 64);
  }

  private static int grown(ReceiveWindows windows) {
    int size = ReceiveWindows.MIN;
    for (int i = 0; i < 5; i++) {
      size = windows.resize(size, 0);
    }
    return size;
  }
}
