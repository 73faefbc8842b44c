package io.ashlar.sharding;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;

/** The program behind {@code extensions/sharding/compare}. */
final class Compare {
  private Compare() {}

  public static void main(String[] arguments) throws Exception {
    try (Twins twins = new Twins(400)) {
      run(
          twins,
          new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)),
          System.out);
    }
    System.exit(0);
  }

  static void run(Twins twins, BufferedReader input, PrintStream output) throws IOException {
    output.println(twins.sharded.describe());
    Twins.SCHEMA.forEach(output::println);
    output.print("One statement on each line; Ctrl-D ends.\nsql> ");
    for (String sql = input.readLine(); sql != null; sql = input.readLine()) {
      try {
        output.println(twins.sharded.explain(sql));
      } catch (SQLException reportedBelow) {
        output.println("no plan");
      }
      Twins.Comparison result = twins.compare(sql);
      result.sharded().stream().limit(21).forEach(output::println);
      output.println("=> " + result.verdict());
      if (result.verdict() == Twins.Verdict.DIFFERENT) {
        output.println(
            "One database says the following. LIMIT and ties without a unique ORDER BY may differ.");
        result.whole().stream().limit(21).forEach(output::println);
      }
      output.print("sql> ");
    }
  }
}
