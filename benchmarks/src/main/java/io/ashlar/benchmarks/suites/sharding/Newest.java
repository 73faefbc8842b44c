package io.ashlar.benchmarks.suites.sharding;

import java.sql.SQLException;
import java.util.Map;
import javax.sql.DataSource;

/** The ten newest orders, by a column without an index and by one with an index. */
public final class Newest {
  private Newest() {}

  private static Map<String, Double> measure(DataSource source) throws SQLException {
    String query = "SELECT * FROM orders ORDER BY %s DESC LIMIT 10";
    String byIndex = query.formatted("paid");
    String byScan = query.formatted("placed");
    Trial.Request indexed = () -> Trial.expect(0, Trial.send(source, byIndex));
    Trial.Request scan = () -> Trial.expect(0, Trial.send(source, byScan));
    Trial.warmUp(indexed); // Both queries run the same Java code.
    double indexedRate = Trial.rate(1_000, indexed);
    Trial.rate(300, scan); // Plans the query and loads the pages.
    return Map.of("indexed", indexedRate, "scan", Trial.rate(1_000, scan));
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
