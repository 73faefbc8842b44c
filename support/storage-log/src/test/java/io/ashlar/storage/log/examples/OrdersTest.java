package io.ashlar.storage.log.examples;

import static org.assertj.core.api.Assertions.assertThatNoException;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the complete program of the README. */
class OrdersTest {
  @Test
  void runs(@TempDir Path folder) {
    assertThatNoException().isThrownBy(() -> Orders.main(new String[] {folder.toString()}));
  }
}
