package io.ashlar.network.codec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A value is either read back unchanged by both versions of Jackson, or rejected by the writer. */
@ParameterizedClass(name = "Jackson {0} writes, Jackson {1} reads")
@CsvSource({"2, 2", "2, 3", "3, 2", "3, 3"})
class JsonRoundTripTest {
  private static final Map<Integer, Codec> VERSIONS =
      Map.of(
          2,
          new JacksonCodec(Jackson2Formats.ofDefaults()),
          3,
          new JacksonCodec(Jackson3Formats.ofDefaults()));

  private final Codec writer;
  private final Codec reader;

  JsonRoundTripTest(int writerVersion, int readerVersion) {
    writer = VERSIONS.get(writerVersion);
    reader = VERSIONS.get(readerVersion);
  }

  static List<Object> values() {
    Bean bean = new Bean("a");
    bean.cents = 5;
    bean.setPaid(true);
    return List.of(
        new Order(new Paid(new BigDecimal("10.10")), Map.of()),
        new Order(new Open(), Map.of("total", new BigDecimal("9999999999999999.99"))),
        new Order(null, null),
        new Open(),
        bean,
        Long.MIN_VALUE,
        0.1,
        DayOfWeek.MONDAY,
        Duration.ofMillis(-1_500),
        OffsetDateTime.parse("2026-01-01T00:30+02:00"),
        ZonedDateTime.parse("2026-01-01T00:30+01:00[Europe/Oslo]"),
        chain(ByteOutput.MAX_DEPTH));
  }

  @ParameterizedTest(name = "value {index}")
  @MethodSource("values")
  void valueIsReadBackUnchanged(Object value) {
    Object read = reader.format(value.getClass()).decode(encode(value));

    assertThat(read).usingRecursiveComparison().isEqualTo(value);
  }

  static List<Object> lossyValues() {
    return List.of(
        new HalfVisible(),
        new Inherits(),
        new Derived(),
        new IgnoresSomethingElse(),
        new IgnoresAnotherName(),
        new OnlyIncludes(),
        List.of(new HalfVisible()));
  }

  @ParameterizedTest
  @MethodSource("lossyValues")
  void fieldThatWouldBeLostIsRejected(Object value) {
    assertThatThrownBy(() -> encode(value))
        .isInstanceOf(CodecException.class)
        .hasMessageContainingAll("cents]", "give each a getter");
  }

  @Test
  void fieldCanBeOmittedOnPurpose() {
    for (Object value : List.of(new IgnoresByName(), new IgnoresByGetter())) {
      assertThat(encode(value)).asString(UTF_8).isEqualTo("{\"id\":\"a\"}");
    }
  }

  @Test
  void classWithOnlyASetterCanBeReadButNotWritten() {
    SetterOnly read = reader.format(SetterOnly.class).decode("{\"cents\":5}".getBytes(UTF_8));

    assertThat(read.cents).isEqualTo(5);
    assertThatThrownBy(() -> encode(read)).isInstanceOf(CodecException.class);
  }

  @Test
  void valueThatIsTooDeepToReadIsNotWritten() {
    assertThatThrownBy(() -> encode(chain(ByteOutput.MAX_DEPTH + 1)))
        .isInstanceOf(CodecException.class);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "{} {}", "["})
  void inputMustBeExactlyOneValue(String json) {
    assertThatThrownBy(() -> reader.format(Order.class).decode(json.getBytes(UTF_8)))
        .isInstanceOf(CodecException.class);
  }

  private byte[] encode(Object value) {
    return writer.format((Type) value.getClass()).encode(value);
  }

  private static Link chain(int length) {
    return length == 0 ? null : new Link(chain(length - 1));
  }

  record Link(Link next) {}

  record Order(Status status, Map<String, Object> attributes) {}

  sealed interface Status {}

  record Open() implements Status {}

  record Paid(BigDecimal amount) implements Status {}

  static final class SetterOnly {
    private long cents;

    public void setCents(long cents) {
      this.cents = cents;
    }
  }

  /** Has as many properties as fields, and still loses one of the fields. */
  static final class Derived extends HalfVisible {
    public boolean isFree() {
      return cents() == 0;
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

  static final class IgnoresSomethingElse {
    public String id = "a";
    int cents = 5;

    @JsonIgnore
    public boolean isFree() {
      return cents == 0;
    }
  }

  static final class FlagWithoutSetter {
    boolean isPaid;

    public boolean isPaid() {
      return isPaid;
    }
  }

  @Test
  void fieldThatCouldBeWrittenButNotSetIsRejected() {
    assertThatThrownBy(
            () -> reader.format(FlagWithoutSetter.class).decode("{\"paid\":true}".getBytes(UTF_8)))
        .hasMessageContaining("[isPaid]");
  }

  @JsonIgnoreProperties("legacy")
  static final class IgnoresAnotherName extends HalfVisible {}

  static final class OnlyIncludes {
    public String id = "a";

    @JsonInclude(JsonInclude.Include.NON_NULL)
    Long cents = 5L;
  }

  /** Is written as "paid", but read as "isPaid". */
  static final class FlagWithAnotherSetter {
    boolean isPaid;

    public boolean isPaid() {
      return isPaid;
    }

    public void setIsPaid(boolean isPaid) {
      this.isPaid = isPaid;
    }
  }

  /** The class has as many setters as fields, and still lost its flag. */
  @Test
  void fieldThatIsWrittenAndReadUnderDifferentNamesIsRejected() {
    assertThatThrownBy(() ->
            reader.format(FlagWithAnotherSetter.class).decode(encode(new FlagWithAnotherSetter())))
        .hasMessageContaining("[isPaid]");
  }

  static final class Marker {
    private int xPos;
    private String url;

    public int getXPos() {
      return xPos;
    }

    public void setXPos(int xPos) {
      this.xPos = xPos;
    }

    public String getURL() {
      return url;
    }

    public void setURL(String url) {
      this.url = url;
    }
  }

  /** Jackson 2 wrote "xpos" and "url", which Jackson 3 skipped as unknown members. */
  @Test
  void bothVersionsGiveAPropertyTheSameName() {
    Marker marker = new Marker();
    marker.setXPos(7);
    marker.setURL("a");

    assertThat(reader.format(Marker.class).decode(encode(marker)))
        .usingRecursiveComparison()
        .isEqualTo(marker);
  }
}
