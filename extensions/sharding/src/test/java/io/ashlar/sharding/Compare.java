package io.ashlar.sharding;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.sql.SQLException;
import java.util.List;

/** The program behind {@code extensions/sharding/compare}. */
final class Compare {
  private Compare() {}

  public static void main(String[] arguments) throws Exception {
    try (Twins twins = new Twins(Twins.Layout.MODULO)) {
      RandomStatements random = new RandomStatements(twins.layout, 1);
      for (int i = 0; i < 400; i++) {
        RandomStatements.Drawn insert = random.insert();
        twins.insert(twins.sharded, insert.sql(), insert.parameters());
      }
      System.out.println(twins.sharded.describe() + "\n" + twins.schema);
      System.out.print("One query on each line; Ctrl-D ends.\nsql> ");
      var input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
      for (String sql = input.readLine(); sql != null; sql = input.readLine()) {
        System.out.print(compare(twins, sql) + "\nsql> ");
      }
    }
    System.exit(0);
  }

  private static String compare(Twins twins, String sql) {
    Explanation plan;
    try {
      plan = twins.sharded.explain(sql);
    } catch (SQLException e) {
      return "=> rejected: " + e.getMessage();
    }
    List<String> sharded = twins.onShards(twins.sharded, sql, List.of()).lines();
    List<String> whole = twins.onWhole(sql, List.of()).lines();
    String verdict =
        sharded.equals(whole)
            ? "equal to one database"
            : "one database says the following; without a unique ORDER BY, the order is undefined\n"
                + firstRows(whole);
    return plan + "\n" + firstRows(sharded) + "\n=> " + verdict;
  }

  private static String firstRows(List<String> lines) {
    return lines.stream().limit(20).collect(joining("\n"));
  }
}
