package io.ashlar.sharding;

import static io.ashlar.sharding.Databases.update;
import static io.ashlar.sharding.Databases.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.ashlar.sharding.jdbc.Jdbc;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Demonstrates the limitations that the README attributes to PostgreSQL's privileges. */
@Tag("ci")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PostgresLimitsTest {
  private final Databases databases = new Databases();
  private HikariDataSource superuser;
  private DataSource migrator;
  private DataSource application;

  @BeforeAll
  void createUsers() throws SQLException {
    superuser = databases.create();
    migrator = createUser("limits_migrator");
    application = createUser("limits_application");
    update(superuser, "grant create on schema public to limits_migrator");
    update(
        migrator,
        """
        create table account(id int);
        create function run(sql text) returns void language plpgsql as $$ begin execute sql; end $$
        """);
  }

  private DataSource createUser(String name) throws SQLException {
    update(superuser, "create role " + name);
    HikariDataSource pool = databases.pool(superuser.getJdbcUrl());
    pool.setConnectionInitSql("set session authorization " + name);
    return pool;
  }

  @AfterAll
  void close() {
    databases.close();
  }

  /** This is why the recovery must not run one user's statements in another user's session. */
  @Test
  void anyStatementCanUndoSetRole() throws SQLException {
    update(superuser, "create role limits_guest role limits_migrator");
    try (Connection connection = migrator.getConnection()) {
      Jdbc.execute(connection, "set role limits_guest");
      assertThatThrownBy(() -> Jdbc.execute(connection, "table account"))
          .hasMessageContaining("permission denied");

      Jdbc.execute(connection, "select set_config('role', 'none', false)");

      assertThat(Jdbc.string(connection, "select current_user")).isEqualTo("limits_migrator");
    }
  }

  @Test
  void ownerCannotInterceptDynamicDdlButOtherUsersCannotRunIt() {
    assertThatThrownBy(() ->
            update(
                migrator,
                """
                create function veto() returns event_trigger language plpgsql as $$ begin raise 'no DDL'; end $$;
                create event trigger veto on ddl_command_start execute function veto()
                """))
        .hasMessageContaining("Must be superuser");
    assertThatThrownBy(() -> value(application, "select run(?)", "alter table account add n int"))
        .hasMessageContaining("must be owner");
  }

  @Test
  void onlyAMemberOfTheOwnersRoleCanFinishAPreparedTransaction() throws SQLException {
    DataSource operator = createUser("limits_operator");
    update(
        migrator,
        "create function finish() returns void security definer language plpgsql as $$ begin execute 'commit prepared ''limits'''; end $$");
    update(migrator, "begin; create table added(); prepare transaction 'limits'");

    try (Connection connection = operator.getConnection()) {
      assertThatThrownBy(() -> Jdbc.execute(connection, "commit prepared 'limits'"))
          .hasMessageContaining("permission denied");
      assertThatThrownBy(() -> value(operator, "select finish()"))
          .as("the owner cannot delegate it through a function")
          .hasMessageContaining("transaction commands");
      assertThatThrownBy(() -> Jdbc.finishPrepared(connection, "COMMIT", "limits"))
          .hasMessageContaining("as its owner limits_migrator");

      update(superuser, "grant limits_migrator to limits_operator");
      Jdbc.finishPrepared(connection, "COMMIT", "limits");
    }

    assertThat(value(migrator, "select count(*) from added")).isEqualTo("0");
  }
}
