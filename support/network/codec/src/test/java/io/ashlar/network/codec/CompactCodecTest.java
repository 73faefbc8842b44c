package io.ashlar.network.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** What the compact codec can carry, and in how many bytes. */
class CompactCodecTest {
  enum Colour {
    RED,
    GREEN,
    BLUE
  }

  record Item(int id, String name, long price, Colour colour) {}

  record Order(UUID id, List<Item> items, Optional<String> note, Map<String, Integer> stock) {}

  record Tree(String name, List<Tree> children) {}

  record Page<T>(List<T> entries, int next) {}

  record Numbers(
      boolean truth,
      byte tiny,
      short small,
      char letter,
      int plain,
      long large,
      float f,
      double d) {}

  record Boxes(Boolean truth, Byte tiny, Short small, Character c, Integer i, Long l, Double d) {}

  record Times(
      Instant instant,
      Duration duration,
      LocalDate date,
      LocalTime time,
      LocalDateTime both,
      OffsetDateTime offset,
      ZonedDateTime zoned) {}

  record Arrays4(int[] numbers, String[] names, byte[] bytes, Item[] items) {}

  record Positive(int value) {
    Positive {
      if (value <= 0) {
        throw new IllegalArgumentException("value=" + value + ", must be > 0");
      }
    }
  }

  record Empty() {}

  private final CompactCodec codec = CompactCodec.ofDefaults();

  private <T> T copy(Class<T> type, T value) {
    Format<T> format = codec.format(type);
    return format.decode(format.encode(value));
  }

  @Test
  void recordsRoundTrip() {
    Order order =
        new Order(
            new UUID(1, 2),
            List.of(new Item(1, "nut", 250, Colour.GREEN), new Item(2, "bölt ✓", -1, Colour.BLUE)),
            Optional.of("soon"),
            Map.of("nut", 7));

    assertThat(copy(Order.class, order)).isEqualTo(order);
    assertThat(copy(Empty.class, new Empty())).isEqualTo(new Empty());
  }

  @Test
  void nullRoundTripsForEveryReferenceType() {
    assertThat(copy(Order.class, new Order(null, null, Optional.empty(), null)))
        .isEqualTo(new Order(null, null, Optional.empty(), null));
    assertThat(copy(Boxes.class, new Boxes(null, null, null, null, null, null, null)))
        .isEqualTo(new Boxes(null, null, null, null, null, null, null));
    assertThat(copy(Item.class, null)).isNull();
  }

  @Test
  void extremeNumbersRoundTrip() {
    for (Numbers numbers :
        List.of(
            new Numbers(
                true,
                (byte) -128,
                (short) -32768,
                '\uFFFF',
                Integer.MIN_VALUE,
                Long.MIN_VALUE,
                Float.NaN,
                -0.0),
            new Numbers(
                false,
                (byte) 127,
                (short) 32767,
                'a',
                Integer.MAX_VALUE,
                Long.MAX_VALUE,
                1.5f,
                Double.MIN_VALUE))) {
      assertThat(copy(Numbers.class, numbers)).isEqualTo(numbers);
    }
    Boxes boxes = new Boxes(true, (byte) 1, (short) 2, 'x', 4, 5L, 6.5);
    assertThat(copy(Boxes.class, boxes)).isEqualTo(boxes);
  }

  @Test
  void timesKeepTheirNanoseconds() {
    Instant instant = Instant.ofEpochSecond(-1, 999_999_999);
    LocalDateTime both = LocalDateTime.of(2026, 2, 28, 23, 59, 59, 1);
    Times times =
        new Times(
            instant,
            Duration.ofNanos(-5),
            LocalDate.of(-44, 3, 15),
            LocalTime.MAX,
            both,
            OffsetDateTime.of(both, ZoneOffset.ofHoursMinutes(5, 30)),
            ZonedDateTime.of(both, ZoneId.of("Europe/Paris")));

    assertThat(copy(Times.class, times)).isEqualTo(times);
  }

