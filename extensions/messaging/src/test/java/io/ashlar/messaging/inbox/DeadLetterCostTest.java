package io.ashlar.messaging.inbox;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.MarkdownSnippets;
import io.ashlar.messaging.Fixture;
import io.ashlar.messaging.schema.Schema;
import java.io.IOException;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Repairing one dead letter does not read the others, with or without fresh statistics. */
@Tag("server")
class DeadLetterCostTest {
  @RegisterExtension final Fixture test = new Fixture();

  private Inbox inbox;
  private List<String> ids;

  /** Creates four real dead letters, and many older copies of one under other keys and ids. */
  private void addDeadLetters(int copies) {
    test.run("ALTER TABLE ashlar_inbox_parked SET (autovacuum_enabled = false)");
    test.run("ALTER TABLE ashlar_inbox_held SET (autovacuum_enabled = false)");
    var outbox = test.outbox(test.bus());
    ids = test.send(outbox, "a1", "b1", "c1", "d1").stream().map(UUID::toString).toList();
    inbox =
        test.own(
            test.inbox()
                .maxAttempts(1)
                .pollInterval(Duration.ofDays(1))
                .build(String.class, (connection, message) -> Fixture.sneak(new IOException())));
    eventually(() -> assertThat(inbox.listDeadLetters(9)).hasSize(4));
    outbox.close();
    inbox.pause();
    test.run(
        """
        INSERT INTO ashlar_inbox_parked
        SELECT inbox, md5(i::text)::uuid, 1, NULL, '', '2020-01-01' FROM ashlar_inbox, generate_series(1, ?) i;
        INSERT INTO ashlar_inbox_held (inbox, key_hash, id, id_hash, produced_at, envelope, letter_id)
        SELECT inbox, key_hash, key_hash, key_hash, now(), (SELECT envelope FROM ashlar_inbox_held LIMIT 1), key_hash
        FROM ashlar_inbox_parked WHERE failure = ''
        """,
        copies);
  }

  @ParameterizedTest
  @CsvSource({"3000, true", "30000, true", "10000, false"})
  void retryAndDiscardReadAFewRows(int copies, boolean analyze) {
    addDeadLetters(copies);
    if (analyze) {
      test.run("ANALYZE ashlar_inbox_parked, ashlar_inbox_held");
    }

    assertRepairsReadAFewRows();
  }

  @Test
  void existingTableGetsItsIndexOnlyFromTheStatementOfTheChangelog()
      throws SQLException, IOException {
    test.run("DROP INDEX ashlar_inbox_held_letter");
    Schema.install(test.database());
    addDeadLetters(10_000);
    assertThat(inbox.retry(ids.get(2))).isTrue();
    assertThat(inbox.discard(ids.get(3))).isTrue();

    String changelog =
        Files.readString(MarkdownSnippets.moduleDirectory().resolve("../../CHANGELOG.md"));
    try (Connection connection = test.database().getConnection();
        Statement statement = connection.createStatement()) {
      // This would fail if the start had created the index.
      statement.execute(
          Pattern.compile("`(CREATE INDEX CONCURRENTLY ashlar_inbox_held_letter .*?)`")
              .matcher(changelog)
              .results()
              .findFirst()
              .orElseThrow()
              .group(1));
    }

    assertRepairsReadAFewRows();
  }

  @Test
  void withoutTheIndexARepairReadsNoMessagesThatAreHeldBehindDeadLetters() {
    test.run("DROP INDEX ashlar_inbox_held_letter");
    addDeadLetters(3);
    test.run(
        """
        INSERT INTO ashlar_inbox_held (inbox, key_hash, id, id_hash, produced_at, envelope, letter_id)
        SELECT inbox, key_hash, 'm' || i, gen_random_uuid(), now(), '', gen_random_uuid()
        FROM ashlar_inbox_parked, generate_series(1, 3000) i WHERE failure = ''
        """);
    test.run("ANALYZE ashlar_inbox_parked, ashlar_inbox_held");
    long before = rowsRead();

    assertThat(inbox.retry("unknown")).isFalse();

    assertThat(rowsRead() - before).isBetween(1L, 100L);
  }

  private void assertRepairsReadAFewRows() {
    long before = rowsRead();

    assertThat(inbox.retry(ids.get(0))).isTrue();
    assertThat(inbox.discard(ids.get(1))).isTrue();
    assertThat(inbox.retry("unknown")).isFalse();

    assertThat(rowsRead() - before).isBetween(1L, 100L);
  }

  /** Ends the pool's sessions first, because that makes them publish their counts. */
  private long rowsRead() {
    String now = test.column("SELECT now()").getFirst();
    String older =
        "SELECT pid FROM pg_stat_activity WHERE application_name = current_schema() AND backend_start < ?::timestamptz";
    eventually(() -> {
      // One eviction would miss a connection that the pool is still opening.
      test.database().getHikariPoolMXBean().softEvictConnections();
      assertThat(test.column(older, now)).isEmpty();
    });
    return test.number(
        "SELECT sum(seq_tup_read + idx_tup_fetch) FROM pg_stat_user_tables WHERE schemaname = current_schema() AND relname IN ('ashlar_inbox_parked', 'ashlar_inbox_held')");
  }
}
