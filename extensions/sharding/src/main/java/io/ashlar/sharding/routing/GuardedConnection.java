package io.ashlar.sharding.routing;

import io.ashlar.sharding.cluster.Cluster;
import io.ashlar.sharding.jdbc.Errors;
import io.ashlar.sharding.jdbc.Facade;
import io.ashlar.sharding.jdbc.ForwardingConnection;
import io.ashlar.sharding.jdbc.Jdbc;
import io.ashlar.sharding.jdbc.StatementFactory;
import io.ashlar.sharding.plan.Catalog;
import io.ashlar.sharding.sql.Lexer;
import io.ashlar.sharding.sql.Sql;
import io.ashlar.sharding.sql.Token;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.sql.Wrapper;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A wrapper around one real connection that sees each execution, and rejects SQL that begins or
 * ends a transaction. The SQL itself reaches the driver unchanged.
 */
public abstract class GuardedConnection extends ForwardingConnection {
  private static final Pattern PLAIN =
      Pattern.compile("(?i)\\s*(select|insert|update|delete|with)\\b");
  private static final Set<String> CONTROL = Set.of("begin", "start", "commit", "end", "abort");
  private static final Set<String> DDL = Set.of("create", "alter", "drop", "grant", "revoke");
  private static final Pattern DDL_IN_BLOCK =
      Pattern.compile("(?i)\\b(" + String.join("|", DDL) + ")\\s");

  protected final Connection physical;

  /** The cluster whose schema this connection must not change, or null if DDL is allowed. */
  private final @Nullable Cluster protectedCluster;

  protected GuardedConnection(Connection physical, @Nullable Cluster protectedCluster) {
    this.physical = physical;
    this.protectedCluster = protectedCluster;
  }

  /** A call of one of the driver's execute methods. */
  protected interface DriverCall {
    @Nullable Object run() throws SQLException;
  }

  /** The kinds of statements. Only {@code OTHER} takes the transaction's snapshot. */
  protected enum Verb {
    SET,
    LOCK,
    OTHER
  }

  /** Runs a string or a batch, whose statements have the given verbs. */
  protected @Nullable Object execute(Statement statement, Set<Verb> verbs, DriverCall call)
      throws SQLException {
    return call.run();
  }

  /** Returns the shard of this connection, or throws if it has none. */
  public abstract String shard() throws SQLException;

  /** Rejects a statement by its first words. */
  private void check(Sql statement) throws SQLException {
    Token verb = statement.at(0);
    if (verb.isAny(CONTROL)
        || (verb.is("rollback") && !statement.has("to"))
        || (verb.is("prepare") && statement.at(1).is("transaction"))) {
      throw Errors.invalid(
          "SQL must not begin or end this connection's transaction: " + statement, "2D000");
    }
    if (protectedCluster != null) {
      rejectDdl(statement, protectedCluster.planner().catalog());
    }
  }

  private static void rejectDdl(Sql statement, Catalog catalog) throws SQLException {
    boolean isTemporary =
        statement.at(1).is("temp") || statement.at(1).is("temporary") || statement.has("pg_temp");
    if ((statement.at(0).isAny(DDL) && !isTemporary)
        || (statement.at(0).is("do") && DDL_IN_BLOCK.matcher(statement.toString()).find())) {
      throw Errors.rejected(
          "DDL on a bound connection would reach only one shard",
          "Use dataSource.forMigrations(), or qualify a temporary table with pg_temp");
    }
    if (statement.at(0).is("create")
        && statement.has("view")
        && catalog.locksCopy().test(statement + " FOR UPDATE")) {
      throw Errors.rejected(
          "A temporary view of a reference table could hide a row lock that covers only one shard",
          "Use WITH, or create a permanent view through dataSource.forMigrations()");
    }
  }

