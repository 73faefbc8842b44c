package io.ashlar.sharding;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.ashlar.conventions.FormatSample;
import io.ashlar.conventions.PostgresDump;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Reads data that an earlier build has written; see {@code docs/compatibility.md}. */
@Tag("server")
class FormatSamplesTest {
  private static final String SHARDS = "shards-cb6c7eed1.zip";
  private static final String INSERT = "INSERT INTO orders (owner, item) VALUES (?, ?)";

  enum Strategy {
    HASH("text", builder -> builder, "ann", "bob", "cyd", "dan", "grüße"),
    MODULO("bigint", builder -> builder.byModulo(7), -3L, 0L, 1L, 9L, 1L << 40),
    RANGE("int", builder -> builder.byRange(0, 100, 200), -1, 0, 99, 100, 200);

    final String keyType;
    final UnaryOperator<ShardedDatabaseBuilder> option;
    final List<Object> keys;

    Strategy(String keyType, UnaryOperator<ShardedDatabaseBuilder> option, Object... keys) {
      this.keyType = keyType;
      this.option = option;
      this.keys = List.of(keys);
    }

    ShardedDatabase open(List<HikariDataSource> pools) throws SQLException {
      return option.apply(Databases.shards(pools).table("orders", "owner")).build();
    }
  }

  @AutoClose private final Databases databases = new Databases();
  @TempDir Path directory;

  @ParameterizedTest
  @EnumSource
  void eachKeyLeadsToTheShardThatHasItsRows(Strategy strategy) throws Exception {
    FormatSample.extract(SHARDS, directory, this::record);
    List<HikariDataSource> pools = databases.create(2);
    for (int i = 0; i < pools.size(); i++) {
      PostgresDump.restore(dumpOf(strategy, i), pools.get(i).getJdbcUrl());
    }

    try (ShardedDatabase shop = strategy.open(pools)) {
      for (Object key : strategy.keys) {
        shop.insert(INSERT, key, "new");

        assertThat(
                shop.query("SELECT item FROM orders WHERE owner = ?", row -> row.getString(1), key))
            .containsExactlyInAnyOrder("old", "new");
      }
      assertThat(bucketsOf(strategy, shop)).isEqualTo(Files.readAllLines(bucketsFile(strategy)));
      assertThat(Databases.value(shop, "SELECT count(*) FROM orders")).isEqualTo("10");
    }
  }

  private static List<String> bucketsOf(Strategy strategy, ShardedDatabase shop)
      throws SQLException {
    List<String> lines = new ArrayList<>();
    for (Object key : strategy.keys) {
      lines.add(key + " " + shop.bucketOf(key) + " " + shop.shardOf(key));
    }
    return lines;
  }

  private void record() throws Exception {
    for (Strategy strategy : Strategy.values()) {
      List<HikariDataSource> pools = databases.create(2);
      try (ShardedDatabase shop = strategy.open(pools)) {
        String table =
            "CREATE TABLE orders (owner %s, item text, PRIMARY KEY (owner, item))"
                .formatted(strategy.keyType);
        shop.migrate(shard -> Databases.update(shard, table));
        for (Object key : strategy.keys) {
          shop.insert(INSERT, key, "old");
        }
        // After a move, only the stored map knows where this key is.
        Object moved = strategy.keys.get(0);
        Databases.rebalancer(shop, pools)
            .build()
            .move(Set.of(shop.bucketOf(moved)), shop.shardOf(moved).equals("s0") ? "s1" : "s0");
        Files.write(bucketsFile(strategy), bucketsOf(strategy, shop));
      }
      for (int i = 0; i < pools.size(); i++) {
        PostgresDump.write(pools.get(i).getJdbcUrl(), dumpOf(strategy, i));
      }
    }
  }

  private Path dumpOf(Strategy strategy, int shard) {
    return directory.resolve(strategy + "-s" + shard + ".sql");
  }

  private Path bucketsFile(Strategy strategy) {
    return directory.resolve(strategy + "-buckets.txt");
  }
}
