package io.ashlar.messaging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.ashlar.resilience.Outcome;
import java.math.BigDecimal;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SerializerTest {
  record Order(String id, BigDecimal total, List<String> items, Integer addedLater) {}

  private static final Order ORDER = new Order("a", new BigDecimal("10.10"), List.of(), null);

  @Test
  void bothVersionsOfJacksonReadEachOthersBytesAndThoseOfOtherReleases() {
    byte[] otherRelease =
        "{\"id\":\"a\",\"total\":10.10,\"items\":[],\"unknown\":1}".getBytes(UTF_8);
    List<Serializer> versions = List.of(Jackson.two(), Jackson.three(), Serializer.json());

    for (Serializer reader : versions) {
      assertThat(reader.deserialize(otherRelease, Order.class)).isEqualTo(ORDER);
      versions.forEach(writer ->
          assertThat(reader.deserialize(writer.serialize(ORDER), Order.class)).isEqualTo(ORDER));
      for (String invalid : List.of("", "null", "{} {}", "[")) {
        assertThatThrownBy(() -> reader.deserialize(invalid.getBytes(UTF_8), Order.class))
            .isInstanceOf(InvalidMessageException.class);
      }
    }
  }

  @Test
  void withoutJacksonOnlyStringsAndBytesPass() {
    Serializer serializer =
        Jackson.firstOf(
            List.of(() -> {
              throw new NoClassDefFoundError();
            }));

    assertThat(serializer.deserialize(serializer.serialize("ü"), String.class)).isEqualTo("ü");
    assertThat(serializer.deserialize(serializer.serialize(new byte[] {1}), byte[].class))
        .containsExactly(1);
    assertThatThrownBy(() -> serializer.serialize(ORDER))
        .hasMessageContaining("add jackson-databind")
        .satisfies(failure -> assertThat(Outcome.of(failure)).isEqualTo(Outcome.NONE));
    assertThatThrownBy(() -> serializer.deserialize(new byte[0], Order.class))
        .hasMessageContaining("add jackson-databind");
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

  record Price(long cents) {}

  record Empty() {}

  static final class Hidden {
    private final int cents = 1;

    int cents() {
      return cents;
    }
  }

  static class HalfVisible {
    public String id = "a";
    private long cents = 4_999;

    long cents() {
      return cents;
    }
  }

  @JsonIgnoreProperties(ignoreUnknown = true)
  static final class Inherits extends HalfVisible {}

  @JsonIgnoreProperties("cents")
  static final class IgnoresByName extends HalfVisible {}

  static final class IgnoresByGetter extends HalfVisible {
    @JsonIgnore
    public long getCents() {
      return cents();
    }
  }

  static final class Bean {
    static int instances;
    transient int hash;
    @JsonIgnore int cached;

    @JsonProperty("total")
    private long cents;

    private final String id;
    private boolean isPaid;

    Bean() {
      this("");
    }

    Bean(String id) {
      this.id = id;
    }

    public String getId() {
      return id;
    }

    public boolean isPaid() {
      return isPaid;
    }

    public void setPaid(boolean paid) {
      isPaid = paid;
    }
  }

  @Test
  void fieldThatWouldBeLostIsRejectedUnlessThatIsIntended() {
    Bean bean = new Bean("a");
    bean.cents = 5;
    bean.setPaid(true);

    for (Serializer serializer : List.of(Jackson.two(), Jackson.three())) {
      for (Object lossy : List.of(new HalfVisible(), new Inherits(), List.of(new HalfVisible()))) {
        assertThatThrownBy(() -> serializer.serialize(lossy))
            .isInstanceOf(InvalidMessageException.class)
            .hasMessageContainingAll("the fields [cents]", "add getters");
      }
      for (Object intended : List.of(new IgnoresByName(), new IgnoresByGetter())) {
        assertThat(serializer.serialize(intended)).asString(UTF_8).isEqualTo("{\"id\":\"a\"}");
      }
      assertThat(serializer.deserialize(serializer.serialize(bean), Bean.class))
          .usingRecursiveComparison()
          .isEqualTo(bean);
    }
  }

  @Test
  void inventsNoValues() {
    for (Serializer serializer : List.of(Jackson.two(), Jackson.three())) {
      for (String json : List.of("{\"cents\": 49.99}", "{\"amountCents\": 4999}")) {
        assertThatThrownBy(() -> serializer.deserialize(json.getBytes(UTF_8), Price.class), json)
            .isInstanceOf(InvalidMessageException.class);
      }
      assertThat(serializer.deserialize("9999999999999999.99".getBytes(UTF_8), Object.class))
          .hasToString("9999999999999999.99");
      assertThatThrownBy(() -> serializer.deserialize("1".getBytes(UTF_8), Outcome.class))
          .isInstanceOf(InvalidMessageException.class);
      assertThatThrownBy(() -> serializer.serialize(new Hidden()))
          .isInstanceOf(InvalidMessageException.class);
      assertThat(serializer.deserialize(serializer.serialize(new Empty()), Empty.class))
          .isEqualTo(new Empty());
    }
    OffsetDateTime time = OffsetDateTime.parse("2026-01-01T00:30+02:00");
    assertThat(
            Serializer.json().deserialize(Serializer.json().serialize(time), OffsetDateTime.class))
        .hasToString(time.toString());
  }
}
