package io.ashlar.sharding.jdbc;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;

/**
 * The caller's request for a statement, which can be applied to any physical connection.
 *
 * @param sql null unless the statement is prepared
 */
public record StatementFactory(
    @Nullable String sql,
    int resultSetType,
    int concurrency,
    Jdbc.Work<Statement, SQLException> creator) {
  StatementFactory(@Nullable String sql, Jdbc.Work<Statement, SQLException> creator) {
    this(sql, ResultSet.TYPE_FORWARD_ONLY, ResultSet.CONCUR_READ_ONLY, creator);
  }
}