  /** Rejects what the fence cannot see, because PostgreSQL runs no trigger for it. */
  private static void rejectEffectsOnOneShard(String sql, Catalog catalog) throws SQLException {
    if (catalog.callsDdl().test(sql)) {
      throw Errors.rejected(
          "The statement uses a function that contains DDL, which would reach only one shard",
          "Run the DDL itself through dataSource.forMigrations(), or qualify a temporary table with pg_temp");
    }
    catalog.requireNoSetval(sql);
    catalog.requireNoLockOnACopy(sql);
  }

  /** Checks each statement of a string, and returns their verbs. */
  private Set<Verb> checkAll(String sql) throws SQLException {
    if (protectedCluster != null) {
      rejectEffectsOnOneShard(sql, protectedCluster.planner().catalog());
    }
    if (sql.indexOf(';') < 0 && PLAIN.matcher(sql).lookingAt()) {
      return Set.of(Verb.OTHER);
    }
    Set<Verb> verbs = EnumSet.noneOf(Verb.class);
    for (Sql statement : Lexer.lex(sql).split(";")) {
      check(statement);
      if (!statement.isEmpty()) {
        verbs.add(
            statement.at(0).is("set")
                ? Verb.SET
                : statement.at(0).is("lock") ? Verb.LOCK : Verb.OTHER);
      }
    }
    return verbs;
  }

  @Override
  protected final <S extends Statement> S statement(Class<S> type, StatementFactory factory)
      throws SQLException {
    Set<Verb> verbs = factory.sql() == null ? Set.of(Verb.OTHER) : checkAll(factory.sql());
    return new GuardedStatement(factory.creator().run(physical), verbs).as(type);
  }

  private final class GuardedStatement extends Facade {
    private final Statement statement;
    private final Set<Verb> prepared;
    private final Set<Verb> batched = EnumSet.noneOf(Verb.class);

    GuardedStatement(Statement statement, Set<Verb> prepared) {
      this.statement = statement;
      this.prepared = prepared;
    }

    @Override
    protected @Nullable Object handle(Object proxy, Method method, Object[] arguments)
        throws SQLException {
      boolean executes = method.getName().startsWith("execute");
      boolean takesSql = arguments.length > 0 && (executes || method.getName().equals("addBatch"));
      Set<Verb> verbs = takesSql ? checkAll((String) arguments[0]) : prepared;
      if (method.getName().equals("addBatch")) {
        batched.addAll(verbs);
      } else if (method.getName().endsWith("Batch")) {
        batched.add(Verb.OTHER); // A batch always gets a transaction.
        verbs = Set.copyOf(batched);
        batched.clear();
      }
      DriverCall call = () -> forward(statement, method, arguments);
      Object result = executes ? execute(statement, verbs, call) : call.run();
      if (result instanceof ResultSet rows) {
        return ownedBy(proxy, "getStatement", ResultSet.class, rows);
      }
      return result instanceof Connection ? GuardedConnection.this : result;
    }

    @Override
    public Wrapper wrapped() {
      return statement;
    }

    @Override
    public String toString() {
      return statement.toString();
    }
  }

  @Override
  protected final Connection delegate() {
    return physical;
  }

  @Override
  protected void configure(String name, Jdbc.Setter<Connection> setter) throws SQLException {
    setter.applyTo(physical);
  }

  @Override
  public Wrapper wrapped() throws SQLException {
    return physical;
  }

  @Override
  public Savepoint setSavepoint() throws SQLException {
    return physical.setSavepoint();
  }

  @Override
  public Savepoint setSavepoint(String name) throws SQLException {
    return physical.setSavepoint(name);
  }

  @Override
  public void rollback(Savepoint savepoint) throws SQLException {
    physical.rollback(savepoint);
  }

  @Override
  public void releaseSavepoint(Savepoint savepoint) throws SQLException {
    physical.releaseSavepoint(savepoint);
  }

  @Override
  public boolean isClosed() throws SQLException {
    return physical.isClosed();
  }

  @Override
  public void abort(Executor executor) throws SQLException {
    physical.abort(executor);
  }
}
