package example;

import static org.assertj.core.api.Assertions.assertThatNoException;

import io.ashlar.sharding.Databases;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the complete program of the README. */
@Tag("server")
class ShopTest {
  @Test
  void runsWithAMigrationAndRestartsWithoutOne() {
    try (Databases databases = new Databases()) {
      String first = databases.create().getJdbcUrl();
      String second = databases.create().getJdbcUrl();

      assertThatNoException()
          .isThrownBy(() -> Shop.main(new String[] {first, second, "--migrate"}));
      assertThatNoException().isThrownBy(() -> Shop.main(new String[] {first, second}));
    }
  }
}
