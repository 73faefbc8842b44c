package io.ashlar.sharding;

import java.sql.SQLException;
import javax.sql.DataSource;

/**
 * A change of the schema, or a backfill, for {@link ShardedDatabase#migrate}.
 *
 * @param <X> the type of the migration's own checked exception
 */
@FunctionalInterface
public interface Migration<X extends Exception> {
  /**
   * Migrates one shard. It must be harmless to repeat this on a shard that is already migrated.
   *
   * @param shard the shard's own pool
   * @throws SQLException if a statement fails
   * @throws X if the migration fails for another reason
   */
  void run(DataSource shard) throws SQLException, X;
}
