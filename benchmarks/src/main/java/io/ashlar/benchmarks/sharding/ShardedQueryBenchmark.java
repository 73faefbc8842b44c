package io.ashlar.benchmarks.sharding;

import com.zaxxer.hikari.HikariDataSource;
import io.ashlar.testkit.postgres.PostgresServer;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/** Reads random users by their keys, from four databases of one PostgreSQL server. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 5, time = 2)
@Measurement(iterations = 5, time = 1)
@Fork(
    value = 3,
    jvmArgs = {"-Xms1g", "-Xmx1g"})
@SuppressWarnings("NullAway.Init") // JMH sets the parameters and calls the setup methods.
public class ShardedQueryBenchmark {
  static final int USERS = 400_000;
  private static final int SHARDS = 4;

  @Param({"ashlar", "jdbc"})
  public String library;

  Users users;
  private PostgresServer server;
  private List<HikariDataSource> pools;

  @Setup
  public void start() throws SQLException {
    server = PostgresServer.start();
    pools = Stream.generate(this::createDatabase).limit(SHARDS).toList();
    users = Users.of(library, pools);
    List<List<Integer>> ids = Stream.<List<Integer>>generate(ArrayList::new).limit(SHARDS).toList();
    for (int id = 0; id < USERS; id++) {
      ids.get(users.shardOf(id)).add(id);
    }
    // Loading bypasses the triggers, which would only make the setup longer.
    String load =
        "SET LOCAL session_replication_role = replica;"
            + " INSERT INTO users SELECT id, 'user' || id FROM unnest(?) id; ANALYZE users";
    for (int shard = 0; shard < SHARDS; shard++) {
      try (Connection connection = pools.get(shard).getConnection();
          PreparedStatement insert = connection.prepareStatement(load)) {
        insert.setObject(1, ids.get(shard).stream().mapToInt(id -> id).toArray());
        insert.execute();
      }
    }
  }

  private HikariDataSource createDatabase() {
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl(server.createDatabase());
    return pool;
  }

  @TearDown
  public void stop() {
    users.close();
    pools.forEach(HikariDataSource::close);
    server.close();
  }

  @Benchmark
  public String oneKey() throws SQLException {
    return users.nameOf(ThreadLocalRandom.current().nextInt(USERS));
  }

  @Benchmark
  public List<String> manyKeys() throws Exception {
    return users.namesOf(ThreadLocalRandom.current().ints(1_000, 0, USERS).toArray());
  }
}
