package io.ashlar.storage.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.network.bytes.CodecException;
import io.ashlar.network.codec.Default;
import io.ashlar.network.codec.StoredAs;
import java.util.List;
import java.util.Optional;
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
  void renamedFieldIsAnErrorEvenIfItMayBeEmpty() {
    record Renamed(int price, Optional<Integer> inStock) {}
    record Shelf(List<Renamed> products) {}
    byte[] nested = "{\"products\":[{\"price\":450,\"stock\":3}]}".getBytes(UTF_8);

    assertThatThrownBy(() -> StorageCodec.recordValues(Renamed.class).decode(STORED))
        .isInstanceOf(CodecException.class)
        .hasMessageContainingAll("Renamed.inStock", "[stock]", "@StoredAs", "@Default");
    assertThatThrownBy(() -> StorageCodec.recordValues(Shelf.class).decode(nested))
        .hasMessageContaining("Renamed.inStock");
  }

  @Test
  void renamedFieldKeepsItsValuesAndItsBytesWithStoredAs() {
    record Renamed(int price, @StoredAs("stock") Optional<Integer> inStock) {}
    StorageCodec<Renamed> codec = StorageCodec.recordValues(Renamed.class);

    assertThat(codec.decode(STORED)).isEqualTo(new Renamed(450, Optional.of(3)));
    assertThat(codec.encode(codec.decode(STORED))).isEqualTo(STORED);
  }

  @Test
  void optionalFieldCanBeAddedAndWithADefaultCanReplaceAnother() {
    record Added(int price, int stock, Optional<String> note) {}
    record Replaced(int price, @Default Optional<String> note) {}

    assertThat(StorageCodec.recordValues(Added.class).decode(STORED).note()).isEmpty();
    assertThat(StorageCodec.recordValues(Replaced.class).decode(STORED).note()).isEmpty();
  }

  @Test
  void rejectsAnUnsupportedFieldWhenTheCodecIsCreated() {
    record Task(Runnable body) {}

    assertThatIllegalArgumentException()
        .isThrownBy(() -> StorageCodec.recordValues(Task.class))
        .withMessageContaining("body");
  }
}
