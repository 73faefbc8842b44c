package io.ashlar.network.codec;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.network.bytes.CodecException;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Values that would arrive changed, and defaults that would be wrong. */
class LossyValuesTest {
  record Note(String text, Optional<String> author) {}

  record Patch(Optional<Optional<String>> name) {}

  static final class Bounds {
    final int min;
    final int max;

    Bounds(@Default("100") int max, @Default("1") int min) {
      this.min = min;
      this.max = max;
    }
  }

  static List<Object> lossyValues() {
    return List.of(
        String.valueOf(Character.MIN_HIGH_SURROGATE),
        new Note("ü" + Character.MIN_LOW_SURROGATE, Optional.empty()),
        new Note("", null));
  }

  @ParameterizedTest(name = "value {index}")
  @MethodSource("lossyValues")
  void valueThatWouldChangeIsRejected(Object value) {
    Format<Object> format = CompactCodec.ofDefaults().format((Type) value.getClass());

    assertThatThrownBy(() -> format.encode(value)).isInstanceOf(CodecException.class);
  }

  @ParameterizedTest
  @ValueSource(classes = {Patch.class, Bounds.class})
  void typeThatIsAmbiguousIsRejected(Class<?> type) {
    assertThatThrownBy(() -> CompactCodec.ofDefaults().format(type))
        .isInstanceOf(IllegalArgumentException.class);
  }

  /** Has the structure of Guava's multimaps and of many primitive collections. */
  static final class Bag implements Serializable {
    private static final long serialVersionUID = 1L;
    transient List<String> items = List.of();

    private void writeObject(ObjectOutputStream out) throws IOException {
      out.writeObject(items);
    }
  }

  /** If such a class were accepted, it would arrive empty. */
  @Test
  void classThatSerializesItsTransientFieldsIsRejected() {
    assertThatThrownBy(() -> CompactCodec.ofDefaults().format(Bag.class))
        .hasMessageContaining("transient fields");
  }
}
