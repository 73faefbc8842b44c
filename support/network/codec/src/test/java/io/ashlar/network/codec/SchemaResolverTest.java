package io.ashlar.network.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.network.bytes.CodecException;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.net.URI;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Values that one version of a type writes and another one reads. */
class SchemaResolverTest {
  private static final CompactCodec CODEC = CompactCodec.ofDefaults();

  @SuppressWarnings("unchecked")
  private static <R> R convert(Object value, Class<R> reader) {
    Format<Object> writer = CODEC.format((Type) value.getClass());
    return CODEC.format(reader).decoderOf(writer.description()).decode(writer.encode(value));
  }

  private static void assertFails(Object value, Class<?> reader, String message) {
    assertThatThrownBy(() -> convert(value, reader))
        .isInstanceOf(CodecException.class)
        .hasMessageContaining(message);
  }

  enum Colour {
    RED,
    GREEN
  }

  enum Tolerant {
    GREEN,
    @Default
    OTHER
  }

  sealed interface Event {}

  record Created(int id) implements Event {}

  record Painted(Colour colour) implements Event {}

  record Id(int id) {}

  record Rich(
      String a,
      Map<String, List<Long>> b,
      Event c,
      Event d,
      Colour e,
      Id f,
      Id g,
      int[] h,
      Optional<Double> i,
      int id) {}

  @Test
  void skipsUnknownFieldsOfEveryKind() {
    Rich rich =
        new Rich(
            "a",
            Map.of("b", List.of(1L)),
            new Painted(Colour.RED),
            null,
            Colour.GREEN,
            new Id(1),
            null,
            new int[2],
            Optional.of(1.0),
            7);

    assertThat(convert(rich, Id.class)).isEqualTo(new Id(7));
  }

  record Grown(
      @Default("2") long count,
      @Default("true") boolean gift,
      @Default("GREEN") Colour colour,
      @Default("1.50") Optional<BigDecimal> price,
      @Default("2026-02-28") LocalDate day,
      @Default("a:b") URI link,
      @Default int zero,
      @Default Map<String, String> labels,
      Optional<String> note,
      @Nullable String comment,
      int id) {}

  @Test
  void missingFieldsTakeTheirDefaults() {
    assertThat(convert(new Id(7), Grown.class))
        .isEqualTo(
            new Grown(
                2,
                true,
                Colour.GREEN,
                Optional.of(new BigDecimal("1.50")),
                LocalDate.of(2026, 2, 28),
                URI.create("a:b"),
                0,
                Map.of(),
                Optional.empty(),
                null,
                7));
    assertFails(new Id(7), Rich.class, "Rich.a is missing");
  }

  record Narrow(
      Integer number,
      float share,
      List<Colour> colours,
      String link,
      Map<Short, Id> byNumber,
      Optional<String> note) {}

  record Wide(
      long number,
      double share,
      Tolerant[] colours,
      URI link,
      Map<Long, Id> byNumber,
      String note) {}

  @Test
  void compatibleTypesAreConverted() {
    Narrow narrow =
        new Narrow(
            1,
            0.5f,
            Arrays.asList(Colour.GREEN, Colour.RED, null),
            "a:b",
            Map.of((short) 2, new Id(3)),
            Optional.of("n"));

    assertThat(convert(narrow, Wide.class))
        .usingRecursiveComparison()
        .isEqualTo(
            new Wide(
                1,
                0.5,
                new Tolerant[] {Tolerant.GREEN, Tolerant.OTHER, null},
                URI.create("a:b"),
                Map.of(2L, new Id(3)),
                "n"));
    assertFails(
        new Narrow(null, 0, null, null, null, Optional.empty()), Wide.class, "Wide.number is null");
    assertFails(
        new Wide(1, 0.5, null, null, null, null),
        Narrow.class,
        "Narrow.share has another type in the writer's version: double");
    assertFails(1L << 40, int.class, "too large");
    assertFails("text", Id.class, "another type");
    assertFails(new Id(1), String.class, "record");
    assertFails(Tolerant.OTHER, Colour.class, "Colour has no constant OTHER");
  }

