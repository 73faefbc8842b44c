package io.ashlar.network.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.network.bytes.CodecException;
import java.lang.reflect.Method;
import java.net.URI;
import java.sql.Timestamp;
import java.time.Instant;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Currency;
import java.util.Date;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Types other than records. */
class TypesTest {
  static class Entity<K> {
    K id;
  }

  static final class Bean extends Entity<UUID> {
    static int instances;
    List<Bean> children = List.of();
    transient String cache = "not sent";
  }

  /** As Kotlin compiles a data class with a property in its body, but with swapped parameters. */
  static final class Data {
    private final String first;
    private final String last;
    int visits;

    Data(String last, String first) {
      this.first = first;
      this.last = last;
    }
  }

  sealed interface Result<T> {}

  record Ok<V>(V value) implements Result<V> {}

  sealed interface Problem<T> extends Result<T> {}

  enum Known implements Problem<String> {
    LATE {},
    LOST
  }

  /** As Kotlin compiles an object. */
  static final class Nothing implements Result<String>, Problem<String> {
    public static final Nothing INSTANCE = new Nothing();
  }

  /** The types as fields declare them, with a value each. */
  static final class Samples {
    Result<Data> ok = new Ok<>(new Data("Lovelace", "Ada"));
    List<Result<String>> results = Arrays.asList(new Ok<>("a"), Known.LATE, null);
    URI uri = URI.create("http://a/b%20c");
    Currency currency = Currency.getInstance("EUR");
    ZoneId zone = ZoneId.of("Europe/Paris");
    Period period = Period.ofDays(3);
    Year year = null;
    YearMonth month = YearMonth.of(2026, 2);
  }

  private static final CompactCodec CODEC = CompactCodec.ofDefaults();

  private static <T> T copy(Codec codec, Class<T> type, T value) {
    Format<T> format = codec.format(type);
    return format.decoderOf(format.description()).decode(format.encode(value));
  }

  @Test
  void valueTypesCollectionsAndSealedTypesRoundTrip() {
    Samples copy = copy(CODEC, Samples.class, new Samples());

    assertThat(copy)
        .usingRecursiveComparison()
        .withStrictTypeChecking()
        .ignoringFields("results")
        .isEqualTo(new Samples());
    assertThat(copy.results).isEqualTo(new Samples().results);
  }

  @Test
  void beanKeepsInheritedFieldsButNoTransientOnes() {
    Bean bean = new Bean();
    bean.id = new UUID(1, 2);
    bean.children = List.of(new Bean());
    bean.cache = "changed";

    Bean copy = copy(CODEC, Bean.class, bean);

    assertThat(copy.id).isEqualTo(bean.id);
    assertThat(copy.cache).isEqualTo("not sent");
    assertThat(copy.children.get(0).children.add(null))
        .as("an empty list is mutable, too")
        .isTrue();
    assertThat(copy(CODEC, Nothing.class, Nothing.INSTANCE)).isSameAs(Nothing.INSTANCE);
  }

  @Test
  void converterAddsAnyClass() {
    CompactCodec codec =
        CODEC.withConverter(Pattern.class, String.class, Pattern::pattern, Pattern::compile);

    assertThat(copy(codec, Pattern.class, Pattern.compile("a+")).pattern()).isEqualTo("a+");
    assertThatThrownBy(
            () -> codec.format(Pattern.class).decode(codec.format(String.class).encode("(")))
        .isInstanceOf(CodecException.class)
        .hasMessageContaining("cannot create a Pattern");
    assertThatThrownBy(() -> CODEC.format(Pattern.class)).hasMessageContaining("withConverter");
    assertThatThrownBy(
            () -> CODEC.withConverter(Pattern.class, int.class, Pattern::flags, flags -> null))
        .hasMessageContaining("primitive");
  }

  static class Animal {}

  static final class Dog extends Animal {}

  static final class Hiding extends Entity<String> {
    String id;
  }

  static final class NoConstructor {
    int size;

    NoConstructor(String text) {}
  }

  abstract static class Abstract {}

  @SuppressWarnings("serial")
  static final class OwnList extends ArrayList<String> {}

