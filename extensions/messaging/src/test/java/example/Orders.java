package example;

// snippet: complete program
import com.zaxxer.hikari.HikariDataSource;
import io.ashlar.messaging.Bus;
import io.ashlar.messaging.inbox.Inbox;
import io.ashlar.messaging.memory.MemoryBus;
import io.ashlar.messaging.outbox.Outbox;
import io.ashlar.messaging.schema.Schema;
import java.sql.Connection;
import java.util.concurrent.CompletableFuture;

class Orders {
  public static void main(String[] arguments) throws Exception {
    CompletableFuture<String> handled = new CompletableFuture<>();
    try (HikariDataSource pool = new HikariDataSource();
        Bus bus = new MemoryBus()) { // in production: KafkaBus.builder(servers).build()
      pool.setJdbcUrl(arguments[0]);
      Schema.install(pool);
      Inbox inbox =
          Inbox.builder(pool, bus, "orders", "billing")
              .build(String.class, (connection, message) -> handled.complete(message.payload()));
      try (inbox;
          Outbox outbox = Outbox.builder(pool, bus, "shop").build();
          Connection connection = pool.getConnection()) {
        connection.setAutoCommit(false);
        outbox.send(connection, "orders", "order-17", "one book");
        connection.commit();
        System.out.println(handled.get()); // one book
      }
    }
  }
}
// end
