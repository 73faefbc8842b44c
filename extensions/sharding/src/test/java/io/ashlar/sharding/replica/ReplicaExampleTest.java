package io.ashlar.sharding.replica;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.ashlar.testkit.postgres.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import javax.sql.DataSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.transaction.support.TransactionTemplate;

/** Read-write splitting over a primary and one streaming replica. */
@Tag("long")
@Timeout(120)
class ReplicaExampleTest {
  @AutoClose private final PostgresServer first = PostgresServer.start();
  @AutoClose private final PostgresServer second = first.startReplica();
  @AutoClose private final HikariDataSource poolA = pool(first);
  @AutoClose private final HikariDataSource poolB = pool(second);
  @AutoClose private ReplicatedDatabase database;

  @BeforeEach
  void start() throws SQLException {
    new JdbcTemplate(poolA).execute("CREATE TABLE note (id int)");
    database = ReplicatedDatabase.builder().node("a", poolA).node("b", poolB).build();
    eventually(() -> assertThat(database.stats().healthyReplicas()).isOne());
  }

  @Test
  void writesGoToThePrimaryAndReadOnlyTransactionsToAReplica() {
    // snippet: splitting
    var dataSource = new LazyConnectionDataSourceProxy(database.primary());
    dataSource.setReadOnlyDataSource(database.replica(WalPosition.NONE));
    // end
    JdbcTemplate jdbc = new JdbcTemplate(dataSource);
    var transaction = new TransactionTemplate(new DataSourceTransactionManager(dataSource));
    String isReplica = "SELECT pg_is_in_recovery()";

    Boolean writerIsOnReplica =
        transaction.execute(s -> jdbc.queryForObject(isReplica, Boolean.class));
    transaction.setReadOnly(true); // As @Transactional(readOnly = true) does.
    Boolean readerIsOnReplica =
        transaction.execute(s -> jdbc.queryForObject(isReplica, Boolean.class));

    assertThat(writerIsOnReplica).isFalse();
    assertThat(readerIsOnReplica).isTrue();
  }

  @Test
  void readerWithTheTokenSeesItsWriteAlthoughTheReplicaLags() throws SQLException {
    JdbcTemplate replica = new JdbcTemplate(poolB);
    replica.execute("SELECT pg_wal_replay_pause()");
    String state = "SELECT pg_get_wal_replay_pause_state()";
    eventually(() -> assertThat(replica.queryForObject(state, String.class)).isEqualTo("paused"));

    // snippet: token
    String token;
    try (Connection connection = database.primary().getConnection();
        Statement sql = connection.createStatement()) {
      sql.execute("INSERT INTO note VALUES (1)");
      token = database.positionOf(connection).toString(); // for example, into a cookie
    }
    DataSource fresh = database.replica(WalPosition.parse(token)); // in any process
    // end

    assertThat(new JdbcTemplate(fresh).queryForList("SELECT id FROM note")).hasSize(1);
    assertThat(replica.queryForList("SELECT id FROM note")).isEmpty();
  }

  private static HikariDataSource pool(PostgresServer server) {
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl(server.jdbcUrl());
    return pool;
  }
}
