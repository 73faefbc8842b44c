package io.ashlar.sharding;

import static io.ashlar.sharding.Databases.update;
import static io.ashlar.sharding.Databases.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Queries with {@code key = ANY(?)}, whose list is split among the shards. */
@Tag("server")
@Timeout(300)
class KeyListTest {
  private static final String QUERY = "select id from users where id = any(?) order by id";

  private final Databases databases = new Databases();
  private List<HikariDataSource> pools;
  private ShardedDatabase shop;

  @AfterEach
  void stop() {
    shop.close();
    databases.close();
  }

  /** Creates the users from 0 to a bound. */
  private void start(int shards, int users) throws SQLException {
    pools = databases.create(shards);
    shop = Databases.shards(pools).table("users", "id").build();
    shop.migrate(shard -> update(shard, "create table users(id int primary key)"));
    for (int i = 0; i < shards; i++) {
      List<String> own = new ArrayList<>();
      for (int id = 0; id < users; id++) {
        if (shop.shardOf(id).equals("s" + i)) {
          own.add(Integer.toString(id));
        }
      }
      update(
          pools.get(i),
          "set local session_replication_role = replica; insert into users select unnest(?)::int; analyze users",
          own);
    }
  }

  private List<Integer> find(Object keys) throws SQLException {
    return shop.query(QUERY, row -> row.getInt(1), new Object[] {keys});
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 5})
  void eachKeyIsLookedUpOnceWhateverTheNumberOfShards(int shards) throws SQLException {
    start(shards, 30_000 * shards);
    for (HikariDataSource pool : pools) {
      pool.setMaximumPoolSize(1);
      pool.getHikariPoolMXBean().softEvictConnections();
    }
    // So far apart that no two keys share a page of an index, which would save a search.
    List<Integer> keys = IntStream.range(0, 20).mapToObj(i -> i * 1_500 * shards).toList();
    long before = indexSearches();

    assertThat(find(keys)).isEqualTo(keys);

    assertThat(indexSearches() - before).isEqualTo(keys.size());
  }

  private long indexSearches() throws SQLException {
    long sum = 0;
    for (HikariDataSource pool : pools) {
      sum +=
          Databases.statistic(
              pool, "select idx_scan from pg_stat_user_tables where relname = 'users'");
    }
    return sum;
  }

  @Test
  void everyFormOfAListFindsTheSameRows() throws SQLException {
    start(3, 20);
    int[] ids = {1, 2, 3, 4, 5, 6, 7, 8};
    List<Integer> expected = Arrays.stream(ids).boxed().toList();
    List<Object> forms =
        List.of(
            ids,
            Arrays.stream(ids).asLongStream().toArray(),
            new Integer[] {1, 2, 3, 4, null, 5, 6, 7, 8, 8},
            Arrays.asList(1, 2L, "3", (short) 4, null, 5, 6, 7, 8),
            List.of(1, 2, 3, 4, 5, 6, 7, "0x8")); // Only PostgreSQL can convert the last one.

    for (Object keys : forms) {
      assertThat(find(keys)).isEqualTo(expected);
    }
    assertThat(
            value(
                shop,
                "select count(*) from users where id = any(?) and id = any(?)",
                ids,
                List.of(5, 6, 7, 8, 9)))
        .isEqualTo("4");
    assertThatThrownBy(() -> find(new String[] {"1", "2", "3", "4", "5", "6"}))
        .as("as on one database")
        .hasMessageContaining("operator does not exist");
  }

  @Test
  @Tag("long")
  void resultStaysTheSameAtEachStepOfAMove() throws SQLException {
    start(2, 50);
    List<Integer> keys = IntStream.range(0, 50).boxed().toList();
    List<List<Integer>> results = new ArrayList<>();
    Outage observer = new Outage();
    observer.at(event -> {
      try {
        if (event.startsWith("after")) {
          results.add(find(keys));
        }
        return false;
      } catch (SQLException e) {
        throw new AssertionError(e);
      }
    });

    try (ShardedDatabase operator =
        Databases.shards(pools.stream().map(observer::wrap).toList())
            .table("users", "id")
            .build()) {
      Databases.rebalancer(operator, pools)
          .maxPause(Duration.ofSeconds(30))
          .build()
          .move(IntStream.range(0, 700).boxed().collect(Collectors.toSet()), "s1");
    }

    assertThat(results).hasSizeGreaterThan(20).containsOnly(keys);
  }
}
