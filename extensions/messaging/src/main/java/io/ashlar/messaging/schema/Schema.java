package io.ashlar.messaging.schema;

import io.ashlar.messaging.MessagingException;
import io.ashlar.messaging.engine.Database;
import io.ashlar.messaging.engine.Resources;
import java.sql.Statement;
import javax.sql.DataSource;

/**
 * Installs the tables and functions of this module in PostgreSQL 13 or newer.
 *
 * <p>An application with Flyway or Liquibase copies the file {@code messaging-1.sql}, which is in
 * the package of this class in the jar, to its migrations instead.
 */
public final class Schema {

  /** An arbitrary key of an advisory lock: "ashlar" in ASCII. */
  private static final long LOCK = 0x6173686c6172L;

  private Schema() {}

  /**
   * Creates what is missing, in the current schema of the connection. Idempotent, even if several
   * instances start at the same time.
   *
   * @param dataSource connects as a user who may create tables
   * @throws MessagingException if the database fails; nothing is then created
   */
  public static void install(DataSource dataSource) {
    new Database(dataSource)
        .transaction(
            "install the schema",
            connection -> {
              try (Statement statement = connection.createStatement()) {
                statement.execute("SET TRANSACTION ISOLATION LEVEL READ COMMITTED");
                statement.execute("SELECT pg_advisory_xact_lock(" + LOCK + ")");
                if (Database.version(connection, "messaging") == 0) {
                  statement.execute(Resources.read(Schema.class, "messaging-1.sql"));
                }
              }
              return true;
            });
  }
}
