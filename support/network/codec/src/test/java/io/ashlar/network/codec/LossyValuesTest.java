package io.ashlar.network.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.network.bytes.CodecException;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.sql.Timestamp;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Values that would arrive changed, and defaults that would be wrong. */
@SuppressWarnings({"JavaUtilDate", "deprecation"}) // Applications still use Date and new Locale.
class LossyValuesTest {
  private static final byte[] EMPTY_OBJECT = "{}".getBytes(StandardCharsets.UTF_8);

  record Tasks(Queue<Integer> queue) {}

  record Event(@Default("2020-01-01T00:00:00Z") Date date) {}

  record Patch(Optional<Optional<String>> name) {}

  record Listeners(CopyOnWriteArrayList<String> names) {}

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
        new Locale("en_US"),
        new Tasks(new PriorityQueue<>(List.of(1, 3, 2))),
        new Event(Timestamp.from(Instant.EPOCH.plusNanos(1))));
  }

  @ParameterizedTest(name = "value {index}")
  @MethodSource("lossyValues")
  void valueThatWouldChangeIsRejected(Object value) {
    Format<Object> format = CompactCodec.ofDefaults().format((Type) value.getClass());

    assertThatThrownBy(() -> format.encode(value)).isInstanceOf(CodecException.class);
  }

  @ParameterizedTest
  @ValueSource(classes = {Patch.class, Bounds.class, Listeners.class})
  void typeThatIsAmbiguousOrTakesQuadraticTimeIsRejected(Class<?> type) {
    assertThatThrownBy(() -> CompactCodec.ofDefaults().format(type))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void mutableDefaultIsNotShared() {
    Format<Event> format = JsonCodec.ofDefaults().format(Event.class);

    format.decode(EMPTY_OBJECT).date().setTime(5);

    assertThat(format.decode(EMPTY_OBJECT).date().toInstant()).isEqualTo("2020-01-01T00:00:00Z");
  }

  /** Has the structure of Guava's multimaps and of many primitive collections. */
  static final class Bag implements Serializable {
    private static final long serialVersionUID = 1L;
    transient List<String> items = List.of();

    private void writeObject(ObjectOutputStream out) throws IOException {
      out.writeObject(items);
    }
  }

  /** Such a class arrived empty. */
  @Test
  void classThatSerializesItsTransientFieldsIsRejected() {
    assertThatThrownBy(() -> CompactCodec.ofDefaults().format(Bag.class))
        .hasMessageContaining("transient fields");
  }

  /** The sender has an Instant where the receiver has a Date. */
  @Test
  void instantIsNotTruncatedToADate() {
    assertThat(convert(Instant.ofEpochMilli(5), Date.class)).isEqualTo(new Date(5));
    assertThatThrownBy(() -> convert(Instant.EPOCH.plusNanos(1_000), Date.class))
        .hasMessageContaining("more precise than a Date");
  }

  /** The sender has a string where the receiver has a Locale, which became the root locale. */
  @Test
  void malformedLanguageTagIsRejected() {
    assertThat(convert("en-US", Locale.class)).isEqualTo(Locale.US);
    assertThat(convert("", Locale.class)).isEqualTo(Locale.ROOT);
    assertThatThrownBy(() -> convert("en_US", Locale.class)).isInstanceOf(CodecException.class);
  }

  private static <T> T convert(Object value, Class<T> type) {
    Format<Object> sender = CompactCodec.ofDefaults().format((Type) value.getClass());
    return CompactCodec.ofDefaults()
        .format(type)
        .decoderOf(sender.description())
        .decode(sender.encode(value));
  }
}
