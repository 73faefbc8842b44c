package io.ashlar.benchmarks.sharding;

import io.ashlar.sharding.ShardedDatabase;
import io.ashlar.sharding.ShardedDatabaseBuilder;
import java.sql.SQLException;
import java.util.List;
import javax.sql.DataSource;

/** Ashlar's router, whose queries check the shard map and are merged by PostgreSQL. */
final class AshlarUsers implements Users {
  private final ShardedDatabase database;

  AshlarUsers(List<? extends DataSource> shards) throws SQLException {
    ShardedDatabaseBuilder builder = ShardedDatabase.builder().table("users", "id");
    for (int i = 0; i < shards.size(); i++) {
      builder.shard("s" + i, shards.get(i));
    }
    database = builder.build();
    database.migrate(Users::createTable);
  }

  @Override
  public int shardOf(int id) throws SQLException {
    return Integer.parseInt(database.shardOf(id).substring(1));
  }

  @Override
  public String nameOf(int id) throws SQLException {
    return database.query(ONE, row -> row.getString(1), id).getFirst();
  }

  @Override
  public List<String> namesOf(int[] ids) throws SQLException {
    return database.query(MANY, row -> row.getString(1), (Object) ids);
  }

  @Override
  public void close() {
    database.close();
  }
}
