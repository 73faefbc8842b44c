package io.ashlar.sharding;

import static io.ashlar.sharding.Twins.Verdict.DIFFERENT;
import static io.ashlar.sharding.Twins.Verdict.EQUAL;
import static io.ashlar.sharding.Twins.Verdict.REJECTED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.testkit.Tier;
import io.ashlar.testkit.random.SeededRandom;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.StringReader;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.util.PGobject;

/** The rule above all others: equal to one unsharded PostgreSQL, or rejected with the reason. */
class EquivalenceTest {
  private static Twins twins;

  @BeforeAll
  static void start() throws SQLException {
    twins = new Twins(400);
  }

  @AfterAll
  static void stop() {
    twins.close();
  }

  @Test
  void ordinaryQueriesAreEqualOrRejected() throws IOException {
    List<Twins.Comparison> results =
        Files.readAllLines(Path.of("src/test/resources/queries.sql")).stream()
            .skip(1)
            .map(twins::compare)
            .toList();

    assertThat(results)
        .hasSize(38)
        .allMatch(result -> result.verdict() == EQUAL || result.verdict() == REJECTED);
    assertThat(results).filteredOn(result -> result.verdict() == REJECTED).hasSize(7);
  }

  @Test
  @Tag("ci")
  void randomQueriesAreEqualOrRejected() throws SQLException {
    long seed = Long.getLong("seed", 54);
    int count = Integer.getInteger("queries", Tier.select(150, 2_000, 100_000));
    RandomQueries queries = new RandomQueries(SeededRandom.of(seed));
    Map<Twins.Verdict, Integer> verdicts = new TreeMap<>();
    Map<String, Integer> reasons = new TreeMap<>();

    try (Twins small = new Twins(120)) {
      for (int i = 0; i < count; i++) {
        String sql = queries.next();
        Twins.Comparison result = small.compare(sql, queries.parameters());
        assertThat(result.verdict())
            .as(() ->
                "seed " + seed + ": " + sql + Arrays.toString(queries.parameters()) + "\n" + result)
            .isIn(EQUAL, REJECTED);
        verdicts.merge(result.verdict(), 1, Integer::sum);
        if (result.verdict() == REJECTED) {
          reasons.merge(result.sharded().get(0).split("\\. ")[0], 1, Integer::sum);
        }
      }
    }

    System.out.println("seed " + seed + ": " + verdicts + " " + reasons);
    assertThat(verdicts.get(EQUAL)).isGreaterThanOrEqualTo(count * 8 / 10);
  }

  @Test
  void comparisonFindsAPlantedRow() throws SQLException {
    String unfenced = "select set_config('session_replication_role', 'replica', true); ";
    Databases.update(twins.pools.get(2), unfenced + "insert into t_order values (-1)");
    Twins.Verdict verdict = twins.compare("select count(*) from t_order").verdict();
    Databases.update(twins.pools.get(2), unfenced + "delete from t_order where id = -1");

    assertThat(verdict).isEqualTo(DIFFERENT);
  }

  @Test
  void averageIsNotTheAverageOfAverages() {
    assertEqual("select avg(amount), avg(user_id), avg(id) from t_order where id < 7 or id > 390");
  }

  @Test
  void offsetIsAppliedAfterTheMerge() throws SQLException {
    String page = "select id from t_order order by id desc limit 5 offset 300";

    assertEqual(page);
    assertThat(twins.sharded.explain(page).statement()).contains("LIMIT").doesNotContain("OFFSET");
  }

  @Test
  void distinctValueOnSeveralShardsCountsOnce() {
    assertEqual("select count(distinct status), sum(distinct user_id), count(*) from t_order");
  }

  @Test
  void emptyShardAddsNothing() {
    assertEqual(
        "select count(*), min(id), avg(id), bool_and(id = 7) from t_order where id + 0 = 7");
    assertEqual("select count(*), count(distinct id), 1, sum(id) from t_order where id < 0");
    assertEqual("select status, count(*) from t_order where id < 0 group by status");
  }

