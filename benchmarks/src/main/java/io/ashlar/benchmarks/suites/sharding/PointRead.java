package io.ashlar.benchmarks.suites.sharding;

import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntFunction;
import javax.sql.DataSource;

/** Reads one row by its key. */
public final class PointRead {
  private static final String QUERY = "SELECT id, name FROM item WHERE id = ?";

  private PointRead() {}

  private static Map<String, Double> measure(String query, IntFunction<DataSource> source)
      throws SQLException {
    Trial.Request read =
        () -> {
          int id = ThreadLocalRandom.current().nextInt(Orders.ITEMS);
          Trial.expect(id, Trial.send(source.apply(id), query, id));
        };
    Trial.warmUp(read);
    return Map.of("rate", Trial.rate(3_000, read));
  }

  /** Through Ashlar. */
  public static final class Routed implements Trial {
    @Override
    public Map<String, Double> run() throws SQLException {
      DataSource sharded = Orders.sharded("s", 4);
      return measure(QUERY, id -> sharded);
    }
  }

  /** On the right pool, which is known beforehand. */
  public static final class Direct implements Trial {
    @Override
    public Map<String, Double> run() throws SQLException {
      DataSource[] pools = new DataSource[Orders.ITEMS];
      for (int shard = 0; shard < 4; shard++) {
        DataSource pool = Trial.pool("s" + shard);
        try (Connection connection = pool.getConnection();
            Statement statement = connection.createStatement();
            ResultSet ids = statement.executeQuery("SELECT id FROM item")) {
          while (ids.next()) {
            pools[ids.getInt(1)] = pool;
          }
        }
      }
      return measure(QUERY, id -> pools[id]);
    }
  }

  /** Through the peer, which only its own forks have on their class path. */
  public static final class ShardingSphere implements Trial {
    private static final String RULES =
        """
        rules:
        - !SHARDING
          autoTables:
            peer_item:
              actualDataSources: s0,s1,s2,s3
              shardingStrategy: {standard: {shardingColumn: id, shardingAlgorithmName: mod}}
          shardingAlgorithms:
            mod: {type: MOD, props: {sharding-count: 4}}
        """;

    @Override
    public Map<String, Double> run() throws SQLException, ReflectiveOperationException {
      Map<String, DataSource> pools = new LinkedHashMap<>();
      for (int shard = 0; shard < 4; shard++) {
        pools.put("s" + shard, Trial.pool("s" + shard));
      }
      DataSource sphere =
          (DataSource)
              Class.forName(
                      "org.apache.shardingsphere.driver.api.yaml.YamlShardingSphereDataSourceFactory")
                  .getMethod("createDataSource", Map.class, byte[].class)
                  .invoke(null, pools, RULES.getBytes(StandardCharsets.UTF_8));
      return measure(QUERY.replace("item", "peer_item"), id -> sphere);
    }
  }
}
