package io.ashlar.network.codec.generated;

import static io.ashlar.network.codec.generated.RandomTypesTest.CODECS;
import static io.ashlar.network.codec.generated.RandomTypesTest.contentOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ashlar.network.bytes.CodecException;
import io.ashlar.network.codec.Codec;
import io.ashlar.network.codec.Format;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.random.Seeds;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.function.UnaryOperator;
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

  /** Values at the limits must arrive. Values beyond them must fail, and never arrive changed. */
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
        Tree received;
        try {
          byte[] bytes = format.encode(tree);
          assertThat(flaw).as("the flaw of a value that %s has encoded", codec).isNotIn(3, 4, 5);
          received = format.decode(bytes);
        } catch (CodecException e) {
          assertThat(flaw).as("%s rejects a valid value: %s", codec, e).isBetween(1, 5);
          continue;
        }
        assertThat(Objects.equals(contentOf(received), contentOf(tree)))
            .as("%s delivers an equal value with flaw %d", codec, flaw)
            .isTrue();
      }
    }
  }
}
