package io.ashlar.sharding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.Id;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.IntStream;
import org.flywaydb.core.Flyway;
import org.hibernate.SessionFactory;
import org.hibernate.cfg.Configuration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Flyway creates the schema that JdbcTemplate and Hibernate then use. */
@Tag("ci")
class FrameworksTest {
  private static final Databases DATABASES = new Databases();
  private static final List<HikariDataSource> POOLS = DATABASES.create(3);
  private static ShardedDataSource db;
  private static Flyway flyway;

  @Entity(name = "customer")
  static class Customer {
    @Id @GeneratedValue long id;
    @Column String name;
  }

  @BeforeAll
  static void migrate(@TempDir Path folder) throws Exception {
    java.util.logging.Logger.getLogger("org.hibernate").setLevel(java.util.logging.Level.OFF);
    Files.writeString(
        folder.resolve("V1__tables.sql"),
        """
        create table country(code text primary key);
        insert into country values ('de'), ('fr');
        create table orders(id bigint primary key, country text references country);
        create table customer(id bigint primary key, name varchar(255));
        create sequence customer_seq increment 50;\
        """);
    Files.writeString(
        folder.resolve("V2__index.sql"),
        "alter table orders add cents int; create index on orders(cents);");
    db =
        Databases.shards(POOLS)
            .table("orders", "id")
            .table("customer", "id")
            .copiedTable("country")
            .build();
    flyway = Flyway.configure().dataSource(db).locations("filesystem:" + folder).load();
    flyway.migrate();
  }

  @AfterAll
  static void stop() {
    db.close();
    DATABASES.close();
  }

  @Test
  void flywayMigratesEveryShardOnce() throws SQLException {
    assertThat(flyway.migrate().migrationsExecuted).isZero();
    assertThat(flyway.info().applied()).hasSize(2);
    assertThat(
            Databases.value(
                POOLS.get(2),
                "select count(*) from country where not exists (select from orders where cents < 0)"))
        .isEqualTo("2");
  }

  @Test
  void jdbcTemplateRunsBatchesQueriesAndTransactions() {
    JdbcTemplate jdbc = new JdbcTemplate(db);
    TransactionTemplate transactions = new TransactionTemplate(new JdbcTransactionManager(db));

    jdbc.batchUpdate(
        "insert into orders values (?, ?, ?)",
        IntStream.range(0, 20).mapToObj(id -> new Object[] {id, null, id}).toList());
    transactions.executeWithoutResult(
        status -> jdbc.update("update orders set cents = 100 where id = ?", 3));

    assertThat(
            jdbc.queryForList("select id from orders order by cents desc limit ?", Long.class, 2))
        .containsExactly(3L, 19L);
    assertThatThrownBy(() -> jdbc.update("insert into orders values (3)"))
        .isInstanceOf(DuplicateKeyException.class);
  }

  @Test
  void hibernatePersistsFindsAndPages() {
    Configuration configuration =
        new Configuration()
            .addAnnotatedClass(Customer.class)
            .setProperty("hibernate.hbm2ddl.auto", "validate");
    configuration.getProperties().put("hibernate.connection.datasource", db);
    try (SessionFactory sessions = configuration.buildSessionFactory()) {
      for (String name : List.of("a", "b", "c", "d", "e")) {
        Customer customer = new Customer();
        customer.name = name;
        sessions.inTransaction(session -> session.persist(customer));
      }
      sessions.inTransaction(session -> session.find(Customer.class, 2L).name = "z");
      sessions.inTransaction(session -> session.remove(session.find(Customer.class, 3L)));

      sessions.inTransaction(session -> {
        assertThat(
                session
                    .createQuery("from customer order by name desc", Customer.class)
                    .setFirstResult(1)
                    .setMaxResults(2)
                    .list())
            .extracting(customer -> customer.name)
            .containsExactly("e", "d");
        assertThat(
                session
                    .createQuery("select count(c) from customer c where name like '%'", Long.class)
                    .getSingleResult())
            .isEqualTo(4);
      });
    }
  }
}