  @Test
  void keyAsIntLongAndTextReachesTheSameShard() throws SQLException {
    String point = "select note from t_order where id = ?::bigint";
    List<String> shard = twins.sharded.explain("select note from t_order where id = 77").shards();

    for (Object key :
        List.of((short) 77, 77, 77L, "77", " +077", new BigDecimal("77"), BigInteger.valueOf(77))) {
      assertThat(twins.sharded.explain(point, key).shards()).hasSize(1).isEqualTo(shard);
      assertEqual(point, key);
    }
    assertEqual(point, 76.6);
    assertEqual("select note from t_order where id = '77'");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "id = 1 or id = 2",
        "id = 1 and true or user_id = 4",
        "abs(id) = 3",
        "not id = 3",
        "id = 3 is not true",
        "(id > 5) between false and (id = 5)",
        "case when true and id = 5 and true then false else true end",
        "id not in (1)",
        "id = 1 + 1",
        "id = 1 -- \r or id = 2",
        "/* /* */ id = 1 and */ id < 9",
        "note <> $x$' and id = 1 --$x$",
        "note <> E'\\' and id = 1 --'"
      })
  void keyHiddenInOrOrAFunctionIsNotTrusted(String condition) {
    String sql = "select id from t_order where " + condition;

    assertThat(twins.compare(sql).verdict()).isIn(EQUAL, REJECTED);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select * from t_order order by at desc, id limit 3",
        "select o.*, i.code from public.t_order o, t_item i where i.order_id = o.id order by o.id, i.line limit all offset 390",
        "select id, line from t_item left join t_order on id = order_id order by 1, 2 fetch first row only",
        "select a.line, b.line from t_item a join t_item b using (order_id) where order_id < 9",
        "select id as user_id from t_order order by user_id desc limit 2",
        "select user_id + 1 as user_id, count(*) from t_order group by user_id order by (1)",
        "select id, note, count(line) from t_order left join t_item on order_id = id group by id order by id limit 9",
        "select upper(status) || count(*) from t_order group by upper(status) having upper(status) <> 'NEW' and count(*) > 1",
        "select user_id + count(*), extract(year from max(at)), o.user_id - min(id) from t_order o group by user_id",
        "select 1 from t_order having true",
        "select distinct amount * 2 from t_order order by amount * 2 limit 3",
        "select to_jsonb(note), 'null'::json, array[id, null], status::bytea, id / 3.0::float8, at - '2026-01-01' from t_order order by id limit 9",
        "select id, (select count(*) from t_item where order_id = id) n from t_order order by n, id limit 4",
        "select o.id, x.line from t_order o left join lateral (select line from t_item i where i.order_id = o.id order by line limit 1) x on true order by 1",
        "select id from t_order where id = -1 or id = 2 order by id limit 9223372036854775807 offset 0",
        "select id, g from t_order, generate_series(1, 2) g where id < 3",
        "select sum(at - '2026-01-01'), bit_or(user_id), every(id < 400) from t_order",
        "select string_agg(code, ',' order by line), stddev(quantity) from t_item where order_id = 5",
        "select rank() over (order by line) from t_item i join t_order o on o.id = i.order_id where o.id = cast(5 as bigint)",
        "with one as (select * from t_order where id = 5) select note from one union all select code from t_item where 5 = order_id",
        "(select id from t_order where id = 5)",
        "select count(*) from (select 1 from t_item where order_id in (8)) x",
        "select count(*) from t_order where id = null",
        "select count(*) from t_order where at < now() + interval '100 years'",
        "select code from t_status order by code",
        "select count(*) from t_order where id in (-3, 4.0, 5)",
        "select count(*) from t_order where id = -3 and id in (-3, 4) and id = 99999999999999999999",
        "select count(*) from t_order where id = 5::numeric and id = cast(5.0 as int) and id = -user_id",
        "select count(*) from (select 1 as one) x join t_order on id = one",
        "select count(*) from t_order cross join t_status natural join (values (1)) v(weight)",
        "with recursive r(n) as (select 1) select n, note from r, t_order o where o.id = 5",
        "select o.id from t_order o where exists (select 1 from t_item i where i.order_id = o.id and o.user_id in (1, 2))",
        "select max(at) > date '2026-01-05', cast(user_id + count(*) as text), pg_catalog.abs(user_id) - min(id)::int from t_order group by user_id",
        "select lower(note) || count(*) from t_order group by note, upper(note), 1 + 1",
        "select user_id + 1 + count(distinct id), user_id * 2 from t_order group by user_id",
        "select array(select code from t_status order by code), id from t_order order by id",
        "select user_id / 7 as seventh, min(id) from t_order group by seventh order by seventh",
        "select id from t_order where id = 5 for share",
        "show timezone",
        "select pg_catalog.count(*), pg_catalog.sum(id) from t_order group by ()",
        "select status from t_order order by status collate \"C\", id limit 70",
        "select min(status collate \"C\"), max(status) from t_order",
        "select id from t_order where to_jsonb(note) ?? 'ab'",
        "values (1)",
        "select 1 as t_order;",
        "SELECT \"id\" AS \"Id\" FROM T_ORDER WHERE ID IN (1, 2, 3, 4) ORDER BY \"Id\""
      })
  void supportedQueryEqualsOneDatabase(String sql) {
    assertEqual(sql);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          select rank() over (order by id) from t_order | OVER
          select string_agg(note, ',') from t_order | string_agg
          select sum(amount::float8) from t_order | Cast the argument to numeric
          select avg(at - at) from t_order | interval
          select max(id order by id) from t_order | arguments
          select distinct on (status) id from t_order | DISTINCT ON
          select status from t_order group by rollup (status) | ROLLUP
          select id from t_order order by at fetch first 3 rows with ties | WITH TIES
          select id from t_order union select 1 | UNION
          with x as (select id from t_order) select * from x | WITH
          with t_order as (select 1) select * from t_order | hides a table
          select count(*) from (select id from t_order limit 5) x | subquery
          select id from t_order where id = 1 and amount > (select avg(amount) from t_order) | subquery
          select (select sum(o.amount)) from t_order o | subquery
          select count(*), (select 1) from t_order | subquery
          select 1 from t_order a join t_order b on a.user_id = b.user_id | JOIN
          select 1 from t_status left join t_order on status = code | outer JOIN
          select 1 from t_order full join t_item on order_id = id where id = 1 | outer JOIN
          select 1 from t_order o(user_id, id) where id = 1 | alias
          select 1 from (t_order join t_item on id = order_id) | nested JOIN
          select 1 from t_order, pg_class | only on the home shard
          select * from t_order group by id | List the columns
          select (id, note) from t_order order by 1 | row value
          select user_id % 2 + count(*) from t_order group by user_id % 2 | cannot be split
          select (user_id + id % 7) * count(distinct id) from t_order group by user_id + id % 7 | cannot be split
          select id, user_id from t_order order by -(-2) | position
          select '{a}'::text array from t_order | notation
          select note::national character from t_order | notation
          select {fn ucase(note)} from t_order | notation
          select id from t_order order by random() limit 1 | random
          select now(), id from t_order | now
          select ctid from t_order where id = 1 | ctid
          select query_to_xml('select 1', true, true, '') | query_to_xml
          select id from t_order tablesample system (1) | TABLESAMPLE
          select * into copy from t_order | SELECT INTO
          select id from t_order where id = 1 order by id using < | cannot be parsed
          select U&'d' | U&
          with x as (delete from t_order returning id) select * from x | DELETE
          select 1; select 2 | several statements
          begin | JDBC
          select id from t_order order by (user_id, id) limit 5 | row value
          select count(distinct (user_id, note)) from t_order | row value
          select 1 as one into copy | SELECT INTO
          select count(*) from only t_order | ONLY
          select count(*), generate_series(1, 2) from t_order | set-returning
          select (select count(*) filter (where o.id > 1)) from t_order o | subquery
          select current_date from t_order | clock
          select 'now'::date from t_order | clock
          select id from t_order where pg_backend_pid() > 0 | pg_backend_pid
          select 1 from t_order where id in (table t_item) | TABLE
          create materialized view m as select 1 | CREATE ... AS
          explain select * from t_order | EXPLAIN
          do $$ begin end $$ | DO
          """)
  void rejectionNamesTheUnsupportedClause(String sql, String clause) {
    Twins.Comparison result = twins.compare(sql);

    assertThat(result.verdict()).as("%s", result).isEqualTo(REJECTED);
    assertThat(result.sharded().get(0)).contains(clause);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select 'a",
        "select (1",
        "select 1)",
        "select /* 1",
        "select $$1",
        "select status, id from t_order group by status",
        "select 1 / (id - 7) from t_order",
        "select id from t_order limit -1 offset 5"
      })
  void queryThatFailsOnOneDatabaseAlsoFailsOnShards(String sql) {
    assertThat(twins.compare(sql).verdict()).isEqualTo(Twins.Verdict.BOTH_FAIL);
  }

  @Test
  void typesOfParametersDecideTheTypesOfTheResult() {
    for (Object factor : List.of(2, new BigDecimal("1.5"), 3L)) {
      assertEqual("select sum(user_id * ?) from t_order", factor);
    }
  }

  /** The second sum used to be cast to the type of the first, and failed. */
  @Test
  void typeInsideAParameterDecidesTheTypeOfTheResult() throws SQLException {
    for (Map.Entry<String, String> typed :
        List.of(Map.entry("int4", "2"), Map.entry("numeric", "0.013"))) {
      PGobject factor = new PGobject();
      factor.setType(typed.getKey());
      factor.setValue(typed.getValue());
      assertEqual("select sum(? * user_id) from t_order", factor);
      try (Connection connection = twins.whole.getConnection()) {
        assertEqual(
            "select max(?) from t_order",
            connection.createArrayOf(typed.getKey(), new String[] {typed.getValue()}));
      }
    }
  }

  @Test
  void arrayOfKeysNarrowsTheShards() throws SQLException {
    String sql = "select id from t_order where id = any(?)";

    assertThat(twins.sharded.explain(sql, (Object) new Long[] {5L, null}).shards()).hasSize(1);
    assertEqual(sql, (Object) new Long[] {1L, 2L, 3L});
    assertEqual(sql, (Object) new long[] {1, 2, 3});
  }

  @Test
  void onlyGroupsAndPagesCountTowardsTheLimitInBytes() throws SQLException {
    try (ShardedDataSource small = twins.builder().maxMergeBytes(4_000).build()) {
      assertThat(Databases.table(small, "select status, count(*) from t_order group by 1"))
          .hasSize(6);
      assertThat(Databases.table(small, "select id from t_order order by note, id limit 5"))
          .hasSize(6);
      assertThat(Databases.table(small, "select * from t_order")).hasSize(401);
      assertThatThrownBy(() -> Databases.table(small, "select * from t_order order by id"))
          .hasMessageContaining("maxMergeBytes=4000");
    }
  }

  @Test
  void consoleShowsThePlanAndTheVerdict() throws IOException {
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    String input =
        "select count(*) from t_order\nselect stddev(id) from t_order\nselect id from t_order";

    Compare.run(twins, new BufferedReader(new StringReader(input)), new PrintStream(output));

    assertThat(output.toString())
        .contains("on s0, s1, s2, s3: SELECT", "then on s0", "400", "=> EQUAL", "=> REJECTED");
  }

  private static void assertEqual(String sql, Object... values) {
    Twins.Comparison result = twins.compare(sql, values);
    assertThat(result.verdict()).as("%s: %s", sql, result).isEqualTo(EQUAL);
  }
}
