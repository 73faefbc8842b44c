package io.ashlar.sharding.transaction;

import static io.ashlar.sharding.Databases.update;
import static io.ashlar.sharding.Databases.value;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.ashlar.conventions.MarkdownSnippets;
import io.ashlar.sharding.Databases;
import java.io.IOException;
import java.nio.file.Files;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The rows that the recovery reads do not depend on the backlog. A backlog can grow before
 * autovacuum has seen it, so the tests run with and without statistics.
 */
@Tag("server")
class RecoveryCostTest {
  private static final String HAS_INDEX =
      "select count(*) from pg_indexes where indexname = 'saga_started'";

  private final Databases databases = new Databases();
  private final HikariDataSource database = databases.create();
  private final List<String> shipped = new ArrayList<>();
  private Saga saga;

  @BeforeEach
  void start() throws SQLException {
    database.setMaximumPoolSize(1);
    saga = build();
  }

  private Saga build() throws SQLException {
    RemoteAction ship =
        call -> {
          shipped.add(call.id());
          if (shipped.size() == 20) {
            saga.close(); // Ends the recovery.
          }
        };
    return Saga.builder(database, "orders")
        .remoteStep("ship", ship, ship)
        .withoutRecovery()
        .build();
  }

  @AfterEach
  void stop() {
    saga.close();
    databases.close();
  }

  /** Adds sagas whose ids count up with their due times. Every third is compensating. */
  private void addSagas(int count, String firstDue, boolean analyze) throws SQLException {
    update(
        database,
        """
        insert into ashlar_sharding.saga (name, id, payload, steps, state, backward, due)
        select 'orders', i, '', '{ship}', case when i % 3 = 0 then 'COMPENSATING' else 'RUNNING' end,
          i % 3 = 0, now() + ?::interval + i * interval '1 ms'
        from generate_series(1, ?) i order by md5(i::text)
        """,
        firstDue,
        count);
    if (analyze) {
      update(database, "analyze ashlar_sharding.saga");
    }
  }

  private long rowsRead() throws SQLException {
    return Databases.statistic(
        database,
        "select seq_tup_read + idx_tup_fetch from pg_stat_user_tables where relname = 'saga'");
  }

  @ParameterizedTest
  @CsvSource({"1000, true", "10000, true", "10000, false"})
  void claimReadsAFewRowsAndTakesTheOldest(int backlog, boolean analyze) throws SQLException {
    addSagas(backlog, "-20 s", analyze);
    long before = rowsRead();

    assertThat(saga.recover()).isEqualTo(20);

    assertThat(shipped).map(Integer::valueOf).startsWith(1).isSorted().endsWith(20);
    // A pass also counts the overdue sagas, which may read each due one once.
    assertThat(rowsRead() - before).isLessThan(backlog + 20 * 10);
  }

  @ParameterizedTest
  @CsvSource({"1000, true", "10000, true", "10000, false"})
  void idlePassDoesNotReadWaitingSagas(int waiting, boolean analyze) throws SQLException {
    addSagas(waiting, "1 day", analyze);

    assertIdlePassesReadOnlyAnOverdueSaga();
  }

  @Test
  void existingTableGetsItsIndexOnlyFromTheStatementOfTheChangelog()
      throws SQLException, IOException {
    update(database, "drop index ashlar_sharding.saga_started");
    addSagas(1_000, "1 day", true);
    saga.close();
    saga = build();
    assertThat(value(database, HAS_INDEX)).isEqualTo("0");
    assertThat(saga.recover()).isZero();

    String changelog =
        Files.readString(MarkdownSnippets.moduleDirectory().resolve("../../CHANGELOG.md"));
    update(
        database,
        Pattern.compile("`(CREATE INDEX CONCURRENTLY saga_started .*?)`")
            .matcher(changelog)
            .results()
            .findFirst()
            .orElseThrow()
            .group(1));

    assertIdlePassesReadOnlyAnOverdueSaga();
  }

  private void assertIdlePassesReadOnlyAnOverdueSaga() throws SQLException {
    update(database, "update ashlar_sharding.saga set started = '2020-01-01' where id = '7'");
    long before = rowsRead();

    // From the sixth run of a statement on, PostgreSQL may plan it without its parameters.
    for (int pass = 0; pass < 15; pass++) {
      assertThat(saga.recover()).isZero();
    }

    assertThat(rowsRead() - before).isLessThan(15 * 10);
    assertThat(saga.stats().overdue()).isOne();
  }
}
