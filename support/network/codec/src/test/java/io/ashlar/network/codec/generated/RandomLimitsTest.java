package io.ashlar.network.codec.generated;

import static io.ashlar.network.codec.generated.RandomTypesTest.CODECS;
import static io.ashlar.network.codec.generated.RandomTypesTest.contentOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ashlar.network.bytes.CodecException;
import io.ashlar.network.codec.Codec;
import io.ashlar.network.codec.CompactCodec;
import io.ashlar.network.codec.Format;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.random.Seeds;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Sends random values of generic and recursive types, at the limits of the codecs and beyond them.
 */
@Tag("generated")
class RandomLimitsTest {
  record Pair<A, B>(A left, B right) {}

  static class Animal {
    String name = "";

    @Override
    public boolean equals(Object other) {
      return other instanceof Animal animal
          && getClass() == other.getClass()
          && name.equals(animal.name);
    }

    @Override
    public int hashCode() {
      return name.hashCode();
    }
  }

  static final class Dog extends Animal {}

  /** Has what random types lack: type variables, and itself as a part. */
  record Tree(
      Pair<String, Long> label,
      Pair<Long, String> mirrored,
      Map<String, byte[]> files,
      Optional<Animal> pet,
      List<Tree> children) {}

  /** Each variant nests through another kind of container. */
  sealed interface Chain {
    record End() implements Chain {}

    record Direct(Chain next) implements Chain {}

    record InList(List<Chain> next) implements Chain {}

    record InMap(Map<String, Chain> next) implements Chain {}

    record InPairs(Map<Integer, Chain> next) implements Chain {}

    record InOptional(Optional<Chain> next) implements Chain {}
  }

  @Seeds(3)
  void valueOfSixtyFourLevelsArrivesWhateverLiesBetweenThem(long seed) {
    Random random = new Random(seed);
    List<UnaryOperator<Chain>> links =
        List.of(
            Chain.Direct::new,
            next -> new Chain.InList(List.of(next)),
            next -> new Chain.InMap(Map.of("next", next)),
            next -> new Chain.InPairs(Map.of(1, next)),
            next -> new Chain.InOptional(Optional.of(next)));
    for (int kind = 0; kind <= links.size(); kind++) {
      Chain chain = new Chain.End();
      for (int level = 1; level < 64; level++) {
        chain = links.get(kind < links.size() ? kind : random.nextInt(links.size())).apply(chain);
      }
      Chain tooDeep = new Chain.Direct(chain);
      for (Codec codec : CODECS) {
        Format<Chain> format = codec.format(Chain.class);
        assertThat(format.decode(format.encode(chain))).isEqualTo(chain);
        assertThat(catchThrowable(() -> format.encode(tooDeep))).isInstanceOf(CodecException.class);
      }
    }
  }

  record Letters(Map<Character, Character> replacements) {}

  @Test
  void charactersOfEveryRangeArriveAsKeysAndAsValues() {
    for (char letter = 0; letter < 0xFF00; letter += 0xFF) {
      Letters letters = new Letters(Map.of(letter, letter));
      for (Codec codec : CODECS) {
        Format<Letters> format = codec.format(Letters.class);

        assertThat(format.decode(format.encode(letters))).isEqualTo(letters);
      }
    }
  }

  /** Values at the limits must arrive. Values beyond them must fail when they are encoded. */
  @Seeds(1)
  void valueAtALimitArrivesAndOneBeyondItFails(long seed) throws Exception {
    Random random = new Random(seed);
    RandomTypes generator = new RandomTypes(random);
    List<String> halves = List.of("\ud83d", "\ude00", "\ude00\ud83d");
    for (int i = 0; i < 70; i++) {
      int flaw = i % 7;
      String half =
          generator.text() + "x" + halves.get(random.nextInt(3)) + (i % 2 == 0 ? "" : "x");
      String key = flaw == 1 ? half : i == 0 ? "k".repeat(60_000) : generator.text();
      // The base 64 text of this array exceeds Jackson's default limit.
      byte[] file = new byte[i == 0 && Tier.select(0, 1, 1) == 1 ? 16 << 20 : random.nextInt(200)];
      Tree tree =
          new Tree(
              new Pair<>(flaw == 2 ? half : generator.text(), random.nextLong()),
              new Pair<>(random.nextLong(), generator.text()),
              Map.of(key, file),
              flaw == 3 ? null : Optional.of(flaw == 4 ? new Dog() : new Animal()),
              List.of());
      // The innermost tree and its parts are two levels.
      int parents =
          flaw == 5 ? 63 + random.nextInt(3) * 2_000 : i % 2 == 0 ? random.nextInt(5) : 62;
      for (int depth = 0; depth < parents; depth++) {
        tree = new Tree(null, null, Map.of(), Optional.empty(), List.of(tree));
      }

      for (Codec codec : CODECS) {
        Format<Tree> format = codec.format(Tree.class);
        byte[] bytes;
        try {
          bytes = format.encode(tree);
        } catch (CodecException e) {
          assertThat(flaw).as("%s rejects a valid value: %s", codec, e).isBetween(1, 5);
          continue;
        }
        assertThat(flaw).as("the flaw of a value that %s has encoded", codec).isNotIn(3, 4, 5);
        Tree received = format.decode(bytes);
        assertThat(Objects.equals(contentOf(received), contentOf(tree)))
            .as("%s delivers an equal value with flaw %d", codec, flaw)
            .isTrue();
      }
    }
  }

