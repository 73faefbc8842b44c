package io.ashlar.sharding;

import static io.ashlar.sharding.Databases.eventually;
import static io.ashlar.sharding.Databases.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ashlar.sharding.RandomStatements.Drawn;
import io.ashlar.sharding.Twins.Layout;
import io.ashlar.sharding.Twins.Outcome;
import io.ashlar.sharding.cluster.ShardMap;
import io.ashlar.sharding.jdbc.Jdbc;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.random.SeedRange;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Compares random statements with one PostgreSQL database: their rows, labels, types and errors.
 */
@Timeout(600)
@Tag("server")
class EquivalenceTest {
  private static final long SEED = SeedRange.selectOne(1);

  private static final String PAUSED =
      "SELECT count(*) FROM pg_locks WHERE classid = 1634953324 AND objsubid = 2 AND mode = 'ExclusiveLock'";

  @AutoClose private Twins twins;
  private RandomStatements random;

  private void start(Layout layout) throws SQLException {
    System.out.println(layout + " with the seed " + SEED);
    twins = new Twins(layout);
    random = new RandomStatements(layout, SEED + layout.ordinal());
  }

  @Test
  void randomStatementsEqualOneDatabase() throws SQLException {
    compareWithoutMoves(Layout.HASHED_TEXT);
  }

  @Tag("long")
  @ParameterizedTest
  @EnumSource(names = "HASHED_TEXT", mode = EnumSource.Mode.EXCLUDE)
  void randomStatementsEqualOneDatabaseWithOtherKeys(Layout layout) throws SQLException {
    compareWithoutMoves(layout);
  }

  private void compareWithoutMoves(Layout layout) throws SQLException {
    start(layout);
    for (int i = 0; i < Tier.select(600, 600, 10_000); i++) {
      if (i > 20 && i < 1_000 && random.chance(5)) { // The first queries find empty shards.
        insert(twins.sharded);
      } else {
        compare(twins.sharded);
      }
    }

    assertDrawn(RandomStatements.features());
    assertDrawn(List.of("one shard", "several shards", "rows", "no rows", "both fail"));
  }

  /**
   * Runs statements before and after the rebalancer's round trips, so they meet every state of a
   * move. They run on an instance that is busy, and on one whose map is often several versions old.
   * Every second rebalancer dies at a random round trip, and leaves its move to the recovery.
   */
  @Tag("long")
  @ParameterizedTest
  @EnumSource(names = {"HASHED_INTEGER", "MODULO"})
  void randomStatementsEqualOneDatabaseWhileBucketsMove(Layout layout) throws SQLException {
    start(layout);
    for (int i = 0; i < 60; i++) {
      insert(twins.sharded);
    }
    Outage outage = new Outage();
    try (ShardedDatabase idle = twins.connect(twins.pools);
        ShardedDatabase operator = twins.connect(twins.pools.stream().map(outage::wrap).toList())) {
      Rebalancer rebalancer =
          Databases.rebalancer(operator, twins.pools).maxPause(Duration.ofSeconds(5)).build();
      for (int round = 0; round < Tier.select(4, 4, 40); round++) {
        String fatalState = round % 2 == 0 ? "none" : round % 4 == 1 ? "copying" : "switched";
        List<Throwable> failures = new ArrayList<>();
        outage.at(event -> {
          String[] state = {""};
          failures.add(catchThrowable(() -> state[0] = interleave(idle)));
          return state[0].equals(fatalState)
              && random.chance(fatalState.equals("copying") ? 15 : 4);
        });
        String source = twins.sharded.shardOf(layout.key(round % 20));
        String target = "s" + (source.charAt(1) - '0' + 1) % 3;
        Set<Integer> buckets = new HashSet<>();
        for (int number = -10; number < 20; number++) {
          Object key = layout.key(number);
          if (twins.sharded.shardOf(key).equals(source)
              && (number == round % 20 || random.chance(2))) {
            buckets.add(twins.sharded.bucketOf(key));
          }
        }

        Throwable death = catchThrowable(() -> rebalancer.move(buckets, target));

        assertThat(failures).filteredOn(Objects::nonNull).isEmpty();
        assertThat(death != null).as("%s", death).isEqualTo(outage.hasHappened());
        random.count(death == null ? "complete move" : "interrupted move");
        outage.end();
        for (int i = 0; i < 20; i++) {
          interleave(idle);
        }
        eventually(() -> assertThat(catchThrowable(rebalancer::recover)).isNull());
        assertNoRowIsLostOrLeftBehind();
      }
    }
    assertDrawn(List.of("copying", "switched", "deleting", "outdated map", "insert during a move"));
    assertDrawn(List.of("complete move", "interrupted move", "one shard", "several shards"));
  }

