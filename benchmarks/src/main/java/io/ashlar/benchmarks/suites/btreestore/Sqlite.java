package io.ashlar.benchmarks.suites.btreestore;

import static java.util.Objects.requireNonNull;

import java.nio.file.Path;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import org.jspecify.annotations.Nullable;

/** SQLite with one clustered table, prepared statements, and one transaction for all reads. */
public final class Sqlite implements Store {
  private @Nullable Sql sql;

  @Override
  public void open(Path folder, boolean sync, long cacheBytes) {
    sql = Sql.sqlite(folder, sync, cacheBytes);
    sql.update("CREATE TABLE IF NOT EXISTS entries (k BLOB PRIMARY KEY, v BLOB) WITHOUT ROWID");
  }

  @Override
  public synchronized void commit(byte[][] keys, byte[][] values) {
    requireNonNull(sql)
        .update(
            "INSERT OR REPLACE INTO entries VALUES (?, ?)",
            keys.length,
            (insert, row) -> {
              insert.setBytes(1, keys[row]);
              insert.setBytes(2, values[row]);
            });
  }

  @Override
  public Reader reader() {
    PreparedStatement one = requireNonNull(sql).prepare("SELECT v FROM entries WHERE k = ?");
    PreparedStatement range = sql.prepare("SELECT k, v FROM entries WHERE k >= ? ORDER BY k");
    return new Reader() {
      @Override
      public byte[] get(byte[] key) {
        return Sql.unchecked(() -> {
          one.setBytes(1, key);
          try (ResultSet row = one.executeQuery()) {
            row.next();
            return row.getBytes(1);
          }
        });
      }

      @Override
      public int scan(byte[] from, int limit) {
        return Sql.unchecked(() -> {
          range.setBytes(1, from);
          int bytes = 0;
          try (ResultSet rows = range.executeQuery()) {
            for (int i = 0; i < limit && rows.next(); i++) {
              bytes += rows.getBytes(1).length + rows.getBytes(2).length;
            }
          }
          return bytes / (KEY_BYTES + VALUE_BYTES);
        });
      }

      @Override
      public void close() {} // The connection closes its statements.
    };
  }

  @Override
  public void close() {
    requireNonNull(sql).close();
  }
}