  record Numbers(BigInteger integer, BigDecimal decimal, Map<BigDecimal, String> byAmount) {}

  /** A store must not accept unrounded interest that it cannot read again. */
  @Seeds(2)
  void longNumberIsEitherRejectedByTheWriterOrReadable(long seed) {
    Random random = new Random(seed);
    List<Numbers> values = new ArrayList<>();
    for (int digits : new int[] {1, 20, 600, 985, 995, 998, 999, 1_000, 1_001, 1_002, 5_000}) {
      BigInteger magnitude =
          BigInteger.TEN.pow(digits - 1).add(new BigInteger(3 * (digits - 1), random));
      for (BigInteger number : List.of(magnitude, magnitude.negate())) {
        values.add(new Numbers(number, null, Map.of()));
        for (int scale :
            new int[] {
              0,
              2,
              digits + 3,
              -7,
              random.nextInt(),
              Integer.MAX_VALUE,
              Integer.MIN_VALUE,
              Integer.MIN_VALUE + digits - 1,
              Integer.MIN_VALUE + digits
            }) {
          values.add(new Numbers(null, new BigDecimal(number, scale), Map.of()));
          values.add(new Numbers(null, null, Map.of(new BigDecimal(number, scale), "")));
        }
      }
    }

    for (Codec codec : CODECS) {
      List<Numbers> rejected = rejectedOrDecoded(codec.format(Numbers.class), values);
      assertThat(rejected.isEmpty())
          .as("%s has no limit", codec)
          .isEqualTo(codec instanceof CompactCodec);
      assertThat(rejected)
          .noneMatch(
              value -> value.integer() != null && value.integer().toString().length() <= 1_000);
    }
  }

  record Colliding(int hash, int id) {
    @Override
    public int hashCode() {
      return hash;
    }
  }

  record Tables(Set<Colliding> set, Map<Colliding, String> map) {}

  @Seeds(2)
  void equalHashCodesAreEitherRejectedByTheWriterOrReadable(long seed) {
    Random random = new Random(seed);
    List<Tables> values = new ArrayList<>();
    for (int colliding : new int[] {256, 257, 257 + random.nextInt(256), 512, 513}) {
      for (int others : new int[] {0, random.nextInt(1_000)}) {
        List<Colliding> keys = new ArrayList<>();
        for (int id = 0; id < colliding + others; id++) {
          keys.add(new Colliding(id < colliding ? 0 : id, id));
        }
        Collections.shuffle(keys, random);
        Map<Colliding, String> map = new LinkedHashMap<>();
        keys.forEach(key -> map.put(key, ""));
        values.add(new Tables(map.keySet(), Map.of()));
        values.add(new Tables(Set.of(), map));
      }
    }

    for (Codec codec : CODECS) {
      assertThat(rejectedOrDecoded(codec.format(Tables.class), values))
          .doesNotContainAnyElementsOf(values.subList(0, 4))
          .containsAll(values.subList(values.size() - 4, values.size()));
    }
  }

  record Wrapped(
      List<
              List<
                  List<
                      List<
                          Map<
                              Integer,
                              Map<
                                  Integer,
                                  Map<
                                      Integer,
                                      Map<Integer, Map<Integer, Map<Integer, Wrapped>>>>>>>>>>
          next) {}

  /**
   * Jackson has a nesting limit of its own, which also counts the lists and maps between records.
   */
  @Test
  void deepContainersAreEitherRejectedByTheWriterOrReadable() {
    List<Wrapped> values =
        Stream.iterate(
                new Wrapped(null),
                next -> {
                  var maps = Map.of(1, Map.of(2, Map.of(3, Map.of(4, Map.of(5, Map.of(6, next))))));
                  return new Wrapped(List.of(List.of(List.of(List.of(maps)))));
                })
            .limit(65)
            .toList();

    for (Codec codec : CODECS) {
      assertThat(rejectedOrDecoded(codec.format(Wrapped.class), values).size()).isBetween(1, 40);
    }
  }

  /**
   * Asserts that whatever was encoded is decoded to an equal value, and returns the other values.
   */
  private static <T> List<T> rejectedOrDecoded(Format<T> format, List<T> values) {
    List<T> rejected = new ArrayList<>();
    for (T value : values) {
      byte[] bytes;
      try {
        bytes = format.encode(value);
      } catch (CodecException beyondALimit) {
        rejected.add(value);
        continue;
      }
      assertThat(format.decode(bytes)).isEqualTo(value);
    }
    return rejected;
  }
}
