package io.ashlar.examples.shop.orders;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.testkit.postgres.PostgresServer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Event sourcing on a real PostgreSQL: optimistic appends, and a projection that misses nothing.
 */
@Tag("long")
class EventStoreTest {
  private static final OrderEvent PAID = new OrderEvent.Paid();
  private static final OrderEvent CONFIRMED = new OrderEvent.Confirmed();
  private static final OrderEvent CANCELLED = new OrderEvent.Cancelled("too late");

  private final DataSource database =
      new DriverManagerDataSource(PostgresServer.shared().createDatabase());
  private final EventStore store = new EventStore(new JdbcTemplate(database));
  private final TransactionTemplate transaction =
      new TransactionTemplate(new JdbcTransactionManager(database));

  @BeforeEach
  void createTables() {
    new ResourceDatabasePopulator(new ClassPathResource("db/orders/V2__orders.sql"))
        .execute(database);
  }

  private boolean append(String order, int version, OrderEvent... events) {
    return transaction.execute(status -> store.append(order, version, List.of(events)));
  }

  private List<String> project() {
    List<String> orders = new ArrayList<>();
    transaction.execute(status -> store.project(recorded -> orders.add(recorded.orderId())));
    return orders;
  }

  @Test
  void onlyOneOfTwoWritersAtTheSameVersionSucceeds() {
    assertThat(append("a", 0, PAID, CONFIRMED)).isTrue();
    assertThat(append("a", 0, CANCELLED)).isFalse();

    assertThat(store.load("a"))
        .extracting(EventStore.Recorded::event)
        .containsExactly(PAID, CONFIRMED);
  }

  @Test
  void projectionGetsAnEventThatCommitsAfterOneWithAHigherNumber() {
    transaction.executeWithoutResult(slow -> {
      store.append("slow", 0, List.of(PAID));
      assertThat(CompletableFuture.supplyAsync(() -> append("fast", 0, CANCELLED)).join()).isTrue();
      assertThat(CompletableFuture.supplyAsync(this::project).join()).containsExactly("fast");
    });

    assertThat(project()).containsExactly("slow");
    assertThat(project()).isEmpty();
  }
}
