package example;

import static org.assertj.core.api.Assertions.assertThatNoException;

import io.ashlar.testkit.postgres.PostgresServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the complete program of the README. */
@Tag("server")
class OrdersTest {
  @Test
  void runs() {
    String[] arguments = {PostgresServer.shared().createDatabase()};

    assertThatNoException().isThrownBy(() -> Orders.main(arguments));
  }
}
