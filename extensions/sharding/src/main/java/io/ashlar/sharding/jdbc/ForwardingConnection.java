package io.ashlar.sharding.jdbc;

import java.sql.Array;
import java.sql.Blob;
import java.sql.CallableStatement;
import java.sql.Clob;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.NClob;
import java.sql.PreparedStatement;
import java.sql.SQLClientInfoException;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.SQLXML;
import java.sql.Statement;
import java.sql.Struct;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Reduces the many methods of a connection to three: creating a statement, changing a setting, and
 * asking the driver. Subclasses control the transactions.
 */
public abstract class ForwardingConnection implements Connection, DriverWrapper {
  /** Returns a physical connection for calls that run none of the application's SQL. */
  protected abstract Connection delegate() throws SQLException;

  protected abstract <S extends Statement> S statement(Class<S> type, StatementFactory factory)
      throws SQLException;

  /** Changes a setting. A later setter with the same name replaces an earlier one. */
  protected abstract void configure(String name, Jdbc.Setter<Connection> setter)
      throws SQLException;

  protected final void requireTransaction(String action) throws SQLException {
    if (getAutoCommit()) {
      throw Errors.invalid("Cannot " + action + " when autoCommit is enabled.", "25P01");
    }
  }

  @Override
  public final Statement createStatement() throws SQLException {
    return statement(Statement.class, new StatementFactory(null, c -> c.createStatement()));
  }

  @Override
  public final Statement createStatement(int type, int concurrency) throws SQLException {
    return statement(
        Statement.class,
        new StatementFactory(null, type, concurrency, c -> c.createStatement(type, concurrency)));
  }

  @Override
  public final Statement createStatement(int type, int concurrency, int holdability)
      throws SQLException {
    return statement(
        Statement.class,
        new StatementFactory(
            null, type, concurrency, c -> c.createStatement(type, concurrency, holdability)));
  }

  @Override
  public final PreparedStatement prepareStatement(String sql) throws SQLException {
    return statement(
        PreparedStatement.class, new StatementFactory(sql, c -> c.prepareStatement(sql)));
  }

  @Override
  public final PreparedStatement prepareStatement(String sql, int type, int concurrency)
      throws SQLException {
    return statement(
        PreparedStatement.class,
        new StatementFactory(
            sql, type, concurrency, c -> c.prepareStatement(sql, type, concurrency)));
  }

  @Override
  public final PreparedStatement prepareStatement(
      String sql, int type, int concurrency, int holdability) throws SQLException {
    return statement(
        PreparedStatement.class,
        new StatementFactory(
            sql, type, concurrency, c -> c.prepareStatement(sql, type, concurrency, holdability)));
  }

  @Override
  public final PreparedStatement prepareStatement(String sql, int keys) throws SQLException {
    return statement(
        PreparedStatement.class, new StatementFactory(sql, c -> c.prepareStatement(sql, keys)));
  }

  @Override
  public final PreparedStatement prepareStatement(String sql, int[] keys) throws SQLException {
    return statement(
        PreparedStatement.class, new StatementFactory(sql, c -> c.prepareStatement(sql, keys)));
  }

  @Override
  public final PreparedStatement prepareStatement(String sql, String[] keys) throws SQLException {
    return statement(
        PreparedStatement.class, new StatementFactory(sql, c -> c.prepareStatement(sql, keys)));
  }

  @Override
  public final CallableStatement prepareCall(String sql) throws SQLException {
    return statement(CallableStatement.class, new StatementFactory(sql, c -> c.prepareCall(sql)));
  }

  @Override
  public final CallableStatement prepareCall(String sql, int type, int concurrency)
      throws SQLException {
    return statement(
        CallableStatement.class,
        new StatementFactory(sql, type, concurrency, c -> c.prepareCall(sql, type, concurrency)));
  }

  @Override
  public final CallableStatement prepareCall(String sql, int type, int concurrency, int holdability)
      throws SQLException {
    return statement(
        CallableStatement.class,
        new StatementFactory(
            sql, type, concurrency, c -> c.prepareCall(sql, type, concurrency, holdability)));
  }