  /** Runs a statement, and returns the state of the move that it has met. */
  private String interleave(ShardedDatabase idle) throws SQLException {
    List<ShardMap> maps = new ArrayList<>();
    for (DataSource pool : twins.pools) {
      maps.add(Jdbc.with(pool, ShardMap::read));
    }
    ShardMap newest = Collections.max(maps, Comparator.comparing(ShardMap::version));
    String state = newest.move() == null ? "settled" : "copying";
    if (newest.move() != null && !newest.move().incoming()) {
      state = maps.stream().allMatch(newest::equals) ? "deleting" : "switched";
    }
    ShardedDatabase instance = random.chance(25) ? idle : twins.sharded;
    if (instance.stats().mapVersion() < newest.version()) {
      random.count("outdated map");
    }
    // A writer would wait for the end of a pause, and this thread is the rebalancer's.
    if (random.chance(6) && value(twins.whole, PAUSED).equals("0")) {
      random.count(state.equals("settled") ? "INSERT" : "insert during a move");
      insert(instance);
    } else {
      compare(instance);
    }
    return random.count(state);
  }

  private void assertNoRowIsLostOrLeftBehind() throws SQLException {
    String rows = "SELECT item::text FROM item";
    List<String> stored = new ArrayList<>();
    for (DataSource pool : twins.pools) {
      stored.addAll(Jdbc.with(pool, connection -> Jdbc.strings(connection, rows)));
    }
    List<String> expected = Jdbc.with(twins.whole, connection -> Jdbc.strings(connection, rows));
    assertThat(stored).containsExactlyInAnyOrderElementsOf(expected);
  }

  private void insert(ShardedDatabase instance) {
    Drawn insert = random.insert();
    random.count(
        twins.insert(instance, insert.sql(), insert.parameters()) ? "inserted" : "duplicate");
  }

  private void compare(ShardedDatabase instance) {
    Drawn query = random.select();
    long scattered = instance.stats().scattered();
    Outcome actual = twins.onShards(instance, query.sql(), query.parameters());
    Outcome expected = twins.onWhole(query.sql(), query.parameters());

    assertThat(actual.state())
        .as("%s: %s, %s", query, actual, expected)
        .isEqualTo(expected.state());
    if (!expected.state().isEmpty()) {
      assertThat(expected.state())
          .as("a function for another type: %s", expected)
          .isEqualTo("42883");
      random.count("both fail");
      return;
    }
    var lines = assertThat(actual.lines()).as("%s", query);
    switch (query.defined()) {
      case SEQUENCE -> lines.isEqualTo(expected.lines());
      case MULTISET -> lines.containsExactlyInAnyOrderElementsOf(expected.lines());
      case COUNT -> lines.hasSameSizeAs(expected.lines());
    }
    random.count(expected.lines().isEmpty() ? "no rows" : "rows");
    random.count(instance.stats().scattered() > scattered ? "several shards" : "one shard");
  }

  private void assertDrawn(List<String> features) {
    assertThat(random.counts.keySet()).containsAll(features);
  }

  @AfterEach
  void printCounts() {
    System.out.println(random.counts);
  }
}
