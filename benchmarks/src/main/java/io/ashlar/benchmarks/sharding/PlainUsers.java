package io.ashlar.benchmarks.sharding;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import javax.sql.DataSource;

/**
 * Plain JDBC with a fixed rule for the shard. It asks the shards in parallel, and joins the lists.
 */
final class PlainUsers implements Users {
  private final List<? extends DataSource> shards;
  private final ExecutorService threads = Executors.newCachedThreadPool();

  PlainUsers(List<? extends DataSource> shards) throws SQLException {
    this.shards = shards;
    for (DataSource shard : shards) {
      Users.createTable(shard);
    }
  }

  @Override
  public int shardOf(int id) {
    return id % shards.size();
  }

  @Override
  public String nameOf(int id) throws SQLException {
    return query(shardOf(id), ONE, id).getFirst();
  }

  @Override
  public List<String> namesOf(int[] ids) throws InterruptedException, ExecutionException {
    List<Future<List<String>>> parts = new ArrayList<>();
    for (int i = 0; i < shards.size(); i++) {
      int shard = i;
      int[] own = Arrays.stream(ids).filter(id -> shardOf(id) == shard).toArray();
      parts.add(threads.submit(() -> query(shard, MANY, own)));
    }
    List<String> names = new ArrayList<>();
    for (Future<List<String>> part : parts) {
      names.addAll(part.get());
    }
    return names;
  }

  private List<String> query(int shard, String sql, Object parameter) throws SQLException {
    try (Connection connection = shards.get(shard).getConnection();
        PreparedStatement statement = connection.prepareStatement(sql)) {
      statement.setObject(1, parameter);
      try (ResultSet rows = statement.executeQuery()) {
        List<String> names = new ArrayList<>();
        while (rows.next()) {
          names.add(rows.getString(1));
        }
        return names;
      }
    }
  }

  @Override
  public void close() {
    threads.close();
  }
}
