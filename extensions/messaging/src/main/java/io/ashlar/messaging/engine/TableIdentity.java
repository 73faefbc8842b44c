package io.ashlar.messaging.engine;

import io.ashlar.resilience.concurrent.Threads;
import io.ashlar.resilience.concurrent.Waits;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.FutureTask;

/**
 * Verifies that a caller writes to the table that our background threads read, and not to another
 * table with the same name. A caller's connection can lead to another database or schema, for
 * example a tenant's. Thread-safe.
 */
public final class TableIdentity {
  private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(30);

  private final Database database;
  private final String query;
  private volatile String expectedId;

  /**
   * A statement that compares the result of {@link #query} with the expected table ID. If they
   * differ, it has no effect and returns false.
   */
  public interface Guarded {
    boolean tryExecute(String expectedId) throws SQLException;
  }

  public TableIdentity(Database database, String part, String table) {
    this.database = database;
    query =
        "(SELECT installation || '/' || current_database() || '/' || '"
            + table
            + "'::regclass::oid FROM ashlar_schema WHERE part = '"
            + part
            + "')";
    expectedId = lookUp(database, query);
  }

  /**
   * Returns an SQL subquery that yields the table's ID. The ID stays the same after a failover, but
   * differs in a database that was created with this one as its template.
   */
  public String query() {
    return query;
  }

  /**
   * Reads the ID of the table that the background threads use. The query runs on a new thread, so
   * that a routing data source cannot see the caller's thread-locals and picks its default target.
   */
  private static String lookUp(Database database, String query) {
    String action = "identify the database";
    FutureTask<String> lookup =
        new FutureTask<>(() -> database.query(action, query, row -> row.getString(1)).get(0));
    Threads.daemon("ashlar table lookup", lookup).start();
    return Futures.await(lookup, Waits.within(LOOKUP_TIMEOUT), action);
  }

  /**
   * Runs a guarded statement.
   *
   * @throws IllegalStateException if the statement's connection leads to a different table
   */
  public void execute(Guarded statement) throws SQLException {
    if (statement.tryExecute(expectedId)) {
      return;
    }
    expectedId = lookUp(database, query); // The database may have been restored from a dump.
    if (!statement.tryExecute(expectedId)) {
      throw new IllegalStateException(
          "the connection leads to another database or schema than the builder's data source,"
              + " so nothing would read this row: build one instance for each database or schema");
    }
  }
}
