package io.ashlar.testkit.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.testkit.process.ChildProcessException;
import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The quick tier starts PostgreSQL in the tests of {@code messaging}. */
@Tag("long")
class PostgresServerTest {
  @Test
  void committedRowSurvivesAKill() throws SQLException {
    PostgresServer server = PostgresServer.shared();
    String url = server.createDatabase();
    query(url, "CREATE TABLE t AS SELECT 'kept' AS v; SELECT 1");

    server.kill();
    assertThatIllegalStateException().isThrownBy(server::createDatabase);
    assertThat(server).hasToString("PostgresServer[127.0.0.1:" + server.port() + ", stopped]");
    server.restart();

    assertThat(query(url, "SELECT v FROM t")).isEqualTo("kept");
    assertThat(query(url, "SHOW fsync")).isEqualTo("on");
    assertThat(query(url, "SHOW synchronous_commit")).isEqualTo("on");
    assertThat(PostgresServer.shared()).isSameAs(server);
    assertThat(PostgresServer.missing()).isEmpty();
  }

  @Test
  void replicaHasTheRowsAndCanBePromoted() throws SQLException {
    PostgresServer primary = PostgresServer.shared();
    query(primary.jdbcUrl(), "CREATE TABLE replicated AS SELECT 'copied' AS v; SELECT 1");

    try (PostgresServer replica = primary.startReplica()) {
      assertThat(query(replica.jdbcUrl(), "SELECT v FROM replicated")).isEqualTo("copied");
      assertThat(query(replica.jdbcUrl(), "SELECT pg_promote()")).isEqualTo("t");
    }
  }

  @Test
  void dataInADirectoryOutlivesAFailoverAndItsServers(@TempDir Path home) throws SQLException {
    try (PostgresServer first = PostgresServer.startIn(home.resolve("first"));
        PostgresServer second = first.startReplicaIn(home.resolve("second"))) {
      query(second.jdbcUrl(), "SELECT pg_promote()");
      query(second.jdbcUrl(), "CREATE TABLE t AS SELECT 'kept' AS v; SELECT 1");

      first.follow(second);

      assertThat(query(first.jdbcUrl(), "SELECT v FROM t WHERE pg_is_in_recovery()"))
          .isEqualTo("kept");
    }
    try (PostgresServer again = PostgresServer.startIn(home.resolve("second"))) {
      assertThat(query(again.jdbcUrl(), "SELECT v FROM t")).isEqualTo("kept");
    }
  }

  /** Preparing the server's data must not delete a folder of this name. */
  @Test
  void startKeepsAFolderNamedDraft(@TempDir Path home) throws IOException {
    Path directory = home.resolve("server");
    Path letter = Files.createDirectories(directory.resolve("draft")).resolve("letter.txt");
    Files.writeString(letter, "kept");

    PostgresServer.startIn(directory).close();

    assertThat(letter).hasContent("kept");
  }

  @Test
  void settingsOverrideTheDefaults() throws SQLException {
    try (PostgresServer server = PostgresServer.start("max_connections=17")) {
      assertThat(query(server.jdbcUrl(), "SHOW max_connections")).isEqualTo("17");
      assertThat(server.toString()).doesNotContain("stopped");
    }
  }

  @Test
  void unknownSettingIsReportedWithTheLogOfTheServer() {
    assertThatThrownBy(() -> PostgresServer.start("max_conections=17"))
        .isInstanceOf(ChildProcessException.class)
        .hasMessageContaining("unrecognized configuration parameter");
  }

  /** Without a password, any local user could run programs through {@code COPY FROM PROGRAM}. */
  @Test
  void rejectsAClientThatDoesNotKnowThePassword() {
    String url = PostgresServer.shared().jdbcUrl().replaceAll("&password=.*", "");

    assertThatThrownBy(() -> query(url, "SELECT 1")).hasMessageContaining("password");
    assertThatThrownBy(() -> query(url + "&password=postgres", "SELECT 1"))
        .hasMessageContaining("password authentication failed");
  }

  /** Cleaners of the temporary folder delete old files and leave their folders behind. */
  @Test
  void unpacksTheArchiveAgainOnlyIfTheCacheIsDamaged(@TempDir Path cache) throws IOException {
    URL archive = PostgresBinaries.archive().orElseThrow();
    Path programs = PostgresBinaries.unpack(archive, cache);
    Path program = programs.toFile().listFiles()[0].toPath();
    Path marker = Files.createDirectory(programs.resolve("marker"));

    PostgresBinaries.unpack(archive, cache);
    assertThat(marker).exists();

    Files.delete(program);
    PostgresBinaries.unpack(archive, cache);
    assertThat(program).isNotEmptyFile();
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void ignoresACacheThatOthersCanWriteToOrThatIsALink(@TempDir Path temporary) throws IOException {
    Path server = Files.createTempDirectory(temporary, "server");
    Path cache = PostgresBinaries.privateCache(server);
    assertThat(PostgresBinaries.privateCache(server)).isEqualTo(cache).isNotEqualTo(server);

    cache.toFile().setWritable(true, false);
    assertThat(PostgresBinaries.privateCache(server)).isEqualTo(server);

    Files.delete(cache);
    Files.createSymbolicLink(cache, Files.createTempDirectory(temporary, "elsewhere"));
    assertThat(PostgresBinaries.privateCache(server)).isEqualTo(server);
  }

  /** Another user could otherwise plant an {@code initdb} under the cache's predictable name. */
  @Test
  @EnabledIfSystemProperty(
      named = "user.name",
      matches = "root",
      disabledReason = "only root can create a folder for another user")
  void ignoresACacheOfAnotherUser(@TempDir Path temporary) throws IOException {
    Path server = Files.createTempDirectory(temporary, "server");

    Files.setAttribute(PostgresBinaries.privateCache(server), "unix:uid", 12_345);

    assertThat(PostgresBinaries.privateCache(server)).isEqualTo(server);
  }

  @Test
  void brokenArchiveLeavesNothingBehind(@TempDir Path folder) throws IOException {
    URL archive = Files.writeString(folder.resolve("broken"), "no archive").toUri().toURL();

    assertThatThrownBy(() -> PostgresBinaries.unpack(archive, folder))
        .isInstanceOf(IOException.class);

    assertThat(folder.toFile().list()).containsOnly("broken", "lock");
  }

  @Test
  void namesTheArchiveOfEachSystem() {
    assertThat(PostgresBinaries.archiveName("Mac OS X", "aarch64"))
        .isEqualTo("postgres-darwin-arm_64.txz");
    assertThat(PostgresBinaries.archiveName("Windows 11", "amd64"))
        .isEqualTo("postgres-windows-x86_64.txz");
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void rootBecomesNobody(@TempDir Path folder) throws IOException {
    assertThat(PostgresServer.launcher("ann", folder, "true")).isEmpty();
    assertThat(PostgresServer.launcher("root", folder, "true")).containsExactly("true", "-U");
    assertThat(PostgresServer.launcher("root", folder, "false")).startsWith("setpriv");
  }

  private static String query(String url, String sql) throws SQLException {
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement()) {
      if (!statement.execute(sql)) {
        statement.getMoreResults();
      }
      ResultSet rows = statement.getResultSet();
      rows.next();
      return rows.getString(1);
    }
  }
}
