package io.ashlar.capacity.planner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ashlar.testkit.Tier;
import java.util.List;
import java.util.SplittableRandom;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Mutated models give a result, or an error with line and column. */
class FuzzTest {
  private static final String MODEL =
      """
      month: 730 h
      start: 2027-01
      ownership: 3 months
      inputs:
        users: {value: 1 to 2 M users, growth: 5 %/month}
        each: 20 requests per user per day
        size: {value: 1 kB to 4 kB, distribution: normal, note: a record}
        hit_ratio: 80 %
      results:
        peak_load: users * each * 3 in requests/s
        written: peak_load * size
        stored: ceil(accumulated(written, 60 days)) in TB
        fleet: with_spare_zone(servers(peak_load * (1 - hit_ratio), 1,000/s, 70 %), 3)
        wait: queue_wait(peak_load, 1 ms, 8) + downtime(parallel(2, 99 %, 99.9 %), 1 s)
        hits: lru_hit_ratio(1e6, 0.9, 2 GB / 1 MB) ^ 2
      costs:
        disk: stored * 0.02 USD/GB/month
      limits: {stored: 9 TB}
      charts: {c: [fleet]}
      architecture: {a: {shows: fleet, calls: {b: wait}}, b: {calls: a}}
      """;

  private static final List<String> PIECES =
      List.of(
          "0",
          "-",
          "1e308",
          "1e-320",
          "9",
          ",",
          ".",
          ":",
          " to ",
          " per ",
          " in ",
          "/",
          "*",
          "^",
          "(",
          ")",
          "{",
          "}",
          "[",
          "]",
          "\"",
          "'",
          "%",
          " ",
          "\n",
          "\t",
          "&a ",
          "*a",
          "!!x ",
          "\\",
          "万",
          "µs",
          "\0",
          "\uD83D",
          "GB",
          "month",
          "USD",
          "users",
          "stored",
          "fleet",
          "monthly_cost",
          "? ",
          "|",
          "#",
          "e",
          "k",
          "growth: ",
          "min(");

  @Test
  void mutatedModelsGiveAResultOrAnErrorWithLineAndColumn() {
    int computed = 0;
    int models = Tier.select(80, 2_000, 100_000);
    for (int seed = 0; seed < models; seed++) {
      String text = mutate(new SplittableRandom(seed));
      Throwable failure =
          catchThrowable(() -> writeEverything(CapacityModel.parse("m.yaml", text)));
      if (failure == null) {
        computed++;
      } else if (!(failure instanceof InputFileException error
          && error.line() > 0
          && error.column() > 0)) {
        throw new AssertionError("seed " + seed + ":\n" + text, failure);
      }
    }

    assertThat(computed).isBetween(models / 20, models / 2);
  }

  @Test
  void namesTheColumnOfTheMistake() {
    assertThatExceptionOfType(InputFileException.class)
        .isThrownBy(() -> CapacityModel.parse("m.yaml", "results:\n  a: 1 GB + 5 GBB"))
        .withMessageStartingWith("m.yaml:2:15: ");
  }

  @Test
  void longChainsAndDeepNestingDoNotOverflowTheStack() {
    String chain =
        IntStream.range(0, 1_500)
            .mapToObj(i -> "  r%s: r%s + 1\n".formatted(i, i + 1))
            .collect(Collectors.joining());

    assertThat(CapacityModel.parse("m.yaml", "results:\n" + chain + "  r1500: 0").value("r0"))
        .hasToString("1,500");
    for (String text :
        List.of("results: " + "[".repeat(5_000), "results:\n  a: " + "1+".repeat(50_000) + "1")) {
      assertThatExceptionOfType(InputFileException.class)
          .isThrownBy(() -> CapacityModel.parse("m.yaml", text));
    }
  }

  private static String mutate(SplittableRandom random) {
    StringBuilder text = new StringBuilder(MODEL);
    for (int edits = 1 + random.nextInt(2); edits > 0; edits--) {
      int at = random.nextInt(text.length());
      if (random.nextBoolean()) {
        // A changed number keeps the syntax valid, so that the model is computed.
        List<MatchResult> numbers = Pattern.compile("\\d+").matcher(text).results().toList();
        MatchResult number = numbers.get(random.nextInt(numbers.size()));
        text.replace(number.start(), number.end(), PIECES.get(random.nextInt(5)));
        continue;
      }
      text.replace(
          at,
          at + random.nextInt(4),
          random.nextInt(5) == 0 ? "" : PIECES.get(random.nextInt(PIECES.size())));
    }
    return text.toString();
  }

  private static void writeEverything(CapacityModel parsed) {
    CapacityModel model = parsed.withTrials(100);
    assertThat(List.of(model.toText(), model.toHtml(), model.toJson()))
        .noneMatch(text -> text.contains("NaN"));
  }
}