  record Endless<T>(Endless<List<T>> next) {}

  record Holder(Endless<String> endless) {}

  record Bounded<T extends Comparable<T>>(T value) {}

  sealed interface Twins {
    interface A {
      record Same() implements Twins {}
    }

    record Same() implements Twins {}
  }

  record WrongNumber(@Default("many") int count) {}

  record WrongConstant(@Default("NEVER") Known problem) {}

  record WrongPlace(@Default("a") List<String> names) {}

  @ParameterizedTest
  @ValueSource(
      classes = {
        Hiding.class,
        NoConstructor.class,
        Abstract.class,
        OwnList.class,
        Holder.class,
        Bounded.class,
        Twins.class,
        WrongNumber.class,
        WrongConstant.class,
        WrongPlace.class
      })
  void typeThatCannotRoundTripIsRejectedByName(Class<?> type) {
    assertThatThrownBy(() -> CODEC.format(type))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(type.getSimpleName());
  }

  @Test
  void valueThatCannotRoundTripIsRejected() {
    assertThatThrownBy(() -> CODEC.format(Animal.class).encode(new Dog()))
        .hasMessageContaining("declare a sealed type");
    Bean cycle = new Bean();
    cycle.children = List.of(cycle);
    assertThatThrownBy(() -> CODEC.format(Bean.class).encode(cycle))
        .isInstanceOf(CodecException.class);
  }

  record Audit(Date created, Collection<Integer> roles) {}

  @Test
  void timestampArrivesAsAPlainDateAndACollectionAsAList() {
    Timestamp created = Timestamp.from(Instant.parse("2026-02-28T12:00:00.123456789Z"));

    for (Codec codec : List.of(CODEC, JsonCodec.ofDefaults())) {
      Audit copy = copy(codec, Audit.class, new Audit(created, new TreeSet<>(Set.of(7, 3))));

      assertThat(copy.created()).isExactlyInstanceOf(Date.class).hasTime(created.getTime());
      assertThat(copy.roles()).isEqualTo(List.of(3, 7));
    }
  }

  record Tagged(Set<String> tags) {}

  record Family(Set<Family> children) {}

  record Box<T>(T content) {}

  record Shipment<T>(List<Box<T>> boxes) {}

  /** Each method returns a type that is outside the closed set. */
  interface Outsiders {
    Shipment<Object> untyped();

    Shipment<Timestamp> timestamp();

    Shipment<java.sql.Date> sqlDate();

    Shipment<Locale> locale();

    Shipment<OptionalInt> primitiveOptional();

    Shipment<Iterable<String>> iterable();

    Shipment<ArrayList<String>> implementation();

    Shipment<Deque<String>> queue();

    Shipment<SortedSet<String>> sorted();

    Shipment<ConcurrentMap<String, String>> concurrent();
  }

  @Test
  void typeOutsideTheSetIsRejectedWithItsPathAndAdvice() {
    for (Method method : Outsiders.class.getMethods()) {
      assertThatThrownBy(() -> CODEC.format(method.getGenericReturnType()), method.getName())
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageStartingWith("Shipment.boxes: Box.content: java.")
          .hasMessageContaining("add a converter");
    }
  }

  record Index(Map<Optional<Tagged>, String> byTags) {}

  @ParameterizedTest
  @ValueSource(classes = {Family.class, Index.class})
  void keyThatContainsASetIsRejected(Class<?> type) {
    assertThatThrownBy(() -> CODEC.format(type)).hasMessageContaining("contains a set or a map");
  }

  record Text(String value) {}

  @Test
  void bytesOfARecordDoNotDependOnTheSizeOfEarlierOnes() {
    Format<Text> format = CompactCodec.ofDefaults().format(Text.class);
    Map<Integer, byte[]> first = new HashMap<>();

    for (int size : new int[] {0, 125, 126, 20_000, 126, 125, 20_000, 0}) {
      Text text = new Text("x".repeat(size));
      byte[] bytes = format.encode(text);

      assertThat(format.decode(bytes)).isEqualTo(text);
      assertThat(bytes).isEqualTo(first.computeIfAbsent(size, key -> bytes));
    }
  }
}
