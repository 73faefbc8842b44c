package io.ashlar.messaging;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.resilience.Outcome;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("server")
class SerializerTest {
  record Order(String id, BigDecimal total, List<String> items, @Nullable Integer addedLater) {}

  private static final Order ORDER = new Order("a", new BigDecimal("10.10"), List.of(), null);

  private final Serializer serializer = Fixture.JSON;

  @Test
  void readsPayloadsOfOtherReleasesAndRejectsMalformedOnes() {
    byte[] otherRelease =
        "{\"id\":\"a\",\"total\":10.10,\"items\":[],\"unknown\":1}".getBytes(UTF_8);

    assertThat(serializer.deserialize(otherRelease, Order.class)).isEqualTo(ORDER);

    for (String invalid : List.of("", "null", "{} {}", "[")) {
      assertThatThrownBy(() -> serializer.deserialize(invalid.getBytes(UTF_8), Order.class))
          .isInstanceOf(InvalidMessageException.class);
    }
  }

  @Test
  void withoutASerializerOnlyStringsAndBytesPass() {
    Serializer serializer = Serializer.none();

    assertThat(serializer.deserialize(serializer.serialize("ü"), String.class)).isEqualTo("ü");
    assertThat(serializer.deserialize(serializer.serialize(new byte[] {1}), byte[].class))
        .containsExactly(1);
    assertThatThrownBy(() -> serializer.serialize(ORDER))
        .hasMessageContaining("without a serializer")
        .satisfies(failure -> assertThat(Outcome.of(failure)).isEqualTo(Outcome.NONE));
    assertThatThrownBy(() -> serializer.deserialize(new byte[0], Order.class))
        .hasMessageContaining("without a serializer");
  }

  @Test
  void envelopeIsAValue() {
    byte[] payload = {1};
    Envelope envelope = new Envelope("ü", Map.of("a", "b"), payload);
    payload[0] = 2;

    assertThat(envelope)
        .isEqualTo(new Envelope("ü", Map.of("a", "b"), new byte[] {1}))
        .hasSameHashCodeAs(new Envelope("ü", Map.of("a", "b"), new byte[] {1}))
        .isNotEqualTo(new Envelope("ü", Map.of("a", "b"), payload))
        .isNotEqualTo(new Envelope("ü", Map.of(), payload))
        .isNotEqualTo(new Envelope(null, Map.of(), payload))
        .isNotEqualTo("ü")
        .hasToString("Envelope[key=ü, {a=b}, 1 bytes]");
    assertThat(envelope.sizeBytes()).isEqualTo(5);
    assertThat(new Envelope(null, Map.of(), payload).sizeBytes()).isEqualTo(1);
  }

  /** A string that was cut in the middle of an emoji must not arrive with a question mark. */
  @Test
  void rejectsAnUnpairedSurrogateInAPayloadKeyOrHeader() {
    String emoji = Character.toString(0x1f600);
    String half = emoji.substring(0, 1);

    assertThat(serializer.serialize(emoji)).hasSize(4);
    assertThatThrownBy(() -> serializer.serialize(half))
        .isInstanceOf(InvalidMessageException.class);
    assertThatThrownBy(() -> new Envelope(half, Map.of(), null)).hasMessageContaining("the key");
    assertThatThrownBy(() -> new Envelope("a", Map.of("title", half), null))
        .hasMessageContaining("title");
  }

  /** A foreign producer writes Latin-1. */
  @Test
  void rejectsAStringPayloadThatIsNotUtf8() {
    assertThatThrownBy(() -> serializer.deserialize("Müller".getBytes(ISO_8859_1), String.class))
        .isInstanceOf(InvalidMessageException.class);
  }
}
