package io.ashlar.benchmarks.storage.adapter;

import static io.ashlar.benchmarks.storage.adapter.TransactionalStore.plus;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/** SQLite in WAL mode, with one table, one connection and prepared statements. */
final class SqliteStore implements TransactionalStore, BulkStore {
  enum Table {
    /** One B-tree of whole rows, which suits small rows. */
    CLUSTERED(" WITHOUT ROWID"),

    /** Rows in the order of their insertion, and an index of the keys, which suits large rows. */
    ROWID("");

    private final String option;

    Table(String option) {
      this.option = option;
    }
  }

  /** The values of {@code PRAGMA synchronous}. With all of them, a commit survives a kill. */
  enum Synchronous {
    /** Never fsyncs, so a power loss can corrupt the database. */
    OFF,

    /** Fsyncs in checkpoints, so a power loss only undoes the latest commits, as in Ashlar. */
    NORMAL,

    /** Fsyncs each commit. */
    FULL
  }

  private final Connection connection;
  private final PreparedStatement insert;
  private final PreparedStatement update;
  private final PreparedStatement delete;
  private final PreparedStatement selectOne;
  private final PreparedStatement selectRange;

  SqliteStore(Path folder, Synchronous synchronous, long memoryBytes, Table table)
      throws SQLException {
    // A negative cache size is in KiB instead of pages. By default, the driver would query the
    // generated key after each insert.
    connection =
        DriverManager.getConnection(
            "jdbc:sqlite:%s?journal_mode=WAL&synchronous=%s&cache_size=%s&jdbc.get_generated_keys=false"
                .formatted(folder.resolve("data"), synchronous, -memoryBytes / 1024));
    try (Statement statement = connection.createStatement()) {
      statement.execute(
          "CREATE TABLE IF NOT EXISTS entries (k BLOB PRIMARY KEY, v BLOB)" + table.option);
    }
    connection.setAutoCommit(false);
    insert = connection.prepareStatement("INSERT OR REPLACE INTO entries VALUES (?, ?)");
    update = connection.prepareStatement("UPDATE entries SET v = ? WHERE k = ?");
    delete = connection.prepareStatement("DELETE FROM entries WHERE k = ?");
    selectOne = connection.prepareStatement("SELECT v FROM entries WHERE k = ?");
    selectRange = connection.prepareStatement("SELECT k, v FROM entries WHERE k >= ? ORDER BY k");
  }

  @Override
  public synchronized void commit(byte[][] keys, byte[][] values) throws SQLException {
    for (int i = 0; i < keys.length; i++) {
      insert.setBytes(1, keys[i]);
      insert.setBytes(2, values[i]);
      insert.executeUpdate();
    }
    connection.commit();
  }

  /** The reader uses the connection's transaction, so no other thread may use the store. */
  @Override
  public Reader reader() {
    return new Reader() {
      @Override
      public byte[] get(byte[] key) throws SQLException {
        return select(key);
      }

      @Override
      public byte[] scan(byte[] from, int count) throws SQLException {
        selectRange.setBytes(1, from);
        byte[] value = {};
        try (ResultSet rows = selectRange.executeQuery()) {
          for (int i = 0; i < count && rows.next(); i++) {
            rows.getBytes(1);
            value = rows.getBytes(2);
          }
        }
        return value;
      }

      @Override
      public void close() {}
    };
  }

  @Override
  public void transfer(byte[] from, byte[] to, long amount) throws SQLException {
    add(from, -amount);
    add(to, amount);
    connection.commit();
  }

  private void add(byte[] account, long amount) throws SQLException {
    update.setBytes(1, plus(select(account), amount));
    update.setBytes(2, account);
    update.executeUpdate();
  }

  @Override
  public byte[] take(byte[] key) throws SQLException {
    byte[] value = select(key);
    delete.setBytes(1, key);
    delete.executeUpdate();
    connection.commit();
    return value;
  }

  @Override
  public void clear() throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.executeUpdate("DELETE FROM entries");
    }
    connection.commit();
  }

  @Override
  public void backup(Path folder) throws SQLException {
    connection.setAutoCommit(true);
    try (PreparedStatement vacuum = connection.prepareStatement("VACUUM INTO ?")) {
      vacuum.setString(1, folder.resolve("data").toString());
      vacuum.execute();
    } finally {
      connection.setAutoCommit(false);
    }
  }

  private byte[] select(byte[] key) throws SQLException {
    selectOne.setBytes(1, key);
    try (ResultSet row = selectOne.executeQuery()) {
      row.next();
      return row.getBytes(1);
    }
  }

  @Override
  public void close() {
    try {
      connection.close();
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }
}
