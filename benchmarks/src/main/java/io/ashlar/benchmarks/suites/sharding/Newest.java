package io.ashlar.benchmarks.suites.sharding;

import java.sql.SQLException;
import java.util.Map;
import javax.sql.DataSource;

/** The ten newest orders, by a column without an index and by one with an index. */
public final class Newest {
  private Newest() {}

  private static Map<String, Double> measure(DataSource source) throws SQLException {
    String query = "SELECT * FROM orders ORDER BY %s DESC LIMIT 10";
    String indexed = query.formatted("paid");
    String scan = query.formatted("placed");
    return Map.of(
        "indexed", Trial.rate(1_500, 500, () -> Trial.expect(0, Trial.send(source, indexed))),
        "scan", Trial.rate(100, 600, () -> Trial.expect(0, Trial.send(source, scan))));
  }

  /** On four shards. */
  public static final class Sharded implements Trial {
    @Override
    public Map<String, Double> run() throws SQLException {
      return measure(Orders.sharded("s", 4));
    }
  }

  /** In one database. */
  public static final class Whole implements Trial {
    @Override
    public Map<String, Double> run() throws SQLException {
      return measure(Trial.pool("whole"));
    }
  }
}
