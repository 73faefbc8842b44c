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
  private volatile String id;

  /**
   * A statement that has no effect and returns false unless {@link #query} has the given result.
   */
  public interface Guarded {
    boolean run(String id) throws SQLException;
  }

  public TableIdentity(Database database, String part, String table) {
    this.database = database;
    query =
        "(SELECT installation || '/' || current_database() || '/' || '"
            + table
            + "'::regclass::oid FROM ashlar_schema WHERE part = '"
            + part
            + "')";
    id = lookUp(database, query);
  }

  /** Returns a subquery whose result survives a failover, but differs in a copy from a template. */
  public String query() {
    return query;
  }

  /** Uses a thread without thread-locals, so that a routing data source chooses its default. */
  private static String lookUp(Database database, String query) {
    String action = "identify the database";
    FutureTask<String> lookup =
        new FutureTask<>(() -> database.query(action, query, row -> row.getString(1)).get(0));
    Threads.daemon("ashlar table lookup", lookup).start();
    return Futures.await(lookup, Waits.within(LOOKUP_TIMEOUT), action);
  }

  /** Runs a statement, and throws if it has met another table. */
  public boolean require(Guarded statement) throws SQLException {
    if (statement.run(id)) {
      return true;
    }
    id = lookUp(database, query); // The database may have been restored from a dump.
    if (statement.run(id)) {
      return true;
    }
    throw new IllegalStateException(
        "the connection leads to another database or schema than the builder's data source,"
            + " so nothing would read this row: build one instance for each database or schema");
  }
}