  @Test
  void arraysKeepTheirElements() {
    Arrays4 arrays =
        new Arrays4(
            new int[] {1, -2, 300},
            new String[] {"a", null},
            new byte[] {1, 2},
            new Item[] {new Item(1, "x", 2, null)});

    Arrays4 copy = copy(Arrays4.class, arrays);

    assertThat(copy.numbers()).isEqualTo(arrays.numbers());
    assertThat(copy.names()).isEqualTo(arrays.names());
    assertThat(copy.bytes()).isEqualTo(arrays.bytes());
    assertThat(copy.items()).isEqualTo(arrays.items());
  }

  @Test
  void largeNumbersKeepTheirDigits() {
    assertThat(copy(BigDecimal.class, new BigDecimal("-12.3400")))
        .isEqualTo(new BigDecimal("-12.3400"));
    assertThat(copy(BigInteger.class, BigInteger.TWO.pow(200))).isEqualTo(BigInteger.TWO.pow(200));
  }

  /** A type as a method declares it. */
  interface Declared {
    Page<Item> page();

    List<Set<Long>> sets();

    Map<Integer, List<? extends Number>> unsupported();

    List<String>[] genericArray();
  }

  private static Type declared(String method) throws NoSuchMethodException {
    return Declared.class.getMethod(method).getGenericReturnType();
  }

  @Test
  void genericTypesAreResolved() throws NoSuchMethodException {
    Page<Item> page = new Page<>(List.of(new Item(1, "a", 2, Colour.RED)), 5);
    Format<Object> pages = codec.format(declared("page"));
    assertThat(pages.decode(pages.encode(page))).isEqualTo(page);

    Format<Object> sets = codec.format(declared("sets"));
    assertThat(sets.decode(sets.encode(List.of(Set.of(5L), Set.of()))))
        .isEqualTo(List.of(Set.of(5L), Set.of()));
  }

  @Test
  void recordsMayContainTheirOwnType() {
    Tree tree = new Tree("a", List.of(new Tree("b", List.of()), new Tree("c", null)));

    assertThat(copy(Tree.class, tree)).isEqualTo(tree);
  }

  @Test
  void deepNestingIsRejectedInBothDirections() {
    Tree deep = new Tree("leaf", List.of());
    for (int i = 0; i < 100; i++) {
      deep = new Tree("t", List.of(deep));
    }
    Tree tooDeep = deep;
    Format<Tree> format = codec.format(Tree.class);
    assertThatThrownBy(() -> format.encode(tooDeep))
        .isInstanceOf(CodecException.class)
        .hasMessageContaining("64");

    ByteOutput hostile = new ByteOutput(100);
    byte[] inner = {1};
    for (int i = 0; i < 100; i++) { // a record with a null name and a list of one record
      hostile.clear();
      hostile.writeVarint(inner.length + 3L);
      hostile.writeByte(0);
      hostile.writeByte(2);
      hostile.writeBytes(inner, 0, inner.length);
      inner = hostile.toByteArray();
    }
    byte[] bytes = inner;
    assertThatThrownBy(() -> format.decode(bytes))
        .isInstanceOf(CodecException.class)
        .hasMessageContaining("64");
  }

  @Test
  void unsupportedTypeErrorNamesItsLocation() throws NoSuchMethodException {
    record Holder(String name, List<Thread> threads) {}

    assertThatThrownBy(() -> codec.format(Holder.class))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("Holder.threads")
        .hasMessageContaining("java.lang.Thread");
    Type numbers = declared("unsupported");
    assertThatThrownBy(() -> codec.format(numbers)).hasMessageContaining("java.lang.Number");
    Type array = declared("genericArray");
    assertThatThrownBy(() -> codec.format(array)).hasMessageContaining("List<...>");
    assertThatThrownBy(() -> codec.format(ArrayList.class)).hasMessageContaining("ArrayList");
  }

  @Test
  void valueOfAnotherClassIsRejected() {
    Format<Object> texts = codec.format((Type) String.class);

    assertThatThrownBy(() -> texts.encode(5))
        .isInstanceOf(CodecException.class)
        .hasMessageContaining("java.lang.Integer");
  }

  @Test
  void constructorExceptionIsReportedAsAMalformedMessage() {
    Format<Positive> format = codec.format(Positive.class);

    assertThatThrownBy(() -> format.decode(new byte[] {2, 1}))
        .isInstanceOf(CodecException.class)
        .hasMessageContaining("value=-1");
  }

