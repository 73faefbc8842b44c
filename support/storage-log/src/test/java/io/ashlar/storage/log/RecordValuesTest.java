package io.ashlar.storage.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.network.bytes.CodecException;
import io.ashlar.network.codec.Default;
import org.junit.jupiter.api.Test;

/** A stored value is matched with its record by the names of the fields. */
class RecordValuesTest {
  private record Product(int price, int stock) {}

  private static final byte[] STORED = "{\"price\":450,\"stock\":3}".getBytes(UTF_8);

  @Test
  void hasTheBytesThatTheFormatPageShows() {
    assertThat(StorageCodec.recordValues(Product.class).encode(new Product(450, 3)))
        .isEqualTo(STORED);
  }

  @Test
  void survivesReorderedRemovedAndDefaultedFields() {
    record Later(@Default("EUR") String currency, int stock) {}

    assertThat(StorageCodec.recordValues(Later.class).decode(STORED))
        .isEqualTo(new Later("EUR", 3));
  }

  @Test
  void newFieldWithoutADefaultIsAnErrorThatNamesIt() {
    record Later(int price, int stock, int reserved) {}

    assertThatThrownBy(() -> StorageCodec.recordValues(Later.class).decode(STORED))
        .isInstanceOf(CodecException.class)
        .hasMessageContainingAll("Later.reserved", "renamed")
        .hasMessageNotContaining("sender");
  }

  @Test
  void rejectsAnUnsupportedFieldWhenTheCodecIsCreated() {
    record Task(Runnable body) {}

    assertThatIllegalArgumentException()
        .isThrownBy(() -> StorageCodec.recordValues(Task.class))
        .withMessageContaining("body");
  }
}
