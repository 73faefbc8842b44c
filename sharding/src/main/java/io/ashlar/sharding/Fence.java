package io.ashlar.sharding;

import io.ashlar.sharding.jdbc.Errors;
import io.ashlar.sharding.jdbc.Jdbc;
import io.ashlar.sharding.plan.Table;
import java.sql.Connection;
import java.sql.SQLException;

/**
 * A trigger that rejects rows of buckets which a shard does not own, whatever map the writer has.
 *
 * <p>Writers of a moving bucket also hold a shared advisory lock until they commit. The {@link
 * Rebalancer} pauses them, and only them, by taking it exclusively.
 */
@SuppressWarnings("InlineFormatString") // The functions are easier to read as a whole.
final class Fence {
  private static final String STATE = "AS001";
  private static final long LOCK = Jdbc.INSTALL_LOCK + 2;

  /** Under a snapshot, FOR SHARE fails if the bucket has changed since. */
  private static final String CHECK =
      """
      CREATE OR REPLACE FUNCTION ashlar_sharding.require_bucket(wanted bigint) RETURNS void LANGUAGE plpgsql AS $f$
      DECLARE b ashlar_sharding.bucket; self text := %s;
      BEGIN
        SELECT * INTO b FROM ashlar_sharding.bucket WHERE bucket = wanted;
        IF b.incoming AND b.owner = self THEN
          PERFORM pg_advisory_xact_lock_shared(%s);
          SELECT * INTO b FROM ashlar_sharding.bucket WHERE bucket = wanted;
        END IF;
        IF current_setting('transaction_isolation') <> 'read committed' THEN
          PERFORM FROM ashlar_sharding.bucket WHERE bucket = wanted FOR SHARE;
        END IF;
        IF b.owner <> self AND NOT (b.incoming AND b.copy = self) THEN
          RAISE 'bucket %% has moved from shard %% to %%; retry the transaction', wanted, self, b.owner USING ERRCODE = '%s';
        END IF;
      END $f$\
      """;

  private static final String TRIGGER =
      """
      CREATE OR REPLACE FUNCTION ashlar_sharding.%1$s() RETURNS trigger LANGUAGE plpgsql AS $f$ BEGIN
        PERFORM ashlar_sharding.require_bucket(CASE WHEN TG_OP = 'DELETE' THEN %2$s ELSE %3$s END);
        RETURN NULL;
      END $f$;
      CREATE TRIGGER ashlar_fence AFTER INSERT OR UPDATE OR DELETE ON %4$s
      FOR EACH ROW EXECUTE FUNCTION ashlar_sharding.%1$s()\
      """;

  private Fence() {}

  /** Adds the trigger to a table that lacks it. It stays, for instances that wake up late. */
  static void install(Connection connection, String shard, Table table) throws SQLException {
    String find = "SELECT FROM pg_trigger WHERE tgrelid = ?::regclass AND tgname = 'ashlar_fence'";
    if (!Jdbc.exists(connection, find, table.qualifiedName())) {
      Jdbc.update(connection, CHECK.formatted(Jdbc.literal(shard), LOCK, STATE));
      Jdbc.update(
          connection,
          TRIGGER.formatted(
              Jdbc.identifier(table.name()),
              table.bucketSql("OLD."),
              table.bucketSql("NEW."),
              table.qualifiedName()));
    }
  }

  /** Waits for the end of a pause, and prevents the next until the transaction ends. */
  static void enter(Connection connection) throws SQLException {
    Jdbc.update(connection, "SELECT pg_advisory_xact_lock_shared(" + LOCK + ")");
  }

  /**
   * Waits for the writers of moving buckets, and blocks further ones until the transaction ends.
   */
  static void pause(Connection connection) throws SQLException {
    Jdbc.update(connection, "SELECT pg_advisory_xact_lock(" + LOCK + ")");
  }

  static boolean hasRejected(SQLException failure) {
    return Errors.state(failure).equals(STATE);
  }
}