  record Log(List<Event> events, Log older) {}

  interface Other {
    sealed interface Event {}

    record Deleted() implements Event {}

    record Created(long id) implements Event {}

    record Log(Optional<Log> older, Set<Event> events) {}
  }

  @Test
  void variantsMatchByNameAndOnlyAnUnknownOneFails() {
    Log log = new Log(Arrays.asList(new Created(1), null), new Log(List.of(), null));

    assertThat(convert(log, Other.Log.class))
        .hasToString(
            "Log[older=Optional[Log[older=Optional.empty, events=[]]], events=[Created[id=1], null]]");
    assertFails(
        new Log(List.of(new Painted(Colour.RED)), null),
        Other.Log.class,
        "Event has no variant Painted");
  }

  private static Object[] pass(String from, String to) {
    Function<String, Format<Object[]>> format =
        names ->
            CODEC.parameters(
                Stream.of(names.split(" "))
                    .map(name -> new NamedType(name, String.class, null))
                    .toList());
    Format<Object[]> writer = format.apply(from);
    return format.apply(to).decoderOf(writer.description()).decode(writer.encode(from.split(" ")));
  }

  @Test
  void parametersMatchByNameAndNeverByPosition() {
    assertThat(pass("from to", "to from")).containsExactly("to", "from");
    assertThat(pass("from to", "to")).containsExactly("to");
    assertThatThrownBy(() -> pass("from to", "source to"))
        .hasMessageContaining("parameter source is missing");
    assertThatThrownBy(() -> pass("to to", "to"))
        .hasMessageContaining("two parameters have the name to");
  }

  /** The example of the format's page. */
  @Test
  void describesTheDocumentedExample() {
    assertThat(HexFormat.of().formatHex(CODEC.format(Id.class).description()))
        .isEqualTo("0102" + "03010369640101" + "000104696e7400");
  }

  @Test
  @Tag("long")
  void mutatedDescriptionsAndValuesFailOnlyWithACodecException() {
    Format<Rich> writer = CODEC.format(Rich.class);
    byte[] value =
        writer.encode(
            new Rich(
                "a",
                Map.of("b", List.of(1L)),
                new Created(1),
                null,
                Colour.RED,
                null,
                null,
                new int[2],
                Optional.empty(),
                7));
    SplittableRandom random = new SplittableRandom(1);
    int rejected = 0;
    for (int i = 0; i < 20_000; i++) {
      byte[] description = writer.description();
      description[random.nextInt(description.length)] = (byte) random.nextInt(-1, 14);
      try {
        (i % 2 == 0 ? writer : CODEC.format(Id.class)).decoderOf(description).decode(value);
      } catch (CodecException expected) {
        rejected++;
      }
    }
    assertThat(rejected).isBetween(1_000, 19_999);
  }

  @Test
  void listThatContainsItselfCannotOverflowTheStack() {
    // A record with the fields x, a list of itself, and id.
    byte[] description =
        HexFormat.of()
            .parseHex("0103" + "030202780369640201" + "02" + "01000101" + "000104696e7400");
    byte[] value = new byte[120];
    Arrays.fill(value, (byte) 2);
    value[0] = 120;

    assertThatThrownBy(() -> CODEC.format(Id.class).decoderOf(description).decode(value))
        .hasMessageContaining("nested more than 64");
  }

  record Members(@Default String nullable, @Default int zero, String required) {}

  @Test
  void modelTellsWhichMembersAreNullByDefault() {
    TypeModel.Struct model = (TypeModel.Struct) CompactCodec.ofDefaults().model(Members.class);

    assertThat(model.members())
        .map(TypeModel.Member::isNullByDefault)
        .containsExactly(true, false, false);
  }
}
