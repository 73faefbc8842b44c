package io.ashlar.storage.log.codec;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class KeyComponentTypeTest {
  private static final List<Object> VALUES =
      List.of(
          true,
          1,
          1L,
          1.0,
          "",
          "a\0\1b\0",
          new byte[] {0, 1, 0, -1, 0},
          new UUID(0, 1),
          Instant.EPOCH,
          LocalDate.EPOCH);

  @Test
  void findsTheEndOfAComponentOnlyIfItIsComplete() {
    for (Object value : VALUES) {
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      out.write(42);
      KeyComponentType.of(value.getClass()).write(value, out);
      int end = out.size();
      KeyComponentType.STRING.write("next", out);
      byte[] key = out.toByteArray();

      for (int limit = 1; limit <= key.length; limit++) {
        assertThat(KeyComponentType.endOfComponent(key, 1, limit))
            .as("%s up to %d", value, limit)
            .isEqualTo(limit < end ? -1 : end);
      }
    }
  }

  @Test
  void findsNoEndInBytesThatAreNotAComponent() {
    assertThat(KeyComponentType.endOfComponent(new byte[] {42, 0, 1}, 0, 3)).isEqualTo(-1);
  }
}
