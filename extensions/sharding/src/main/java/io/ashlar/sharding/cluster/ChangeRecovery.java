package io.ashlar.sharding.cluster;

import io.ashlar.sharding.jdbc.Errors;
import io.ashlar.sharding.jdbc.Jdbc;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finishes a transaction on all shards whose coordinator has died.
 *
 * <p>The commit on the home shard is the decision, and its row in {@code ashlar_sharding.change}
 * records it. A coordinator locks that row until it decides, so a process that holds the lock knows
 * that every other unfinished transaction was aborted. Only the last committed one can be
 * incomplete, because the next one needs it on all shards.
 */
public final class ChangeRecovery {
  /** A query for the SQL that gives another session the settings on which statements depend. */
  public static final String SESSION_SETTINGS =
      """
      SELECT 'SELECT ' || string_agg(format('set_config(%L, %L, false)', s, current_setting(s)), ', ')
      FROM unnest(ARRAY['search_path', 'timezone', 'role']) s
      """;

  private static final Logger LOG = LoggerFactory.getLogger(ChangeRecovery.class);
  private static final String PREFIX = "ashlar-change:";
  private static final String NUMBER = "SELECT number FROM ashlar_sharding.change";
  private static final String PENDING =
      "SELECT FROM ashlar_sharding.pending WHERE number > (" + NUMBER + ")";
  private static final String PREPARED =
      "SELECT gid FROM pg_prepared_xacts WHERE database = current_database()"
          + " AND starts_with(gid, '"
          + PREFIX
          + "')";

  private record Change(
      long number, String id, String digest, List<String> statements, List<String> targets) {}

  private ChangeRecovery() {}

  /** Returns the name under which a shard prepares its part of a change. */
  public static String branch(String id, String shard) {
    return PREFIX + id + ":" + shard;
  }

  /**
   * Completes or rolls back what is unfinished, and returns the number of such shards. An
   * unreachable shard does not hold up the others.
   */
  public static int run(Cluster cluster) throws SQLException {
    DataSource home = cluster.pool(cluster.map().home());
    cluster.learn(Jdbc.with(home, ShardMap::read));
    long number = Jdbc.with(home, ChangeRecovery::number);
    List<String> shards = cluster.map().shards();
    SQLException failure = null;
    int count = 0;
    for (String shard : shards.subList(1, shards.size())) {
      try {
        if (Jdbc.with(
                cluster.pool(shard),
                c -> number(c) != number || Jdbc.exists(c, PENDING) || Jdbc.exists(c, PREPARED))
            && Jdbc.transaction(home, connection -> complete(cluster, connection, shard))) {
          count++;
        }
      } catch (SQLException e) {
        failure = Errors.onShard(shard, e);
      }
    }
    if (failure != null) {
      throw failure;
    }
    return count;
  }

  /**
   * Brings one shard up to date. Returns false if another coordinator is at work, which then does
   * so itself.
   */
  public static boolean complete(Cluster cluster, Connection home, String shard)
      throws SQLException {
    String lock =
        "SELECT number, id, digest, statements, targets FROM ashlar_sharding.change"
            + " FOR UPDATE SKIP LOCKED";
    List<Change> locked =
        Jdbc.list(
            home,
            lock,
            row ->
                new Change(
                    row.getLong(1),
                    row.getString(2),
                    row.getString(3),
                    Jdbc.array(row, 4),
                    Jdbc.array(row, 5)));
    if (locked.isEmpty()) {
      return false;
    }
    Change last = locked.get(0);
    Connection connection = Jdbc.open(cluster.pool(shard));
    try {
      for (String branch : Jdbc.strings(connection, PREPARED)) {
        finish(connection, branch.equals(branch(last.id(), shard)) ? "COMMIT" : "ROLLBACK", branch);
      }
      connection.setAutoCommit(false);
      Jdbc.update(connection, "SET LOCAL lock_timeout = '1s'");
      long number = Long.parseLong(Jdbc.string(connection, NUMBER + " FOR UPDATE"));
      if (number == last.number() - 1 && !last.statements().isEmpty()) {
        requireAuthor(home);
        replay(last, shard, connection);
        cluster.suspectSchema();
      } else if (number != last.number()) {
        throw Errors.invalid(
            "Shard %s has %s changes of the schema and the reference tables, but the home shard has %s."
                    .formatted(shard, number, last.number())
                + " One of them was restored or has failed over. Apply the missing changes through"
                + " its own pool, and then correct ashlar_sharding.change.number.",
            "55000");
      } else if (Jdbc.exists(connection, PENDING)) { // Its coordinator died before the decision.
        Jdbc.update(connection, "UPDATE ashlar_sharding.pending SET number = ?", number);
        connection.commit();
      }
    } finally {
      Jdbc.release(connection);
    }
    return true;
  }

  /** Keeps one user from running SQL with the privileges of another. */
  private static void requireAuthor(Connection home) throws SQLException {
    List<String> other =
        Jdbc.strings(
            home, "SELECT author FROM ashlar_sharding.change WHERE author <> session_user");
    if (!other.isEmpty()) {
      throw Errors.invalid(
          "The last change is half applied. Call recover() as its author " + other.get(0) + ".",
          "55000");
    }
  }

  private static void replay(Change change, String shard, Connection connection)
      throws SQLException {
    LOG.atWarn()
        .addKeyValue("shard", shard)
        .log("Change {} is half applied; completing it on shard {}", change.number(), shard);
    Jdbc.update(
        connection, Fence.MAINTENANCE + "; SELECT ashlar_sharding.join_change(?)", change.number());
    String settings = Jdbc.string(connection, SESSION_SETTINGS);
    for (int i = 0; i < change.statements().size(); i++) {
      if (List.of("", shard).contains(change.targets().get(i))) {
        Jdbc.execute(connection, change.statements().get(i));
      }
    }
    Jdbc.update(connection, "SELECT ashlar_sharding.require_digest(?)", change.digest());
    Jdbc.execute(connection, settings);
    connection.commit();
  }

  /**
   * Commits or rolls back a prepared transaction, unless another process does so or has done so.
   */
  public static void finish(Connection connection, String verb, String branch) throws SQLException {
    try {
      Jdbc.finishPrepared(connection, verb, branch);
    } catch (SQLException e) {
      if (!Errors.state(e).equals("55000")) {
        throw e;
      }
    }
  }

  private static long number(Connection connection) throws SQLException {
    return Long.parseLong(Jdbc.string(connection, NUMBER));
  }
}
