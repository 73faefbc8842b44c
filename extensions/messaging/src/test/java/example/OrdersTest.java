package example;

import static org.assertj.core.api.Assertions.assertThatNoException;

import io.ashlar.testkit.postgres.PostgresServer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the complete program of the README. */
class OrdersTest {
  @Test
  void runs(@TempDir Path folder) {
    String[] arguments = {PostgresServer.shared().createDatabase(), folder.toString()};

    assertThatNoException().isThrownBy(() -> Orders.main(arguments));
  }
}
