package io.ashlar.benchmarks.suites.messaging;

import io.ashlar.benchmarks.harness.servers.SharedServers;
import io.ashlar.testkit.kafka.KafkaServer;
import io.ashlar.testkit.postgres.PostgresServer;
import io.ashlar.testkit.redis.RedisServer;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;

/**
 * One PostgreSQL, Kafka and Redis for all forks of a run. A broker for each fork would be measured
 * before it is compiled. They belong to a child JVM that has their class path and ends with the
 * run.
 */
public final class Servers {
  private Servers() {}

  /** Starts the servers, prints their addresses, and runs until its input ends. */
  public static void main(String[] arguments) throws Exception {
    String kafka =
        KafkaServer.start(List.of("-Xms1g", "-Xmx1g"), "log.segment.delete.delay.ms=0")
            .bootstrapServers();
    enableCurrentTransactionProtocol(kafka);
    String redis = RedisServer.start("--appendonly", "yes", "--appendfsync", "always").uri();
    System.out.println(String.join(" ", PostgresServer.start().jdbcUrl(), kafka, redis));
    System.in.readAllBytes();
    System.exit(0);
  }

  /** Kafka's own formatting tool enables version 2, but the test server does not run that tool. */
  private static void enableCurrentTransactionProtocol(String kafka) throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", kafka))) {
      FeatureUpdate version = new FeatureUpdate((short) 2, FeatureUpdate.UpgradeType.UPGRADE);
      admin
          .updateFeatures(Map.of("transaction.version", version), new UpdateFeaturesOptions())
          .all()
          .get();
    }
  }

  static String postgres() {
    return SharedServers.address(0);
  }

  static String kafka() {
    return SharedServers.address(1);
  }

  static String redis() {
    return SharedServers.address(2);
  }
}
