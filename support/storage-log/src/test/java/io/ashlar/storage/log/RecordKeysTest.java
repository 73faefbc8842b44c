package io.ashlar.storage.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.conventions.MarkdownSnippets;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The bytes of a record key sort as its components do, and begin with those of its prefixes. */
class RecordKeysTest {
  private static final HexFormat HEX = HexFormat.ofDelimiter(" ");
  private static final int SHAPES = 60;
  private static final int KEYS = 30;

  /** A type of component, with the order that the Javadoc promises. */
  private record Kind(
      List<Class<?>> types, Function<SeededRandom, Object> sample, Comparator<Object> order) {}

  private static final List<Kind> KINDS =
      List.of(
          kind(SeededRandom::nextBoolean, Boolean::compare, boolean.class, Boolean.class),
          kind(
              random -> any(random, random.nextInt(), Integer.MIN_VALUE, -1, 0, Integer.MAX_VALUE),
              Integer::compare,
              int.class,
              Integer.class),
          kind(RecordKeysTest::anyLong, Long::compare, long.class, Long.class),
          kind(RecordKeysTest::anyDouble, Double::compare, double.class, Double.class),
          kind(
              RecordKeysTest::anyString,
              Comparator.comparing(text -> text.codePoints().toArray(), Arrays::compare),
              String.class),
          kind(RecordKeysTest::anyBytes, Arrays::compareUnsigned, byte[].class),
          kind(
              random -> new UUID(anyLong(random), anyLong(random)),
              Comparator.comparing(UUID::toString),
              UUID.class),
          kind(RecordKeysTest::anyInstant, Instant::compareTo, Instant.class),
          kind(
              random ->
                  any(
                      random,
                      LocalDate.ofEpochDay(random.nextInt(-2, 3)),
                      LocalDate.ofEpochDay(random.nextInt()),
                      LocalDate.MIN,
                      LocalDate.MAX),
              LocalDate::compareTo,
              LocalDate.class));

  private record MessageKey(String inbox, Instant sentAt, long id) {}

  private final StorageCodec<MessageKey> messages = StorageCodec.recordKeys(MessageKey.class);
  private final MessageKey message = new MessageKey("ann", Instant.ofEpochSecond(1, 2), -1);

