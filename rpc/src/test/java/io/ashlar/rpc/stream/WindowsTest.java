package io.ashlar.rpc.stream;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class WindowsTest {
  @Test
  void streamsNeverBorrowMoreThanTheBudgetAndReturnIt() {
    Windows windows = new Windows();
    List<Integer> sizes = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      windows.open();
      sizes.add(grown(windows));
    }

    assertThat(sizes).startsWith(Windows.MAX).endsWith(Windows.MIN);
    assertThat(sizes.stream().mapToInt(size -> size - Windows.MIN).sum()).isEqualTo(Windows.BUDGET);
    sizes.forEach(windows::close);
    windows.open();
    assertThat(grown(windows)).isEqualTo(Windows.MAX);
  }

  @Test
  void windowShrinksToItsShareButNotBelowTheCreditThatWasGranted() {
    Windows windows = new Windows();
    windows.open();
    int large = grown(windows);
    IntStream.range(0, 63).forEach(i -> windows.open());

    int smaller = windows.resize(large, 500_000);

    assertThat(smaller).isEqualTo(500_001);
    assertThat(windows.resize(smaller, 0)).isEqualTo(Windows.MIN + Windows.BUDGET / 64);
  }

  private static int grown(Windows windows) {
    int size = Windows.MIN;
    for (int i = 0; i < 5; i++) {
      size = windows.resize(size, 0);
    }
    return size;
  }
}
