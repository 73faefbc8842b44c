package io.ashlar.examples.course.homework;

import io.ashlar.examples.course.homework.LsmRun.Phase;
import io.ashlar.examples.course.homework.LsmStep.Kind;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.SeededRandom;
import java.util.List;
import java.util.stream.Stream;

/** The steps that several phases of the LSM lab share. The same seed gives the same steps. */
final class LsmWorkloads {
  /** Keys are long, so that an index of all keys or a table of tombstones is noticeably large. */
  private static final int KEY_BYTES = 40;

  static final int ENTRY_BYTES = 125;

  private static final String ALPHABET =
      "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";

  private LsmWorkloads() {}

  /** Returns writes that break a format with separators, special values or wrong lengths. */
  static List<LsmStep> unusualTexts() {
    return List.of(
        LsmStep.put("empty", ""),
        LsmStep.put("a =,:|\t\n\0b", " =,:|\t\r\n\0 "),
        LsmStep.put("größe", "存储"),
        LsmStep.put("键", "null"),
        LsmStep.put("\0", "the lowest key"),
        LsmStep.put("\uffff".repeat(99), "above any bound that a store may invent"),
        LsmStep.put(
            "\ud83d\ude00", "sorts below the previous key as a String, but above it in UTF-8"),
        LsmStep.put("Zero", "\0"),
        LsmStep.put("长".repeat(100), "长".repeat(10_000)),
        LsmStep.put("polygenelubricants", "its hashCode is Integer.MIN_VALUE"),
        LsmStep.put("Aa", "has the hashCode of BB"),
        LsmStep.put("BB", "has the hashCode of Aa"));
  }

  /** Returns random steps of a phase and the earlier ones, on so few keys that they recur often. */
  static List<LsmStep> randomSteps(Phase phase, int count, long seed) {
    SeededRandom random = SeededRandom.of(seed);
    return Stream.generate(() -> Choices.sample(random, Kind.class))
        .filter(kind -> phase.includes(kind.firstPhase))
        .limit(count)
        .map(kind -> {
          String key = "k" + random.nextInt(12);
          // Some values span two sectors, which a power loss can tear apart.
          int length = random.nextInt(10) == 0 ? 600 : random.nextInt(3, 20);
          return switch (kind) {
            case PUT -> LsmStep.put(key, text(length, random));
            case DELETE -> LsmStep.delete(key);
            case FLUSH, COMPACT, RESTART -> new LsmStep(kind, null, null);
          };
        })
        .toList();
  }

  /** Returns unsorted keys, which are spread over the same range for every seed. */
  static List<String> keys(int count, long seed) {
    SeededRandom random = SeededRandom.of(seed);
    return Stream.generate(() -> text(KEY_BYTES, random)).limit(count).toList();
  }

  /** Returns a put of {@link #ENTRY_BYTES} for each key. Each version has other values. */
  static List<LsmStep> puts(List<String> keys, int version) {
    SeededRandom random = SeededRandom.of(31L * keys.hashCode() + version);
    return keys.stream()
        .map(key -> LsmStep.put(key, text(ENTRY_BYTES - KEY_BYTES, random)))
        .toList();
  }

  static List<LsmStep> deletes(List<String> keys) {
    return keys.stream().map(LsmStep::delete).toList();
  }

  private static String text(int length, SeededRandom random) {
    StringBuilder text = new StringBuilder();
    while (text.length() < length) {
      text.append(ALPHABET.charAt(random.nextInt(ALPHABET.length())));
    }
    return text.toString();
  }
}
