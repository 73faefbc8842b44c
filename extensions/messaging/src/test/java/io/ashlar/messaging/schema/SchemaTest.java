package io.ashlar.messaging.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.ashlar.messaging.Fixture;
import io.ashlar.messaging.engine.Database;
import io.ashlar.messaging.outbox.Outbox;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("server")
class SchemaTest {
  @RegisterExtension final Fixture test = new Fixture();

  @Test
  void instancesCanInstallAtTheSameTime() {
    DataSource database = test.emptyDatabase();
    assertThatIllegalStateException()
        .isThrownBy(() -> Outbox.builder(database, test.bus(), "shop").build())
        .withMessageContaining("Schema.install");

    Stream.generate(() ->
            CompletableFuture.runAsync(
                () -> Schema.install(database), work -> new Thread(work).start()))
        .limit(3)
        .toList()
        .forEach(CompletableFuture::join);

    Outbox.builder(database, test.bus(), "shop").build().close();
  }

  /**
   * Fails if an instance that has waited for another one's installation begins to install again.
   */
  @Test
  void openTransactionSeesASchemaThatAnotherInstanceInstalls() throws SQLException {
    DataSource database = test.emptyDatabase();
    try (Connection waiting = database.getConnection()) {
      waiting.setAutoCommit(false);
      assertThat(Database.version(waiting, "messaging")).isZero();

      Schema.install(database);

      assertThat(Database.version(waiting, "messaging")).isEqualTo(1);
    }
  }

  @Test
  void newerSchemaIsRejectedByName() {
    test.run("UPDATE ashlar_schema SET version = 2");

    assertThatIllegalStateException()
        .isThrownBy(() -> test.outbox(test.bus()))
        .withMessageContaining("\"messaging\" has version 2");
  }

  /** Under logical replication, PostgreSQL rejects a DELETE on a table without a primary key. */
  @Test
  void everyTableHasAPrimaryKey() {
    String tablesWithoutKey =
        """
        SELECT relname FROM pg_class c WHERE relnamespace = current_schema::regnamespace AND relkind = 'r'
          AND NOT EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid AND indisprimary)
        """;

    assertThat(test.column(tablesWithoutKey)).containsExactly("effects"); // the fixture's own table
  }
}