  @Test
  void textOfThirtyTwoBytesTakesThirtyThree() {
    String text = "0123456789abcdef0123456789abcdef";

    assertThat(codec.format(String.class).encode(text)).hasSize(33);
    assertThat(codec.format(String.class).decode(codec.format(String.class).encode("é")))
        .isEqualTo("é");
  }

  /** The example of the format's page. */
  @Test
  void encodesTheDocumentedExample() {
    byte[] bytes = codec.format(Item.class).encode(new Item(7, "nut", 300, Colour.GREEN));

    assertThat(bytes).isEqualTo(new byte[] {9, 14, 4, 'n', 'u', 't', (byte) 0xD8, 4, 2});
  }

  // The same records in three versions.

  record V1(int id) {}

  record V2(int id, String name, List<String> tags, long size) {}

  record Envelope1(V1 first, String after) {}

  record Envelope2(V2 first, String after) {}

  @Test
  void withoutADescriptionAMissingComponentIsNotInvented() {
    byte[] old = codec.format(Envelope1.class).encode(new Envelope1(new V1(5), "x"));
    byte[] current =
        codec.format(Envelope2.class).encode(new Envelope2(new V2(6, "n", List.of("t"), 9), "y"));

    assertThatThrownBy(() -> codec.format(Envelope2.class).decode(old))
        .isInstanceOf(CodecException.class);
    assertThat(codec.format(Envelope1.class).decode(current))
        .isEqualTo(new Envelope1(new V1(6), "y"));
  }

  @Test
  void unknownConstantIsNamed() {
    Format<Colour> format = codec.format(Colour.class);

    assertThat(format.decode(format.encode(Colour.BLUE))).isEqualTo(Colour.BLUE);
    assertThat(format.decode(format.encode(null))).isNull();
    assertThatThrownBy(() -> format.decode(new byte[] {9})).hasMessageContaining("Colour");
  }

  @Test
  void lengthBeyondTheEndIsRejectedBeforeAnythingIsAllocated() {
    byte[] claimsTwoGigabytes = {(byte) 0xFF, (byte) 0xFF, (byte) 0xFF, (byte) 0xFF, 7, 1};

    for (Type type : List.of(String.class, byte[].class, int[].class, Tree.class)) {
      assertThatThrownBy(() -> codec.format(type).decode(claimsTwoGigabytes))
          .isInstanceOf(CodecException.class)
          .hasMessageContaining("2147483646");
    }
    byte[] negative = new byte[10];
    Arrays.fill(negative, (byte) 0xFF);
    negative[9] = 1;
    assertThatThrownBy(() -> codec.format(String.class).decode(negative))
        .isInstanceOf(CodecException.class);
  }

  @Test
  void varintsMatchThePublishedTestVector() {
    ByteOutput out = new ByteOutput(1);
    out.writeVarint(300);
    assertThat(out.toByteArray()).isEqualTo(new byte[] {(byte) 0xAC, 2});

    for (long value : new long[] {0, 1, 127, 128, -1, Long.MIN_VALUE, Long.MAX_VALUE}) {
      out.clear();
      out.writeVarint(value);
      out.writeSigned(value);
      ByteInput in = new ByteInput(out.array(), 0, out.size());
      assertThat(in.readVarint()).isEqualTo(value);
      assertThat(in.readSigned()).isEqualTo(value);
      assertThat(in.remaining()).isZero();
    }
    byte[] endless = new byte[11];
    Arrays.fill(endless, (byte) 0x80);
    assertThatThrownBy(() -> new ByteInput(endless, 0, 11).readVarint())
        .isInstanceOf(CodecException.class);
  }

  @Test
  void longTextIsFramedCorrectly() {
    String text = "x".repeat(20_000) + "é";
    Tree tree = new Tree(text, List.of());

    assertThat(copy(Tree.class, tree)).isEqualTo(tree);
    assertThat(codec.format(Tree.class).encode(tree))
        .hasSize(3 + 3 + text.getBytes(StandardCharsets.UTF_8).length + 1);
  }

  @Test
  void classOfAListIsRejectedWithTheAdviceToWrapIt() {
    assertThatThrownBy(() -> codec.format(List.class))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll("wrap it in a record", "record Items(List<Item> items)");
  }
}
