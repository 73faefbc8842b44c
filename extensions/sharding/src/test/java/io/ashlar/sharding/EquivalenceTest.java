package io.ashlar.sharding;

import static io.ashlar.sharding.Databases.value;
import static io.ashlar.testkit.Eventually.eventually;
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

  private static final String UNDEFINED_FUNCTION = "42883";

  /** Inserts begin after this step, so that the first queries find empty shards. */
  private static final int LAST_EMPTY_STEP = 20;

  /** Inserts stop at this step, so that the table stays small in long runs. */
  private static final int FIRST_READ_ONLY_STEP = 1_000;

  private static final int INSERTS_BEFORE_MOVES = 60;
  private static final int STATEMENTS_BEFORE_RECOVERY = 20;

  // Moves choose among the keys with these numbers. The limit is exclusive.
  private static final int MIN_KEY = -10;
  private static final int KEY_LIMIT = 20;

  // Each of these events has a probability of 1/n.
  private static final int INSERT_ONE_IN = 5;
  private static final int INTERLEAVED_INSERT_ONE_IN = 6;
  private static final int IDLE_INSTANCE_ONE_IN = 25;
  private static final int EXTRA_BUCKET_ONE_IN = 2;
  private static final int CRASH_WHILE_COPYING_ONE_IN = 15;
  private static final int CRASH_AFTER_SWITCH_ONE_IN = 4;

  /** Counts the advisory locks that pause writes. The class id comes from shard-1.sql. */
  private static final String COUNT_PAUSE_LOCKS =
      "SELECT count(*) FROM pg_locks WHERE classid = 1634953324 AND objsubid = 2 AND mode = 'ExclusiveLock'";

  private enum MoveState {
    /** No move is in progress. */
    SETTLED,
    /** The target is copying buckets that the source still owns. */
    COPYING,
    /** The target owns the buckets, but some shards still have an older map. */
    SWITCHED,
    /** All shards have the new map, and the source's rows are being deleted. */
    DELETING
  }

  /** When the rebalancer may crash. */
  private enum Crash {
    NEVER,
    WHILE_COPYING,
    AFTER_SWITCH
  }

  /** The rounds cycle through this schedule. */
  private static final List<Crash> CRASHES =
      List.of(Crash.NEVER, Crash.WHILE_COPYING, Crash.NEVER, Crash.AFTER_SWITCH);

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
      if (i > LAST_EMPTY_STEP && i < FIRST_READ_ONLY_STEP && random.chance(INSERT_ONE_IN)) {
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
    for (int i = 0; i < INSERTS_BEFORE_MOVES; i++) {
      insert(twins.sharded);
    }
    Outage outage = new Outage();
    try (ShardedDatabase idle = twins.connect(twins.pools);
        ShardedDatabase operator = twins.connect(twins.pools.stream().map(outage::wrap).toList())) {
      Rebalancer rebalancer =
          Databases.rebalancer(operator, twins.pools).maxPause(Duration.ofSeconds(5)).build();
      for (int round = 0; round < Tier.select(4, 4, 40); round++) {
        Crash crash = CRASHES.get(round % CRASHES.size());
        List<Throwable> failures = new ArrayList<>();
        outage.at(event -> {
          try {
            return sampleCrash(crash, interleave(idle));
          } catch (Throwable failure) {
            failures.add(failure); // If it were thrown here, the rebalancer might handle it.
            return false;
          }
        });
        int keyNumber = round % KEY_LIMIT;
        String source = twins.sharded.shardOf(layout.key(keyNumber));
        String target = shardAfter(source);
        Set<Integer> buckets = sampleBuckets(layout, source, keyNumber);

        Throwable death = catchThrowable(() -> rebalancer.move(buckets, target));

        assertThat(failures).isEmpty();
        assertThat(death != null).as("%s", death).isEqualTo(outage.hasHappened());
        random.count(death == null ? "complete move" : "interrupted move");
        outage.end();
        for (int i = 0; i < STATEMENTS_BEFORE_RECOVERY; i++) {
          interleave(idle);
        }
        eventually(() -> assertThat(catchThrowable(rebalancer::recover)).isNull());
        assertNoRowIsLostOrLeftBehind();
      }
    }
    assertDrawn(
        List.of(MoveState.COPYING.name(), MoveState.SWITCHED.name(), MoveState.DELETING.name()));
    assertDrawn(List.of("outdated map", "insert during a move"));
    assertDrawn(List.of("complete move", "interrupted move", "one shard", "several shards"));
  }

  private boolean sampleCrash(Crash crash, MoveState state) {
    return switch (crash) {
      case NEVER -> false;
      case WHILE_COPYING -> state == MoveState.COPYING && random.chance(CRASH_WHILE_COPYING_ONE_IN);
      case AFTER_SWITCH -> state == MoveState.SWITCHED && random.chance(CRASH_AFTER_SWITCH_ONE_IN);
    };
  }

  private static String shardAfter(String shard) {
    List<String> shards = List.of("s0", "s1", "s2");
    return shards.get((shards.indexOf(shard) + 1) % shards.size());
  }

  /** Returns the bucket of one key, and the buckets of some other keys on the same shard. */
  private Set<Integer> sampleBuckets(Layout layout, String shard, int keyNumber)
      throws SQLException {
    Set<Integer> buckets = new HashSet<>();
    for (int number = MIN_KEY; number < KEY_LIMIT; number++) {
      Object key = layout.key(number);
      if (twins.sharded.shardOf(key).equals(shard)
          && (number == keyNumber || random.chance(EXTRA_BUCKET_ONE_IN))) {
        buckets.add(twins.sharded.bucketOf(key));
      }
    }
    return buckets;
  }

  /** Runs a statement, and returns the state of the move that it has met. */
  private MoveState interleave(ShardedDatabase idle) throws SQLException {
    List<ShardMap> maps = new ArrayList<>();
    for (DataSource pool : twins.pools) {
      maps.add(Jdbc.with(pool, ShardMap::read));
    }
    ShardMap newest = Collections.max(maps, Comparator.comparing(ShardMap::version));
    MoveState state = newest.move() == null ? MoveState.SETTLED : MoveState.COPYING;
    if (newest.move() != null && !newest.move().incoming()) {
      state = maps.stream().allMatch(newest::equals) ? MoveState.DELETING : MoveState.SWITCHED;
    }
    ShardedDatabase instance = random.chance(IDLE_INSTANCE_ONE_IN) ? idle : twins.sharded;
    if (instance.stats().mapVersion() < newest.version()) {
      random.count("outdated map");
    }
    // A writer would wait for the end of a pause, and this thread is the rebalancer's.
    if (random.chance(INTERLEAVED_INSERT_ONE_IN)
        && value(twins.whole, COUNT_PAUSE_LOCKS).equals("0")) {
      random.count(state == MoveState.SETTLED ? "INSERT" : "insert during a move");
      insert(instance);
    } else {
      compare(instance);
    }
    random.count(state.name());
    return state;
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
          .isEqualTo(UNDEFINED_FUNCTION);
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
