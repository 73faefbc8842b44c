package example;

import static org.assertj.core.api.Assertions.assertThatNoException;

import java.io.InputStream;
import org.junit.jupiter.api.Test;

/** Runs the complete program of the README. */
class StockServerTest {
  @Test
  void runs() {
    InputStream keyboard = System.in;
    System.setIn(InputStream.nullInputStream());
    try {
      assertThatNoException().isThrownBy(() -> StockServer.main(new String[] {"0"}));
    } finally {
      System.setIn(keyboard);
    }
  }
}
