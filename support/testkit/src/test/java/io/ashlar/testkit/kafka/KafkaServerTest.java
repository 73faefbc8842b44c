package io.ashlar.testkit.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.testkit.Tier;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The quick tier starts Kafka in the tests of {@code messaging}. */
@Tag("long")
class KafkaServerTest {
  @Test
  void dataInADirectoryOutlivesItsBroker(@TempDir Path directory) throws Exception {
    try (KafkaServer first = KafkaServer.startIn(directory);
        Admin admin = Admin.create(Map.of("bootstrap.servers", first.bootstrapServers()))) {
      admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1))).all().get();
    }

    try (KafkaServer second = KafkaServer.startIn(directory);
        Admin admin = Admin.create(Map.of("bootstrap.servers", second.bootstrapServers()))) {
      assertThat(admin.listTopics().names().get()).containsExactly("orders");
    }
  }

  @Test
  void topicSurvivesAKill() throws Exception {
    try (KafkaServer server = KafkaServer.shared()) {
      Map<String, Object> settings = Map.of("bootstrap.servers", server.bootstrapServers());
      try (Admin admin = Admin.create(settings)) {
        admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1))).all().get();
      }

      server.suspend();
      server.resume();
      server.kill();
      assertThat(server.toString()).endsWith("stopped]");
      server.restart();

      try (Admin admin = Admin.create(settings)) {
        assertThat(admin.listTopics().names().get()).containsExactly("orders");
      }
      assertThat(KafkaServer.shared())
          .isSameAs(server)
          .hasToString("KafkaServer[" + server.bootstrapServers() + "]");
    }
  }

  @Test
  void brokersOfAClusterKnowEachOther() throws Exception {
    List<KafkaServer> brokers = KafkaServer.startCluster(Tier.select(1, 1, 3));
    try (Admin admin =
        Admin.create(
            Map.<String, Object>of("bootstrap.servers", brokers.get(0).bootstrapServers()))) {
      assertThat(admin.describeMetadataQuorum().quorumInfo().get().voters()).hasSameSizeAs(brokers);
    } finally {
      brokers.forEach(KafkaServer::close);
    }
  }
}
