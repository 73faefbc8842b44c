package io.ashlar.messaging;

import com.zaxxer.hikari.HikariDataSource;
import io.ashlar.messaging.engine.Database;
import io.ashlar.messaging.engine.Sql;
import io.ashlar.messaging.inbox.Inbox;
import io.ashlar.messaging.inbox.InboxBuilder;
import io.ashlar.messaging.inbox.Message;
import io.ashlar.messaging.memory.MemoryBus;
import io.ashlar.messaging.outbox.Outbox;
import io.ashlar.messaging.schema.Schema;
import io.ashlar.resilience.retry.Backoff;
import io.ashlar.testkit.postgres.PostgresServer;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import tools.jackson.databind.json.JsonMapper;

/** What a test has to itself: a schema in PostgreSQL, a bus, and things to close in the end. */
public final class Fixture implements AfterEachCallback {
  private static final JsonMapper MAPPER = new JsonMapper();
  public static final Serializer JSON = Serializer.of(MAPPER::writeValueAsBytes, MAPPER::readValue);

  private static final AtomicInteger NAMES = new AtomicInteger();

  private final Deque<AutoCloseable> owned = new java.util.concurrent.ConcurrentLinkedDeque<>();
  private HikariDataSource database;

  private MemoryBus bus;

  /** Returns a name that no other test of this JVM has. */
  public static String unique(String prefix) {
    return prefix + NAMES.incrementAndGet();
  }

  public <T extends AutoCloseable> T own(T closeable) {
    owned.push(closeable);
    return closeable;
  }

  /** Returns a pool on a schema without tables. */
  public HikariDataSource emptyDatabase() {
    String schema = unique("schema");
    HikariDataSource pool = own(new HikariDataSource());
    pool.setJdbcUrl(
        PostgresServer.shared().jdbcUrl()
            + "&currentSchema="
            + schema
            + "&ApplicationName="
            + schema);
    pool.setMinimumIdle(0);
    pool.setMaximumPoolSize(12);
    try (Connection connection = DriverManager.getConnection(pool.getJdbcUrl())) {
      Sql.update(connection, "CREATE SCHEMA " + schema);
    } catch (SQLException e) {
      throw new AssertionError(e);
    }
    return pool;
  }

  /** Returns the test's database: Ashlar's tables, and one for the effects of handlers. */
  public HikariDataSource database() {
    if (database == null) {
      database = emptyDatabase();
      Schema.install(database);
      run("CREATE TABLE effects (seq serial, value text)");
    }
    return database;
  }

  public MemoryBus bus() {
    if (bus == null) {
      bus = own(new MemoryBus());
    }
    return bus;
  }

  public Path directory() {
    try {
      Path directory = Files.createTempDirectory("messaging");
      own(() -> delete(directory.toFile()));
      return directory;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public static void delete(File file) {
    Stream.of(Objects.requireNonNullElse(file.listFiles(), new File[0])).forEach(Fixture::delete);
    file.delete();
  }

  public Outbox outbox(Sender sender) {
    return own(
        Outbox.builder(database(), sender, "shop")
            .serializer(JSON)
            .lease(Duration.ofMillis(500))
            .build());
  }

  /** Describes an inbox of the topic {@code orders} that retries without waiting. */
  public InboxBuilder inbox() {
    return Inbox.builder(database(), bus(), "orders", "billing")
        .serializer(JSON)
        .backoff(Backoff.none())
        .pollInterval(Duration.ofMillis(30));
  }

  /** A handler whose effect is a row with the payload. */
  public static void record(Connection connection, Message<String> message) throws SQLException {
    Sql.update(connection, "INSERT INTO effects (value) VALUES (?)", message.payload());
  }

  public List<String> effects() {
    return column("SELECT value FROM effects ORDER BY seq");
  }

  /** Commits messages to {@code orders}. The key of {@code a1} is {@code a}. */
  public List<UUID> send(Outbox outbox, String... payloads) {
    return transaction(connection ->
        Stream.of(payloads)
            .map(payload -> outbox.send(connection, "orders", payload.substring(0, 1), payload))
            .toList());
  }

  public <T> T transaction(Database.Work<T> work) {
    return new Database(database()).transaction("run the test's transaction", work);
  }

  public void run(String sql, Object... parameters) {
    transaction(connection -> Sql.update(connection, sql, parameters));
  }

  public List<String> column(String sql, Object... parameters) {
    return transaction(
        connection -> Sql.query(connection, sql, row -> row.getString(1), parameters));
  }

  /** Copies tables in one snapshot, and returns an action that restores them atomically. */
  public Runnable backUp(String... tables) {
    String prefix = unique("backup") + "_";
    StringJoiner copy =
        new StringJoiner("; ").add("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ");
    StringJoiner restore = new StringJoiner("; ").add("TRUNCATE " + String.join(", ", tables));
    for (String table : tables) {
      copy.add("CREATE TABLE " + prefix + table + " AS TABLE " + table);
      restore.add("INSERT INTO " + table + " OVERRIDING SYSTEM VALUE TABLE " + prefix + table);
    }
    run(copy.toString());
    return () -> run(restore.toString());
  }

  public long number(String sql) {
    return Long.parseLong(column(sql).get(0));
  }

  /** Throws a checked exception without declaring it, as Kotlin does. */
  @SuppressWarnings("unchecked")
  public static <T, X extends Throwable> T sneak(Throwable failure) throws X {
    throw (X) failure;
  }

  @Override
  public void afterEach(ExtensionContext context) throws Exception {
    while (!owned.isEmpty()) {
      owned.pop().close();
    }
  }
}
