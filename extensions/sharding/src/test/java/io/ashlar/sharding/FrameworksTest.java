package io.ashlar.sharding;

import static io.ashlar.sharding.Databases.update;
import static io.ashlar.sharding.Databases.value;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;
import liquibase.Liquibase;
import liquibase.database.jvm.JdbcConnection;
import liquibase.resource.DirectoryResourceAccessor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("ci")
@Timeout(300)
class FrameworksTest {
  private static final List<Logger> NOISY =
      Stream.of("org.hibernate", "liquibase").map(Logger::getLogger).toList();

  private final Databases databases = new Databases();
  private ShardedDataSource shop;
  @TempDir Path folder;

  @BeforeEach
  void start() throws SQLException {
    NOISY.forEach(logger -> logger.setLevel(Level.OFF));
    System.setProperty("liquibase.analytics.enabled", "false");
    shop =
        Databases.shards(
                List.of(
                    databases.create(),
                    databases.createWithoutPreparedTransactions(),
                    databases.create()))
            .tableByModulo("cart", "user_id", 3)
            .tableByModulo("item", "user_id", 3)
            .referenceTable("country")
            .build();
  }

  @AfterEach
  void stop() {
    shop.close();
    databases.close();
  }

  @Test
  void sixtyOrdinaryOperationsEqualOneDatabaseOrAreRejected() throws Exception {
    var expected = new ShopApplication(databases.create(), folder.resolve("plain")).run().outcomes;
    var actual = new ShopApplication(shop, folder.resolve("sharded")).run().outcomes;

    List<String> rejected = new ArrayList<>();
    actual.forEach((name, outcome) -> {
      if (outcome.contains(ShopApplication.REJECTED)) {
        rejected.add(name);
      } else {
        assertThat(outcome).as(name).isEqualTo(expected.get(name));
      }
    });
    assertThat(actual).hasSize(60);
    assertThat(rejected)
        .containsExactly("JPA: delete everywhere", "jOOQ: window function over all");
  }

  @Test
  void liquibaseAddsAndBackfillsAColumn() throws Exception {
    update(shop, "create table cart(user_id int primary key)");
    for (int user = 0; user < 3; user++) {
      update(shop, "insert into cart values (?)", user);
    }
    Files.writeString(
        folder.resolve("log.yaml"),
        """
        databaseChangeLog:
          - changeSet:
              id: 1
              author: test
              changes:
                - addColumn: {tableName: cart, columns: [column: {name: cents, type: int, valueNumeric: 5}]}
                - addNotNullConstraint: {tableName: cart, columnName: cents}
        """);

    try (Liquibase liquibase =
        new Liquibase(
            "log.yaml",
            new DirectoryResourceAccessor(folder),
            new JdbcConnection(shop.forMigrations().getConnection()))) {
      liquibase.update();
    }

    assertThat(value(shop, "select sum(cents) from cart")).isEqualTo("15");
  }
}
