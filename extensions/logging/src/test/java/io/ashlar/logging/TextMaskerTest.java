package io.ashlar.logging;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.logging.TextMasker.Secret;
import io.ashlar.testkit.random.Seeds;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

class TextMaskerTest {
  /** A tiny alphabet makes secrets, their labels and their prefixes overlap in every way. */
  @Seeds(5)
  void masksTheSameCharactersAsASearchForEachSecret(RandomGenerator random) {
    for (int round = 0; round < 2_000; round++) {
      String text = word(random, 0, 30);
      List<Secret> secrets =
          Stream.generate(() -> new Secret(word(random, 0, 3), word(random, 1, 6)))
              .limit(random.nextInt(6))
              .toList();

      assertThat(TextMasker.mask(text, secrets))
          .as("%s in %s", secrets, text)
          .isEqualTo(maskOneByOne(text, secrets));
    }
  }

  private static String maskOneByOne(String text, List<Secret> secrets) {
    StringBuilder masked = new StringBuilder(text);
    for (Secret secret : secrets) {
      String label = text.contains(secret.key() + "=" + secret.value()) ? secret.key() + "=" : "";
      int length = secret.value().length();
      IntStream.range(0, text.length())
          .filter(at -> text.startsWith(label + secret.value(), at))
          .map(at -> at + label.length())
          .forEach(at -> masked.replace(at, at + length, "*".repeat(length)));
    }
    return masked.toString().replaceAll("\\*+", "***");
  }

  private static String word(RandomGenerator random, int minLength, int lengthBound) {
    return random
        .ints(random.nextInt(minLength, lengthBound), 0, 5)
        .mapToObj(List.of("a", "a", "b", "=", "订")::get)
        .collect(Collectors.joining());
  }
}
