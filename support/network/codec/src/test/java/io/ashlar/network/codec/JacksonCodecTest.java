package io.ashlar.network.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ashlar.network.bytes.CodecException;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** JSON for people and partners. */
@ParameterizedClass(name = "Jackson {0}")
@ValueSource(ints = {2, 3})
class JacksonCodecTest {
  record Item(int id, String name) {}

  private final int version;
  private final JacksonCodec codec;

  JacksonCodecTest(int version) {
    this.version = version;
    codec =
        version == 2 ? new JacksonCodec(Jackson2Formats.ofDefaults()) : JacksonCodec.ofDefaults();
  }

  /** A bean whose getter throws. */
  static final class Broken {
    public int getId() {
      throw new IllegalStateException();
    }
  }

  private static byte[] json(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  @Test
  void writesValuesThatPeopleCanRead() {
    Format<Item> format = codec.format(Item.class);

    assertThat(new String(format.encode(new Item(1, "nut")), StandardCharsets.UTF_8))
        .isEqualTo("{\"id\":1,\"name\":\"nut\"}");
    assertThat(format.decode(json("{\"name\":\"bolt\",\"id\":2,\"new\":[]}")))
        .isEqualTo(new Item(2, "bolt"));
    assertThat(codec.id()).isEqualTo(3);
  }

  @Test
  void malformedTextIsReported() {
    for (String text : List.of("", "{", "[1", "{\"id\":\"x\"}", "[".repeat(100))) {
      assertThatThrownBy(() -> codec.format(Item.class).decode(json(text)))
          .isInstanceOf(CodecException.class);
    }
  }

  @Test
  void mapperOfTheApplicationCanBeUsed() {
    JacksonCodec own =
        JacksonCodec.of(
            version == 2 ? new ObjectMapper() : new tools.jackson.databind.ObjectMapper());

    assertThat(own.format((Type) String.class).decode(json("\"a\""))).isEqualTo("a");
    assertThatThrownBy(() -> own.format((Type) Object.class).encode(new Broken()))
        .isInstanceOf(CodecException.class);
    assertThatThrownBy(() -> own.parameters(List.of())).hasMessageContaining("use JsonCodec");
  }

  @Test
  void rejectsAnObjectThatIsNotAMapper() {
    assertThatThrownBy(() -> JacksonCodec.of("mapper"))
        .hasMessage("mapper=java.lang.String, must be an ObjectMapper of Jackson 2 or 3");
  }

  record Line(int price, @Default("1") int count, @Default List<String> notes, DayOfWeek day) {}

  @Test
  void absentComponentTakesItsDefaultAndNeverBecomesZero() {
    Format<Line> format = codec.format(Line.class);

    assertThat(format.decode(json("{\"price\":5}"))).isEqualTo(new Line(5, 1, List.of(), null));
    assertThatThrownBy(() -> format.decode(json("{\"cents\":5}")))
        .isInstanceOf(CodecException.class)
        .hasMessageContaining("Line.price is missing");
    for (String text : List.of("{\"price\":null}", "{\"price\":2.7}", "{\"price\":1,\"day\":3}")) {
      assertThatThrownBy(() -> format.decode(json(text)))
          .as(text)
          .isInstanceOf(CodecException.class);
    }
  }

  @Test
  void rejectsValuesThatJacksonWouldChange() {
    Map.<String, Class<?>>of(
            "[200]", byte[].class,
            "[1e60]", float[].class,
            "[null]", double[].class,
            "1e999", double.class,
            "\"200\"", byte.class,
            "\"\"", Integer.class,
            "\" \"", Boolean.class,
            "\"20240101\"", OffsetDateTime.class,
            "\"2024-01-01T10:00:00Z\"", LocalDateTime.class,
            "\"2024-01-01T23:30:00\"", LocalDate.class)
        .forEach((text, type) ->
            assertThatThrownBy(() -> codec.format(type).decode(json(text)), text)
                .isInstanceOf(CodecException.class));

    assertThat(codec.format(byte[].class).decode(json("[-1,2]"))).containsExactly(-1, 2);
    assertThat(codec.format(byte[].class).decode(json("\"AQI=\""))).containsExactly(1, 2);
    assertThat(codec.format(Double.class).decode(json("\"NaN\""))).isNaN();
  }

  /** Jackson does not recognize {@code count()} as a getter. */
  static final class Counter {
    private int count;

    int count() {
      return count;
    }
  }

  @Test
  void rejectsAClassWhoseFieldWouldBeDropped() {
    assertThatThrownBy(() -> codec.format(Counter.class).decode(json("{\"count\":5}")))
        .hasMessageContainingAll("[count]", "give each a getter");
    assertThatThrownBy(() -> codec.format(Counter.class).encode(new Counter()))
        .hasMessageContainingAll("[count]", "give each a getter");
  }

  sealed interface Status {}

  record Paid(String id) implements Status {}

  record Open() implements Status {}

  record History(List<Status> steps, Status last) {}

  @Test
  void sealedTypeNamesItsVariant() {
    Format<History> format = codec.format(History.class);
    History history = new History(List.of(new Open(), new Paid("1")), new Paid("2"));

    assertThat(codec.format(Status.class).encode(new Paid("7")))
        .asString()
        .isEqualTo("{\"@type\":\"Paid\",\"id\":\"7\"}");
    assertThat(format.decode(format.encode(history))).isEqualTo(history);
    assertThatThrownBy(
            () -> codec.format(Status.class).decode(json("{\"@type\":\"java.lang.Thread\"}")))
        .isInstanceOf(CodecException.class);
  }

  @Test
  void numberThatWouldChangeIsRejected() {
    Map.<Type, String>of(
            byte.class,
            "200",
            Float.class,
            "1e60",
            boolean.class,
            "7",
            LocalDate.class,
            "20240101",
            Instant.class,
            "1700000000000")
        .forEach((type, text) ->
            assertThatThrownBy(() -> codec.format(type).decode(json(text)))
                .as(text)
                .isInstanceOf(CodecException.class));
    assertThat(codec.format(byte.class).decode(json("-128"))).isEqualTo(Byte.MIN_VALUE);
    assertThat(codec.format(Float.class).decode(json("0.1"))).isEqualTo(0.1f);
  }

  static class Payment {
    public int cents;
  }

  static final class CardPayment extends Payment {
    public String card = "visa";
  }

  record Invoice(Payment payment) {}

  record Ledger(Map<String, List<Payment>> payments) {}

  record TaggedInvoice(
      @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
          @JsonSubTypes(@JsonSubTypes.Type(CardPayment.class))
          Payment payment) {}

  @Test
  void subclassWhoseFieldsWouldBeLostIsRejected() {
    Payment card = new CardPayment();
    Map<Type, Object> values =
        Map.of(
            Payment.class,
            card,
            Payment[].class,
            new Payment[] {card},
            Invoice.class,
            new Invoice(card),
            Ledger.class,
            new Ledger(Map.of("may", List.of(card))));

    values.forEach((type, value) ->
        assertThatThrownBy(() -> codec.format(type).encode(value))
            .isInstanceOf(CodecException.class)
            .hasMessageContaining("would drop the fields [card]"));
  }

  @Test
  void subclassIsAcceptedIfItIsTaggedOrAddsNoField() {
    Format<TaggedInvoice> tagged = codec.format(TaggedInvoice.class);

    assertThat(tagged.decode(tagged.encode(new TaggedInvoice(new CardPayment()))).payment())
        .isInstanceOf(CardPayment.class);
    assertThat(codec.format(Invoice.class).encode(new Invoice(new Payment() {})))
        .isEqualTo(json("{\"payment\":{\"cents\":0}}"));
  }

  record Unwrapped(@JsonUnwrapped Payment payment) {}

  @JsonFormat(shape = JsonFormat.Shape.ARRAY)
  record Tuple(Payment payment) {}

  record Batch(Iterable<Payment> payments) {}

  /** Jackson writes these properties in other ways, which bypassed the check. */
  @Test
  void subclassIsRejectedInEveryKindOfProperty() {
    Payment card = new CardPayment();
    for (Object value : List.of(new Unwrapped(card), new Tuple(card), new Batch(List.of(card)))) {
      assertThatThrownBy(() -> codec.format((Type) value.getClass()).encode(value))
          .hasMessageContaining("would drop the fields [card]");
    }
    assertThat(codec.format(Unwrapped.class).encode(new Unwrapped(new Payment())))
        .isEqualTo(json("{\"cents\":0}"));
    assertThat(codec.format(Tuple.class).encode(new Tuple(new Payment())))
        .isEqualTo(json("[{\"cents\":0}]"));
  }

  sealed interface Event {
    record Created() implements Event {}

    sealed interface Refund extends Event {
      record Created() implements Refund {}
    }
  }

  sealed interface NamedEvent {
    record Created() implements NamedEvent {}

    interface Refund {
      @JsonTypeName("RefundCreated")
      record Created() implements NamedEvent {}
    }
  }

  /** One variant arrived as the other. */
  @Test
  void variantsWithTheSameNameAreRejected() {
    assertThatThrownBy(() -> codec.format(Event.class).encode(new Event.Created()))
        .hasMessageContaining("need distinct names");

    Format<NamedEvent> named = codec.format(NamedEvent.class);
    for (NamedEvent event : List.of(new NamedEvent.Created(), new NamedEvent.Refund.Created())) {
      assertThat(named.decode(named.encode(event))).isEqualTo(event);
    }
  }

  @SuppressWarnings("serial")
  static class Names extends ArrayList<String> {}

  @SuppressWarnings("serial")
  static final class Page extends Names {
    public int total;
  }

  @SuppressWarnings("serial")
  static final class Headers extends HashMap<String, String> {
    public int status;
  }

  /** Jackson writes only the elements, so the total of a page arrived as zero. */
  @Test
  void collectionWithFieldsOfItsOwnIsRejected() {
    assertThatThrownBy(() -> codec.format(Page.class)).hasMessageContaining("[total]");
    assertThatThrownBy(() -> codec.format(Headers.class)).hasMessageContaining("[status]");
    assertThat(codec.format(Names.class).decode(json("[\"a\"]"))).containsExactly("a");
  }

  /** Each of these became a value that the sender did not mean. */
  @Test
  void timesIdsAndBooleanArraysAreNotCoerced() {
    Map.<String, Class<?>>of(
            "1500", Duration.class,
            "1700000000", Date.class,
            "\"2024-02-31\"", Date.class,
            "\"2024-01-01T10:00:00\"", LocalTime.class,
            "\"\"", UUID.class,
            "[7]", boolean[].class)
        .forEach((text, type) ->
            assertThatThrownBy(() -> codec.format(type).decode(json(text)), text)
                .isInstanceOf(CodecException.class));

    assertThat(codec.format(Date.class).decode(json("\"2024-02-29\"")))
        .isEqualTo("2024-02-29T00:00:00Z");
    assertThat(codec.format(boolean[].class).decode(json("[true]"))).containsExactly(true);
  }
}
