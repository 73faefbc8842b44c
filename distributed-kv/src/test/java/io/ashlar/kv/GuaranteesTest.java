package io.ashlar.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.MarkdownSnippets;
import io.ashlar.kv.ShortHistory.Combination;
import io.ashlar.kv.ShortHistory.Guarantee;
import io.ashlar.kv.ShortHistory.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks the README's table of guarantees. The simulator has searched for the shortest history that
 * breaks a guarantee of each combination, and the seeds that it found are recorded here.
 *
 * <p>Any change of the code's timing gives a seed another history. If the recorded one breaks
 * nothing any more, others are tried. What counts is that a history of the same length still breaks
 * the same guarantee, and that none breaks a weaker one.
 */
class GuaranteesTest {
  private static final int MAX_DURATION = 5;
  private static final int SEEDS = Integer.getInteger("ashlar.kv.histories", 400);

  private static final Combination MAJORITIES = new Combination(false, 2, 2);

  /** A combination, and the size and seed of its shortest history. */
  private record Found(Combination combination, int size, long seed) {}

  private static final List<Found> FOUND =
      List.of(
          new Found(new Combination(false, 1, 1), 2, 66),
          new Found(new Combination(false, 1, 2), 2, 2),
          new Found(new Combination(false, 2, 1), 2, 66),
          new Found(new Combination(false, 1, 3), 3, 137),
          new Found(new Combination(false, 3, 1), 2, 66),
          new Found(new Combination(true, 1, 1), 1, 186),
          new Found(new Combination(true, 1, 2), 3, 785),
          new Found(new Combination(true, 2, 1), 1, 186),
          new Found(new Combination(true, 2, 2), 3, 165),
          new Found(new Combination(true, 1, 3), 3, 74),
          new Found(new Combination(true, 3, 1), 1, 186));

  private static final String NOT_FOUND =
      "not found in 15,000 histories of seven calls, and not promised";

  /** A row of the README's table. */
  private record Row(Combination combination, Guarantee broken, String story) {
    /** Returns the README's row of a combination, which must name neighbouring guarantees. */
    static Row of(Combination combination) throws IOException {
      String readme = Files.readString(MarkdownSnippets.moduleDirectory().resolve("README.md"));
      for (Guarantee broken : Guarantee.values()) {
        String start = new Row(combination, broken, "").start();
        int index = readme.indexOf(start);
        if (index >= 0) {
          int end = readme.indexOf(" |\n", index);
          return new Row(combination, broken, readme.substring(index + start.length(), end));
        }
      }
      throw new AssertionError("the README has no row for " + combination);
    }

    private String start() {
      String kept =
          broken == Guarantee.DURABLE
              ? "eventual consistency"
              : Guarantee.values()[broken.ordinal() - 1].text;
      String next =
          combination.siblings() && broken == Guarantee.LINEARIZABLE
              ? "a read returns one value"
              : broken.text;
      return String.format(
          "| %s | %d | %d | %s | %s | ",
          combination.siblings() ? "siblings" : "last write wins",
          combination.read(),
          combination.write(),
          kept,
          next);
    }

    @Override
    public String toString() {
      return start() + story + " |";
    }
  }

  private static Row row(Combination combination, Result result) {
    return result.broken() == Guarantee.ALL
        ? new Row(combination, Guarantee.LINEARIZABLE, NOT_FOUND)
        : new Row(combination, result.broken(), result.story());
  }

  static List<Found> found() {
    return FOUND;
  }

  @ParameterizedTest
  @MethodSource("found")
  void readmeTellsWhatIsNotGuaranteed(Found found) throws IOException {
    Row row = Row.of(found.combination);
    for (int i = 0; i < SEEDS; i++) {
      Result result = ShortHistory.run(found.combination, found.size, i == 0 ? found.seed : i - 1);
      assertThat(result.broken()).as(result.story()).isGreaterThanOrEqualTo(row.broken());
      if (result.broken() == row.broken() && events(result.story()) <= events(row.story)) {
        System.out.println(row(found.combination, result));
        return;
      }
    }
    assertThat(row).as("a row without a history of %s calls", found.size).isNull();
  }

  private static int events(String story) {
    return story.split(";").length;
  }

  /** Histories are rare that break what two majorities do not promise. None may break more. */
  @Test
  void majoritiesKeepWhatTheyPromise() throws IOException {
    Row row = Row.of(MAJORITIES);
    assertThat(row.story).isEqualTo(NOT_FOUND);
    for (int seed = 0; seed < 100; seed++) {
      Result result = ShortHistory.run(MAJORITIES, MAX_DURATION, seed);
      assertThat(result.broken()).as(result.story()).isGreaterThanOrEqualTo(row.broken());
    }
  }

  /** Two majorities keep more than they promise; only long histories show the difference. */
  @Test
  @Tag("soak")
  void searchesForAHistoryThatMajoritiesBreak() {
    for (long seed = 0; seed < 50L * SEEDS; seed++) {
      Result result = ShortHistory.run(MAJORITIES, 7, seed);
      if (result.broken() != Guarantee.ALL) {
        System.out.println(new Found(MAJORITIES, 7, seed) + "\n" + row(MAJORITIES, result));
        return;
      }
    }
  }

  /** Searches again, and prints what to record. */
  @Test
  @Tag("soak")
  void searchesForTheShortestHistories() {
    List<Row> rows = new ArrayList<>();
    for (boolean siblings : new boolean[] {false, true}) {
      for (int[] quorums : new int[][] {{1, 1}, {1, 2}, {2, 1}, {2, 2}, {1, 3}, {3, 1}}) {
        Combination combination = new Combination(siblings, quorums[0], quorums[1]);
        Found shortest = shortest(combination);
        System.out.println(shortest);
        rows.add(row(combination, ShortHistory.run(combination, shortest.size, shortest.seed)));
      }
    }
    rows.forEach(System.out::println);
    assertThat(rows).hasSize(12);
  }

  private static Found shortest(Combination combination) {
    Found best = new Found(combination, MAX_DURATION, 0);
    Guarantee weakest = Guarantee.ALL;
    int length = Integer.MAX_VALUE;
    for (int size = 1; size <= MAX_DURATION; size++) {
      for (long seed = 0; seed < (size < 4 ? 3 * SEEDS : SEEDS); seed++) {
        Result result = ShortHistory.run(combination, size, seed);
        int order = result.broken().compareTo(weakest);
        if (order < 0 || (order == 0 && result.story().length() < length)) {
          best = new Found(combination, size, seed);
          weakest = result.broken();
          length = result.story().length();
        }
      }
    }
    return best;
  }
}
