package io.ashlar.sharding.transaction;

import static io.ashlar.sharding.Databases.update;
import static io.ashlar.sharding.Databases.value;

import io.ashlar.sharding.Databases;
import io.ashlar.sharding.jdbc.Jdbc;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import javax.sql.DataSource;

/** One account in each of two databases, and a log. */
final class Bank implements AutoCloseable {
  final Databases databases = new Databases();
  final DataSource east = databases.create();
  final DataSource west = databases.create();

  Bank() {
    try {
      for (DataSource side : List.of(east, west)) {
        update(side, "create table account(cents int check (cents between 0 and 500), held int)");
        update(side, "insert into account values (100, 0)");
        Barrier.install(side);
      }
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  static void add(Connection connection, int cents, int held) throws SQLException {
    Jdbc.update(connection, "update account set cents = cents + ?, held = held + ?", cents, held);
  }

  void reset(int eastCents, int westCents) throws SQLException {
    update(east, "update account set cents = ?, held = 0", eastCents);
    update(west, "update account set cents = ?, held = 0", westCents);
  }

  /** Returns such as "70 130"; money that is still reserved follows a plus. */
  String balances() throws SQLException {
    String query = "select concat_ws('+', cents, nullif(held, 0)) from account";
    return value(east, query) + " " + value(west, query);
  }

  @Override
  public void close() {
    databases.close();
  }
}