  @Override
  public void setReadOnly(boolean readOnly) throws SQLException {
    configure("ReadOnly", c -> c.setReadOnly(readOnly));
  }

  @Override
  public void setTransactionIsolation(int level) throws SQLException {
    configure("TransactionIsolation", c -> c.setTransactionIsolation(level));
  }

  @Override
  public void setSchema(String schema) throws SQLException {
    configure("Schema", c -> c.setSchema(schema));
  }

  @Override
  public void setCatalog(String catalog) throws SQLException {
    configure("Catalog", c -> c.setCatalog(catalog));
  }

  @Override
  public void setHoldability(int holdability) throws SQLException {
    configure("Holdability", c -> c.setHoldability(holdability));
  }

  @Override
  public void setTypeMap(Map<String, Class<?>> map) throws SQLException {
    configure("TypeMap", c -> c.setTypeMap(map));
  }

  @Override
  public void setNetworkTimeout(Executor executor, int millis) throws SQLException {
    configure("NetworkTimeout", c -> c.setNetworkTimeout(executor, millis));
  }

  @Override
  public void setClientInfo(String name, String value) throws SQLClientInfoException {
    configureClientInfo(name, c -> c.setClientInfo(name, value));
  }

  @Override
  public void setClientInfo(Properties properties) throws SQLClientInfoException {
    configureClientInfo("", c -> c.setClientInfo(properties));
  }

  private void configureClientInfo(String name, Jdbc.Setter<Connection> setter)
      throws SQLClientInfoException {
    try {
      configure("ClientInfo " + name, setter);
    } catch (SQLException e) {
      throw new SQLClientInfoException(e.getMessage(), e.getSQLState(), Map.of(), e);
    }
  }

  @Override
  public DatabaseMetaData getMetaData() throws SQLException {
    return Facade.ownedBy(this, "getConnection", DatabaseMetaData.class, delegate().getMetaData());
  }

  @Override
  public String nativeSQL(String sql) throws SQLException {
    return delegate().nativeSQL(sql);
  }

  @Override
  public boolean isReadOnly() throws SQLException {
    return delegate().isReadOnly();
  }

  @Override
  public String getCatalog() throws SQLException {
    return delegate().getCatalog();
  }

  @Override
  public String getSchema() throws SQLException {
    return delegate().getSchema();
  }

  @Override
  public int getTransactionIsolation() throws SQLException {
    return delegate().getTransactionIsolation();
  }

  @Override
  public int getHoldability() throws SQLException {
    return delegate().getHoldability();
  }

  @Override
  public int getNetworkTimeout() throws SQLException {
    return delegate().getNetworkTimeout();
  }

  @Override
  public Map<String, Class<?>> getTypeMap() throws SQLException {
    return delegate().getTypeMap();
  }

  @Override
  public String getClientInfo(String name) throws SQLException {
    return delegate().getClientInfo(name);
  }

  @Override
  public Properties getClientInfo() throws SQLException {
    return delegate().getClientInfo();
  }

  @Override
  public @Nullable SQLWarning getWarnings() throws SQLException {
    return delegate().getWarnings();
  }

  @Override
  public void clearWarnings() throws SQLException {
    delegate().clearWarnings();
  }

  @Override
  public Clob createClob() throws SQLException {
    return delegate().createClob();
  }

  @Override
  public Blob createBlob() throws SQLException {
    return delegate().createBlob();
  }

  @Override
  public NClob createNClob() throws SQLException {
    return delegate().createNClob();
  }

  @Override
  public SQLXML createSQLXML() throws SQLException {
    return delegate().createSQLXML();
  }

  @Override
  public Array createArrayOf(String type, Object[] elements) throws SQLException {
    return delegate().createArrayOf(type, elements);
  }

  @Override
  public Struct createStruct(String type, Object[] attributes) throws SQLException {
    return delegate().createStruct(type, attributes);
  }

  @Override
  public boolean isValid(int seconds) throws SQLException {
    return !isClosed() && delegate().isValid(seconds);
  }
}
