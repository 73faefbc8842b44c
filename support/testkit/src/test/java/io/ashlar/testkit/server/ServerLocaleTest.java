package io.ashlar.testkit.server;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ashlar.testkit.kafka.KafkaServer;
import io.ashlar.testkit.postgres.PostgresServer;
import io.ashlar.testkit.process.ChildJvm;
import io.ashlar.testkit.redis.RedisServer;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The servers start whatever the machine's locale is, even if that locale is not installed. In
 * Turkish, the upper case of "i" is not "I", which could stop Kafka. Egyptian Arabic has its own
 * digits, which must not end up in Kafka's settings.
 */
@Tag("long")
class ServerLocaleTest {
  @ParameterizedTest
  @CsvSource({
    "kafka, tr, TR",
    "kafka, ar, EG",
    "postgres, tr, TR",
    "postgres, ar, EG",
    "redis, tr, TR"
  })
  void serverStartsInAnyLocale(String server, String language, String country) {
    assumeTrue(!server.equals("redis") || RedisServer.missing().isEmpty(), "needs redis-server");
    assumeTrue(
        !server.equals("postgres") || PostgresServer.missing().isEmpty(), "needs PostgreSQL");
    Map<String, String> locale =
        Map.of(
            "LC_ALL", language + "_" + country + ".UTF-8",
            "JAVA_TOOL_OPTIONS", "-Duser.language=" + language + " -Duser.country=" + country);

    try (ChildJvm child =
        ChildJvm.builder(ServerLocaleTest.class).arguments(server).environment(locale).start()) {
      child.awaitSuccess();
    }
  }

  /** Starts the named server, waits until it responds, and stops it. */
  public static void main(String[] arguments) {
    switch (arguments[0]) {
      case "kafka" -> KafkaServer.start().close();
      case "postgres" -> PostgresServer.start().close();
      default -> RedisServer.start().close();
    }
  }
}