  @Tag("generated")
  @Seeds(value = 50, longTier = 3, quick = 1)
  void bytesAgreeWithAComparatorForRandomShapes(SeededRandom random, @TempDir Path directory)
      throws Exception {
    List<List<Kind>> shapes = new ArrayList<>();
    StringBuilder source = new StringBuilder();
    for (int shape = 0; shape < SHAPES; shape++) {
      List<Kind> kinds = new ArrayList<>(List.of(KINDS.get(shape % KINDS.size())));
      IntStream.range(0, random.nextInt(4)).forEach(i -> kinds.add(any(random, KINDS)));
      shapes.add(kinds);
      source.append(
          IntStream.range(0, kinds.size())
              .mapToObj(i -> any(random, kinds.get(i).types).getCanonicalName() + " c" + i)
              .collect(Collectors.joining(", ", "record Key" + shape + "(", ") {}\n")));
    }
    Path file = Files.writeString(directory.resolve("Keys.java"), source);
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, "-proc:none", "" + file))
        .isZero();

    try (URLClassLoader loader = new URLClassLoader(new URL[] {directory.toUri().toURL()})) {
      for (int shape = 0; shape < SHAPES; shape++) {
        check(loader.loadClass("Key" + shape).asSubclass(Record.class), shapes.get(shape), random);
      }
    }
  }

  private static <R extends Record> void check(Class<R> type, List<Kind> kinds, SeededRandom random)
      throws ReflectiveOperationException {
    StorageCodec<R> codec = StorageCodec.recordKeys(type);
    var constructor = type.getDeclaredConstructors()[0];
    constructor.setAccessible(true);
    List<Object[]> keys = new ArrayList<>();
    List<byte[]> encoded = new ArrayList<>();
    while (keys.size() < KEYS) {
      Object[] key = kinds.stream().map(kind -> kind.sample.apply(random)).toArray();
      if (!keys.isEmpty()) { // Later components matter only if the earlier ones are equal.
        System.arraycopy(any(random, keys), 0, key, 0, random.nextInt(key.length));
      }
      byte[] bytes = codec.encode(type.cast(constructor.newInstance(key)));
      assertThat(compare(kinds, componentsOf(codec.decode(bytes)), key, key.length)).isZero();
      keys.add(key);
      encoded.add(bytes);
    }

    for (int a = 0; a < KEYS; a++) {
      int length = 1 + random.nextInt(kinds.size());
      byte[] prefix = codec.encodePrefix(Arrays.copyOf(keys.get(a), length));
      for (int b = 0; b < KEYS; b++) {
        Object[] pair = {keys.get(a), keys.get(b)};
        assertThat(Integer.signum(Arrays.compareUnsigned(encoded.get(a), encoded.get(b))))
            .as(() -> "the order of " + Arrays.deepToString(pair))
            .isEqualTo(compare(kinds, keys.get(a), keys.get(b), kinds.size()));
        int mismatch = Arrays.mismatch(prefix, encoded.get(b));
        assertThat(mismatch == -1 || mismatch == prefix.length)
            .as(() -> length + " components of " + Arrays.deepToString(pair) + " match")
            .isEqualTo(compare(kinds, keys.get(a), keys.get(b), length) == 0);
      }
    }
  }

  private static Object[] componentsOf(Record key) throws ReflectiveOperationException {
    List<Object> values = new ArrayList<>();
    for (var component : key.getClass().getRecordComponents()) {
      var accessor = component.getAccessor();
      accessor.setAccessible(true);
      values.add(accessor.invoke(key));
    }
    return values.toArray();
  }

  private static int compare(List<Kind> kinds, Object[] a, Object[] b, int components) {
    return IntStream.range(0, components)
        .map(i -> Integer.signum(kinds.get(i).order.compare(a[i], b[i])))
        .filter(order -> order != 0)
        .findFirst()
        .orElse(0);
  }

  @Test
  void hasTheBytesThatTheFormatPageShows() throws Exception {
    Path page = MarkdownSnippets.moduleDirectory().resolve("../../docs/formats/keys.md");
    String sample = Files.readString(page).split("```")[1].strip().replaceAll("\\s+", " ");

    assertThat(HEX.formatHex(messages.encode(message))).isEqualTo(sample);
    assertThat(messages.decode(HEX.parseHex(sample))).isEqualTo(message);
  }

  @Test
  void keepsTheBytesOfTheOtherTypes() {
    record Others(boolean flag, int count, double ratio, byte[] raw, UUID id, LocalDate day) {}
    Others key = new Others(true, 1, -2.0, new byte[] {0, 7}, new UUID(-1, 1), LocalDate.EPOCH);

    assertThat(HEX.formatHex(StorageCodec.recordKeys(Others.class).encode(key)))
        .isEqualTo(
            String.join(
                " ",
                "01 01",
                "02 80 00 00 01",
                "04 3f ff ff ff ff ff ff ff",
                "06 00 ff 07 00 01",
                "07 ff ff ff ff ff ff ff ff 00 00 00 00 00 00 00 01",
                "09 80 00 00 00 00 00 00 00"));
  }

  @Test
  void rejectsAnUnsupportedComponentByName() {
    record Reading(String sensor, float value) {}
    record Empty() {}

    assertThatIllegalArgumentException()
        .isThrownBy(() -> StorageCodec.recordKeys(Reading.class))
        .withMessageStartingWith("Reading.value has the type float, but a key component must be");
    assertThatIllegalArgumentException().isThrownBy(() -> StorageCodec.recordKeys(Empty.class));
  }

  @Test
  void rejectsANullComponentByName() {
    assertThatNullPointerException()
        .isThrownBy(() -> messages.encode(new MessageKey("ann", null, 1)))
        .withMessage("the key component MessageKey.sentAt must not be null");
  }

  @Test
  void rejectsAPrefixThatCannotMatch() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> messages.encodePrefix("ann", 5))
        .withMessageStartingWith("MessageKey.sentAt has the type Instant, but the prefix");
    assertThatIllegalArgumentException().isThrownBy(messages::encodePrefix);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> messages.encodePrefix("ann", Instant.EPOCH, 1L, 2L));
    assertThatThrownBy(() -> StorageCodec.strings().encodePrefix("ann"))
        .isInstanceOf(UnsupportedOperationException.class);
  }

  @Test
  void acceptsAnIntLiteralForALongInAPrefix() {
    assertThat(messages.encodePrefix("ann", message.sentAt, -1))
        .isEqualTo(messages.encode(message));
  }

  @Test
  void rejectsAKeyThatAnotherVersionOfTheRecordHasWritten() {
    record Shorter(String inbox, Instant sentAt) {}
    record Longer(String inbox, Instant sentAt, long id, int part) {}
    record Reordered(String inbox, long id, Instant sentAt) {}
    byte[] stored = messages.encode(message);

    assertThatIllegalArgumentException()
        .isThrownBy(() -> StorageCodec.recordKeys(Shorter.class).decode(stored))
        .withMessageContaining(
            "(String, Instant, long), but the record has (String inbox, Instant sentAt)");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> StorageCodec.recordKeys(Longer.class).decode(stored))
        .withMessageContaining(
            "(String, Instant, long), but the record has (String inbox, Instant sentAt, long id, int part)");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> StorageCodec.recordKeys(Reordered.class).decode(stored))
        .withMessageContaining(
            "(String, Instant, long), but the record has (String inbox, long id, Instant sentAt)");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> messages.decode(StorageCodec.strings().encode("ann")))
        .withMessageContaining("it is not a record key");
  }

  @Test
  void exceptionOfTheConstructorIsNotWrapped() {
    record Positive(long id) {
      Positive {
        if (id <= 0) {
          throw new ArithmeticException("not positive");
        }
      }
    }
    StorageCodec<Positive> codec = StorageCodec.recordKeys(Positive.class);

    assertThatThrownBy(() -> codec.decode(codec.encodePrefix(0)))
        .isExactlyInstanceOf(ArithmeticException.class);
  }

  @SuppressWarnings("unchecked") // An order only receives the samples of its own kind.
  private static <T> Kind kind(
      Function<SeededRandom, T> sample, Comparator<T> order, Class<?>... types) {
    return new Kind(List.of(types), sample::apply, (Comparator<Object>) order);
  }

  private static <T> T any(SeededRandom random, List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  @SafeVarargs
  private static <T> T any(SeededRandom random, T... choices) {
    return choices[random.nextInt(choices.length)];
  }

  private static long anyLong(SeededRandom random) {
    return any(random, random.nextLong(), Long.MIN_VALUE, -1L, 0L, 255L, Long.MAX_VALUE);
  }

  private static double anyDouble(SeededRandom random) {
    return any(
        random,
        Double.longBitsToDouble(random.nextLong()),
        random.nextDouble(-2, 2),
        Double.NEGATIVE_INFINITY,
        -Double.MIN_VALUE,
        -0.0,
        0.0,
        Double.POSITIVE_INFINITY,
        Double.NaN);
  }

  /** U+FFFF sorts before U+10000 by code point, but after it by UTF-16 unit. */
  private static String anyString(SeededRandom random) {
    return Stream.generate(() -> any(random, 0, 1, 0x61, 0xFF, 0xFFFF, 0x10000, 0x10FFFF))
        .limit(random.nextInt(4))
        .map(Character::toString)
        .collect(Collectors.joining());
  }

  private static byte[] anyBytes(SeededRandom random) {
    byte[] bytes = new byte[random.nextInt(4)];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = any(random, 0, 0, 1, 0x7F, 0x80, 0xFF).byteValue();
    }
    return bytes;
  }

  private static Instant anyInstant(SeededRandom random) {
    return any(
        random,
        Instant.ofEpochSecond(random.nextInt(-1, 2), any(random, 0, 1, 999_999_999)),
        Instant.ofEpochMilli(random.nextLong()),
        Instant.MIN,
        Instant.MAX);
  }
}
