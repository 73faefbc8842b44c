package io.ashlar.capacity.planner.output;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.capacity.planner.CapacityModel;
import io.ashlar.capacity.planner.InputFileException;
import io.ashlar.capacity.planner.expression.Function;
import io.ashlar.testkit.random.SeededRandom;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** Generates a model with nested formulas in mixed units, which uses every function. */
final class RandomModel {
  /** A capital letter after {@code #} stands for an operand of that kind. */
  private static final Pattern OPERAND = Pattern.compile("#([A-Z])");

  private static final String ANY_KIND =
      "(#X + #X); (#X * #P); (#X / #P); (#X * #F); (#X - -#X); min(#X, #X); max(#X, #X, #X);"
          + " percentile_r6(50 %, #X, #X, #X); percentile_r7(#F, #X, #X, #X);"
          + " percentile_nearest_rank(#F, #X, #X)";
  private static final String QUEUE = "min(max(#R, 300/s), 900/s), min(max(#T, 2 ms), 5 ms)";

  private final SeededRandom random;
  private final List<Kind> kinds =
      List.of(
          new Kind(
              'P',
              "; k",
              "(#S / #S); (#T / #T); (#P ^ 0.5); ceil(#P); floor(#P); round(#P); significant(#P, 3);"
                  + " in_flight(#R, #T); servers(#R, #R); servers(#R, #R, #F);"
                  + " database_replicas(#R, #F, #R); database_primaries(#R, #R, #F);"
                  + " cache_nodes(#S, #F, #S); with_spare_zone(ceil(#P), 3); series(#F, #F);"
                  + " parallel(2, #F, #F); at_least(2, 5, #F, #F); top_share(5000, 0.9, #P);"
                  + " lru_hit_ratio(5000, 0.8, #P); ttl_hit_ratio(5000, 1, #R, #T);"
                  + (" waiting_probability("
                      + QUEUE
                      + ", 6); queue_servers("
                      + QUEUE
                      + ", 1 s, 99 %)")),
          new Kind(
              'S',
              "kB; MB; GiB; Mbit",
              "(#B * #T); ceil(#S, 1 MiB); cache_size(#S, #F); storage(#B, #T, 3);"
                  + " storage(#B, 900 days, 2, #F); accumulated(B0); accumulated(B1, #T);"
                  + " accumulated(B0, 45 days)"),
          new Kind(
              'T',
              "ms; s; min; h",
              "(#S / #B); (#P / #R); response_time(#P, #R); downtime(#F, #T);"
                  + (" queue_wait(" + QUEUE + ", 6); queue_response(" + QUEUE + ", 6, 95 %)")),
          new Kind(
              'R',
              "requests/s; requests/min; requests/day",
              "(#P / #T); (#B / #S); throughput(#P, #T); average_rate(#P, 20);"
                  + " peak_rate(#P, 20, 3); transactions(#R, #P)"),
          new Kind(
              'B', "Mbps; GB/day; MiB/s; TB/month", "(#S / #T); (#R * #S); bandwidth(#R, #S)"));

  /** A dimension, with its units and with the formulas that yield it. */
  private record Kind(char letter, List<String> units, List<String> formulas) {
    Kind(char letter, String units, String formulas) {
      this(
          letter,
          List.of(units.split("; ", -1)),
          List.of((formulas + "; " + ANY_KIND.replace('X', letter)).split("; ", -1)));
    }
  }

  RandomModel(SeededRandom random) {
    this.random = random;
  }

  CapacityModel generate() {
    StringBuilder head = new StringBuilder();
    int hours = 24 * random.nextInt(28, 31) + random.nextInt(24);
    head.append("month: %s h\n".formatted(hours));
    head.append(
        "ownership: %s\n".formatted(oneOf(List.of("3 months", 3 * hours + " h", "4 months"))));
    head.append("inputs:\n");
    for (Kind kind : kinds) {
      String growth = oneOf(List.of("7 %/month", "40 %/year", "1 %/day"));
      head.append(
          "  %s0: {value: %s, growth: %s}\n".formatted(kind.letter(), literal(kind), growth));
      head.append("  %s1: %s\n".formatted(kind.letter(), literal(kind)));
    }
    head.append("results:\n");
    StringBuilder results = new StringBuilder();
    StringBuilder costs = new StringBuilder("costs:\n");
    int count = 0;
    for (Kind kind : kinds) {
      for (String formula : kind.formulas()) {
        String name = "result_" + count++;
        results.append(result(head.toString(), name, kind, formula));
        // A cost adds up all months, and so tests the formulas of the later ones.
        costs.append("  cost_of_%s: %1$s / (%s) * 1 USD/month\n".formatted(name, literal(kind)));
      }
    }
    for (Function function : Function.values()) {
      String signature = function.signature();
      assertThat(results.toString()).contains(signature.substring(0, signature.indexOf('(') + 1));
    }
    return CapacityModel.parse("random.yaml", head.toString() + results + costs).withTrials(100);
  }

  /** Draws operands until the formula is defined, and neither tiny nor huge. */
  private String result(String head, String name, Kind kind, String formula) {
    String problem = "out of range";
    for (int attempt = 0; attempt < 200; attempt++) {
      String unit = kind.letter() == 'P' ? "" : " in " + oneOf(kind.units());
      String line = "  %s: %s%s\n".formatted(name, filled(formula, 1), unit);
      try {
        double value = CapacityModel.parse("random.yaml", head + line).value(name).number();
        if (value > 1e-4 && value < 1e9) {
          return line;
        }
      } catch (InputFileException e) {
        problem = e.toString();
      }
    }
    throw new AssertionError(formula + " was never valid: " + problem);
  }

  private String filled(String formula, int depth) {
    return OPERAND.matcher(formula).replaceAll(match -> operand(match.group(1).charAt(0), depth));
  }

  private String operand(char letter, int depth) {
    if (letter == 'F') {
      return String.format(Locale.ROOT, "(%.3f %%)", random.nextDouble(5, 95));
    }
    Kind kind = kinds.stream().filter(each -> each.letter() == letter).findFirst().orElseThrow();
    if (depth > 0 && random.nextBoolean()) {
      return filled(oneOf(kind.formulas()), depth - 1);
    }
    return random.nextInt(3) == 0 ? "(" + literal(kind) + ")" : "" + letter + random.nextInt(2);
  }

  private String literal(Kind kind) {
    return String.format(Locale.ROOT, "%.5f %s", random.nextDouble(1, 99), oneOf(kind.units()))
        .strip();
  }

  private String oneOf(List<String> values) {
    return values.get(random.nextInt(values.size()));
  }
}
