package io.ashlar.examples.microblog;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.examples.launcher.Settings;
import io.ashlar.examples.microblog.node.Gateway;
import io.ashlar.examples.microblog.node.Instance;
import io.ashlar.examples.microblog.node.Operations;
import io.ashlar.examples.microblog.platform.Shards;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The settings, probes and meters of an instance, and its recovery from a broker's data loss. */
@ExtendWith(RunningSite.Shared.class)
@Tag("long")
class InstanceTest {

  @Test
  void metersAreServedOnlyBehindTheProxy(RunningSite site) {
    assertThat(new Browser(site.url).get("/metrics").statusCode()).isEqualTo(404);
    assertThat(new Browser(site.direct).get("/metrics").body())
        .contains(
            "microblog_requests_seconds_bucket",
            "ashlar_raft_",
            "ashlar_kv_",
            "ashlar_messaging_",
            "ashlar_sharding_",
            "ashlar_resilience_",
            "cache_guard",
            "hikaricp_");
    assertThat(site.rpc.service(Operations.class).lag("db1").broker()).isNotNegative();
  }

  @Test
  void instancePassesItsProbesAndServesTheSharedStylesheet(RunningSite site) {
    for (String path : List.of("/alive", "/health", "/ready", "/assets/ashlar.css")) {
      eventually(() ->
          assertThat(new Browser(site.direct).get(path).statusCode()).as(path).isEqualTo(200));
    }
  }

  @Test
  void wrongSettingsAreNamed(RunningSite site) {
    Settings settings =
        Settings.none()
            .with("NODE", "n1")
            .with("MEMBERS", "n1=a:1,n2=b:1")
            .with("DIRECTORY", "unused");

    assertThatThrownBy(() -> new Instance(settings)).hasMessageContaining("KAFKA is not set");
    assertThatThrownBy(() -> new Instance(settings.with("PULL_THRESHOLD", "-1")))
        .hasMessageContaining("or infinity");
    assertThatThrownBy(() -> new Instance(settings.with("TIMEOUT_SECONDS", 1)))
        .hasMessageContaining("at least 3");
    assertThatThrownBy(() -> new Shards(settings.with("DATABASES", "postgres://db")))
        .hasMessageContaining("jdbc:postgresql:");
    assertThatThrownBy(() -> new Gateway(settings.with("TRACE_SAMPLING", 10)))
        .hasMessage("EXAMPLE_TRACE_SAMPLING=10 must be from 0 to 1");
    assertThatThrownBy(() ->
            new Shards(
                settings.with("DATABASES", site.databases.get(1) + " " + site.databases.get(0))))
        .hasMessageStartingWith("EXAMPLE_DATABASES must list db1, db2");
    assertThat(Instance.parseThreshold("infinity")).isEqualTo(Integer.MAX_VALUE);
  }

  @Test
  @Tag("long")
  void siteResumesThePartitionsThatTheBrokerHasLost(RunningSite site) throws SQLException {
    RunningSite.User author = site.signUp("author");
    RunningSite.User reader = site.signUp("reader");
    reader.follow(author);
    for (String database : site.databases) {
      try (Connection connection = DriverManager.getConnection(database);
          Statement statement = connection.createStatement()) {
        statement.execute("UPDATE ashlar_inbox_position SET topic_id = 'lost'");
      }
    }

    author.post("after the loss");
    author.follow(reader);

    eventually(() -> assertThat(reader.feed()).containsExactly("after the loss"));
  }
}
