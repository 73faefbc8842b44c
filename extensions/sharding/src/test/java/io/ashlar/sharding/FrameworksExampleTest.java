package io.ashlar.sharding;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.ashlar.testkit.postgres.PostgresServer;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.Id;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jooq.DSLContext;
import org.jooq.SQLDialect;
import org.jooq.impl.DSL;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.AbstractDataSource;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * JPA and jOOQ in Spring's transactions. Each transaction names a user, and <b>sees only that
 * user's shard</b>. Reports across users go through {@link ShardedDatabase#query}.
 */
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class FrameworksExampleTest {
  /** The table's primary key includes the shard key. The entity's id need not. */
  @Entity(name = "cart")
  static class Cart {
    @Id UUID id = UUID.randomUUID();
    long owner;
    int cents;
  }

  /** Lends the connections of the current user's shard. Make this your data source bean. */
  static class UserDataSource extends AbstractDataSource {
    private static final ThreadLocal<Long> USER = new ThreadLocal<>();
    private final ShardedDatabase shop;

    UserDataSource(ShardedDatabase shop) {
      this.shop = shop;
    }

    @Override
    public Connection getConnection() throws SQLException {
      // Without a user, failing is better than silently using one of the shards.
      return shop.poolOf(requireNonNull(USER.get(), "no user; call asUser")).getConnection();
    }

    @Override
    public Connection getConnection(String name, String password) {
      throw new UnsupportedOperationException("The pools have the credentials");
    }
  }

  @AutoClose private final HikariDataSource s0 = new HikariDataSource();
  @AutoClose private final HikariDataSource s1 = new HikariDataSource();
  @AutoClose private ShardedDatabase shop;

  @AutoClose("destroy")
  private final LocalContainerEntityManagerFactoryBean jpa =
      new LocalContainerEntityManagerFactoryBean();

  private TransactionTemplate transactions;
  private JdbcTemplate jdbc;
  private EntityManager entities;
  private DSLContext jooq;

  @BeforeAll
  void start() throws SQLException {
    s0.setJdbcUrl(PostgresServer.shared().createDatabase());
    s1.setJdbcUrl(PostgresServer.shared().createDatabase());
    var shards = ShardedDatabase.builder().shard("s0", s0).shard("s1", s1);
    shop = shards.byModulo(1_024).table("cart", "owner").build();
    String table =
        "CREATE TABLE IF NOT EXISTS cart (id uuid, owner bigint, cents int, PRIMARY KEY (id, owner))";
    shop.migrate(shard -> new JdbcTemplate(shard).execute(table));

    DataSource dataSource = new UserDataSource(shop);
    jpa.setDataSource(dataSource);
    jpa.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
    jpa.setManagedTypes(PersistenceManagedTypes.of(Cart.class.getName()));
    // Hibernate must start without a connection, because there is no user yet.
    jpa.setJpaPropertyMap(
        Map.of(
            "hibernate.boot.allow_jdbc_metadata_access",
            false,
            "jakarta.persistence.database-product-name",
            "PostgreSQL",
            "jakarta.persistence.database-major-version",
            15));
    jpa.afterPropertiesSet();
    transactions = new TransactionTemplate(new JpaTransactionManager(jpa.getObject()));
    entities = SharedEntityManagerCreator.createSharedEntityManager(jpa.getObject());
    jdbc = new JdbcTemplate(dataSource);
    jooq = DSL.using(new TransactionAwareDataSourceProxy(dataSource), SQLDialect.POSTGRES);
  }

  /** Runs a transaction on a user's shard. Retry it after SQLSTATE 40001: the user has moved. */
  private <T> T asUser(long user, Supplier<T> work) {
    UserDataSource.USER.set(user);
    try {
      // snippet: hold
      return transactions.execute(status -> {
        jdbc.execute(
            (ConnectionCallback<Void>)
                connection -> {
                  shop.hold(connection, user);
                  return null;
                });
        return work.get();
      });
      // end
    } finally {
      UserDataSource.USER.remove();
    }
  }

  private Cart addCart(long owner, int cents) {
    Cart cart = new Cart();
    cart.owner = owner;
    cart.cents = cents;
    entities.persist(cart);
    entities.flush();
    return cart;
  }

  @BeforeEach
  void deleteCarts() throws SQLException {
    shop.migrate(shard -> new JdbcTemplate(shard).execute("DELETE FROM cart"));
  }

  @Test
  void jpaAndJooqShareOneTransaction() {
    Cart cart =
        asUser(
            1,
            () -> {
              Cart added = addCart(1, 500);
              jooq.update(DSL.table("cart"))
                  .set(DSL.field("cents", Integer.class), 450)
                  .where(DSL.field("owner", Long.class).eq(1L))
                  .execute();
              return added;
            });

    assertThat(asUser(1, () -> entities.find(Cart.class, cart.id)).cents).isEqualTo(450);
  }

  @Test
  void transactionSeesOnlyOneShard() throws SQLException {
    asUser(1, () -> addCart(1, 500));
    asUser(2, () -> addCart(2, 700));

    assertThat(asUser(1, () -> jooq.fetchCount(DSL.table("cart")))).isOne();
    assertThat(shop.query("SELECT count(*) FROM cart", row -> row.getInt(1))).containsExactly(2);
  }

  @Test
  void rowOfAnotherShardRollsBackTheTransaction() throws SQLException {
    assertThatThrownBy(() -> asUser(1, () -> List.of(addCart(1, 500), addCart(2, 700))))
        .hasMessageContaining("belongs to shard s0");

    assertThat(shop.query("SELECT count(*) FROM cart", row -> row.getInt(1))).containsExactly(0);
  }
}
