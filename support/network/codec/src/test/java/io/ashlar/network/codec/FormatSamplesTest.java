package io.ashlar.network.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.FormatSample;
import io.ashlar.network.bytes.ByteInput;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.Period;
import java.time.Year;
import java.time.ZonedDateTime;
import java.util.Currency;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads data that an earlier build has written; see {@code docs/compatibility.md}. */
class FormatSamplesTest {
  enum Color {
    RED,
    GREEN
  }

  sealed interface Figure {}

  record Circle(double radius) implements Figure {}

  record Square(int side) implements Figure {}

  record Scalars(
      boolean flag,
      byte tiny,
      short small,
      char letter,
      int number,
      long id,
      float ratio,
      double nan,
      Integer boxed,
      String text,
      byte[] bytes,
      UUID uuid,
      BigInteger huge,
      BigDecimal amount,
      URI uri,
      Currency currency) {}

  record Times(
      Instant instant,
      Duration duration,
      LocalDate date,
      LocalTime time,
      LocalDateTime dateTime,
      OffsetDateTime withOffset,
      ZonedDateTime withZone,
      Date oldStyle,
      Year year,
      Period period) {}

  record Structures(
      Color color,
      List<Figure> figures,
      int[] numbers,
      Set<String> tags,
      Map<String, Long> byName,
      Map<Circle, Color> byCircle,
      Optional<String> absent,
      Optional<Integer> present) {}

  record Everything(Scalars scalars, Times times, Structures structures) {}

  /** The type of a later application, which only the description relates to the stored bytes. */
  record Reordered(Structures structures, @Default("7") int added, Scalars scalars) {}

  private static final ZonedDateTime TIME =
      ZonedDateTime.parse("2026-03-04T05:06:07.123456789+01:00[Europe/Oslo]");

  private static final Everything VALUE =
      new Everything(
          new Scalars(
              true,
              (byte) -1,
              (short) -300,
              'é',
              -70_000,
              1L << 60,
              0.1f,
              Double.NaN,
              3,
              "grüße",
              new byte[] {1, -2, -1},
              new UUID(1, -2),
              BigInteger.TEN.pow(30).negate(),
              new BigDecimal("10.10"),
              URI.create("urn:a"),
              Currency.getInstance("EUR")),
          new Times(
              TIME.toInstant(),
              Duration.ofMillis(-1_500),
              TIME.toLocalDate(),
              TIME.toLocalTime(),
              TIME.toLocalDateTime(),
              TIME.toOffsetDateTime(),
              TIME,
              Date.from(TIME.toInstant()),
              Year.of(2026),
              Period.of(1, 2, 3)),
          new Structures(
              Color.GREEN,
              List.of(new Square(2), new Circle(1.5)),
              new int[] {1, -2},
              Set.of("a"),
              Map.of("b", 4L),
              Map.of(new Circle(2), Color.RED),
              Optional.empty(),
              Optional.of(5)));

  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({"compact, 1", "json, 2"})
  void valuesAndDescriptionsKeepTheirBytesAndTheirMeaning(String name, int id) throws Exception {
    FormatSample.extract("values-cb6c7eed1.zip", directory, this::record);
    byte[] description = Files.readAllBytes(directory.resolve(name + ".description"));
    byte[] value = Files.readAllBytes(directory.resolve(name + ".value"));
    Format<Everything> format = codec(name).format(Everything.class);

    assertThat(codec(name).id()).isEqualTo(id);
    assertThat(format.description()).isEqualTo(description);
    assertThat(format.encode(VALUE)).isEqualTo(value);
    assertThat(format.decode(value))
        .usingRecursiveComparison()
        .withComparatorForType(Double::compare, Double.class)
        .isEqualTo(VALUE);
    assertThat(codec(name).format(Reordered.class).decoderOf(description).decode(value))
        .usingRecursiveComparison()
        .withComparatorForType(Double::compare, Double.class)
        .isEqualTo(new Reordered(VALUE.structures, 7, VALUE.scalars));
  }

  record Payment(long cents, @Default("1") int count) {}

  record EarlierPayment(long cents) {}

  @Removed("count")
  record LaterPayment(long cents) {}

  @ParameterizedTest
  @ValueSource(strings = {"compact", "json"})
  void descriptionsKeepTheirDefaultsAndRemovedNames(String name) throws Exception {
    FormatSample.extract("defaults-0214a2c48.zip", directory, this::recordDefaults);
    byte[] writer = Files.readAllBytes(directory.resolve(name + ".payment"));
    byte[] later = Files.readAllBytes(directory.resolve(name + ".later"));
    Format<Payment> format = codec(name).format(Payment.class);
    byte[] earlier = codec(name).format(EarlierPayment.class).descriptionWithDefaults();

    // kv recognizes a version of a type by these bytes.
    assertThat(format.descriptionWithDefaults()).isEqualTo(writer);
    assertThat(lostPart(format, writer, earlier, new Payment(5, 1))).isNull();
    assertThat(lostPart(format, writer, earlier, new Payment(5, 0))).isEqualTo("count");
    assertThat(lostPart(format, writer, later, new Payment(5, 0))).isNull();
  }

  private static String lostPart(
      Format<Payment> format, byte[] writer, byte[] reader, Payment value) {
    byte[] bytes = format.encode(value);
    return LossCheck.of(format, writer, reader).lostPart(new ByteInput(bytes, 0, bytes.length));
  }

  private void recordDefaults() throws Exception {
    for (String name : List.of("compact", "json")) {
      Files.write(
          directory.resolve(name + ".payment"),
          codec(name).format(Payment.class).descriptionWithDefaults());
      Files.write(
          directory.resolve(name + ".later"),
          codec(name).format(LaterPayment.class).descriptionWithDefaults());
    }
  }

  private void record() throws Exception {
    for (String name : List.of("compact", "json")) {
      Format<Everything> format = codec(name).format(Everything.class);
      Files.write(directory.resolve(name + ".description"), format.description());
      Files.write(directory.resolve(name + ".value"), format.encode(VALUE));
    }
  }

  private static Codec codec(String name) {
    return name.equals("json") ? JsonCodec.ofDefaults() : CompactCodec.ofDefaults();
  }
}
